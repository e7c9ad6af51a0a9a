/**
 * The binary formats of the Lua engine. A list of arguments is a count followed by length-prefixed
 * strings. A value is a tag, a length or item count, and the content. Lengths and counts are
 * 32-bit.
 */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';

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

/** Stops a script, with the same reason on every replica. Lua code cannot catch it. */
export class ScriptAbort extends Error {
  /** The limit that the script exceeded, or `fault` for any other failure of the engine. */
  readonly reason: 'work' | 'memory' | 'stack' | 'fault';

  constructor(reason: ScriptAbort['reason']) {
    super(reason);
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

export function encodeArguments(words: readonly string[]): Buffer {
  const bytes = Buffer.allocUnsafe(words.reduce((sum, word) => sum + 4 + word.length, 4));
  let offset = bytes.writeUInt32LE(words.length);
  for (const word of words) {
    offset = bytes.writeUInt32LE(word.length, offset);
    offset += bytes.write(word, offset, 'latin1');
  }
  return bytes;
}

/** Returns the command's name, if there is one, and puts the other words in `args`. */
export function decodeCommand(bytes: Buffer, args: Args): string | undefined {
  let name: string | undefined;
  args.resetTo(bytes);
  // Skip the 4-byte count.
  for (let end = 4; end < bytes.length; ) {
    const length = readLength(bytes, end);
    const start = checkRange(bytes, end + 4, length);
    end = start + length;
    if (name === undefined) name = bytes.toString('latin1', start, end);
    else args.add(start, end);
  }
  return name;
}

/** Decodes a flat array of strings and integers. */
export function decodeList(bytes: Buffer): string[] {
  if (bytes[0] !== tags.array) throw new ScriptAbort('fault');
  const items: string[] = [];
  for (let offset = headerBytes; offset < bytes.length; ) {
    const isInteger = bytes[offset] === tags.integer;
    const length = isInteger ? numberBytes : readLength(bytes, offset + 1);
    const start = checkRange(bytes, offset + headerBytes, length);
    offset = start + length;
    items.push(
      isInteger ? String(bytes.readBigInt64LE(start)) : bytes.toString('latin1', start, offset),
    );
  }
  return items;
}

/** Encodes the reply of a command for the script that called it. */
export class LuaReplyWriter implements ReplySink {
  version: 2 | 3 = 2; // The RESP version.
  length = 0;
  #bytes = Buffer.allocUnsafe(256);

  get bytes(): Buffer {
    return this.#bytes.subarray(0, this.length);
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
    this.integerString(String(value));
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

  bulk(value: string): void {
    this.#writeText(tags.bulk, value);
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
    this.length += this.#bytes.write(text, this.length, 'latin1');
  }

  #writeHeader(tag: number, count: number, contentBytes = 0): void {
    const end = this.length + headerBytes + contentBytes;
    // Grow the buffer, leaving `this.length` spare bytes. `concat` pads the copy to the given size.
    if (end > this.#bytes.length) this.#bytes = Buffer.concat([this.bytes], end + this.length);
    this.#bytes[this.length] = tag;
    this.length = this.#bytes.writeUInt32LE(count, this.length + 1);
  }
}
