/**
 * Counts the live (still needed) bytes in each segment file of a log. Compaction must copy these
 * bytes before it can delete the segment.
 */

export class LiveBytes {
  readonly #bytes = new Map<number, number>();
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
    const remaining = this.bytesIn(segment) - bytes;
    if (remaining === 0) this.#bytes.delete(segment);
    else this.#bytes.set(segment, remaining);
  }
}
