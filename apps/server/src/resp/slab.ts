/** A bump allocator that reserves byte ranges, so that many small replies share one buffer. */

const slabBytes = 64 * 1024;

/** Memory is never reused. A range keeps its whole slab alive, so ranges must be short-lived. */
export class Slab {
  bytes: Buffer = Buffer.alloc(0);
  /** The start of the unreserved space. */
  offset = 0;

  /** Returns the new range's offset in `this.bytes`, which this call may replace. */
  reserve(length: number): number {
    if (this.offset + length > this.bytes.length) {
      this.bytes = Buffer.allocUnsafeSlow(Math.max(slabBytes, length));
      this.offset = 0;
    }
    const start = this.offset;
    this.offset += length;
    return start;
  }

  /** Moves a range's end. Returns false if it is not the most recent range or would not fit. */
  resize(bytes: Buffer, end: number, newEnd: number): boolean {
    if (bytes !== this.bytes || end !== this.offset || newEnd > bytes.length) return false;
    this.offset = newEnd;
    return true;
  }
}
