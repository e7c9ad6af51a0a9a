/**
 * The binary formats of the Lua engine. A list of arguments is a count followed by length-prefixed
 * strings. A value is a tag, a length or item count, and the content. Lengths and counts are
 * 32-bit.
 */
import { Args } from '../args.ts';
import type { LazyString, ReplySink } from '../resp/reply-sink.ts';
import { memoryPages, pageBytes } from './engine-layout.ts';

const tags = {
  null: 0,
  integer: 1,
  bulk: 2,
  array: 3,
  simple: 4,
  error: 5,
  double: 8,
  map: 9,
  set: 10,
} as const;
const headerBytes = 5;
const numberBytes = 8;
const loopCopyLengthMax = 32;
const recentLengthMax = 64;
/** A direct-mapped cache for `readText`. Its size is a power of two. */
const recentTexts = Array<string>(1_024).fill('');

/** Stops a script, with the same reason on every replica. Lua code cannot catch it. */
export class ScriptAbort extends Error {
  /** The limit that the script exceeded, or `fault` for any other failure of the engine. */
  readonly reason: 'work' | 'memory' | 'stack' | 'fault';

  /** Captures no stack trace, because doing so takes longer than a short script. */
  constructor(reason: ScriptAbort['reason']) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(reason);
    Error.stackTraceLimit = stackTraceLimit;
    this.reason = reason;
  }
}

/**
 * Returns `start`, or aborts the script if the range is outside `bytes`. Ranges from the engine are
 * untrusted, because a script may exploit a bug in Lua's C code.
 */
export function checkRange(bytes: Buffer, start: number, length: number): number {
  if (start < 0 || length < 0 || start + length > bytes.length) throw new ScriptAbort('fault');
  return start;
}

const readLength = (bytes: Buffer, offset: number): number =>
  bytes.readUInt32LE(checkRange(bytes, offset, 4));

export const argumentsLengthOf = (words: readonly string[]): number =>
  words.reduce((sum, word) => sum + 4 + word.length, 4);

export function writeArguments(bytes: Buffer, start: number, words: readonly string[]): void {
  let offset = bytes.writeUInt32LE(words.length, start);
  for (const word of words) {
    offset = bytes.writeUInt32LE(word.length, offset);
    offset = writeText(bytes, offset, word);
  }
}

/**
 * Reads latin1 text. Scripts use the same keys and field names again and again, and finding a
 * recent string is much faster than creating it and then hashing it for a lookup.
 */
function readText(bytes: Buffer, start: number, end: number): string {
  const length = end - start;
  if (length > recentLengthMax) return bytes.toString('latin1', start, end);
  let hash = length;
  for (let i = Math.max(start, end - 6); i < end; i++)
    hash = (31 * hash + (bytes[i] as number)) | 0;
  const index = hash & (recentTexts.length - 1);
  const recent = recentTexts[index] as string;
  let isEqual = recent.length === length;
  for (let i = 0; isEqual && i < length; i++) isEqual = recent.charCodeAt(i) === bytes[start + i];
  return isEqual ? recent : (recentTexts[index] = bytes.toString('latin1', start, end));
}

/** The arguments of a command that a script calls. */
export class CallArgs extends Args {
  override text(i: number): string {
    return readText(this.bytes, this.start(i), this.end(i));
  }
}

/**
 * Decodes the command in a range of `bytes`. Returns its name, if it has one, and puts the other
 * words in `args`. A name that is too long for any command is truncated.
 */
export function decodeCommand(
  bytes: Buffer,
  rangeStart: number,
  rangeEnd: number,
  args: Args,
): string | undefined {
  let name: string | undefined;
  args.resetTo(bytes);
  // Skip the 4-byte count.
  for (let end = rangeStart + 4; end < rangeEnd;) {
    const start = end + 4;
    end = start + readLength(bytes, end);
    if (end > rangeEnd) throw new ScriptAbort('fault');
    if (name === undefined) name = readText(bytes, start, Math.min(end, start + recentLengthMax));
    else args.add(start, end);
  }
  return name;
}

