/**
 * Encodes an entry of a stream as one latin1 string: its ID, the number of its strings (fields and
 * values), and each string after its length. The number and the lengths are varints. One string
 * takes far less memory than an array of strings, and entries sort by their IDs.
 */
import type { Args } from '../../args.ts';
import { MalformedError, varintLength, writeVarint } from '../../encoding.ts';
import { idBytes, type StreamId } from './stream-id.ts';

export type StreamEntry = string;

const scratch = Buffer.alloc(16 * 1024);

/** Encodes the arguments from index `first` on. */
export function encodeEntry(id: StreamId, args: Args, first: number): StreamEntry {
  let length = idBytes + varintLength(args.count - first);
  for (let i = first; i < args.count; i++) length += varintLength(args.length(i)) + args.length(i);
  const bytes = length <= scratch.length ? scratch : Buffer.allocUnsafe(length);
  for (let i = 0; i < idBytes; i++) bytes[i] = id.charCodeAt(i);
  let offset = writeVarint(bytes, idBytes, args.count - first);
  for (let i = first; i < args.count; i++) {
    offset = writeVarint(bytes, offset, args.length(i));
    const end = args.end(i);
    // `copy` allocates, and is slower than a loop for a short string.
    if (args.length(i) > 64) offset += args.bytes.copy(bytes, offset, args.start(i), end);
    else for (let from = args.start(i); from < end;) bytes[offset++] = args.bytes[from++] as number;
  }
  return bytes.toString('latin1', 0, length);
}

export const stringCountOfEntry = (entry: StreamEntry): number => readVarint(entry, idBytes);

/**
 * Returns the fields and values, as slices that keep the entry in memory. Throws MalformedError
 * unless `encodeEntry` can return `entry`.
 */
export function stringsOfEntry(entry: StreamEntry): string[] {
  const count = stringCountOfEntry(entry);
  const strings: string[] = [];
  let offset = idBytes + varintLength(count);
  while (offset < entry.length) {
    const length = readVarint(entry, offset);
    offset += varintLength(length);
    strings.push(entry.slice(offset, (offset += length)));
  }
  if (offset === entry.length && strings.length === count) return strings;
  throw new MalformedError('invalid stream entry');
}

function readVarint(text: string, start: number): number {
  let value = 0;
  for (let i = 0; i < 4; i++) {
    const byte = text.charCodeAt(start + i);
    value |= (byte & 0x7f) << (7 * i);
    if (byte < 0x80 && (byte > 0 || i === 0)) return value;
    if (byte < 0x80) break;
  }
  throw new MalformedError('invalid length in stream entry');
}
