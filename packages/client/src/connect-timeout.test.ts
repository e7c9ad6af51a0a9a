/** Tests how the time allowed for connecting follows the network. */
import { expect, test } from 'vitest';
import { ConnectTimeout } from './connect-timeout.ts';

test('grows only after more timeouts than a dead minority explains', () => {
  const timeout = new ConnectTimeout(2_000, /* addressCount */ 5);
  const timeoutsMs = [1, 2, 3, 4].map(() => {
    timeout.onTimeout();
    return timeout.timeoutMs;
  });
  expect(timeoutsMs).toEqual([2_000, 2_000, 16_000, 16_000]);
});

test('follows the time that the last connection took', () => {
  const timeout = new ConnectTimeout(2_000, /* addressCount */ 3);
  const timeoutsMs = [6_000, 12_000, 1].map((tookMs) => {
    timeout.onConnected(tookMs);
    timeout.onTimeout();
    return timeout.timeoutMs;
  });
  expect(timeoutsMs).toEqual([12_000, 16_000, 2_000]);
});
