/** Varints and a bounds-checked reader, for the encodings of logged commands and of snapshots. */

export const varintLengthMax = 8;

/** Writes an unsigned LEB128 integer of up to 2^53 − 1. Returns the offset after it. */
export function writeVarint(bytes: Uint8Array, start: number, value: number): number {
  let offset = start;
  let rest = value;
  while (rest >= 0x80) {
    bytes[offset++] = (rest % 0x80) | 0x80;
    rest = Math.floor(rest / 0x80);
  }
  bytes[offset++] = rest;
  return offset;
}

export function varintLength(value: number): number {
  let length = 1;
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) length++;
  return length;
}

/** The bytes are not a valid command or snapshot for this version of the server. */
export class MalformedError extends Error {
  override readonly name = 'MalformedError';
}

/** Reads fields sequentially. Throws MalformedError instead of reading past `end`. */
export class Cursor {
  #source: Uint8Array = Buffer.alloc(0);
  /** `#source` as a Buffer. It is created on demand, so that reading numbers allocates nothing. */
  #buffer: Buffer | undefined;
  offset = 0;
  end = 0;

  get bytes(): Buffer {
    const source = this.#source;
    this.#buffer ??= Buffer.isBuffer(source)
      ? source
      : Buffer.from(source.buffer, source.byteOffset, source.byteLength);
    return this.#buffer;
  }

  reset(bytes: Uint8Array, offset: number, end: number): this {
    if (bytes !== this.#source) this.#buffer = undefined;
    this.#source = bytes;
    this.offset = offset;
    this.end = end;
    return this;
  }

  readByte(): number {
    if (this.offset >= this.end) throw new MalformedError('unexpected end of data');
    return this.#source[this.offset++] as number;
  }

  readVarint(): number {
    const first = this.readByte();
    if (first < 0x80) return first;
    let value = first & 0x7f;
    let weight = 0x80;
    for (let i = 1; i < varintLengthMax; i++) {
      const byte = this.readByte();
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) return value;
      weight *= 0x80;
    }
    throw new MalformedError(`a varint is longer than ${varintLengthMax} bytes`);
  }

  /** Skips `length` bytes and returns the offset at which they start. */
  skip(length: number): number {
    if (length > this.end - this.offset) throw new MalformedError('unexpected end of data');
    const start = this.offset;
    this.offset += length;
    return start;
  }

  /** Reads a length-prefixed latin1 string. */
  readString(): string {
    const length = this.readVarint();
    const start = this.skip(length);
    return this.bytes.toString('latin1', start, start + length);
  }
}
