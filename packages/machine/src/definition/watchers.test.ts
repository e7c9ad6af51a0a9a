/** Tests when watchers time out. */
import { SimulatedClock } from '@rsl/testing';
import { expect, test } from 'vitest';
import { type Subscriber, Watchers } from './watchers.ts';

test('only a watcher with a small result goes by the age of the small results', async () => {
  const clock = new SimulatedClock();
  const subscribers = new Map<number | undefined, Subscriber>();
  const watchers = new Watchers({
    subscribe([id], subscriber) {
      subscribers.set(id, subscriber);
      return () => void subscribers.delete(id);
    },
    encodeQuery: (id) => Uint8Array.of(id as number),
    decodeResult: (result) => result,
    confirmation: {
      intervalMs: 1_000,
      largeResultBytes: 100,
      timeoutError: () => new Error('old'),
    },
    clock,
  });
  const [small, large, withoutResult] = [1, 2, 3];
  for (const id of [small, large, withoutResult]) {
    const first = watchers.open(id).next();
    first.catch(() => {});
  }
  subscribers.get(small)?.onResult(new Uint8Array(99));
  subscribers.get(large)?.onResult(new Uint8Array(100));

  const stop = clock.everyMs(1_000, () => watchers.onConfirmed(clock.nowMs(), /* smallAgeMs */ 0));
  await clock.until('the timeouts have passed', () => clock.nowMs() >= 15_000);
  expect([...subscribers.keys()]).toEqual([small]);

  stop();
  await clock.until('the last watcher has failed', () => subscribers.size === 0);
});
