/** Tests the replica's end of a client's watches, against low frame limits and bad messages. */
import { expect, test } from 'vitest';
import { bytes, text } from '../../test/request-dispatcher-fixture.ts';
import {
  encodeClientMessage,
  readMessageFromClient,
  type WatchChanges,
} from '../client-messages.ts';
import { encodeQueries, readResponse } from '../query-batch.ts';
import { ConnectionWatches } from './connection-watches.ts';
import type { WatchHub } from './watch-hub.ts';
import type { Subscriber } from './watchers.ts';

function createFixture(frameBytesMax = Infinity) {
  const subscribers = new Map<string, Subscriber>();
  const subscribe = (query: Uint8Array, subscriber: Subscriber) => {
    const name = text(query);
    subscribers.set(name, subscriber);
    return () => void subscribers.delete(name);
  };
  const events: string[] = [];
  const send = (message: WatchChanges): boolean => {
    const { length } = Buffer.concat(encodeClientMessage(message));
    if (length > frameBytesMax) throw new RangeError(`a frame of ${length} bytes`);
    const { failures } = readResponse(message.bytes, message.ids.length);
    events.push(message.ids.map((id, i) => `${id} ${failures.get(i)?.code ?? 'ok'}`).join());
    return true;
  };
  const watches = new ConnectionWatches({
    hub: { subscribe, confirmationListeners: new Set() } as unknown as WatchHub,
    watchesMax: 4,
    checkRole() {},
    executedThrough: () => 1,
    send,
    scheduleFlush() {},
    close: () => void events.push('closed'),
  });
  const request = (added: number[], batch = encodeQueries(added.map((id) => bytes(`${id}`)))) =>
    watches.onRequest({ kind: 'watch', added, removed: [], bytes: batch });
  const acknowledge = (): void => request([], new Uint8Array(0));
  return { acknowledge, events, request, subscribers, watches };
}

test('splits changes to fit the frame limit, and fails only a result that cannot fit', () => {
  const { acknowledge, events, request, subscribers, watches } = createFixture(1_000);
  request([1, 2, 3, 4]);
  for (const [i, length] of [400, 400, 2_000, 400].entries())
    subscribers.get(`${i + 1}`)?.onResult(new Uint8Array(length));
  for (let i = 0; i < 5; i += 1) {
    watches.flush();
    acknowledge();
  }
  expect(events).toEqual(['1 ok,2 ok', '3 RSL_QUERY_FAILED', '4 ok']);
  expect([...subscribers.keys()]).toEqual(['1', '2', '4']);
});

test('closes a client whose frame limit is too low even for an error', () => {
  const { events, request, subscribers, watches } = createFixture(10);
  request([1]);
  subscribers.get('1')?.onResult(bytes('x'));
  watches.flush();
  expect(events).toEqual(['closed']);
});

test('sends one message for each request, with only the newest result', () => {
  const { acknowledge, events, request, subscribers, watches } = createFixture();
  request([1]);
  for (const result of ['a', 'b', 'c']) {
    subscribers.get('1')?.onResult(bytes(result));
    watches.flush();
  }
  expect(events).toEqual(['1 ok']);
  acknowledge();
  watches.flush();
  expect(events).toEqual(['1 ok', '1 ok']);
});

test.each<[string, number[], Uint8Array?]>([
  ['no queries', [1], new Uint8Array(0)],
  ['too few queries', [1, 2], encodeQueries([bytes('1')])],
  ['too many queries', [1], encodeQueries([bytes('1'), bytes('2')])],
  ['a truncated batch', [1], encodeQueries([bytes('123')]).subarray(0, -1)],
  ['a repeated ID', [1, 1]],
  ['far too many watches', [1, 2, 3, 4, 5, 6, 7, 8, 9]],
])('a request with %s is malformed, and a close then frees its watches', (_, added, batch) => {
  const { request, subscribers, watches } = createFixture();
  expect(() => request(added, batch)).toThrow(
    expect.objectContaining({ code: 'RSL_FRAME_INVALID' }),
  );
  watches.close();
  expect([subscribers.size, watches.memoryBytes]).toEqual([0, 0]);
});

test('a request with too many IDs is not decoded', () => {
  const removed = Array.from({ length: 4_097 }, (_, i) => i);
  const frame = encodeClientMessage({ kind: 'watch', removed, added: [], bytes: bytes('') });
  expect(() => readMessageFromClient(Buffer.concat(frame))).toThrow('up to 4096 watch IDs');
});
