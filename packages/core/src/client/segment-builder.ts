/** Accumulates copies of small items, whose number is not known in advance, into one segment. */
import { copyTo } from '../codec/bytes.ts';
import { type SegmentOrigin, SegmentWriter } from '../codec/segment.ts';

export class SegmentBuilder {
  count = 0;
  usedBytes = 0;
  #ends = new Uint32Array(16);
  #bytes = new Uint8Array(256);

  add(bytes: Uint8Array, start: number, end: number): void {
    const offset = this.usedBytes;
    this.usedBytes += end - start;
    if (this.count === this.#ends.length)
      this.#ends = copyToLarger(this.#ends, new Uint32Array(2 * this.count));
    if (this.usedBytes > this.#bytes.length) {
      this.#bytes = copyToLarger(this.#bytes, new Uint8Array(Math.max(this.usedBytes, 2 * offset)));
    }
    copyTo(this.#bytes, offset, bytes, start, end);
    this.#ends[this.count] = this.usedBytes;
    this.count += 1;
  }

  /** Adds items `[from, to)` to `other`. */
  copyInto(other: Pick<SegmentBuilder, 'add'>, from: number, to: number): void {
    let start = from === 0 ? 0 : (this.#ends[from - 1] as number);
    for (let i = from; i < to; i += 1) {
      const end = this.#ends[i] as number;
      other.add(this.#bytes, start, end);
      start = end;
    }
  }

  encode(header: SegmentOrigin): Uint8Array {
    const segment = new SegmentWriter(header, this.count, this.usedBytes);
    this.copyInto(segment, 0, this.count);
    return segment.end();
  }
}

function copyToLarger<T extends Uint8Array | Uint32Array>(from: T, to: T): T {
  to.set(from);
  return to;
}
