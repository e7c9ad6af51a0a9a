/** Tests which time the running clock counts. */
import { expect, test } from 'vitest';
import { RunningClock } from './running-clock.ts';

test('starts at the first reading, and counts only the beginning of a long gap', () => {
  const clock = new RunningClock(100);
  expect([500, 530, 9_000, 9_010].map((nowMs) => clock.read(nowMs))).toEqual([0, 30, 130, 140]);
});

test('returns each step from a given start', () => {
  const clock = new RunningClock(100, 480);
  expect([500, 530, 9_000].map((nowMs) => clock.advance(nowMs))).toEqual([20, 30, 100]);
});
