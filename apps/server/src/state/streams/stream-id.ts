/** The IDs of stream entries: a time in milliseconds and a sequence number, of 64 bits each. */
import type { Integer } from '../integers.ts';

/** Both numbers as 16 big-endian latin1 bytes, so that IDs can be compared as strings. */
export type StreamId = string;

export const idBytes = 16;
export const idPartMax = 2n ** 64n - 1n;
export const zeroId: StreamId = '\x00'.repeat(idBytes);
export const maxId: StreamId = '\xff'.repeat(idBytes);

const partBytes = idBytes / 2;
const scratch = Buffer.alloc(idBytes);

/** Both arguments must be from 0 to `idPartMax`. */
export function createId(ms: Integer, sequence: Integer): StreamId {
  writePart(ms, 0);
  writePart(sequence, partBytes);
  return scratch.toString('latin1');
}

// These functions read only the first 16 bytes, so they also accept an encoded entry.
export const msOf = (id: StreamId): Integer => readPart(id, 0);
export const sequenceOf = (id: StreamId): Integer => readPart(id, partBytes);
export const formatId = (id: StreamId): string => `${msOf(id)}-${sequenceOf(id)}`;
/** Returns a copy, because a slice of an entry would keep the whole entry in memory. */
export const idOf = (entry: string): StreamId => createId(msOf(entry), sequenceOf(entry));

/** Requires `id` < `maxId`. */
export function nextId(id: StreamId): StreamId {
  const sequence = sequenceOf(id);
  if (sequence === idPartMax) return createId(BigInt(msOf(id)) + 1n, 0);
  return createId(msOf(id), typeof sequence === 'number' ? sequence + 1 : sequence + 1n);
}

/** Returns a string that sorts after `id` and its entry, and before all higher IDs. */
export const boundAfter = (id: StreamId): string => `${id}\u0100`;

function writePart(value: Integer, offset: number): void {
  if (typeof value === 'bigint') scratch.writeBigUInt64BE(value, offset);
  else {
    scratch.writeUInt32BE(Math.floor(value / 2 ** 32), offset);
    scratch.writeUInt32BE(value >>> 0, offset + 4);
  }
}

/** Returns a bigint only if a number would be inexact, so equal parts have the same type. */
function readPart(id: StreamId, offset: number): Integer {
  let value = 0;
  for (let i = offset; i < offset + partBytes; i++) value = value * 256 + id.charCodeAt(i);
  if (value <= Number.MAX_SAFE_INTEGER) return value;
  return Buffer.from(id.slice(offset, offset + partBytes), 'latin1').readBigUInt64BE();
}
