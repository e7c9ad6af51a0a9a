/** Low-level helpers for copying bytes and for reading and writing little-endian fields. */
import { frameError } from '../errors/errors.ts';
import type { Ballot } from '../paxos/ballot.ts';
import { isSlot, type Slot } from '../paxos/slot.ts';

const twoPow32 = 2 ** 32;

/** Up to this size, copying in a loop is faster than calling `slice` or `set`. */
const loopCopyBytesMax = 32;
/** Above this size, `new Uint8Array(view)` is faster than `slice`, which zero-fills its result. */
const sliceCopyBytesMax = 4_096;

/**
 * Copies a range. Unlike `Buffer.slice`, which returns a view, this always copies. The result has
 * the same class as the input. Throws TypeError if the input is not a typed array.
 */
export function copyBytes(bytes: Uint8Array, start = 0, end = bytes.length): Uint8Array {
  if (end - start > sliceCopyBytesMax && bytes.constructor === Uint8Array) {
    return new Uint8Array(bytes.subarray(start, end));
  }
  if (end - start > loopCopyBytesMax || bytes.constructor !== Uint8Array) {
    return Uint8Array.prototype.slice.call(bytes, start, end);
  }
  const copy = new Uint8Array(Math.max(0, end - start));
  for (let i = 0; i < copy.length; i += 1) copy[i] = bytes[start + i] as number;
  return copy;
}

/** Returns a plain Uint8Array view of `bytes`. A Buffer's `subarray` is several times slower. */
export const plainViewOf = (bytes: Uint8Array): Uint8Array =>
  new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);

export function copyTo(
  target: Uint8Array,
  offset: number,
  bytes: Uint8Array,
  start = 0,
  end = bytes.length,
): void {
  if (end - start <= loopCopyBytesMax) {
    for (let i = start; i < end; i += 1) target[offset + i - start] = bytes[i] as number;
  } else
    target.set(start === 0 && end === bytes.length ? bytes : bytes.subarray(start, end), offset);
}

export class ByteWriter {
  #bytes = new Uint8Array(512);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  reset(): void {
    this.#length = 0;
  }

  u8(value: number): void {
    const offset = this.#reserve(1);
    this.#view.setUint8(offset, value);
  }

  u16(value: number): void {
    const offset = this.#reserve(2);
    this.#view.setUint16(offset, value, true);
  }

  i16(value: number): void {
    this.u16(value & 0xffff);
  }

  u32(value: number): void {
    const offset = this.#reserve(4);
    this.#view.setUint32(offset, value, true);
  }

  /** Writes a non-negative safe integer as 64 bits. */
  u64(value: number): void {
    const offset = this.#reserve(8);
    this.#view.setUint32(offset, value >>> 0, true);
    this.#view.setUint32(offset + 4, Math.floor(value / twoPow32), true);
  }

  big64(value: bigint): void {
    const offset = this.#reserve(8);
    this.#view.setBigUint64(offset, value, true);
  }

  ballot({ configuration, round, proposer }: Ballot): void {
    this.u32(configuration);
    this.u32(round);
    this.u16(proposer);
  }

  raw(bytes: Uint8Array): void {
    const offset = this.#reserve(bytes.length);
    this.#bytes.set(bytes, offset);
  }

  /** Overwrites 32 bits that were written earlier, such as a length field. */
  overwriteU32(offset: number, value: number): void {
    this.#view.setUint32(offset, value, true);
  }

  /** Returns a view of the contents, valid until the next write. */
  peek(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  copy(): Uint8Array {
    return this.#bytes.slice(0, this.#length);
  }

  #reserve(count: number): number {
    const offset = this.#length;
    this.#length = offset + count;
    if (this.#length > this.#bytes.length) {
      const bytes = new Uint8Array(Math.max(2 * this.#bytes.length, this.#length));
      bytes.set(this.#bytes);
      this.#bytes = bytes;
      this.#view = new DataView(bytes.buffer);
    }
    return offset;
  }
}

// These helpers avoid a DataView, because creating one is too slow for just a few fields.

export function put16(bytes: Uint8Array, offset: number, value: number): void {
  bytes[offset] = value;
  bytes[offset + 1] = value >>> 8;
}

export function put32(bytes: Uint8Array, offset: number, value: number): void {
  put16(bytes, offset, value);
  put16(bytes, offset + 2, value >>> 16);
}

export function put64(bytes: Uint8Array, offset: number, value: number): void {
  put32(bytes, offset, value >>> 0);
  put32(bytes, offset + 4, Math.floor(value / twoPow32));
}

const scratchView = new DataView(new ArrayBuffer(8));

const u16At = (bytes: Uint8Array, offset: number): number =>
  (bytes[offset] as number) | ((bytes[offset + 1] as number) << 8);

export const u32At = (bytes: Uint8Array, offset: number): number =>
  (u16At(bytes, offset) | (u16At(bytes, offset + 2) << 16)) >>> 0;

/**
 * Reads little-endian fields from untrusted bytes. Reading past the end throws RSL_FRAME_INVALID.
 */
export class ByteReader {
  readonly #bytes: Uint8Array;
  #offset: number;
  readonly #end: number;

  constructor(bytes: Uint8Array, offset = 0, end = bytes.length) {
    this.#bytes = bytes;
    this.#offset = offset;
    this.#end = end;
  }

  get offset(): number {
    return this.#offset;
  }

  get remaining(): number {
    return this.#end - this.#offset;
  }

  u8(): number {
    return this.#bytes[this.skip(1)] as number;
  }

  u16(): number {
    return u16At(this.#bytes, this.skip(2));
  }

  i16(): number {
    return (this.u16() << 16) >> 16;
  }

  u32(): number {
    return u32At(this.#bytes, this.skip(4));
  }

  u64(): number {
    const offset = this.skip(8);
    const value = u32At(this.#bytes, offset) + u32At(this.#bytes, offset + 4) * twoPow32;
    if (!Number.isSafeInteger(value)) throw frameError('integer exceeds 53 bits');
    return value;
  }

  big64(): bigint {
    const offset = this.skip(8);
    scratchView.setUint32(0, u32At(this.#bytes, offset), true);
    scratchView.setUint32(4, u32At(this.#bytes, offset + 4), true);
    return scratchView.getBigUint64(0, true);
  }

  slot(): Slot {
    const slot = this.u64();
    if (!isSlot(slot)) throw frameError('invalid slot number');
    return slot;
  }

  ballot(): Ballot {
    const configuration = this.u32();
    const round = this.u32();
    return { configuration, round, proposer: this.u16() };
  }

  copy(count: number): Uint8Array {
    const offset = this.skip(count);
    return copyBytes(this.#bytes, offset, offset + count);
  }

  /** Returns a view, not a copy. */
  raw(count: number): Uint8Array {
    const offset = this.skip(count);
    return this.#bytes.subarray(offset, offset + count);
  }

  /** Throws RSL_FRAME_INVALID if unread bytes remain. */
  end(): void {
    if (this.#offset !== this.#end) throw frameError(`${this.remaining} trailing bytes`);
  }

  /** Skips `count` bytes and returns the offset at which they start. */
  skip(count: number): number {
    const offset = this.#offset;
    if (count > this.#end - offset) throw frameError('unexpected end of data');
    this.#offset = offset + count;
    return offset;
  }
}
