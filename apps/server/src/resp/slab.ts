/** A bump allocator that reserves byte ranges, so that many small replies share one buffer. */

export const slabBytes = 64 * 1024;

/**
 * Allocates from one buffer (a *slab*) at a time, and never reuses a full slab. A range keeps its
 * whole slab alive, so do not retain ranges.
 */
export class Slab {
  bytes: Buffer = Buffer.alloc(0);
  offset = 0; // The start of the unreserved space.

  /** Reserves a range and returns its offset in `this.bytes`. Starts a new slab if necessary. */
  reserve(length: number): number {
    if (this.offset + length > this.bytes.length) {
      this.bytes = Buffer.allocUnsafeSlow(Math.max(slabBytes, length));
      this.offset = 0;
    }
    const start = this.offset;
    this.offset += length;
    return start;
  }

  /**
   * Grows or shrinks the range that ends at offset `end` in `bytes`. Returns false if it is not the
   * most recently reserved range, if it would not fit, or if its slab is larger than `slabBytes`.
   */
  resize(bytes: Buffer, end: number, newEnd: number): boolean {
    // A slab above the normal size holds one large range. Shrinking that range would make room for
    // a small one, which would then keep the whole slab alive.
    if (bytes.length > slabBytes) return false;
    if (bytes !== this.bytes || end !== this.offset || newEnd > bytes.length) return false;
    this.offset = newEnd;
    return true;
  }
}
