/** Checks the order and the delays of retries. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { RetryQueue } from './retry-queue.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function createQueue() {
  const [queue, retried] = [new RetryQueue(), [] as string[]];
  const add = (name: string) => {
    const retrier = { retry: () => void retried.push(name) };
    queue.wait(retrier);
    return retrier;
  };
  return { a: add('a'), b: add('b'), c: add('c'), queue, retried };
}

test('only the first retries, until it leaves', () => {
  const { a, b, queue, retried } = createQueue();
  vi.runAllTimers();
  queue.wait(a);
  vi.runAllTimers();
  queue.leave(b);
  queue.leave(a);
  queue.wait(a);
  vi.runAllTimers();
  expect(retried).toEqual(['a', 'a', 'c']);
});

test('a retrier that leaves before its turn does not retry', () => {
  const { a, queue, retried } = createQueue();
  queue.leave(a);
  vi.runAllTimers();
  expect(retried).toEqual(['b']);
});

test('after a failure, all others retry at once', () => {
  const { a, queue, retried } = createQueue();
  queue.leave(a, /* hasFailed */ true);
  expect(retried).toEqual(['b', 'c']);
  expect(vi.getTimerCount()).toBe(0);
});

test('a retrier that is always refused does not hold up the others forever', () => {
  const { a, b, c, queue, retried } = createQueue();
  for (let i = 0; i < 20 && retried.at(-1) !== 'b'; i++) {
    vi.runAllTimers();
    if (retried.at(-1) === 'a') queue.wait(a);
  }
  for (const retrier of [b, c]) {
    queue.leave(retrier);
    vi.runAllTimers();
  }
  expect(retried.slice(-4)).toEqual(['a', 'b', 'c', 'a']);
});

test('the delay grows to more than two seconds, and no further', () => {
  const { a, b, c, queue } = createQueue();
  queue.leave(b);
  queue.leave(c);
  let delayMs = 0;
  for (let i = 0; i < 20; i++) {
    const startMs = Date.now();
    vi.runAllTimers();
    delayMs = Date.now() - startMs;
    queue.wait(a);
  }
  expect(delayMs).toBeGreaterThan(2_000);
  expect(delayMs).toBeLessThan(3_100);
});
