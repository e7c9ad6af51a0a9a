import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { AbortListeners } from './abort-listeners.ts';

test('aborts the calls of a signal that is wrapped in a proxy, and then stops listening', () => {
  const controller = new AbortController();
  const signal = new Proxy(controller.signal, {});
  const aborted: unknown[] = [];
  const listeners = new AbortListeners<{ id: number }>((call, error) => {
    aborted.push([call.id, error.cause]);
    listeners.delete(call, signal);
  });
  for (const id of [1, 2]) listeners.add({ id }, signal);
  controller.abort('stop');
  expect(aborted).toEqual([
    [1, 'stop'],
    [2, 'stop'],
  ]);
  expect(getEventListeners(controller.signal, 'abort')).toEqual([]);
});
