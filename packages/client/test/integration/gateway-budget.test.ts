/** Tests what the memory budget does with a slot's results, and with the commands of a close. */
import {
  defaultLimits,
  type Replica,
  type ResultListener,
  RslError,
  silentLogger,
} from '@rsl/core';
import { encodeSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { WorkShare } from '@rsl/core/internal';
import { expect, test } from 'vitest';
import { AccessControl } from '../../src/gateway/access/access-control.ts';
import {
  type ClientMessage,
  encodeClientMessage,
  readClientMessage,
} from '../../src/protocol/client-messages.ts';
import { GatewayConnection } from '../../src/gateway/connection/gateway-connection.ts';
import { MemoryBudget } from '../../src/gateway/budgets/memory-budget.ts';

const MiB = 1024 * 1024;

interface Proposed {
  readonly results: ResultListener;
  readonly onCallFailed: (i: number, call: number, error: RslError) => void;
}

/** Logs in a client. Deferred work never runs, as if everything happened within one slot. */
function connect(budget: MemoryBudget) {
  const proposed: Proposed[] = [];
  const sent: ClientMessage[] = [];
  const state = { isClosed: false, keepAliveCount: 0 };
  const relay = {
    load: { roundTripMs: () => 0, executionMsOf: () => 0, onRefused() {} },
    countCalls: () => undefined,
    keepAlive: () => new Promise(() => (state.keepAliveCount += 1)),
    propose: (_range: unknown, _part: unknown, results: ResultListener, options: Proposed) =>
      void proposed.push({ results, onCallFailed: options.onCallFailed }),
  };
  const replica = { id: 1, limits: defaultLimits, relay };
  const send = (parts: readonly Uint8Array[]) =>
    sent.push(readClientMessage(Buffer.concat(parts))) > 0;
  const gateway = new GatewayConnection({
    group: 'g',
    replica: replica as unknown as Replica,
    connection: { remote: '', queuedBytes: 0, send, pause() {}, resume() {}, close() {} },
    queries: undefined,
    access: new AccessControl(undefined, silentLogger, { nowMs: () => 0 }),
    leaderHint: () => ({ kind: 'leader', address: '', condition: '' }),
    budget,
    share: new WorkShare({ nowMs: () => 0, defer() {}, everyMs: () => () => {} }),
    onClosed: () => void (state.isClosed = true),
  });
  const receive = (message: ClientMessage): void =>
    gateway.frame(Uint8Array.from(Buffer.concat(encodeClientMessage(message))));
  receive({ kind: 'hello', version: 1, group: 'g' });
  function propose(firstSequence: number): void {
    const session = { slot: 5, offset: 2, firstSequence, acknowledged: 0 };
    const header = { origin: 0, runId: 0, firstSequence, session };
    receive({ kind: 'commands', timeoutMs: 50, subBatch: encodeSubBatch(header, [Buffer.of(1)]) });
  }
  return { gateway, propose, proposed, receive, sent, state };
}

test.each([
  [1, 100, 2 * MiB],
  [200, 1, MiB / 2],
])('%i clients with %i duplicates each are evicted within the slot', (count, repeats, length) => {
  const budget = new MemoryBudget(16 * MiB);
  const clients = Array.from({ length: count }, () => connect(budget));
  for (const { propose } of clients) for (let i = 0; i < repeats; i += 1) propose(1);
  const result = new Uint8Array(length);
  for (const { proposed } of clients) for (const { results } of proposed) results.result(0, result);
  expect(clients[0]?.state.isClosed).toBe(true);
});

test('a client is evicted within the slot if its duplicates repeat many errors of calls', () => {
  const { propose, proposed, state } = connect(new MemoryBudget(MiB));
  for (let i = 0; i < 10; i += 1) propose(1);
  const errors = Array.from({ length: 256 }, () => new RslError('RSL_COMMAND_EXCEPTION', 'no'));
  for (const { onCallFailed } of proposed)
    for (const [call, error] of errors.entries()) onCallFailed(0, call, error);
  expect(state.isClosed).toBe(true);
});

test.each([
  [[32], MiB],
  [[32, 12], MiB],
  [[12, 12, 8], MiB],
  [Array.from({ length: 40 }, () => 1), 800_000],
  [[1_000], 32_000],
])('clients keep the results of one slot: %j of %i bytes', (counts, length) => {
  const budget = new MemoryBudget(16 * MiB);
  const result = new Uint8Array(length);
  const states = counts.map((count) => {
    const { gateway, propose, proposed, state } = connect(budget);
    for (let i = 1; i <= count; i += 1) propose(i);
    for (const { results } of proposed) results.result(0, result);
    gateway.onTick();
    return state;
  });
  expect(states.filter(({ isClosed }) => isClosed)).toEqual([]);
});

test('a client that does not read its results is evicted before one with newer results', () => {
  const budget = new MemoryBudget(16 * MiB);
  const result = new Uint8Array(MiB);
  const states = [60, 30].map((count) => {
    const { propose, proposed, state } = connect(budget);
    for (let i = 1; i <= count; i += 1) propose(i);
    for (const { results } of proposed) results.result(0, result);
    return state;
  });
  expect(states.map(({ isClosed }) => isClosed)).toEqual([true, false]);
});

test("a user's abandoned commands stop its other connections, except for one request", () => {
  const budget = new MemoryBudget(MiB);
  const [closed, open] = [connect(budget), connect(budget)];
  for (let i = 1; i <= 200; i += 1) closed.propose(i);
  closed.gateway.closed();
  open.propose(1);
  expect(open.sent[1]).toMatchObject({ error: { fields: { limit: 'clientBytesMax' } } });
  const body = { what: 'use', session: '5.2', acknowledged: 0 } as const;
  for (const number of [1, 2, 3])
    open.receive({ kind: 'request', number, timeoutMs: 50, body, bytes: Buffer.of() });
  expect([open.proposed.length, open.state.keepAliveCount]).toEqual([0, 1]);
  for (const { results } of closed.proposed) results.result(0, Buffer.of());
  open.propose(1);
  expect(open.proposed).toHaveLength(1);
});
