/** Stores one slot's command results back to back in a reused buffer, not as separate objects. */
import { copyBytes, copyTo } from '@rsl/bytes';
import type { PackedResults } from '../sessions/session-state.ts';

/** A buffer that has grown beyond this is released when the next slot starts. */
const reusedBytesMax = 1024 * 1024;
/**
 * Limits the size of a buffer from `copyPacked`, because a session that caches even one of the
 * results keeps the whole buffer alive.
 */
const packedBytesMax = 16 * 1024;

export class SlotResults {
  #bytes = new Uint8Array(4_096);
  /** The result at `position` spans `offsets[position]` to `offsets[position + 1]` in `bytes`. */
  offsets = new Uint32Array(16);
  #packedEnds = new Uint32Array(16);
  #usedBytes = 0;

  /** The buffer that holds the results. Valid until the next `reset`. */
  get bytes(): Uint8Array {
    return this.#bytes;
  }

  reset(count: number): void {
    this.#usedBytes = 0;
    if (this.#bytes.length > reusedBytesMax) this.#bytes = new Uint8Array(4_096);
    if (this.offsets.length > count) return;
    this.offsets = new Uint32Array(2 * count);
    this.#packedEnds = new Uint32Array(2 * count);
  }

  /** Stores a copy of the result of the command at `position`. Call in ascending order. */
  put(position: number, result: Uint8Array): void {
    const start = this.#usedBytes;
    const end = start + result.length;
    if (end > this.#bytes.length) this.#grow(end);
    copyTo(this.#bytes, start, result);
    this.offsets[position] = start;
    this.offsets[position + 1] = end;
    this.#usedBytes = end;
  }

  start(position: number): number {
    return this.offsets[position] as number;
  }

  end(position: number): number {
    return this.offsets[position + 1] as number;
  }

  copy(position: number): Uint8Array {
    return copyBytes(this.#bytes, this.start(position), this.end(position));
  }

  /**
   * Copies up to `countMax` consecutive results into one buffer. They must all have been `put`.
   * Stops before exceeding `packedBytesMax`, but always copies at least one result.
   */
  copyPacked(position: number, countMax: number): PackedResults {
    const from = this.start(position);
    const ends = this.#packedEnds;
    let count = 0;
    for (; count < countMax; count += 1) {
      const end = this.end(position + count) - from;
      if (end > packedBytesMax && count > 0) break;
      ends[count] = end;
    }
    const to = this.end(position + count - 1);
    return { bytes: copyBytes(this.#bytes, from, to), ends: ends.subarray(0, count) };
  }

  #grow(length: number): void {
    const grown = new Uint8Array(Math.max(length, 2 * this.#bytes.length));
    grown.set(this.#bytes.subarray(0, this.#usedBytes));
    this.#bytes = grown;
  }
}
