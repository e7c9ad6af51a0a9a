/** Tests GatewayConnection against a fake replica and a scripted client. */
import { WorkShare } from '@rsl/core/internal';
import {
  bytes,
  commands,
  createFixture,
  createShared,
  hint,
  queryRequest,
  text,
} from '@rsl/fixtures/client/gateway-connection.ts';
import { checkSubBatch, encodeSubBatch, iterateCommands } from '@rsl/core/src/codec/sub-batch.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { OverloadedError, RslError } from '@rsl/core';
import { SimulatedClock } from '@rsl/testing';
import { type ClientMessage } from '../../protocol/client-messages.ts';
import { encodeQueries, readResponse } from '../../protocol/query-batch.ts';
import { AccessControl } from '../access/access-control.ts';
import { createUsers } from '../access/users.ts';
import { MemoryBudget } from '../budgets/memory-budget.ts';
import { connectionBytes } from './connection-load.ts';

/** Formats each results frame as `firstSequence: results`. */
const results = (sent: readonly ClientMessage[]): string[] =>
  sent.flatMap((message) => {
    if (message.kind !== 'results') return [];
    const header = checkSubBatch(message.subBatch);
    const items = [...iterateCommands(message.subBatch, header)].map(text).join();
    return [`${header.session?.firstSequence}: ${items}`];
  });

/** Formats a response to queries as their results or error codes. */
function answers(message: ClientMessage | undefined): string {
  if (message?.kind !== 'response') return `${message?.kind}`;
  const { count, failures, offsets } = readResponse(message.bytes, 99);
  const resultAt = (i: number): string => text(message.bytes.subarray(offsets[i], offsets[i + 1]));
  return Array.from({ length: count }, (_, i) => failures.get(i)?.code ?? resultAt(i)).join();
}

test("welcomes a client of the same group and sends the leader's address", () => {
  const { handshake, sent } = createFixture();
  handshake();
  expect(sent).toEqual([
    {
      kind: 'welcome',
      roundTripMs: 0,
      queryTimeoutMs: 0,
      multicallBytesMax: 0,
      replica: 3,
      leader: 'there',
      condition: 'is up',
      commandBytesMax: 99,
      pendingBytesMax: 98,
      pendingCommandsMax: 97,
    },
  ]);
});

test('welcomes a client that also supports a later protocol version', () => {
  const { flow, sent, receive } = createFixture();
  receive({ kind: 'hello', version: 3, group: 'tested' });
  expect(sent).toMatchObject([{ kind: 'welcome' }]);
  expect(flow).toEqual([]);
});

test('refuses a client of another group, or of an earlier protocol version', () => {
  for (const other of [{ group: 'other' }, { version: 0 }]) {
    const { flow, sent, receive, state } = createFixture();
    receive({ kind: 'hello', version: 1, group: 'tested', ...other });
    expect(sent).toMatchObject([{ kind: 'refused' }]);
    expect([flow, state.closeCount]).toEqual([['close'], 1]);
  }
});

test('aborts pending reads when the client disconnects', () => {
  // Their timeout may be days away, and a replica limits the number of pending reads.
  const { calls, gateway, handshake, receive } = createFixture();
  handshake();
  const body = { what: 'queries', consistency: 'linearizable' } as const;
  for (let number = 0; number < 5; number += 1) {
    receive({ kind: 'request', number, timeoutMs: 2 ** 31 - 1, body, bytes: bytes('x') });
  }
  expect(calls).toEqual(new Array(5).fill('barrier linearizable'));
  gateway.closed();
  expect(calls.slice(5)).toEqual(new Array(5).fill('aborted'));
});

test('rejects commands before the handshake', () => {
  const { proposed, receive } = createFixture();
  expect(() => receive(commands(1, 'x'))).toThrow('must send hello first');
  expect(proposed).toEqual([]);
});

