/** Listeners that are added while a node already leads. */
import { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ReplicaEvents, silentLogger } from '@rsl/core';
import { expect, test, vi } from 'vitest';
import { NodeEventEmitter } from './node-events.ts';

class TestNode extends NodeEventEmitter {
  readonly replica: EventEmitter;

  constructor(replica = new EventEmitter()) {
    super(replica as EventEmitter<ReplicaEvents>, silentLogger);
    this.replica = replica;
  }

  /** Returns a function that ends the leadership. */
  lead(fencingToken: string): () => void {
    const controller = new AbortController();
    this.replica.emit('leading', { fencingToken, signal: controller.signal });
    return () => controller.abort();
  }
}

test.each(['on', 'once', 'addListener', 'prependListener', 'prependOnceListener'] as const)(
  'a listener that is added late with %s is called once, asynchronously',
  async (method) => {
    const node = new TestNode();
    const [early, late] = [vi.fn(), vi.fn()];
    node.on('leading', early);
    const stepDown = node.lead('a');
    node[method]('leading', late);
    expect(late).not.toHaveBeenCalled();
    await nextTurn();
    expect(late.mock.calls).toMatchObject([[{ fencingToken: 'a' }]]);
    expect(early).toHaveBeenCalledTimes(1);
    stepDown();
    node.lead('b');
    expect(late).toHaveBeenCalledTimes(/once/i.test(method) ? 1 : 2);
  },
);

test('a late listener is not told of a leadership that has ended, but of the next', async () => {
  const node = new TestNode();
  const listener = vi.fn();
  const stepDown = node.lead('a');
  node.once('leading', listener);
  stepDown();
  await nextTurn();
  node.lead('b');
  expect(listener.mock.calls).toMatchObject([[{ fencingToken: 'b' }]]);
});

test('a late listener that is removed again is not called', async () => {
  const node = new TestNode();
  const listener = vi.fn();
  node.lead('a');
  node.once('leading', listener).off('leading', listener);
  await nextTurn();
  expect(listener).not.toHaveBeenCalled();
});

test('a listener that adds itself again waits for the next leadership', async () => {
  const node = new TestNode();
  const calls: string[] = [];
  const listenAtOnce = (): unknown =>
    node.once('leading', () => {
      calls.push('at once');
      listenAtOnce();
    });
  const listenLater = (): void => {
    calls.push('later');
    queueMicrotask(() => node.once('leading', listenLater));
  };
  node.lead('a');
  listenAtOnce();
  node.once('leading', listenLater);
  for (let i = 0; i < 3; i++) await nextTurn();
  expect(calls).toEqual(['at once', 'later']);
  node.lead('b');
  expect(calls).toHaveLength(4);
});

test('a late listener receives its event before any later event', () => {
  const node = new TestNode();
  const events: string[] = [];
  node.lead('a');
  node.on('leading', () => events.push('leading'));
  node.on('recovered', () => events.push('recovered'));
  node.replica.emit('recovered', { signal: new AbortController().signal });
  expect(events).toEqual(['leading', 'recovered']);
});

test.each(['error', 'stopped'] as const)(
  'the replica has a listener for %s only while the node has one',
  (event) => {
    const node = new TestNode();
    const listener = vi.fn();
    const count = (): number => node.replica.listenerCount(event);
    expect(count()).toBe(0);
    node.on(event, listener).on(event, listener).off(event, listener);
    expect(count()).toBe(1);
    node.removeAllListeners();
    expect(count()).toBe(0);
    node.once(event, listener);
    node.replica.emit(event, 'payload');
    expect(listener.mock.calls).toEqual([['payload']]);
    expect(count()).toBe(0);
  },
);
