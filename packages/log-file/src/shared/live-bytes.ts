/** How much of each segment still counts: what of it would have to be copied to let it go. */
export class LiveBytes {
  readonly #bytes = new Map<number, number>();
  /** Of all segments. */
  totalBytes = 0;

  bytesIn(segment: number): number {
    return this.#bytes.get(segment) ?? 0;
  }

  add(segment: number, bytes: number): void {
    this.totalBytes += bytes;
    this.#bytes.set(segment, this.bytesIn(segment) + bytes);
  }

  subtract(segment: number, bytes: number): void {
    this.totalBytes -= bytes;
    const left = this.bytesIn(segment) - bytes;
    if (left === 0) this.#bytes.delete(segment);
    else this.#bytes.set(segment, left);
  }
}
