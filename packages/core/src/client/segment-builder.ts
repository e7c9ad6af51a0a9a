import { copyTo } from '../codec/bytes.ts';
import { type SegmentOrigin, SegmentWriter } from '../codec/segment.ts';

/** Copies of many small things, one after the other, until they go into one segment. */
export class SegmentBuilder {
  count = 0;
  /** Their bytes. */
  usedBytes = 0;
  #ends = new Uint32Array(16);
  #bytes = new Uint8Array(256);

  /** A copy is taken of what lies from `start` up to `end`. */
  add(bytes: Uint8Array, start: number, end: number): void {
    const before = this.usedBytes;
    this.usedBytes += end - start;
    if (this.count === this.#ends.length)
      this.#ends = grown(this.#ends, new Uint32Array(2 * this.count));
    if (this.usedBytes > this.#bytes.length) {
      this.#bytes = grown(this.#bytes, new Uint8Array(Math.max(this.usedBytes, 2 * before)));
    }
    copyTo(this.#bytes, before, bytes, start, end);
    this.#ends[this.count] = this.usedBytes;
    this.count += 1;
  }

  /** Copies of those from `from` up to, not with, `to`. */
  copyInto(other: SegmentBuilder, from: number, to: number): void {
    let start = from === 0 ? 0 : (this.#ends[from - 1] as number);
    for (let i = from; i < to; i += 1) {
      const end = this.#ends[i] as number;
      other.add(this.#bytes, start, end);
      start = end;
    }
  }

  encode(header: SegmentOrigin): Uint8Array {
    const segment = new SegmentWriter(header, this.count, this.usedBytes);
    let start = 0;
    for (let i = 0; i < this.count; i += 1) {
      const end = this.#ends[i] as number;
      segment.add(this.#bytes, start, end);
      start = end;
    }
    return segment.end();
  }
}

function grown<T extends Uint8Array | Uint32Array>(from: T, to: T): T {
  to.set(from);
  return to;
}
