/** A reusable buffer for temporary data, which the consumer must copy before the next `clear`. */

/** `clear` releases a buffer that has grown beyond this. */
const retainedBytesMax = 4 * 1024 * 1024;

export class ScratchBuffer {
  #bytes = new Uint8Array(0);
  #usedBytes = 0;

  /** Invalidates all earlier allocations. */
  clear(): void {
    this.#usedBytes = 0;
    if (this.#bytes.length > retainedBytesMax) this.#bytes = new Uint8Array(0);
  }

  /** Returns a view of `length` bytes, which are not zeroed. */
  allocate(length: number): Uint8Array {
    const start = this.#usedBytes;
    this.#usedBytes += length;
    // Earlier allocations keep pointing into the old buffer, so nothing needs to be copied.
    if (this.#usedBytes > this.#bytes.length) {
      this.#bytes = new Uint8Array(Math.max(2 * this.#bytes.length, this.#usedBytes));
    }
    return this.#bytes.subarray(start, this.#usedBytes);
  }
}
