/** Tests for the rate limit on snapshot writes. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { WriteThrottle } from './write-throttle.ts';

test('never waits if the rate is unlimited', () => {
  const throttle = new WriteThrottle(0);
  throttle.recordWrite(2 ** 40, 5);
  expect(throttle.waitMs(5)).toBe(0);
});

test('waits in proportion to the bytes written', () => {
  const throttle = new WriteThrottle(1_000);
  throttle.recordWrite(100, 0);
  throttle.recordWrite(100, 0);
  // 200 ms, less the 20 ms of credit that a late writer gets.
  expect(throttle.waitMs(0)).toBe(180);
  expect(throttle.waitMs(100)).toBe(80);
  expect(throttle.waitMs(180)).toBe(0);
});

test('a writer keeps its rate over any interval, and cannot burst after a delay', async () => {
  const step = fc.record({
    bytes: fc.integer({ min: 1, max: 5_000 }),
    lateMs: fc.integer({ min: 0, max: 300 }),
  });
  const check = (perSecond: number, steps: { bytes: number; lateMs: number }[]): void => {
    const throttle = new WriteThrottle(perSecond);
    const writes: { bytes: number; atMs: number }[] = [];
    let nowMs = 1_000;
    for (const { bytes, lateMs } of steps) {
      nowMs += throttle.waitMs(nowMs) + lateMs;
      throttle.recordWrite(bytes, nowMs);
      writes.push({ bytes, atMs: nowMs });
    }
    for (const [from, { atMs: fromMs }] of writes.entries()) {
      let bytes = 0;
      for (const { atMs, bytes: writtenBytes } of writes.slice(from)) {
        const allowed = (perSecond * (atMs - fromMs + 20)) / 1_000;
        expect(bytes).toBeLessThanOrEqual(allowed + 1e-6);
        bytes += writtenBytes;
      }
    }
  };
  const rate = fc.integer({ min: 100, max: 1_000_000 });
  await fc.assert(fc.property(rate, fc.array(step, { maxLength: 20 }), check));
});

test('a saturating writer achieves the configured rate', () => {
  const throttle = new WriteThrottle(1_000_000);
  let [nowMs, bytes] = [0, 0];
  while (nowMs < 1_000) {
    throttle.recordWrite(4_000, nowMs);
    bytes += 4_000;
    nowMs += Math.ceil(throttle.waitMs(nowMs)) + 1;
  }
  expect(bytes).toBeGreaterThan(950_000);
  expect(bytes).toBeLessThanOrEqual(1_024_000);
});