/** Writes latin1 text, and returns its end. For short text, a loop beats a call into C++. */
export function writeText(bytes: Buffer, offset: number, text: string): number {
  if (text.length > loopCopyLengthMax) return offset + bytes.write(text, offset, 'latin1');
  for (let i = 0; i < text.length; i++) bytes[offset + i] = text.charCodeAt(i);
  return offset + text.length;
}

/** Decodes a flat array of strings and integers. */
export function decodeList(bytes: Buffer): string[] {
  if (bytes[0] !== tags.array) throw new ScriptAbort('fault');
  const items: string[] = [];
  for (let offset = headerBytes; offset < bytes.length;) {
    const isInteger = bytes[offset] === tags.integer;
    const length = isInteger ? numberBytes : readLength(bytes, offset + 1);
    const start = checkRange(bytes, offset + headerBytes, length);
    offset = start + length;
    items.push(isInteger ? String(bytes.readBigInt64LE(start)) : readText(bytes, start, offset));
  }
  return items;
}

/** Encodes a command's reply for a script. Aborts the script if its memory could not hold it. */
export class LuaReplyWriter implements ReplySink {
  version: 2 | 3 = 2; // The RESP version.
  length = 0;
  #bytes = Buffer.allocUnsafe(256);

  /** Copies the reply to `target`, which must have room for it. */
  copyTo(target: Buffer, offset: number): void {
    const bytes = this.#bytes;
    if (this.length > loopCopyLengthMax) bytes.copy(target, offset, 0, this.length);
    else for (let i = 0; i < this.length; i++) target[offset + i] = bytes[i] as number;
  }

  truncate(length: number): void {
    this.length = length;
  }

  simple(text: string): void {
    this.#writeText(tags.simple, text);
  }

  error(text: string): void {
    this.#writeText(tags.error, text);
  }

  integer(value: number): void {
    this.#writeHeader(tags.integer, numberBytes, numberBytes);
    this.#bytes.writeUInt32LE(value >>> 0, this.length);
    this.length = this.#bytes.writeInt32LE(Math.floor(value / 2 ** 32), this.length + 4);
  }

  integerString(digits: string): void {
    this.#writeHeader(tags.integer, numberBytes, numberBytes);
    this.length = this.#bytes.writeBigInt64LE(BigInt(digits), this.length);
  }

  double(text: string): void {
    if (this.version === 2) return this.bulk(text);
    this.#writeHeader(tags.double, numberBytes, numberBytes);
    this.length = this.#bytes.writeDoubleLE(Number(text.replace('inf', 'Infinity')), this.length);
  }

  boolean(value: boolean): void {
    this.integer(Number(value));
  }

  bigNumber(digits: string): void {
    this.bulk(digits);
  }

  bulk(value: LazyString): void {
    this.#writeText(tags.bulk, value.toString());
  }

  verbatim(text: string): void {
    this.bulk(text);
  }

  null(): void {
    this.#writeHeader(tags.null, /* count */ 0);
  }

  nullArray(): void {
    this.null();
  }

  array(itemCount: number): void {
    this.#writeHeader(tags.array, itemCount);
  }

  map(pairCount: number): void {
    if (this.version === 2) this.array(2 * pairCount);
    else this.#writeHeader(tags.map, pairCount);
  }

  set(itemCount: number): void {
    this.#writeHeader(this.version === 2 ? tags.array : tags.set, itemCount);
  }

  #writeText(tag: number, text: string): void {
    this.#writeHeader(tag, text.length, text.length);
    this.length = writeText(this.#bytes, this.length, text);
  }

  #writeHeader(tag: number, count: number, contentBytes = 0): void {
    const end = this.length + headerBytes + contentBytes;
    if (end > memoryPages.max * pageBytes) throw new ScriptAbort('memory');
    // Grow the buffer, leaving `this.length` spare bytes. `concat` pads the copy to the given size.
    if (end > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], end + this.length);
    this.#bytes[this.length] = tag;
    this.length = this.#bytes.writeUInt32LE(count, this.length + 1);
  }
}
