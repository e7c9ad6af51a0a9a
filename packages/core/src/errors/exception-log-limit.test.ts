/** Tests the limit on log lines about exceptions. */
import { expect, test } from 'vitest';
import { ExceptionLogLimit } from './exception-log-limit.ts';

test('a handler that throws all the time does not hide another', () => {
  const limit = new ExceptionLogLimit();
  const logged = { noisy: 0, rare: 0 };
  for (let nowMs = 0; nowMs < 100_000; nowMs += 100) {
    if (limit.tryLog('noisy', nowMs)) logged.noisy += 1;
    if (nowMs % 70_000 === 0 && limit.tryLog('rare', nowMs)) logged.rare += 1;
  }
  expect(logged).toEqual({ noisy: 100, rare: 2 });
});

test('tracks a bounded number of handlers', () => {
  const limit = new ExceptionLogLimit();
  const names = Array.from({ length: 2_000 }, (_, i) => String(i));
  expect(names.filter((name) => limit.tryLog(name, 0))).toHaveLength(1_024);
});
