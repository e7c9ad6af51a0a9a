/** Encodes replies as RESP2 or RESP3, into memory from a shared bump allocator (`Slab`). */
import type { LazyString, ReplySink } from './reply-sink.ts';
import type { Slab } from './slab.ts';

export type RespVersion = 2 | 3;

/** The minimum number of bytes that a writer reserves from the slab at a time. */
const reserveBytesMin = 128;
/** Strings up to this length are copied in a loop, which is faster than a call into C++. */
const loopCopyLengthMax = 24;
/** Enough for a type byte, a number and the line endings. */
const framingBytesMax = 24;
/** Like `framingBytesMax`, with room for the `txt:` prefix of a verbatim string. */
const verbatimFramingBytesMax = 32;
const [cr, lf, zero, minus] = [0x0d, 0x0a, 0x30, 0x2d];
const noBytes = Buffer.alloc(0);

/**
 * Replies accumulate until `take` returns them as one buffer, which is never written to again. If
 * the replies would exceed `bytesMax`, `overflowed` is set and output is dropped until `clear`.
 */
export class ReplyWriter implements ReplySink {
  version: RespVersion = 2;
  overflowed = false;
  readonly #slab: Slab;
  readonly #bytesMax: number;
  #bytes: Buffer = noBytes;
  #start = 0; // The output so far occupies `#bytes` from `#start` to `#offset`.
  #offset = 0;
  #end = 0; // The end of the range in `#bytes` that this writer has reserved.

  constructor(slab: Slab, bytesMax: number) {
    this.#slab = slab;
    this.#bytesMax = bytesMax;
  }

  get length(): number {
    return this.#offset - this.#start;
  }

  truncate(length: number): void {
    this.#offset = this.#start + length;
  }

  take(): Buffer {
    const taken = this.#bytes.subarray(this.#start, this.#offset);
    // Return the unused part of the reserved range to the slab, if possible.
    this.#slab.resize(this.#bytes, this.#end, this.#offset);
    this.#release();
    return taken;
  }

  /** Removes the output after its first `length` bytes, and returns a copy of what it removed. */
  takeFrom(length: number): Buffer {
    const taken = Buffer.from(this.#bytes.subarray(this.#start + length, this.#offset));
    this.truncate(length);
    return taken;
  }

  /** Discards everything written since the last `take`. */
  clear(): void {
    this.overflowed = false;
    this.#slab.resize(this.#bytes, this.#end, this.#start);
    this.#release();
  }

  simple(text: string): void {
    this.#writeLine(0x2b, text); // '+'
  }

  error(text: string): void {
    this.#writeLine(0x2d, text.replace(/[\r\n]/g, ' ')); // '-'
  }

  integer(value: number): void {
    this.#writeHeader(0x3a, value); // ':'
  }

  integerString(digits: string): void {
    this.#writeLine(0x3a, digits); // ':'
  }

  double(text: string): void {
    if (this.version === 2) this.bulk(text);
    else this.#writeLine(0x2c, text); // ','
  }

  boolean(value: boolean): void {
    if (this.version === 2) this.integer(Number(value));
    else this.#writeLine(0x23, value ? 't' : 'f'); // '#'
  }

  bigNumber(digits: string): void {
    if (this.version === 2) this.bulk(digits);
    else this.#writeLine(0x28, digits); // '('
  }

  bulk(value: LazyString): void {
    if (!this.#reserve(value.length + framingBytesMax)) return;
    this.#writeNumber(0x24, value.length); // '$'
    this.#writeText(value.toString());
    this.#endLine();
  }

  verbatim(text: string): void {
    if (this.version === 2) return this.bulk(text);
    if (!this.#reserve(text.length + verbatimFramingBytesMax)) return;
    this.#writeNumber(0x3d, 'txt:'.length + text.length); // '='
    this.#writeText('txt:');
    this.#writeText(text);
    this.#endLine();
  }

  null(): void {
    this.#writeRaw(this.version === 2 ? '$-1\r\n' : '_\r\n');
  }

  nullArray(): void {
    this.#writeRaw(this.version === 2 ? '*-1\r\n' : '_\r\n');
  }

  array(items: number): void {
    this.#writeHeader(0x2a, items); // '*'
  }

  map(pairs: number): void {
    if (this.version === 2)
      this.#writeHeader(0x2a, 2 * pairs); // '*'
    else this.#writeHeader(0x25, pairs); // '%'
  }

  set(items: number): void {
    this.#writeHeader(this.version === 2 ? 0x2a : 0x7e, items); // '*' or '~'
  }

  appendEncoded(bytes: Uint8Array): void {
    if (!this.#reserve(bytes.length)) return;
    this.#bytes.set(bytes, this.#offset);
    this.#offset += bytes.length;
  }

  #writeLine(typeByte: number, text: string): void {
    if (!this.#reserve(text.length + 3)) return;
    this.#bytes[this.#offset++] = typeByte;
    this.#writeText(text);
    this.#endLine();
  }

  #writeHeader(typeByte: number, value: number): void {
    if (this.#reserve(framingBytesMax)) this.#writeNumber(typeByte, value);
  }

  #writeRaw(text: string): void {
    if (this.#reserve(text.length)) this.#writeText(text);
  }

  #writeNumber(typeByte: number, value: number): void {
    const bytes = this.#bytes;
    let offset = this.#offset;
    bytes[offset++] = typeByte;
    if (value < 0) bytes[offset++] = minus;
    let rest = Math.abs(value);
    let digits = 1;
    for (let power = 10; power <= rest; power *= 10) digits++;
    for (let i = digits - 1; i >= 0; i--) {
      const next = Math.floor(rest / 10);
      bytes[offset + i] = zero + (rest - 10 * next);
      rest = next;
    }
    this.#offset = offset + digits;
    this.#endLine();
  }

  #writeText(text: string): void {
    if (text.length > loopCopyLengthMax) {
      this.#offset += this.#bytes.write(text, this.#offset, 'latin1');
      return;
    }
    for (let i = 0; i < text.length; i++) this.#bytes[this.#offset++] = text.charCodeAt(i);
  }

  #endLine(): void {
    this.#bytes[this.#offset++] = cr;
    this.#bytes[this.#offset++] = lf;
  }

  #reserve(extraBytes: number): boolean {
    return this.#offset + extraBytes <= this.#end ? !this.overflowed : this.#grow(extraBytes);
  }

  #grow(extraBytes: number): boolean {
    const length = this.length + extraBytes;
    if (this.overflowed || length > this.#bytesMax) {
      this.overflowed = true;
      return false;
    }
    const endMax = this.#start + this.#bytesMax;
    const end = Math.min(endMax, this.#offset + Math.max(extraBytes, reserveBytesMin));
    if (this.#end > 0 && this.#slab.resize(this.#bytes, this.#end, end)) {
      this.#end = end;
      return true;
    }
    this.#relocate(Math.min(this.#bytesMax, Math.max(length, 2 * this.length, reserveBytesMin)));
    return true;
  }

  #relocate(length: number): void {
    const start = this.#slab.reserve(length);
    const { bytes } = this.#slab;
    this.#bytes.copy(bytes, start, this.#start, this.#offset);
    this.#offset = start + this.length;
    this.#start = start;
    this.#end = start + length;
    this.#bytes = bytes;
  }

  #release(): void {
    this.#bytes = noBytes;
    this.#start = this.#offset = this.#end = 0;
  }
}
