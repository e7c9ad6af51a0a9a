/** Fails if V8 changes its hash function, which the limit on colliding keys relies on. */
import { collidingKeys } from '@rsl/fixtures/machine/worst-arguments.ts';
import { expect, test } from 'vitest';

/** The shortest of several times, in milliseconds, that it takes to build a `Set`. */
function insertMs(keys: readonly unknown[]): number {
  const times = Array.from({ length: 20 }, () => {
    const startMs = performance.now();
    void new Set(keys);
    return performance.now() - startMs;
  });
  return Math.min(...times);
}

test.each<[string, (i: number) => number | bigint]>([
  ['integers', (i) => i],
  ['negative integers', (i) => -1 - i],
  ['fractions', (i) => i + 0.5],
  ['bigints', (i) => -BigInt(i) << 30n],
])('%s that collide under our hash also collide in V8', (_, keyOf) => {
  const ordinary = Array.from({ length: 4_096 }, (_key, i) => keyOf(i));
  expect(insertMs(collidingKeys(4_096, 11, keyOf)) / insertMs(ordinary)).toBeGreaterThan(10);
});
