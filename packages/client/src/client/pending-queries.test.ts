/** Tests how a client batches queries, and ends each of them separately. */
import { getEventListeners } from 'node:events';
import { checkSubBatch, iterateCommands } from '@rsl/core/src/codec/sub-batch.ts';
import { bytes, text } from '@rsl/fixtures/client/request-dispatcher.ts';
import { expect, test } from 'vitest';
import { RslError } from '@rsl/core';
import type { ClientRequest } from '../protocol/client-messages.ts';
import { executeQueries } from '../protocol/query-batch.ts';
import { type ClientLimits, defaultClientLimits, fixedClientLimits } from './client-options.ts';
import { PendingQueries, type PendingQuery } from './pending-queries.ts';

const textsOf = (request: ClientRequest): string =>
  [...iterateCommands(request.bytes, checkSubBatch(request.bytes))].map(text).join();

function createFixture(limits: Partial<ClientLimits> = {}) {
  let lastNumber = 0;
  const queries = new PendingQueries(
    { ...defaultClientLimits, ...fixedClientLimits, ...limits },
    () => ++lastNumber,
    'tested',
  );
  for (const gate of queries.gates) gate.setRoundTrip(0, 5);
  const outcomes: string[] = [];
  const add = (query: string, overrides: Partial<PendingQuery> = {}): void => {
    queries.checkSpace(1, query.length);
    queries.add({
      bytes: bytes(query),
      consistency: 'linearizable',
      deadlineMs: 1_000,
      signal: undefined,
      container: undefined,
      onResult: (all, start, end) => outcomes.push(`${query}: ${text(all.subarray(start, end))}`),
      onError: ({ code }) => outcomes.push(`${query}: ${code}`),
      ...overrides,
    });
  };
  const sendQueued = (frameBytesMax = Infinity): ClientRequest[] => {
    const requests: ClientRequest[] = [];
    queries.sendQueued(0, (request) => {
      if (request.bytes.length > frameBytesMax) throw new RangeError('too large');
      return requests.push(request) > 0;
    });
    return requests;
  };
  const respond = ({ number }: ClientRequest, ...results: string[]): void => {
    const response = executeQueries(results.map(bytes), (result) => result);
    queries.onResponse({ kind: 'response', number, slot: 7, bytes: response }, 0);
  };
  return { add, outcomes, sendQueued, queries, respond };
}

test('sends one request for each consistency level', () => {
  const { add, sendQueued } = createFixture();
  add('a', { consistency: 'local' });
  add('b');
  add('c', { consistency: 5 });
  add('d');
  add('e', { consistency: 6 });
  expect(sendQueued().map((request) => [request.body, textsOf(request)])).toEqual([
    [{ what: 'queries', consistency: 'local' }, 'a'],
    [{ what: 'queries', consistency: 'linearizable' }, 'b,d'],
    [{ what: 'queries', consistency: { atLeast: 5 } }, 'c'],
    [{ what: 'queries', consistency: { atLeast: 6 } }, 'e'],
  ]);
});

test('a query never joins a request that was already sent', () => {
  const { add, outcomes, sendQueued, queries, respond } = createFixture();
  add('a');
  const [first] = sendQueued() as [ClientRequest];
  add('a');
  expect(() => respond(first, '1', '2')).toThrow('expected 1 to 1 query results');
  respond(first, '1');
  expect([outcomes, sendQueued().map(textsOf), queries.seenThrough]).toEqual([['a: 1'], ['a'], 7]);
});

test('splits a batch by count and size, and sends a large query by itself', () => {
  const { add, sendQueued } = createFixture({ frameCommandsMax: 3, frameCommandBytesMax: 4 });
  for (const query of ['a', 'b', 'c', 'ddd', 'e', 'fffff', 'g']) add(query);
  expect(sendQueued().map(textsOf)).toEqual(['a,b,c', 'ddd,e', 'fffff', 'g']);
});

test('fails only the query that does not fit in a frame', () => {
  const { add, outcomes, sendQueued } = createFixture();
  const large = 'x'.repeat(100);
  for (const query of ['a', large, 'b']) add(query);
  expect(sendQueued(100).map(textsOf)).toEqual(['a', 'b']);
  expect(outcomes).toEqual([`${large}: RSL_COMMAND_TOO_LARGE`]);
});

test('resends only the queries whose results did not fit in the response', () => {
  const { add, outcomes, sendQueued, respond } = createFixture();
  for (const query of 'abc') add(query);
  respond(sendQueued()[0] as ClientRequest, '1');
  const resent = sendQueued();
  expect(resent.map(textsOf)).toEqual(['b', 'c']);
  respond(resent[0] as ClientRequest, '2');
  respond(resent[1] as ClientRequest, '3');
  expect(outcomes).toEqual(['a: 1', 'b: 2', 'c: 3']);
});

test('each query of a request has its own timeout and signal', () => {
  const { add, outcomes, sendQueued, queries, respond } = createFixture();
  const controller = new AbortController();
  add('a', { deadlineMs: 10 });
  add('b', { signal: controller.signal });
  add('c', { deadlineMs: 5_000 });
  const [request] = sendQueued() as [ClientRequest];
  expect(request.timeoutMs).toBe(5_000);
  add('d', { signal: controller.signal });
  queries.expire(10, () => new RslError('RSL_NOT_LEADER', 'late'));
  controller.abort();
  respond(request, '1', '2', '3');
  expect(outcomes).toEqual(['a: RSL_NOT_LEADER', 'b: RSL_ABORTED', 'd: RSL_ABORTED', 'c: 3']);
  expect([sendQueued(), queries.count]).toEqual([[], 0]);
});

test('queries that share a signal share one listener, until the last one ends', () => {
  const { add, sendQueued, respond } = createFixture();
  const { signal } = new AbortController();
  for (const query of 'ab') add(query, { signal });
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  respond(sendQueued()[0] as ClientRequest, '1', '2');
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});

test('resends the queries of a denied request only if the error is retryable', () => {
  const { add, outcomes, sendQueued, queries } = createFixture();
  const deny = (code: string): boolean => {
    const [{ number }] = sendQueued() as [ClientRequest];
    return queries.onDenied(
      {
        kind: 'denied',
        number,
        error: { code, outcome: 'none', message: '' },
      },
      0,
    );
  };
  for (const query of 'ab') add(query);
  expect([deny('RSL_NOT_LEADER'), deny('RSL_DIVERGED')]).toEqual([true, false]);
  expect(outcomes).toEqual(['a: RSL_DIVERGED', 'b: RSL_DIVERGED']);
});

test('limits the count and size of pending queries', () => {
  const { add, sendQueued, respond } = createFixture({ pendingCommandsMax: 2, pendingBytesMax: 3 });
  add('aa');
  expect(() => add('bb')).toThrow('pendingBytesMax = 3');
  add('b');
  expect(() => add('')).toThrow('pendingCommandsMax = 2');
  respond(sendQueued()[0] as ClientRequest, '1');
  expect(() => add('cc')).not.toThrow();
});
