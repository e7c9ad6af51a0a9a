/** Finds binary values that share memory. Decoding would silently give each a copy of its own. */
import { ObjectMarks } from './object-marks.ts';

/** Where a binary value was when it was read. A handler may detach the buffer afterwards. */
export interface Memory {
  readonly buffer: object;
  readonly bufferBytes: number;
  readonly start: number;
  readonly length: number;
}

export class OverlapDetector {
  /** Most values hold only one binary value, which needs no bookkeeping. */
  #first: Memory | undefined;
  /** For each buffer, its index in `#used`. */
  #indexes: ObjectMarks | undefined;
  /** The only value seen so far on a buffer or, once there are several, a flag for each byte. */
  readonly #used: (Memory | Uint8Array)[] = [];

  /** Returns false if `memory` overlaps memory that was added earlier. */
  add(memory: Memory): boolean {
    if (this.#first === undefined) {
      this.#first = memory;
      return true;
    }
    if (this.#indexes === undefined) {
      this.#indexes = new ObjectMarks();
      this.add(this.#first);
    }
    const { buffer, start, length } = memory;
    const index = this.#indexes.get(buffer);
    if (index === undefined) {
      this.#indexes.set(buffer, this.#used.push(memory) - 1);
      return true;
    }
    // Sharing a buffer is not enough: Node allocates unrelated small Buffers from one pool.
    const flags = this.#flagsAt(index).subarray(start, start + length);
    if (flags.includes(1)) return false;
    flags.fill(1);
    return true;
  }

  #flagsAt(index: number): Uint8Array {
    const used = this.#used[index] as Memory | Uint8Array;
    if (used instanceof Uint8Array) return used;
    const flags = new Uint8Array(used.bufferBytes).fill(1, used.start, used.start + used.length);
    this.#used[index] = flags;
    return flags;
  }

  release(): void {
    this.#indexes?.release();
  }
}
