/** Reproducible random numbers for tests and the simulator. */
import { crc32 } from 'node:zlib';
import type { Random } from '@rsl/core';

/** SplitMix32: a seed gives the same sequence on every platform. Not cryptographically secure. */
export class SeededRandom implements Random {
  #state: number;

  constructor(seed: number) {
    this.#state = seed >>> 0;
  }

  nextInt(limit: number): number {
    if (limit <= 1) return 0;
    if (limit <= 2 ** 32) return Math.floor((this.#next() / 2 ** 32) * limit);
    const high32Bits = this.#next();
    const low21Bits = this.#next() >>> 11;
    return (high32Bits * 2 ** 21 + low21Bits) % limit; // A safe integer has 53 bits.
  }

  /** Returns true with a probability of `percent` / 100. */
  chance(percent: number): boolean {
    return this.#next() < (percent / 100) * 2 ** 32;
  }

  /** Derives an independent generator from `label`. This generator's state does not change. */
  fork(label: string): SeededRandom {
    return new SeededRandom(crc32(label, this.#state));
  }

  /** Returns a uniformly chosen element. `items` must not be empty. */
  pick<T>(items: readonly T[]): T {
    return items[this.nextInt(items.length)] as T;
  }

  #next(): number {
    this.#state = (this.#state + 0x9e3779b9) >>> 0;
    let z = this.#state;
    z = Math.imul(z ^ (z >>> 16), 0x85ebca6b);
    z = Math.imul(z ^ (z >>> 13), 0xc2b2ae35);
    return (z ^ (z >>> 16)) >>> 0;
  }
}
