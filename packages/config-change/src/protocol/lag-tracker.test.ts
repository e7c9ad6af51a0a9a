/** Tests when a replica counts as caught up. */
import { expect, test } from 'vitest';
import { LagTracker } from './lag-tracker.ts';

/** A tracker that allows 500 ms of lag, in a group that has decided one slot per millisecond. */
function createTracker(nowMs: number): LagTracker {
  const tracker = new LagTracker({ lagMs: 500 });
  for (let atMs = 0; atMs <= nowMs; atMs += 1) tracker.record(atMs, atMs);
  return tracker;
}

test('a replica must have the slots that were decided lagMs before its report', () => {
  const tracker = createTracker(2_000);
  expect(tracker.isCaughtUp(1_500, 2_000, 2_000)).toBe(true);
  expect(tracker.isCaughtUp(1_499, 2_000, 2_000)).toBe(false);
  expect(tracker.isCaughtUp(1_300, 1_800, 2_000)).toBe(true);
});

test('a replica must have every slot until the leader has watched for lagMs', () => {
  const tracker = createTracker(499);
  expect(tracker.isCaughtUp(498, 499, 499)).toBe(false);
  expect(tracker.isCaughtUp(499, 499, 499)).toBe(true);
});

test('keeps the samples of four times lagMs, and does not trust an older report', () => {
  const tracker = createTracker(10_000);
  expect(tracker.isCaughtUp(8_550, 8_550, 10_000)).toBe(true);
  expect(tracker.isCaughtUp(8_549, 8_549, 10_000)).toBe(false);
});
