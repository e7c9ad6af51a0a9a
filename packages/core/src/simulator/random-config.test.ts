import { expect, test } from 'vitest';
import { SeededRandom } from '../testing/seeded-random.ts';
import { shouldTakeTurn } from './random-config.ts';

test('a client takes every turn, one of so many, or none', () => {
  const random = new SeededRandom(1);
  const taken = (turnDivisor: number, isPaused = false): number =>
    Array.from({ length: 1_000 }, () => shouldTakeTurn({ isPaused, turnDivisor }, random)).filter(
      Boolean,
    ).length;
  expect([taken(1), taken(1, true), taken(10, true)]).toEqual([1_000, 0, 0]);
  expect(taken(10)).toBeGreaterThan(50);
  expect(taken(10)).toBeLessThan(150);
});
