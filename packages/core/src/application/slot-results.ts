import { copyBytes, copyTo } from '../codec/bytes.ts';
import type { PackedResults } from '../sessions/session-state.ts';

/** Memory that a slot with large results has made larger is given back. */
const bytesKeptMax = 1024 * 1024;
/** Results that are kept together: whoever keeps one of them keeps all. */
const togetherBytesMax = 16 * 1024;

/**
 * The results of one slot, one after the other, by the places of their commands: in memory that the
 * next slot uses again, so that no result needs an object of its own.
 */
export class SlotResults {
  #bytes = new Uint8Array(4_096);
  #starts = new Uint32Array(16);
  #ends = new Uint32Array(16);
  #endsTogether = new Uint32Array(16);
  #used = 0;

  /** Where they lie until the next slot begins. */
  get bytes(): Uint8Array {
    return this.#bytes;
  }

  reset(count: number): void {
    this.#used = 0;
    if (this.#bytes.length > bytesKeptMax) this.#bytes = new Uint8Array(4_096);
    if (this.#starts.length >= count) return;
    this.#starts = new Uint32Array(2 * count);
    this.#ends = new Uint32Array(2 * count);
    this.#endsTogether = new Uint32Array(2 * count);
  }

  /** A copy of it is the result of the command at that place; places only go up. */
  put(place: number, result: Uint8Array): void {
    const start = this.#used;
    const end = start + result.length;
    if (end > this.#bytes.length) this.#grow(end);
    copyTo(this.#bytes, start, result);
    this.#starts[place] = start;
    this.#ends[place] = end;
    this.#used = end;
  }

  start(place: number): number {
    return this.#starts[place] as number;
  }

  end(place: number): number {
    return this.#ends[place] as number;
  }

  /** A copy, for whoever keeps it. */
  copy(place: number): Uint8Array {
    return copyBytes(this.#bytes, this.start(place), this.end(place));
  }

  /**
   * A copy of the results from `place` on, which all have one: of so many as are small enough to be
   * kept together, at least one and at most `countMax`.
   */
  copyPacked(place: number, countMax: number): PackedResults {
    const from = this.start(place);
    const [all, ends] = [this.#ends, this.#endsTogether];
    let count = 0;
    for (; count < countMax; count += 1) {
      const end = (all[place + count] as number) - from;
      if (end > togetherBytesMax && count > 0) break;
      ends[count] = end;
    }
    const to = this.end(place + count - 1);
    return { bytes: copyBytes(this.#bytes, from, to), ends: ends.subarray(0, count) };
  }

  #grow(length: number): void {
    const grown = new Uint8Array(Math.max(length, 2 * this.#bytes.length));
    grown.set(this.#bytes.subarray(0, this.#used));
    this.#bytes = grown;
  }
}