test('proposes commands in their session and packs the results into one frame', async () => {
  const { handshake, sent, proposed, receive, turn } = createFixture();
  handshake();
  receive(commands(7, 'x', 'y', 'z'));
  expect(proposed).toMatchObject([
    { range: { session: '5.2', firstSequence: 7, acknowledged: 6 }, commands: ['x', 'y', 'z'] },
  ]);
  const [first] = proposed;
  first?.results.result(0, bytes('1'));
  first?.results.result(1, bytes('2'));
  expect(results(sent)).toEqual([]);
  await turn();
  expect(results(sent)).toEqual(['7: 1,2']);
  first?.results.error(2, new RslError('RSL_SESSION_EXPIRED', 'ended'));
  expect(sent.at(-1)).toMatchObject({
    kind: 'failed',
    sequence: 9,
    error: { code: 'RSL_SESSION_EXPIRED', outcome: 'unknown' },
  });
});

test('fails each command separately if the replica rejects the call', () => {
  const { handshake, sent, receive, state } = createFixture();
  handshake();
  state.proposeError = new OverloadedError('pendingCommandsMax', 'full');
  receive(commands(1, 'x', 'y'));
  expect(sent.slice(1)).toMatchObject([
    { kind: 'failed', sequence: 1, error: { code: 'RSL_OVERLOADED' } },
    { kind: 'failed', sequence: 2, error: { code: 'RSL_OVERLOADED' } },
  ]);
});

test('answers each kind of request with a response or an error', async () => {
  const { calls, handshake, sent, receive, turn } = createFixture();
  handshake();
  const request = (number: number, query: object, payload = ''): void =>
    receive({
      kind: 'request',
      number,
      timeoutMs: 50,
      body: query as never,
      bytes: encodeQueries([bytes(payload)]),
    });
  request(1, { what: 'queries', consistency: 'linearizable' }, 'x');
  request(2, { what: 'queries', consistency: 'local' });
  request(4, { what: 'open', ttlMs: 4_000 });
  request(5, { what: 'use', session: '5.2', acknowledged: 9 });
  request(6, { what: 'close', session: '5.2' });
  request(7, { what: 'queries', consistency: { atLeast: 9 } }, 'at a slot');
  await turn();
  const levels = ['barrier linearizable', 'barrier local', 'barrier 9'];
  expect(calls.toSorted()).toEqual([...levels, 'open 4000', 'use 5.2 9'].toSorted());
  const responses = new Map(
    sent.flatMap((m) => {
      if (m.kind === 'response' && m.slot > 0) return [[m.number, `${m.slot} ${answers(m)}`]];
      if (m.kind === 'response') return [[m.number, `${m.slot} ${m.bytes.length}`]];
      return m.kind === 'denied' ? [[m.number, m.error.code]] : [];
    }) as [number, string][],
  );
  expect(Object.fromEntries(responses)).toEqual({
    1: '14 about x',
    2: '14 RSL_QUERY_FAILED',
    4: '0 12',
    5: '0 0',
    6: 'RSL_SESSION_EXPIRED',
    7: '14 about at a slot',
  });
});

test('pauses a connection whose pending commands exceed its share of the memory', async () => {
  const shared = createShared(new MemoryBudget(200_000));
  const { flow, gateway, handshake, proposed, receive, turn } = createFixture(undefined, shared);
  handshake();
  let count = 0;
  while (flow.length === 0 && count < 1_000) {
    receive(commands((count += 1), 'x'));
    gateway.received();
  }
  expect(flow).toEqual(['pause']);
  expect(proposed).toHaveLength(count);
  for (const { results } of proposed) results.result(0, bytes('1'));
  await turn();
  expect(flow).toEqual(['pause', 'resume']);
});

