/** Tests the replica's end of a client's watches, against low frame limits and bad messages. */
import { crc32 } from '@rsl/bytes';
import { WorkShare } from '@rsl/core/internal';
import { bytes, text } from '@rsl/fixtures/client/request-dispatcher.ts';
import { SimulatedClock } from '@rsl/testing';
import { expect, test } from 'vitest';
import {
  encodeClientMessage,
  readClientMessage,
  readMessageFromClient,
  type WatchChanges,
} from '../../protocol/client-messages.ts';
import { decodeFailure, encodeQueries } from '../../protocol/query-batch.ts';
import { MemoryBudget } from '../budgets/memory-budget.ts';
import { ConnectionWatches } from './connection-watches.ts';
import type { HubSubscriber } from './watch-entry.ts';
import type { WatchHub } from './watch-hub.ts';

const resultOf = (result: Uint8Array) => ({
  bytes: result,
  checksum: crc32(result),
  senderCount: 0,
});

function createFixture(frameBytesMax = Infinity, share?: WorkShare, sendsSmallAge = true) {
  const subscribers = new Map<string, HubSubscriber>();
  const subscribe = (query: Uint8Array, subscriber: HubSubscriber) => {
    const name = text(query);
    subscribers.set(name, subscriber);
    return () => void subscribers.delete(name);
  };
  const events: string[] = [];
  const state = { currentAtMs: -900, ageMs: 0, smallAgeMs: undefined as number | undefined };
  const sentParts: Uint8Array[] = [];
  const send = (parts: readonly Uint8Array[]): boolean => {
    const frame = Buffer.concat(parts);
    if (frame.length > frameBytesMax) throw new RangeError(`a frame of ${frame.length} bytes`);
    const outcomes = (readClientMessage(frame) as WatchChanges).changes.map(
      ({ id, isFailure, value }) => `${id} ${isFailure ? decodeFailure(value.bytes).code : 'ok'}`,
    );
    events.push(outcomes.join());
    state.ageMs = (readClientMessage(frame) as WatchChanges).ageMs;
    state.smallAgeMs = (readClientMessage(frame) as WatchChanges).smallAgeMs;
    sentParts.push(...parts);
    connection.queuedBytes += frame.length;
    return true;
  };
  const connection = { send, queuedBytes: 0, uncopiedBytesMin: 10_000 };
  const deferred: (() => void)[] = [];
  const defer = (run: () => void): void => void deferred.push(run);
  const confirmationListeners = new Set<(isExtra: boolean) => void>();
  const watches = new ConnectionWatches({
    hub: {
      subscribe,
      confirmationListeners,
      currentAtMs: () => state.currentAtMs,
    } as unknown as WatchHub,
    owner: { account: new MemoryBudget().open(), user: '' },
    share: share ?? new WorkShare({ nowMs: () => 0, defer, everyMs: () => () => {} }),
    connection,
    sendsSmallAge,
    checkRole() {},
    executedThrough: () => 1,
    onFlushed() {},
    close: () => void events.push('closed'),
  });
  const request = (added: number[], batch = encodeQueries(added.map((id) => bytes(`${id}`)))) =>
    void Array.from(watches.onRequest({ kind: 'watch', added, removed: [], bytes: batch }));
  const acknowledge = (): void => request([], new Uint8Array(0));
  const flush = (): void => deferred.shift()?.();
  const confirm = (isExtra: boolean): void => confirmationListeners.forEach((run) => run(isExtra));
  const actions = { acknowledge, confirm, flush, request };
  return { ...actions, connection, events, sentParts, state, subscribers, watches };
}

test('sends no confirmation that only the new watches of other clients needed', () => {
  const { confirm, events, flush, request } = createFixture();
  request([1]);
  const sentCounts = [true, true, false].map((isExtra) => {
    confirm(isExtra);
    flush();
    return events.length;
  });
  expect(sentCounts).toEqual([1, 1, 2]);
});

