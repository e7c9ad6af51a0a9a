/** Encodes `join` (a request to use a connection for a group) and its two possible replies. */
import type { ReplicaId } from '@rsl/core';
import type { LocalIdentity, PeerIdentity } from '@rsl/core/protocol';
import { requires } from '@rsl/contracts';
import {
  groupNameBytesMax,
  joinIdentityBytes,
  refusalHeaderBytes,
  WireViolation,
} from '../connection/framing.ts';

/** The sender's identity in a `join` or `joined`. */
export interface JoinIdentity extends PeerIdentity {
  /** Identifies one run of the replica. It is chosen at random each time the replica starts. */
  readonly instance: number;
  /** The intended recipient. In a `join`, 0 means that any replica may accept it. */
  readonly targetId: ReplicaId;
}

export interface JoinRequest extends JoinIdentity {
  readonly group: string;
}

const storeIdPattern = /^[0-9a-f]{16}$/;
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Checks the format of a store ID, the random ID that identifies a replica's durable storage. */
export function isStoreId(text: string): boolean {
  return storeIdPattern.test(text);
}

/** Encodes a `join` request: a `JoinIdentity` followed by the group name. */
export function encodeJoin(local: LocalIdentity, targetId: ReplicaId): Uint8Array {
  const group = Buffer.from(local.group);
  requires(
    () => 0 < group.length && group.length <= groupNameBytesMax,
    'peering-16: a group name fits',
  );
  return Buffer.concat([encodeJoinIdentity(local, targetId), group]);
}

/** Encodes a `JoinIdentity`, which is the start of a `join` and the whole of a `joined` reply. */
export function encodeJoinIdentity(local: LocalIdentity, targetId: ReplicaId): Uint8Array {
  requires(() => isStoreId(local.store), 'peering-17: a store ID has 16 hex digits');
  const bytes = Buffer.alloc(joinIdentityBytes);
  bytes.writeUInt16LE(local.id, 0);
  bytes.writeUInt16LE(targetId, 2);
  bytes.write(local.store, 4, 'hex');
  bytes.writeDoubleLE(local.instance, 12);
  return bytes;
}

/**
 * Decodes a `join` request. Throws WireViolation if `body` is malformed. FrameSplitter has already
 * checked the length.
 */
export function decodeJoin(body: Uint8Array): JoinRequest {
  const identity = decodeJoinIdentity(body);
  try {
    return { ...identity, group: utf8.decode(body.subarray(joinIdentityBytes)) };
  } catch {
    throw new WireViolation('join', 'group name is not valid UTF-8');
  }
}

/** Decodes the `JoinIdentity` at the start of `body`. Throws WireViolation if it is malformed. */
export function decodeJoinIdentity(body: Uint8Array): JoinIdentity {
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.length);
  const instance = bytes.readDoubleLE(12);
  if (!Number.isFinite(instance)) throw new WireViolation('join', `invalid instance ${instance}`);
  return {
    id: bytes.readUInt16LE(0),
    targetId: bytes.readUInt16LE(2),
    store: bytes.toString('hex', 4, 12),
    instance,
  };
}

/** Describes the process that refused a join. The requester uses this for diagnostics. */
export interface Responder {
  /** The number of groups that the process serves, capped at 65,535. */
  readonly groupCount: number;
  /** The requested group if the process serves it, or else another of its groups. */
  readonly group: string;
  /** The process's replica ID in `group`. */
  readonly id: ReplicaId;
}

/** A blank `Responder`, which hides this process's other groups from an unknown peer. */
export const undisclosedResponder: Responder = { groupCount: 0, group: '', id: 0 };

/** Encodes a `refused` reply: the reason code (u16), optionally followed by a `Responder`. */
export function encodeRefused(code: number, responder?: Responder): Uint8Array {
  const reason = Uint8Array.of(code, code >>> 8);
  if (responder === undefined) return reason;
  const numbers = Buffer.alloc(4);
  numbers.writeUInt16LE(Math.min(responder.groupCount, 0xffff), 0);
  numbers.writeUInt16LE(responder.id, 2);
  return Buffer.concat([reason, numbers, Buffer.from(responder.group)]);
}

/**
 * Returns the `Responder` in a `refused` reply, or undefined if it is missing or truncated. It is
 * used only in diagnostics, so malformed data is not an error.
 */
export function decodeResponder(body: Uint8Array): Responder | undefined {
  if (body.length < refusalHeaderBytes) return undefined;
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.length);
  const group = bytes.toString('utf8', refusalHeaderBytes);
  return { groupCount: bytes.readUInt16LE(2), id: bytes.readUInt16LE(4), group };
}

/** Returns the reason code of a `refused` reply. */
export function decodeRefusalCode(body: Uint8Array): number {
  return (body[0] ?? 0) | ((body[1] ?? 0) << 8);
}
