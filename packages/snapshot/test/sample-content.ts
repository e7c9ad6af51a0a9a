/** Deterministic snapshot content and metadata for tests. */
import { createHash } from 'node:crypto';
import type { Membership, Slot } from '@rsl/core';
import type { SnapshotDescriptor, SnapshotMeta } from '@rsl/core/protocol';
import { imageLayout } from '../src/image-layout.ts';

const membership: Membership = {
  group: 'feedfacefeedface',
  number: 1,
  firstSlot: 1,
  members: [{ id: 1, store: '0123456789abcdef', role: 'voter', addresses: { tcp: 'a:1' } }],
  previous: [],
};

export const descriptorOf = (slot: Slot): SnapshotDescriptor => ({
  slot,
  membership,
  layout: imageLayout,
});

export function sampleBytes(length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  for (let i = 0; i < length; i += 1) bytes[i] = (i * 131 + (i >> 7) + length) & 0xff;
  return bytes;
}

export const sampleMeta = (slot: Slot, length: number): SnapshotMeta => ({
  ...descriptorOf(slot),
  bytes: length,
  digest: createHash('sha256').update(sampleBytes(length)).digest('hex'),
});