test('pauses a connection whose pending requests exceed its share of the memory', async () => {
  const shared = createShared(new MemoryBudget(200_000));
  const { flow, gateway, handshake, receive, turn } = createFixture(undefined, shared);
  handshake();
  const body = { what: 'use', session: '5.2', acknowledged: 0 } as const;
  for (let number = 1; flow.length === 0 && number < 1_000; number += 1) {
    receive({ kind: 'request', number, timeoutMs: 5_000, body, bytes: bytes('') });
    gateway.received();
  }
  expect(flow).toEqual(['pause']);
  await turn();
  expect(flow).toEqual(['pause', 'resume']);
});

test('pauses a client that stops reading and loses no error or result', async () => {
  const { flow, gateway, handshake, sent, proposed, receive, state, turn } = createFixture();
  handshake();
  receive(commands(1, 'x', 'y'));
  state.isWritable = false;
  proposed[0]?.results.error(0, new RslError('RSL_CLOSED', 'no'));
  proposed[0]?.results.result(1, bytes('2'));
  await turn();
  expect([sent.length, flow]).toEqual([1, ['pause']]);
  state.isWritable = true;
  gateway.drain();
  expect(sent[1]).toMatchObject({ kind: 'failed', sequence: 1 });
  expect(results(sent)).toEqual(['2: 2']);
  expect(flow).toEqual(['pause', 'resume']);
});

test('pauses a client while its results are backed up', async () => {
  const { flow, gateway, handshake, sent, proposed, receive, state, turn } = createFixture();
  handshake();
  receive(commands(1, 'x'));
  state.isWritable = false;
  proposed[0]?.results.result(0, bytes('1'));
  await turn();
  expect(flow).toEqual(['pause']);
  state.isWritable = true;
  gateway.drain();
  expect(results(sent)).toEqual(['1: 1']);
  expect(flow).toEqual(['pause', 'resume']);
});

test('splits oversized result frames and sends an oversized result in pieces', async () => {
  const { handshake, sent, proposed, receive, state, turn } = createFixture();
  handshake();
  state.frameBytesMax = 350;
  receive(commands(1, 'a', 'b', 'c', 'd', 'e'));
  for (const [i, length] of [100, 100, 100, 400, 100].entries()) {
    proposed[0]?.results.result(i, bytes(String(i).repeat(length)));
  }
  await turn();
  const received = sent.flatMap((message) => {
    if (message.kind === 'piece') return Buffer.from(message.bytes).toString();
    return message.kind === 'results'
      ? results([message])
          .join()
          .replace(/^\d+: /, '')
      : [];
  });
  expect(received.join('').replaceAll(',', '')).toBe(
    [100, 100, 100, 400, 100].map((length, i) => String(i).repeat(length)).join(''),
  );
  expect(sent.map(({ kind }) => kind)).toContain('piece');
});

test('shortens or denies an oversized response, whether it is sent at once or queued', async () => {
  const { gateway, handshake, sent, receive, state, turn } = createFixture();
  handshake();
  state.frameBytesMax = 400;
  const request = (...queries: string[]): void => receive(queryRequest(1, ...queries));
  request('a', 'x'.repeat(400));
  await turn();
  state.isWritable = false;
  gateway.sendLeaderHint(hint);
  request('x'.repeat(400), 'a');
  await turn();
  state.isWritable = true;
  gateway.drain();
  await turn();
  state.frameBytesMax = 200;
  request('x'.repeat(400));
  await turn();
  expect(sent.slice(1).map(answers)).toEqual(['about a', 'leader', 'RSL_QUERY_FAILED', 'denied']);
});

// The client chooses its frame limit, and nothing would catch an error in these places.
test('closes a client whose frame limit is too small for the refusal of its password', async () => {
  const { flow, receive, state, turn } = createFixture(createUsers(''));
  state.frameBytesMax = 1;
  receive({ kind: 'hello', version: 1, group: 'tested', auth: { username: '?', password: 'x' } });
  await turn();
  expect([flow, state.closeCount]).toEqual([['close'], 1]);
});

type Fixture = ReturnType<typeof createFixture>;

