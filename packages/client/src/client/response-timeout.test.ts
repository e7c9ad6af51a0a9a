/** Tests how long a client waits for a replica on a slow link. */
import { expect, test } from 'vitest';
import { defaultClientTimings } from './client-options.ts';
import { ResponseTimeout } from './response-timeout.ts';

/** Ticks until the timeout expires or `forMs` have passed, and returns the time waited. */
function wait(
  timeout: ResponseTimeout,
  forMs = Infinity,
  onTick?: (nowMs: number) => void,
): number {
  for (let nowMs = 0; ; nowMs += 100) {
    onTick?.(nowMs);
    if (timeout.checkExpired(true, nowMs) || nowMs >= forMs) return nowMs;
  }
}

test('allows for the size of a command until it is answered', () => {
  const timeout = new ResponseTimeout(defaultClientTimings);
  timeout.onCommandsSent(640_000, 5);
  expect(wait(timeout, Infinity, () => timeout.onProgress(4, 0))).toBe(10_000);
  timeout.onResponse();
  expect(wait(timeout, Infinity, () => timeout.onProgress(5, 0))).toBe(2_000);
});

test('waits while a large response is arriving', () => {
  const timeout = new ResponseTimeout(defaultClientTimings);
  const receive = (nowMs: number): void => timeout.onProgress(0, Math.min(nowMs, 30_000));
  expect(wait(timeout, Infinity, receive)).toBe(32_000);
});

test('waits twice as long as the last response took', () => {
  const timeout = new ResponseTimeout(defaultClientTimings);
  wait(timeout, 1_500);
  timeout.onResponse();
  timeout.onResponse();
  expect(wait(timeout)).toBe(3_000);
});

test('allows for a long round trip until a response shows that it has become short', () => {
  const timeout = new ResponseTimeout(defaultClientTimings);
  timeout.onConnected(1_500);
  timeout.onResponse();
  expect(wait(timeout)).toBe(6_000);
  timeout.checkExpired(/* isAwaitingResponse */ false, 0);
  timeout.onResponse();
  expect(wait(timeout)).toBe(2_000);
});

test('a response that closely follows a slow one does not undo its longer timeout', () => {
  const timeout = new ResponseTimeout(defaultClientTimings);
  wait(timeout, 1_900);
  timeout.onResponse();
  wait(timeout, 100);
  timeout.onResponse();
  expect(wait(timeout)).toBe(3_700);
});
