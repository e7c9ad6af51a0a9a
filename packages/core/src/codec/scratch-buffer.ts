/** Bytes given away at a time: what is larger than this is not kept. */
const bytesKeptMax = 4 * 1024 * 1024;

/** Where bytes are put that somebody copies at once: memory that is used again and again. */
export class ScratchBuffer {
  #bytes = new Uint8Array(0);
  #used = 0;

  /** Whatever was given before is written over from now on. */
  clear(): void {
    this.#used = 0;
    if (this.#bytes.length > bytesKeptMax) this.#bytes = new Uint8Array(0);
  }

  /** Not zero: what was there before is there still. */
  allocate(bytes: number): Uint8Array {
    const start = this.#used;
    this.#used += bytes;
    // Whoever was given some of the former memory goes on with that.
    if (this.#used > this.#bytes.length) {
      this.#bytes = new Uint8Array(Math.max(2 * this.#bytes.length, this.#used));
    }
    return this.#bytes.subarray(start, this.#used);
  }
}