test.each<[string, (fixture: Fixture) => void]>([
  ['a leader hint', ({ gateway }) => gateway.sendLeaderHint(hint)],
  [
    'an error',
    ({ proposed }) => proposed[0]?.results.error(0, new RslError('RSL_SESSION_EXPIRED', 'ended')),
  ],
  ['a result', ({ proposed }) => proposed[0]?.results.result(0, bytes('1'))],
])('closes a client whose frame limit is too small for %s', async (_, send) => {
  const fixture = createFixture();
  const { flow, handshake, receive, state, turn } = fixture;
  handshake();
  receive(commands(1, 'x'));
  state.frameBytesMax = 1;
  send(fixture);
  await turn();
  expect([flow, state.closeCount]).toEqual([['close'], 1]);
});

test('sends nothing after the connection has closed', async () => {
  const { gateway, handshake, sent, proposed, receive, state, turn } = createFixture();
  handshake();
  receive(commands(1, 'x'));
  gateway.closed();
  proposed[0]?.results.result(0, bytes('1'));
  gateway.sendLeaderHint(hint);
  await turn();
  expect([sent.length, state.closeCount]).toEqual([1, 1]);
});

test('rejects replica-only messages and commands without a session', () => {
  const { handshake, receive } = createFixture();
  handshake();
  expect(() => receive(hint)).toThrow('leader message from a client');
  const plain = encodeSubBatch({ origin: 0, runId: 0, firstSequence: 1 }, [bytes('x')]);
  expect(() => receive({ kind: 'commands', timeoutMs: 1, subBatch: plain })).toThrow(
    'sub-batch of session commands',
  );
});

test('delays further queries until the client has read earlier responses', async () => {
  const { gateway, handshake, receive, sent, state, turn } = createFixture();
  handshake();
  state.isWritable = false;
  for (let i = 1; i <= 5; i += 1) receive(queryRequest(i, `q${i}`));
  await turn();
  expect(state.queryCount).toBe(1);
  state.isWritable = true;
  gateway.drain();
  for (let i = 0; i < 5; i += 1) await turn();
  expect(sent.slice(1).map(answers)).toEqual([1, 2, 3, 4, 5].map((i) => `about q${i}`));
});

test('closes a client whose unread results exceed the budget of all connections', async () => {
  const shared = createShared(new MemoryBudget(80_000));
  const clients = [createFixture(undefined, shared), createFixture(undefined, shared)];
  for (const { handshake, proposed, receive, state, turn } of clients) {
    handshake();
    state.isWritable = false;
    receive(commands(1, ...'abcdefghijklmnopqrstu'.split('')));
    // Together, the clients exceed the 32 MiB that the results of one slot may take.
    for (let i = 0; i < 20; i += 1) proposed[0]?.results.result(i, new Uint8Array(1_000_000));
    await turn();
  }
  expect(clients.map(({ state }) => state.closeCount)).toEqual([1, 0]);
  // A closed connection executes no later input.
  clients[0]?.receive(commands(22, 'v'));
  expect(clients[0]?.proposed).toHaveLength(1);
});

/** Lets all promises settle, but runs nothing that was deferred. */
const settle = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

test('answers only the first queries of a batch that takes long', async () => {
  const { handshake, receive, sent, state } = createFixture();
  handshake();
  state.callMs = 3;
  receive(queryRequest(1, ...Array<string>(1_000).fill('x')));
  await settle();
  const response = sent.at(-1) as Extract<ClientMessage, { kind: 'response' }>;
  expect(readResponse(response.bytes, 1_000).count).toBe(4);
});

