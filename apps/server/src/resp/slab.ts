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

  /** Moves a range's end to `newEnd`. Succeeds only if it is the latest range and still fits. */
  resize(bytes: Buffer, end: number, newEnd: number): boolean {
    // Never shrink a range in an oversized slab. A small range could then be placed in the freed
    // space, and would keep the whole slab alive.
    if (bytes.length > slabBytes) return false;
    if (bytes !== this.bytes || end !== this.offset || newEnd > bytes.length) return false;
    this.offset = newEnd;
    return true;
  }
}
