/** Writes and reads a sequence of little-endian fields. */
import { copyBytes, u16At, u32At } from '@rsl/bytes';
import { frameError } from '../errors/errors.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { Slot } from '../paxos/slot.ts';

const twoPow32 = 2 ** 32;
const ballotBytes = 10;
/** A writer that outgrows its buffer allocates at least this much, so `take` rarely allocates. */
const grownBytesMin = 4_096;

export class ByteWriter {
  #bytes = new Uint8Array(512);
  #view = new DataView(this.#bytes.buffer);
  /** The contents are `#bytes[#start, #end)`. Earlier bytes belong to the callers of `take`. */
  #start = 0;
  #end = 0;

  get length(): number {
    return this.#end - this.#start;
  }

  reset(): void {
    this.#end = this.#start;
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
    const offset = this.#reserve(ballotBytes);
    const view = this.#view;
    view.setUint32(offset, configuration, true);
    view.setUint32(offset + 4, round, true);
    view.setUint16(offset + 8, proposer, true);
  }

  raw(bytes: Uint8Array): void {
    const offset = this.#reserve(bytes.length);
    this.#bytes.set(bytes, offset);
  }

  /** Writes a length byte and the first 255 characters of `text`, as Latin-1. */
  shortText(text: string): void {
    const bytes = Buffer.from(text.slice(0, 255), 'latin1');
    this.u8(bytes.length);
    this.raw(bytes);
  }

  /** Overwrites 32 bits that were written earlier, such as a length field. */
  overwriteU32(offset: number, value: number): void {
    this.#view.setUint32(this.#start + offset, value, true);
  }

  /** Returns a view of the contents, valid until the next write. */
  peek(): Uint8Array {
    return this.#bytes.subarray(this.#start, this.#end);
  }

  /** Empties the writer, and returns its contents as a view that it never overwrites. */
  take(): Uint8Array {
    const bytes = this.peek();
    this.#start = this.#end;
    return bytes;
  }

  copy(): Uint8Array {
    return this.#bytes.slice(this.#start, this.#end);
  }

  #reserve(count: number): number {
    if (this.#end + count > this.#bytes.length) this.#grow(count);
    const offset = this.#end;
    this.#end = offset + count;
    return offset;
  }

  #grow(count: number): void {
    const { length } = this;
    const bytes = new Uint8Array(Math.max(2 * length, length + count, grownBytesMin));
    bytes.set(this.peek());
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
    this.#start = 0;
    this.#end = length;
  }
}

/** Throws RSL_FRAME_INVALID unless the integer is safe. The caller checks the bounds. */
export function u64At(bytes: Uint8Array, offset: number): number {
  const low = u32At(bytes, offset);
  const high = u32At(bytes, offset + 4);
  if (high >= 2 ** 21) throw frameError('integer exceeds 53 bits');
  return high === 0 ? low : low + high * twoPow32;
}

/** The caller checks the bounds. */
export const ballotAt = (bytes: Uint8Array, offset: number): Ballot => ({
  configuration: u32At(bytes, offset),
  round: u32At(bytes, offset + 4),
  proposer: u16At(bytes, offset + 8),
});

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
    return u64At(this.#bytes, this.skip(8));
  }

  big64(): bigint {
    const offset = this.skip(8);
    const low = u32At(this.#bytes, offset);
    const high = u32At(this.#bytes, offset + 4);
    if (low === 0 && high === 0) return 0n; // The usual value needs no allocation.
    return (BigInt(high) << 32n) | BigInt(low);
  }

  slot(): Slot {
    return this.u64();
  }

  ballot(): Ballot {
    return ballotAt(this.#bytes, this.skip(ballotBytes));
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

  shortText(): string {
    return Buffer.from(this.raw(this.u8())).toString('latin1');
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
