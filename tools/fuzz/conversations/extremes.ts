/** Chooses extreme counts, sizes and keys. */
import type { SeededRandom } from '@rsl/testing';

export type Key = string | number | bigint;

const counts = [1, 2, 16, 64, 256, 1_000, 4_096, 16_000, 55_000, 100_000];
const sizes = [0, 1, 100, 8_000, 16_384, 100_000, 500_000, 900_000, 2_000_000];
const integers = [0, 1, -1, 2, 100, 65_536, 1e6, 3e7, 2 ** 31, 2 ** 32, -1e6, 2 ** 53 - 1];

const inverseOf = (odd: number): number =>
  [1, 2, 3, 4, 5].reduce((x) => Math.imul(x, 2 - Math.imul(odd, x)), odd);
const [inverseA, inverseB, inverseC] = [inverseOf(2_057), inverseOf(5), inverseOf(32_767)];

function undoShift(bits: number, by: number): number {
  let original = bits;
  for (let done = by; done < 32; done += by) original = bits ^ (original >>> by);
  return original;
}

/** Inverts V8's hash of integers, so that the first 131,072 results share one bucket of a Map. */
export function collidingInteger(i: number): number {
  const bits = Math.imul(undoShift(Math.imul(undoShift(i << 15, 16), inverseA), 4), inverseB);
  return Math.imul(undoShift(bits, 12) + 1, inverseC);
}

/** Each returns the i-th of many distinct keys. The keys of most families collide in a Map. */
export const keyFamilies: readonly ((i: number) => Key)[] = [
  (i) => `k${i.toString(36)}`,
  (i) => `k${i.toString(36)}`,
  (i) => i,
  collidingInteger,
  (i) => BigInt(i) << 64n,
  (i) => String((i % 65_536) * 65_536),
  (i) => String(i).padStart(8_000, 'k'),
  (i) => String(i).padStart(16_384, 'k'),
];

/** The choices of one connection. */
export class Extremes {
  readonly random: SeededRandom;
  /** A flood sends as many small requests as it can. Independent choices would rarely give one. */
  readonly isFlood: boolean;
  readonly #family: (i: number) => Key;
  readonly #countMax: number;
  #keyCount: number;

  constructor(
    random: SeededRandom,
    family: (i: number) => Key,
    firstKey: number,
    countMax: number,
  ) {
    this.random = random;
    this.isFlood = random.chance(50);
    this.#family = family;
    this.#keyCount = firstKey;
    this.#countMax = countMax;
  }

  count(max = Infinity): number {
    const allowed = counts.filter((count) => count === 1 || count <= Math.min(max, this.#countMax));
    if (this.isFlood) return allowed.at(-1) as number;
    return this.random.pick(this.random.chance(40) ? allowed.slice(-2) : allowed);
  }

  /** Returns as many keys as `count` would, but no more than fit into a command. */
  keyCount(): number {
    if (this.isFlood) return 1;
    return this.count(900_000 / (String(this.#family(1_000)).length + 8));
  }

  newKey(): Key {
    return this.#family(this.#keyCount++);
  }

  /** Returns one of a few texts, so that different connections often use the same one. */
  text(): string {
    return 'a'.repeat(this.random.pick(sizes));
  }

  integer(): number {
    return this.random.pick(integers);
  }
}
