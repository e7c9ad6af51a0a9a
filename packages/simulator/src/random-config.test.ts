/** Tests of how often simulated clients take a turn. */
import { expect, test } from 'vitest';
import { SeededRandom } from '@rsl/testing';
import { randomActionCount } from './random-config.ts';

test('a client takes one in loadDivisor turns, and none while paused', () => {
  const random = new SeededRandom(1);
  const countTurns = (loadDivisor: number, isPaused = false): number =>
    Array.from({ length: 1_000 }, () =>
      randomActionCount({ isPaused, loadDivisor, loadFactor: 1 }, random),
    ).filter(Boolean).length;
  expect([countTurns(1), countTurns(1, true), countTurns(10, true)]).toEqual([1_000, 0, 0]);
  expect(countTurns(10)).toBeGreaterThan(50);
  expect(countTurns(10)).toBeLessThan(150);
});
