/**
 * Lets `SqliteStore` save and load many items of a snapshot at once, if they are *rows*: flat
 * arrays of nulls, numbers, bigints and Buffers. The bytes are those of `encodeItem`.
 */
import { tags } from '../values/tokens.ts';
import { readValue } from '../values/value-codec.ts';

/**
 * An iterable of items may have a method with this key, which returns the same items, but with runs
 * of rows combined: as `EncodedRows` in the result of `save`, and as `DecodedRows` in the argument
 * of `load`. A store that wraps another loses the method, and so sees single items.
 */
export const inBatches: unique symbol = Symbol('in batches');

/** Returns `items` in batches, if they offer that. */
export const batchesOf = <T extends object>(items: T): T =>
  (items as { [inBatches]?(): T })[inBatches]?.() ?? items;

export class EncodedRows {
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }
}

/** The rows have views of a snapshot's chunk in place of Buffers, so they must not be kept. */
export class DecodedRows {
  readonly rows: unknown[][] = [];
}

/** Yields the items that have these tokens, with each run of rows as one `DecodedRows`. */
export function* decodeInBatches(items: Iterable<unknown[]>): Generator<unknown, void, void> {
  let batch = new DecodedRows();
  for (const tokens of items) {
    const row = tryReadRow(tokens);
    if (row !== undefined) {
      batch.rows.push(row);
      continue;
    }
    if (batch.rows.length > 0) yield batch;
    batch = new DecodedRows();
    yield readValue(tokens, /* position */ 1);
  }
  if (batch.rows.length > 0) yield batch;
}

function tryReadRow(tokens: readonly unknown[]): unknown[] | undefined {
  if (tokens[1] !== null || tokens[2] !== tags.array) return undefined;
  const row: unknown[] = [];
  for (let i = 4; i < tokens.length;) {
    const token = tokens[i];
    if (typeof token === 'bigint' || (typeof token === 'number' && !Number.isNaN(token))) {
      row.push(token);
      i += 1;
    } else if (token !== null) return undefined;
    else if (tokens[i + 1] === tags.null) {
      row.push(null);
      i += 2;
    } else if (tokens[i + 1] === tags.binary && tokens[i + 2] === 'Buffer') {
      if (!ArrayBuffer.isView(tokens[i + 3])) return undefined;
      row.push(tokens[i + 3]);
      i += 4;
    } else return undefined;
  }
  return row.length === tokens[3] ? row : undefined;
}

/** A bigint must fit in 64 signed bits. A string stands for a Buffer with its UTF-8 bytes. */
export type RowCell = null | number | bigint | string | Buffer;

/** The most bytes that a batch can have. */
export const batchBytesMax = 128 * 1024;

/** The type bytes of MessagePack. Those of 16 and 32 bits follow each one of 8 bits. */
const types = {
  fixArray: 0x90,
  nil: 0xc0,
  binary8: 0xc4,
  float64: 0xcb,
  uint8: 0xcc,
  int8: 0xd0,
  int64: 0xd3,
  array16: 0xdc,
} as const;
const lengthBytes = 4;
/** The tokens before the bytes of a Buffer: null, the tag, and the string 'Buffer'. */
const bufferStart = Buffer.from([types.nil, tags.binary, 0xa6, ...Buffer.from('Buffer')]);
/** No cell, apart from its text or bytes, and no start of a row takes more. */
const overheadBytesMax = 16;
/** For a longer string, a loop is slower than a call of `Buffer.write`. */
const copiedLengthMax = 48;

export class RowBatch {
  readonly #bytes = Buffer.allocUnsafeSlow(batchBytesMax);
  readonly #view = new DataView(this.#bytes.buffer);
  #end = 0;

