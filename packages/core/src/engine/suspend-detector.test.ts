/** Tests `SuspendDetector` with manually advanced clocks. */
import { expect, test } from 'vitest';
import type { Clock } from '../ports/clock.ts';
import { SuspendDetector } from './suspend-detector.ts';

/** `time.between` runs after the monotonic clock is read and before the wall clock is. */
function clocks() {
  const time = { monotonicMs: 1_000, wallMs: 1_700_000_000_000, between: () => {} };
  const clock: Clock = {
    nowMs() {
      const { monotonicMs } = time;
      time.between();
      return monotonicMs;
    },
    wallMs: () => Math.floor(time.wallMs),
    everyMs: () => () => undefined,
    defer: () => undefined,
  };
  const advance = (ms: number, wallMs = ms): void => {
    time.monotonicMs += ms;
    time.wallMs += wallMs;
  };
  const detector = new SuspendDetector(clock);
  const check = (): boolean => {
    detector.nowMs();
    return detector.consumeSuspend();
  };
  check();
  return { time, advance, check };
}

test('reports nothing while both clocks advance together', () => {
  const { advance, check } = clocks();
  for (let i = 0; i < 1_000; i += 1) {
    advance(17.3);
    expect(check()).toBe(false);
  }
});

test('reports once when the wall clock jumps ahead', () => {
  const { advance, check } = clocks();
  advance(5, 5_005);
  expect([check(), check()]).toEqual([true, false]);
  advance(5, 15);
  expect(check()).toBe(true);
});

test('detects short suspends that add up to a long one', () => {
  // Each one is within the margin, but their sum is not.
  const { advance, check } = clocks();
  advance(10, 14);
  expect(check()).toBe(false);
  advance(10, 14);
  expect(check()).toBe(true);
});

test('misses no more than the margin within the longest lease', () => {
  // The worst case: repeated tiny suspends, hidden by a wall clock that is as slow as allowed.
  const { advance, check } = clocks();
  let suspendedMs = 0;
  for (let ms = 0; ms < 4_000 && !check(); ms += 10) {
    advance(10, 10 * 0.9995 + 0.026);
    suspendedMs += 0.026;
  }
  expect(suspendedMs).toBeGreaterThan(8);
  expect(suspendedMs).toBeLessThanOrEqual(10);
});

test('detects a suspend after the wall clock was set back', () => {
  const { advance, check } = clocks();
  advance(10, -3_600_000);
  expect(check()).toBe(false);
  advance(10, 1_000);
  expect(check()).toBe(true);
});

test('tolerates a wall clock that NTP has sped up slightly', () => {
  const { advance, check } = clocks();
  for (let i = 0; i < 10_000; i += 1) {
    advance(1_000, 1_000.2);
    expect(check()).toBe(false);
  }
});

test('does not mistake preemption between the two clock reads for a suspend', () => {
  const { time, advance, check } = clocks();
  advance(10);
  time.between = () => {
    time.between = () => {};
    advance(40);
  };
  expect(check()).toBe(false);
});

test('detects a suspend between the two clock reads', () => {
  // If the clocks were read in the opposite order, an expired lease would look valid.
  const { time, advance, check } = clocks();
  advance(10);
  time.between = () => {
    time.between = () => {};
    time.wallMs += 1_000;
  };
  expect(check()).toBe(true);
});
