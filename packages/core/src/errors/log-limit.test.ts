/** Tests the limit on log lines. */
import { expect, test } from 'vitest';
import { LogLimit } from './log-limit.ts';

test('a flood of one kind of line does not hide another', () => {
  const limit = new LogLimit({ intervalMs: 1_000 });
  const logged = { noisy: 0, rare: 0 };
  for (let nowMs = 0; nowMs < 100_000; nowMs += 100) {
    if (limit.tryLog('noisy', nowMs) !== undefined) logged.noisy += 1;
    if (nowMs % 70_000 === 0 && limit.tryLog('rare', nowMs) !== undefined) logged.rare += 1;
  }
  expect(logged).toEqual({ noisy: 100, rare: 2 });
});

test('the next line reports the suppressed ones, which asking alone does not add to', () => {
  const limit = new LogLimit({ linesMax: 2 });
  const lines = [0, 1, 2, 9_999].map((nowMs) => limit.tryLog('a', nowMs));
  expect(lines).toEqual([0, 0, undefined, undefined]);
  expect([limit.isLimited('a', 9_999), limit.isLimited('a', 10_000)]).toEqual([true, false]);
  expect([limit.tryLog('a', 10_000), limit.tryLog('a', 10_001)]).toEqual([2, 0]);
});

test('further keys wait until an interval ends, and their lines are counted', () => {
  const limit = new LogLimit({ keysMax: 2 });
  const lines = ['a', 'b', 'a', 'c', 'd'].map((key) => limit.tryLog(key, 0));
  expect(lines).toEqual([0, 0, undefined, undefined, undefined]);
  expect(limit.tryLog('e', 10_000)).toBe(3);
});