test('splits changes to fit the frame limit, and fails only a result that cannot fit', () => {
  const { acknowledge, events, flush, request, subscribers } = createFixture(1_000);
  request([1, 2, 3, 4]);
  for (const [i, length] of [400, 400, 2_000, 400].entries())
    subscribers.get(`${i + 1}`)?.onResult(resultOf(new Uint8Array(length)));
  for (let i = 0; i < 5; i += 1) {
    flush();
    acknowledge();
  }
  expect(events).toEqual(['1 ok,2 ok', '3 RSL_QUERY_FAILED', '4 ok']);
  expect([...subscribers.keys()]).toEqual(['1', '2', '4']);
});

test('reports a newer confirmation only with the last result that precedes it', () => {
  const { acknowledge, confirm, flush, request, state, subscribers } = createFixture(1_000);
  const sendNext = (): number => {
    flush();
    acknowledge();
    return state.ageMs;
  };
  request([1, 2]);
  confirm(false);
  expect(sendNext()).toBe(900);
  for (const one of subscribers.values()) one.onResult(resultOf(new Uint8Array(600)));
  state.currentAtMs = -100;
  confirm(false);
  expect([sendNext(), sendNext()]).toEqual([900, 100]);
});

test('closes a client whose frame limit is too low even for an error', () => {
  const { events, flush, request, subscribers } = createFixture(10);
  request([1]);
  subscribers.get('1')?.onResult(resultOf(bytes('x')));
  flush();
  expect(events).toEqual(['closed']);
});

test('sends one message for each request, with only the newest result', () => {
  const { acknowledge, events, flush, request, subscribers } = createFixture();
  request([1]);
  for (const result of ['a', 'b', 'c']) {
    subscribers.get('1')?.onResult(resultOf(bytes(result)));
    flush();
  }
  expect(events).toEqual(['1 ok']);
  acknowledge();
  flush();
  expect(events).toEqual(['1 ok', '1 ok']);
});

test.each<[string, number[], Uint8Array?]>([
  ['no queries', [1], new Uint8Array(0)],
  ['too few queries', [1, 2], encodeQueries([bytes('1')])],
  ['too many queries', [1], encodeQueries([bytes('1'), bytes('2')])],
  ['a truncated batch', [1], encodeQueries([bytes('123')]).subarray(0, -1)],
  ['a repeated ID', [1, 1]],
])('a request with %s is malformed, and a close then frees its watches', (_, added, batch) => {
  const { request, subscribers, watches } = createFixture();
  expect(() => request(added, batch)).toThrow(
    expect.objectContaining({ code: 'RSL_FRAME_INVALID' }),
  );
  Array.from(watches.close());
  expect(subscribers.size).toBe(0);
});

test('a request with too many IDs is not decoded', () => {
  const removed = Array.from({ length: 4_097 }, (_, i) => i);
  const frame = encodeClientMessage({ kind: 'watch', removed, added: [], bytes: bytes('') });
  expect(() => readMessageFromClient(Buffer.concat(frame))).toThrow('up to 4096 watch IDs');
});

test('connections send a large result without a copy, and divide its size among them', () => {
  const result = resultOf(new Uint8Array(100_000));
  const clients = Array.from({ length: 4 }, () => createFixture());
  for (const { flush, request, sentParts, subscribers } of clients) {
    request([1]);
    subscribers.get('1')?.onResult(result);
    flush();
    expect(sentParts.at(-1)).toBe(result.bytes);
  }
  const measureKb = () =>
    clients.map(({ watches }) => Math.floor(watches.measureQueuedBytes() / 1e3));
  expect(measureKb()).toEqual([25, 25, 25, 25]);
  for (const { connection } of clients.slice(0, 3)) connection.queuedBytes = 0;
  expect(measureKb()).toEqual([0, 0, 0, 100]);
});