test('expensive commands and queries take turns, with pauses between them', async () => {
  const shared = createShared();
  const [writer, reader] = [createFixture(undefined, shared), createFixture(undefined, shared)];
  for (const { handshake, state } of [writer, reader]) {
    handshake();
    state.callMs = 10;
  }
  const texts = ['a', 'b', 'c', 'd', 'e', 'f'].map((letter) => letter.repeat(20_000));
  writer.receive(commands(1, ...texts));
  writer.receive(commands(7, 'last'));
  reader.receive(queryRequest(1, 'x'));
  reader.receive(queryRequest(2, 'x'));
  expect(writer.flow).toEqual(['pause']);
  let commandsBeforeAnswers = 0;
  while (shared.deferred.length > 0) {
    const startMs = shared.time.nowMs;
    for (const run of shared.deferred.splice(0)) run();
    await settle();
    expect(shared.time.nowMs - startMs).toBeLessThanOrEqual(20);
    if (reader.state.queryCount < 2) commandsBeforeAnswers = writer.proposed.length;
  }
  expect(
    writer.proposed.map(({ commands: part, range }) => [range.firstSequence, ...part]),
  ).toEqual([...texts, 'last'].map((command, i) => [i + 1, command]));
  expect(reader.state.queryCount).toBe(2);
  expect(commandsBeforeAnswers).toBeLessThan(texts.length);
  expect([writer.flow.at(-1), reader.flow.at(-1)]).toEqual(['resume', 'resume']);
});

test('a connection that closes before its turn does not hold up the others', async () => {
  const shared = createShared();
  const fixtures = [1, 2, 3].map(() => createFixture(undefined, shared));
  for (const { handshake, receive, state } of fixtures) {
    handshake();
    state.callMs = 10;
    receive(commands(1, 'a'));
  }
  fixtures[1]?.gateway.closed();
  while (shared.deferred.length > 0) {
    for (const run of shared.deferred.splice(0)) run();
    await settle();
  }
  expect(fixtures.map(({ proposed }) => proposed.length)).toEqual([1, 0, 1]);
});

test('refuses a frame with more commands than a session may have in flight', () => {
  const { handshake, receive } = createFixture();
  handshake();
  expect(() => receive(commands(1, ...Array<string>(4_097).fill('')))).toThrow(/4097 commands/);
});

test('a connection with many waiting queries delays another by one turn at most', async () => {
  const shared = createShared();
  const [greedy, other] = [createFixture(undefined, shared), createFixture(undefined, shared)];
  for (const { handshake } of [greedy, other]) handshake();
  greedy.state.callMs = other.state.callMs = 10;
  for (let number = 1; number <= 100; number += 1) greedy.receive(queryRequest(number, 'x'));
  await settle();
  other.receive(queryRequest(1, 'x'));
  while (other.state.queryCount === 0 && shared.deferred.length > 0) {
    for (const run of shared.deferred.splice(0)) run();
    await settle();
  }
  expect([other.state.queryCount, greedy.state.queryCount]).toEqual([1, 2]);
});

test('without authentication, a long query pauses only its own connection', async () => {
  const clock = new SimulatedClock();
  const shared = { ...createShared(), share: new WorkShare(clock) };
  const [costly, other] = [createFixture(undefined, shared), createFixture(undefined, shared)];
  for (const { handshake } of [costly, other]) handshake();
  Object.defineProperty(costly.state, 'callMs', { get: () => (clock.block(200), 0) });
  for (const number of [1, 2]) costly.receive(queryRequest(number, 'x'));
  await settle();
  other.receive(commands(1, 'a'));
  await new Promise<void>((resolve) => {
    const cancel = clock.everyMs(50, () => (cancel(), resolve()));
  });
  expect([costly.state.queryCount, other.proposed.length]).toEqual([1, 1]);
});

test('validates at most 256 commands at once, and lets none overtake a refused part', async () => {
  const { handshake, proposed, receive, sent, state, turn } = createFixture();
  handshake();
  receive(commands(1, ...Array<string>(600).fill('')));
  expect(proposed.map(({ commands: part }) => part.length)).toEqual([256, 256, 88]);
  // There is room again after the first refusal.
  const overloaded = new OverloadedError('pendingCommandsMax', 'full');
  const get = () => (sent.at(-1)?.kind === 'failed' ? undefined : overloaded);
  Object.defineProperty(state, 'proposeError', { get });
  receive(commands(601, ...Array<string>(600).fill('')));
  expect(proposed).toHaveLength(3);
  await turn();
  expect(sent.filter(({ kind }) => kind === 'failed')).toHaveLength(600);
});