  /** Returns false, and adds nothing, if the row may not fit or has a rare value. */
  tryAdd(row: readonly RowCell[]): boolean {
    let tokenCount = 4;
    let bytesMax = overheadBytesMax * (row.length + 1);
    for (const cell of row) {
      if (cell === null) tokenCount += 2;
      else if (typeof cell === 'string' || typeof cell === 'object') {
        tokenCount += 4;
        bytesMax += typeof cell === 'string' ? 3 * cell.length : cell.length;
      } else if (typeof cell === 'bigint' || !(Number.isNaN(cell) || Object.is(cell, -0)))
        tokenCount += 1;
      else return false;
    }
    if (this.#end + bytesMax > batchBytesMax) return false;
    const start = this.#end;
    let at = this.#putRowStart(start + lengthBytes, tokenCount, row.length);
    for (const cell of row) at = this.#putCell(at, cell);
    this.#view.setUint32(start, at - start - lengthBytes, /* littleEndian */ true);
    this.#end = at;
    return true;
  }

  /** Yields the rows that have been added, if there are any, and empties the batch. */
  *take(): Generator<EncodedRows> {
    if (this.#end === 0) return;
    const bytes = Buffer.from(this.#bytes.subarray(0, this.#end));
    this.#end = 0;
    yield new EncodedRows(bytes);
  }

  /** Like each method below, writes at `at`, and returns the position after what it has written. */
  #putRowStart(at: number, tokenCount: number, cellCount: number): number {
    const bytes = this.#bytes;
    const next = at + (tokenCount < 16 ? 1 : 3);
    bytes[at] = tokenCount < 16 ? types.fixArray + tokenCount : types.array16;
    if (tokenCount >= 16) this.#view.setUint16(at + 1, tokenCount);
    bytes[next] = 0; // The header of every item.
    bytes[next + 1] = types.nil;
    bytes[next + 2] = tags.array;
    return this.#putNumber(next + 3, cellCount);
  }

  #putCell(at: number, cell: RowCell): number {
    const bytes = this.#bytes;
    if (cell === null) {
      bytes[at] = types.nil;
      bytes[at + 1] = tags.null;
      return at + 2;
    }
    if (typeof cell === 'number') return this.#putNumber(at, cell);
    if (typeof cell === 'string') return this.#putText(at, cell);
    if (typeof cell === 'bigint') {
      bytes[at] = types.int64;
      this.#view.setBigInt64(at + 1, cell);
      return at + 9;
    }
    const start = this.#putBufferStart(at, cell.length);
    bytes.set(cell, start);
    return start + cell.length;
  }

  #putText(at: number, text: string): number {
    const bytes = this.#bytes;
    if (text.length <= copiedLengthMax) {
      const start = this.#putBufferStart(at, text.length);
      let bits = 0;
      for (let i = 0; i < text.length; i += 1) bits |= bytes[start + i] = text.charCodeAt(i);
      if (bits < 0x80) return start + text.length;
    }
    const start = this.#putBufferStart(at, Buffer.byteLength(text));
    return start + bytes.write(text, start);
  }

  #putBufferStart(at: number, length: number): number {
    const bytes = this.#bytes;
    for (let i = 0; i < bufferStart.length; i += 1) bytes[at + i] = bufferStart[i] as number;
    return this.#putInteger(at + bufferStart.length, types.binary8, length);
  }

  #putNumber(at: number, value: number): number {
    if (value >>> 0 !== value && (value | 0) !== value) {
      this.#bytes[at] = types.float64;
      this.#view.setFloat64(at + 1, value);
      return at + 9;
    }
    if (value < -32 || value >= 128)
      return this.#putInteger(at, value < 0 ? types.int8 : types.uint8, value);
    this.#bytes[at] = value;
    return at + 1;
  }

  /** Writes the first of the three types from `type8` on that can hold `value`, and the value. */
  #putInteger(at: number, type8: number, value: number): number {
    const magnitude = value < 0 ? 2 * ~value : value;
    const step = magnitude < 0x100 ? 0 : magnitude < 0x1_0000 ? 1 : 2;
    this.#bytes[at] = type8 + step;
    if (step === 0) this.#bytes[at + 1] = value;
    else if (step === 1) this.#view.setUint16(at + 1, value);
    else this.#view.setUint32(at + 1, value);
    return at + 1 + (1 << step);
  }
}
