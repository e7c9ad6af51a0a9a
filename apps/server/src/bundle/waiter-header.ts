/**
 * The header that a server puts on each of its bundles (lists of encoded commands) while it has
 * blocked clients (*waiters*). Waiters execute only in bundles with their own server's header, so
 * the clients of a server that is down or cut off take no items.
 */
import { type Cursor, MalformedError, varintLength, writeVarint } from '../encoding.ts';

/** The header is framed like a command with this ID, and may only come first in a bundle. */
const waiterHeaderId = 214;

/** Each flag is a bit of `WaiterHeader.flags`. */
export const headerFlags = {
  /** If the bundle's command finds no item, it becomes a waiter whose ID is `sequence`. */
  blocks: 1,
  /** The server has canceled more waiters than the header lists, so none of them may execute. */
  servesNobody: 2,
  /** No waiter yields to the older waiters of other servers. */
  isUrgent: 4,
  /** Other servers have had their time to take the items for which this server waits. */
  isOverdue: 8,
} as const;

export const canceledIdsMax = 256;

export interface WaiterHeader {
  readonly member: number;
  /** A random number that the server replaces when it restarts. */
  readonly token: number;
  /** Rises with each header. A header that executes after one with a higher number is ignored. */
  readonly sequence: number;
  readonly flags: number;
  /** The waiters to remove. Headers repeat an ID until the server has seen the removal. */
  readonly canceledIds: readonly number[];
}

/** Returns a copy of `bundle` with the header. All fields are varints. */
export function addWaiterHeader(bundle: Uint8Array, header: WaiterHeader): Buffer {
  const { canceledIds, flags, member, sequence, token } = header;
  const fields = [member, token, sequence, flags, ...canceledIds];
  const length = fields.reduce((sum, field) => sum + varintLength(field), 1);
  const bytes = Buffer.allocUnsafe(varintLength(length) + length + bundle.length);
  bytes[0] = bundle[0] ?? 2; // The RESP version.
  let offset = writeVarint(bytes, 1, length);
  bytes[offset++] = waiterHeaderId;
  for (const field of fields) offset = writeVarint(bytes, offset, field);
  bytes.set(bundle.subarray(1), offset);
  return bytes;
}

/**
 * Reads the header, which follows the RESP version. If there is no valid header, leaves the cursor
 * where it is. An invalid header is then refused like any command with an unknown ID.
 */
export function readWaiterHeader(cursor: Cursor): WaiterHeader | undefined {
  const { end, offset } = cursor;
  if (offset === end) return undefined;
  let next = offset;
  try {
    const length = cursor.readVarint();
    if (length === 0 || length > end - cursor.offset) return undefined;
    cursor.end = cursor.offset + length;
    if (cursor.readByte() !== waiterHeaderId) return undefined;
    const [member, token] = [cursor.readVarint(), cursor.readVarint()];
    const [sequence, flags] = [cursor.readVarint(), cursor.readVarint()];
    const canceledIds: number[] = [];
    while (cursor.offset < cursor.end && canceledIds.length < canceledIdsMax)
      canceledIds.push(cursor.readVarint());
    if (cursor.offset < cursor.end || !Number.isSafeInteger(member + token + sequence))
      return undefined;
    next = cursor.end;
    return { member, token, sequence, flags, canceledIds };
  } catch (error) {
    if (error instanceof MalformedError) return undefined;
    throw error;
  } finally {
    cursor.offset = next;
    cursor.end = end;
  }
}