test('pending commands stay charged after their connection closes, until they end', async () => {
  const shared = createShared();
  const { gateway, handshake, proposed, receive, turn } = createFixture(undefined, shared);
  handshake();
  receive(commands(1, 'a'.repeat(50_000), 'b'));
  gateway.closed();
  await turn();
  proposed[0]?.results.result(0, bytes('1'));
  expect(shared.budget.bytes).toBeGreaterThan(connectionBytes + 50_000);
  proposed[1]?.results.error(0, new RslError('RSL_CLOSED', 'no'));
  expect(shared.budget.bytes).toBe(0);
});

test("one user's queries cannot use up a replica's pending reads", () => {
  const shared = createShared(new MemoryBudget(2 ** 32));
  const { calls, handshake, receive, sent } = createFixture(undefined, shared);
  handshake();
  for (let number = 0; sent.length === 1; number += 1) receive(queryRequest(number, 'x'));
  expect(sent[1]).toMatchObject({ kind: 'denied', error: { fields: { limit: 'clientBytesMax' } } });
  expect(calls.length).toBeLessThan(65_536 / 4);
});

test('a query that can never fit the budget fails with an error that is not retried', () => {
  const shared = createShared(new MemoryBudget(1_000_000));
  const { handshake, receive, sent } = createFixture(undefined, shared);
  handshake();
  receive(queryRequest(1, 'x'.repeat(500_000)));
  const error = { code: 'RSL_COMMAND_TOO_LARGE', message: expect.stringContaining('= 1000000') };
  expect(sent[1]).toMatchObject({ kind: 'denied', error });
});

test('refuses a login for which there is no memory, and names the limit', () => {
  const { flow, handshake, sent } = createFixture(undefined, createShared(new MemoryBudget(1)));
  handshake();
  expect(sent).toMatchObject([{ kind: 'denied', error: { fields: { limit: 'clientBytesMax' } } }]);
  expect(flow).toEqual(['close']);
});

test('accepts a command that is larger than the budget, and its close locks out no query', () => {
  const shared = createShared(new MemoryBudget(1_000_000));
  const [large, other] = [createFixture(undefined, shared), createFixture(undefined, shared)];
  large.replica.limits.commandBytesMax = 2_000_000;
  for (const { handshake } of [large, other]) handshake();
  large.receive(commands(1, 'a'.repeat(1_500_000)));
  large.gateway.received();
  expect([large.proposed.length, large.state.closeCount]).toEqual([1, 0]);
  large.gateway.closed();
  other.receive(queryRequest(1, 'x'));
  expect(other.sent.map(({ kind }) => kind)).toEqual(['welcome']);
});

test('logs an invalid frame that had to wait for its turn', async () => {
  const shared = createShared();
  const logRefusal = vi.spyOn(AccessControl.prototype, 'logRefusal');
  onTestFinished(() => logRefusal.mockRestore());
  const { receive, state, turn } = createFixture(undefined, shared);
  shared.share.requests.pauseUntil(0);
  receive(commands(1, 'before the hello'));
  for (let i = 0; i < 3; i += 1) await turn();
  expect([logRefusal.mock.calls[0]?.[0], state.closeCount]).toEqual(['frame-failed', 1]);
});

test('tells a client of an earlier protocol version both versions', () => {
  const { sent, receive } = createFixture();
  receive({ kind: 'hello', version: 0, group: 'tested' });
  const reason = expect.stringMatching(/protocol 2, but this client has 0; upgrade RSL on the cl/);
  expect(sent).toEqual([{ kind: 'refused', reason }]);
});
