/** Tests the estimate of a delay from its last samples. */
import { expect, test } from 'vitest';
import { RecentDelay } from './recent-delay.ts';

/** Returns the estimate after each sample. */
function estimatesOf(samplesMs: readonly number[]): number[] {
  const delay = new RecentDelay();
  return samplesMs.map((sampleMs) => {
    delay.add(sampleMs);
    return delay.ms;
  });
}

test('is 0 without samples, and the smaller one of the first two', () => {
  expect(new RecentDelay().ms).toBe(0);
  expect(estimatesOf([900, 5])).toEqual([900, 5]);
  expect(estimatesOf([5, 900])).toEqual([5, 5]);
});

test('ignores a single outlier in either direction', () => {
  expect(estimatesOf([5, 5, 900, 5, 5, 0, 5])).toEqual([5, 5, 5, 5, 5, 5, 5]);
});

test('follows a lasting change from its second sample on', () => {
  expect(estimatesOf([5, 5, 400, 500, 600, 5, 5])).toEqual([5, 5, 5, 400, 500, 500, 5]);
});

test('counts a sample and its corrections as one', () => {
  const delay = new RecentDelay();
  for (const sampleMs of [5, 5, 3_000]) delay.add(sampleMs);
  for (const sampleMs of [2_500, 2_000]) delay.add(sampleMs, /* replacesLast */ true);
  expect(delay.ms).toBe(5);
});