test('the event loop turns while a result is encrypted for hundreds of watchers', async () => {
  const clock = new SimulatedClock();
  const share = new WorkShare(clock);
  let [inPassMax, inPass] = [0, 0];
  const sends = Array.from({ length: 300 }, () => {
    const { connection, request, subscribers } = createFixture(Infinity, share);
    request([1]);
    subscribers.get('1')?.onResult(resultOf(bytes('x')));
    return new Promise<void>((resolve) => {
      // A TLS connection encrypts a large frame before `send` returns.
      connection.send = () => {
        if (inPass++ === 0) clock.defer(() => (inPass = 0));
        inPassMax = Math.max(inPassMax, inPass);
        clock.block(2);
        resolve();
        return true;
      };
    });
  });
  await Promise.all(sends);
  expect(inPassMax).toBeLessThanOrEqual(10);
});

test('a confirmation does not wait behind the results of other clients', async () => {
  const clock = new SimulatedClock();
  const share = new WorkShare(clock);
  const { confirm, events, request, subscribers } = createFixture(Infinity, share);
  share.background.pauseUntil(clock.nowMs() + 5_000);
  request([1]);
  subscribers.get('1')?.onResult(resultOf(bytes('x')));
  clock.schedule(500, () => confirm(false));
  await clock.until('the result is sent', () => events.includes('1 ok'));
  expect(events).toEqual(['', '1 ok']);
});

test('the errors of ended watches count as memory until they are sent', () => {
  const { flush, request, subscribers, watches } = createFixture();
  request([1, 2]);
  for (const one of subscribers.values()) one.onError(new Error('x'.repeat(5_000)));
  expect(watches.failureBytes).toBeGreaterThan(10_000);
  flush();
  expect(watches.failureBytes).toBe(0);
});

test('shares the encoding of an error only within one piece of work', async () => {
  const { request, subscribers, watches } = createFixture();
  request([1, 2, 3]);
  const error = new Error('x'.repeat(1_000));
  for (const id of ['1', '2']) subscribers.get(id)?.onError(error);
  expect(watches.failureBytes).toBeLessThan(2_000);
  await Promise.resolve();
  subscribers.get('3')?.onError(error);
  expect(watches.failureBytes).toBeGreaterThan(2_000);
});

test('a small result overtakes large ones, and the age still covers those', () => {
  const { acknowledge, confirm, events, flush, request, state, subscribers } = createFixture();
  request([1, 2, 3]);
  confirm(false);
  flush();
  state.currentAtMs = -100;
  for (const [i, length] of [300_000, 300_000, 10].entries())
    subscribers.get(`${i + 1}`)?.onResult(resultOf(new Uint8Array(length)));
  flush();
  expect([events.at(-1), state.ageMs]).toEqual(['1 ok,3 ok', 900]);
  acknowledge();
  flush();
  expect([events.at(-1), state.ageMs]).toEqual(['2 ok', 100]);
});

test.each([true, false])('a small result ages only while it is outdated itself (%s)', (isKnown) => {
  const fixture = createFixture(Infinity, undefined, isKnown);
  const { acknowledge, flush, request, state, subscribers } = fixture;
  const change = (id: number, length: number): void =>
    subscribers.get(`${id}`)?.onResult(resultOf(new Uint8Array(length)));
  const sendAt = (currentAtMs: number) => {
    state.currentAtMs = currentAtMs;
    flush();
    acknowledge();
    return [state.ageMs, state.smallAgeMs];
  };
  request([1, 2, 3, 4, 5]);
  change(5, 10);
  expect(sendAt(-900)).toEqual([900, undefined]);
  for (const id of [1, 2, 3, 4]) change(id, 300_000);
  expect(sendAt(-500)).toEqual([900, isKnown ? 500 : undefined]);
  change(5, 300_000);
  expect(sendAt(-300)).toEqual([900, isKnown ? 500 : undefined]);
});
