/** A bump allocator that reserves byte ranges, so that many small replies share one buffer. */

export const slabBytes = 64 * 1024;

/** A slab is never reused. Any range in it keeps the whole slab alive, so do not retain ranges. */
export class Slab {
  bytes: Buffer = Buffer.alloc(0);
  offset = 0; // The start of the unreserved space.

  /** Returns the range's offset in `this.bytes`, which is a new slab if the old one was full. */
  reserve(length: number): number {
    if (this.offset + length > this.bytes.length) {
      this.bytes = Buffer.allocUnsafeSlow(Math.max(slabBytes, length));
      this.offset = 0;
    }
    const start = this.offset;
    this.offset += length;
    return start;
  }

  /** Moves the end of a range. Returns false unless it is the latest range and still fits. */
  resize(bytes: Buffer, end: number, newEnd: number): boolean {
    // The rest of an oversized slab stays unused, or a small range could keep all of it alive.
    if (bytes.length > slabBytes) return false;
    if (bytes !== this.bytes || end !== this.offset || newEnd > bytes.length) return false;
    this.offset = newEnd;
    return true;
  }
}
