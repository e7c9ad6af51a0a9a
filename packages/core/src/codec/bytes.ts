/** Writes and reads a sequence of little-endian fields. */
import { copyBytes, u16At, u32At } from '@rsl/bytes';
import { frameError } from '../errors/errors.ts';
import type { Ballot } from '../paxos/ballot.ts';
import { isSlot, type Slot } from '../paxos/slot.ts';

const twoPow32 = 2 ** 32;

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

const scratchView = new DataView(new ArrayBuffer(8));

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

  /** Reads `count` items. The list grows as they are read, so a false count costs no memory. */
  list<T>(count: number, readItem: () => T): T[] {
    if (count > this.remaining) throw frameError(`${count} items exceed the remaining bytes`);
    const items: T[] = [];
    while (items.length < count) items.push(readItem());
    return items;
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
