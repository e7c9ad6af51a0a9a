/** A bump allocator, so that many small replies share one allocation. */

const slabBytes = 64 * 1024;

/** Memory is never reused. A range keeps its whole slab alive, so ranges must be short-lived. */
export class Slab {
  bytes: Buffer = Buffer.alloc(0);
  /** The start of the unreserved space. */
  offset = 0;

  /** Returns the range's offset in `this.bytes`. Read `this.bytes` afterwards, as it may change. */
  reserve(length: number): number {
    if (this.offset + length > this.bytes.length) {
      this.bytes = Buffer.allocUnsafeSlow(Math.max(slabBytes, length));
      this.offset = 0;
    }
    const start = this.offset;
    this.offset += length;
    return start;
  }

  /** Moves the end of the most recent range. Returns false for other ranges or without space. */
  resize(bytes: Buffer, end: number, newEnd: number): boolean {
    if (bytes !== this.bytes || end !== this.offset || newEnd > bytes.length) return false;
    this.offset = newEnd;
    return true;
  }
}
