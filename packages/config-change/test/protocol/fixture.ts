/** Builders for the values, members and memberships used in reconfiguration tests. */
import { crc32 } from 'node:zlib';
import { batchKindByte } from '../../../core/src/paxos/value.ts';
import type { Member, Membership, ReplicaId, StoreId } from '@rsl/core';
import { type Value, valueKindOf } from '@rsl/core/protocol';

export const batch = (text: string): Value => {
  const bytes = Uint8Array.of(batchKindByte, ...new TextEncoder().encode(text));
  return { bytes, checksum: crc32(bytes) };
};

/** Returns the text of a batch, or `(stop)` or `(no-op)` for other values. */
export function textOf(value: Value): string {
  const kind = valueKindOf(value);
  return kind === 'batch' ? new TextDecoder().decode(value.bytes.subarray(1)) : `(${kind})`;
}

/** A replica's store ID. The incarnation increases each time its store is wiped. */
export const storeOf = (id: ReplicaId, incarnation = 1): StoreId =>
  (incarnation * 0x1_0000 + id).toString(16).padStart(16, '0');

export const memberAddressOf = (id: ReplicaId) => ({ id, addresses: { memory: `replica-${id}` } });

export const member = (id: ReplicaId, role: Member['role'] = 'voter'): Member => ({
  ...memberAddressOf(id),
  store: storeOf(id),
  role,
});

/** The first configuration of a group. */
export const membershipOf = (ids: readonly ReplicaId[]): Membership => ({
  group: 'a1b2c3d4e5f60718',
  number: 1,
  firstSlot: 1,
  members: ids.map((id) => member(id)),
  previous: [],
});

export const idsOf = ({ members }: Pick<Membership, 'members'>): readonly ReplicaId[] =>
  members.map(({ id }) => id);
