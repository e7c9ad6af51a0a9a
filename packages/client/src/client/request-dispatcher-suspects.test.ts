/** Tests that a client stops resending a query that crashes replicas, and spares other queries. */
import type { RslError } from '@rsl/core';
import { checkSubBatch, iterateCommands } from '@rsl/core/src/codec/sub-batch.ts';
import {
  bytes,
  createConnectedFixtureAt,
  openSession,
  text,
  pongOf,
} from '@rsl/fixtures/client/request-dispatcher.ts';
import { expect, test } from 'vitest';
import {
  type ClientRequest,
  closingCondition,
  noLeaderCondition,
} from '../protocol/client-messages.ts';
import { executeQueryBatch } from '../protocol/query-batch.ts';
import { defaultClientTimings } from './client-options.ts';

const { responseTimeoutMsMin } = defaultClientTimings;
const createFixture = (...queries: string[]) => createFixtureAt(['a', 'b', 'c'], queries);

async function createFixtureAt(addresses: string[], queries: string[]) {
  const fixture = await createConnectedFixtureAt(addresses);
  const { dispatcher, outcomes, replicas, turn, wait } = fixture;
  for (const query of queries) {
    dispatcher.addQuery({
      bytes: bytes(query),
      consistency: 'linearizable',
      deadlineMs: 600_000,
      signal: undefined,
      container: undefined,
      onResult: () => outcomes.push(`${query}: ok`),
      onError: ({ code }) => outcomes.push(`${query}: ${code}`),
    });
  }
  await turn();
  const hint = (condition: string, address = '') =>
    replicas.last.send({ kind: 'leader', address, condition });
  /** Accepts the client's next connection. Until then, a responsive replica answers probes. */
  async function reconnect(old = replicas.last, { isResponsive = false } = {}): Promise<void> {
    while (replicas.last === old) {
      await wait(100);
      for (const { body, number } of isResponsive ? old.takeReceived('request') : [])
        if (body.what === 'ping') old.send({ kind: 'response', number, slot: 0, bytes: pongOf() });
    }
    replicas.last.acceptConnection('', 7 + (addresses.length > 1 ? replicas.all.length : 0));
  }
  async function crash(): Promise<void> {
    const old = replicas.last;
    old.on.closed(undefined);
    await reconnect(old);
  }
  /** Answers requests until none is left, or until one has the query `bad`. */
  async function answer(replica = replicas.last): Promise<void> {
    for (;;) {
      await turn();
      const requests = replica.takeReceived('request');
      if (requests.length === 0) return;
      for (const { bytes: batch, number } of requests) {
        if ([...iterateCommands(batch, checkSubBatch(batch))].map(text).includes('bad')) return;
        const response = executeQueryBatch(batch, (query) => query);
        replica.send({ kind: 'response', number, slot: 1, bytes: response });
      }
    }
  }
  /** Announces the client's request. Returns a function that answers its first query. */
  function start(replica = replicas.last) {
    const [{ bytes: batch, number }] = replica.takeReceived('request') as [ClientRequest];
    replica.send({ kind: 'starting', mayCrash: false, what: 'queries', number });
    return (run: () => Uint8Array) =>
      replica.send({
        kind: 'response',
        number,
        slot: 1,
        bytes: executeQueryBatch(batch, run, () => true),
      });
  }
  return { ...fixture, start, answer, crash, hint, reconnect };
}

test.each(['crash', 'hang'])('only the query that makes two replicas %s fails', async (fault) => {
  const { answer, crash, outcomes, reconnect } = await createFixture('x', 'bad', 'y');
  for (let i = 0; i < 2; i += 1) {
    await answer();
    await (fault === 'crash' ? crash() : reconnect());
  }
  await answer();
  expect(outcomes).toEqual(['x: ok', 'bad: RSL_QUERY_ABANDONED', 'y: ok']);
});

test('of many queries, few fail together with the bad one', async () => {
  const queries = Array.from({ length: 640 }, (_, i) => (i === 333 ? 'bad' : `${i}`));
  const { answer, crash, outcomes } = await createFixture(...queries);
  await crash();
  await answer();
  await crash();
  await answer();
  expect(outcomes.filter((outcome) => outcome.endsWith('ok')).length).toBe(630);
});

test('announced closes and timeouts of responsive replicas fail no query', async () => {
  const { answer, crash, hint, outcomes, reconnect, replicas, turn } = await createFixture('x');
  for (let i = 0; i < 2; i += 1) {
    hint(closingCondition);
    await crash();
    await turn();
    await reconnect(replicas.last, { isResponsive: true });
    await turn();
  }
  await crash();
  await answer();
  expect(outcomes).toEqual(['x: ok']);
});

test('the crash of a replica without a leader does not count against a suspect', async () => {
  const { answer, crash, hint, outcomes, turn } = await createFixture('x');
  for (let i = 0; i < 3; i += 1) {
    await crash();
    hint(noLeaderCondition);
    await turn();
  }
  hint('is the leader');
  await answer();
  expect(outcomes).toEqual(['x: ok']);
});

test('the client moves to the leader only once the suspect in flight is answered', async () => {
  const { answer, crash, dispatcher, hint, replicas, turn, wait } = await createFixture('x');
  await crash();
  await turn();
  const follower = replicas.last;
  hint('follows replica 9', 'leader');
  replicas.last.acceptAsLeader();
  await wait(200);
  expect(dispatcher.connectedTo).toBe(follower.address);
  await answer(follower);
  await wait(20);
  expect(dispatcher.connectedTo).toBe('leader');
});

test('a slow query survives one crash, although the leader has welcomed the client', async () => {
  const { answer, hint, outcomes, replicas, wait } = await createFixture('x');
  const follower = replicas.last;
  hint('follows replica 9', 'leader');
  replicas.last.acceptAsLeader();
  await wait(200);
  replicas.last.on.closed(undefined);
  await answer(follower);
  expect(outcomes).toEqual(['x: ok']);
});

test('a query that hangs a follower and then crashes the leader is abandoned', async () => {
  const { crash, dispatcher, hint, outcomes, replicas, wait } = await createFixture('x');
  hint('follows replica 9', 'leader');
  replicas.last.acceptAsLeader();
  while (dispatcher.connectedTo !== 'leader') await wait(100);
  await crash();
  expect(outcomes).toEqual(['x: RSL_QUERY_ABANDONED']);
});

test.each([
  [3, 'ok'],
  [4, 'RSL_QUERY_ABANDONED'],
])('after %i lost connections to a replica that stays up, a query ends with %s', async (n, end) => {
  const { answer, crash, outcomes, turn } = await createFixtureAt(['a'], ['x']);
  for (let i = 0; i < n; i += 1) {
    await crash();
    await turn();
  }
  await answer();
  expect(outcomes).toEqual([`x: ${end}`]);
});

test('a query fails at its second crash of a replica that was seen to be down', async () => {
  const { crash, outcomes, replicas, turn, wait } = await createFixtureAt(['a'], ['bad']);
  const first = replicas.last;
  first.on.closed(undefined);
  while (replicas.last === first) await wait(100);
  await crash(); // The dial fails.
  await turn();
  expect(outcomes).toEqual([]);
  await crash();
  expect(outcomes).toEqual(['bad: RSL_QUERY_ABANDONED']);
});

test('a probe that is unanswered because the client was blocked fails no query', async () => {
  const { answer, outcomes, reconnect, replicas, turn, wait } = await createFixture('x');
  for (const timeoutMs of [responseTimeoutMsMin, 2 * responseTimeoutMsMin]) {
    const old = replicas.last;
    // Shortly before the timeout, the client sends a probe and then blocks.
    for (let ms = 0; ms < timeoutMs - 100; ms += 20) {
      await wait(20);
      // Delay an answer, so that the next probe is sent 400 ms later, in the last of these ticks.
      const mayAnswer = ms === timeoutMs - 540;
      for (const { body, number } of mayAnswer ? old.takeReceived('request') : [])
        if (body.what === 'ping') old.send({ kind: 'response', number, slot: 0, bytes: pongOf() });
    }
    await wait(10_000);
    await reconnect(old);
    await turn();
  }
  await answer();
  expect(outcomes).toEqual(['x: ok']);
});

test('a started query gets the late answer of its replica, and is not resent', async () => {
  const { answer, outcomes, reconnect, start, wait } = await createFixture('slow', 'x');
  const finish = start();
  await reconnect();
  await answer();
  expect(outcomes).toEqual([]);
  finish(() => {
    throw new Error('ran too long');
  });
  await wait(20);
  await answer();
  expect(outcomes).toEqual(['slow: RSL_QUERY_FAILED', 'x: ok']);
});

test.each(['exits', 'hangs'])('a started query is abandoned if its replica %s', async (end) => {
  const { answer, outcomes, reconnect, replicas, start, wait } = await createFixture('x');
  const first = replicas.last;
  start();
  await reconnect();
  await answer();
  if (end === 'exits') first.on.closed(undefined);
  else await wait(600_000);
  expect(outcomes).toEqual(['x: RSL_QUERY_ABANDONED']);
});

test.each([
  [20, 'ok'],
  [260, 'RSL_QUERY_ABANDONED'],
])('a query whose replica exits %i ms after its start ends with %s', async (ms, end) => {
  const { answer, crash, outcomes, start, wait } = await createFixture('x');
  start();
  await wait(ms);
  await crash();
  await answer();
  expect(outcomes).toEqual([`x: ${end}`]);
});

test('a query that may crash its replica at once is not resent', async () => {
  const { answer, crash, outcomes, replicas } = await createFixture('x');
  const [{ number }] = replicas.last.takeReceived('request') as [ClientRequest];
  replicas.last.send({ kind: 'starting', mayCrash: true, what: 'queries', number });
  await crash();
  await answer();
  expect(outcomes).toEqual(['x: RSL_QUERY_ABANDONED']);
});

test('only the watches that a silent replica has announced are abandoned', async () => {
  const { dispatcher, outcomes, reconnect, replicas, turn } = await createFixture();
  for (const query of ['bad', 'x']) {
    const onError = (error: unknown) => outcomes.push(`${query}: ${(error as RslError).code}`);
    dispatcher.addWatch(bytes(query), { onResult() {}, onError });
    await turn();
  }
  replicas.last.send({ kind: 'starting', mayCrash: false, what: 'watches', ids: [1] });
  await reconnect();
  await turn();
  expect(outcomes).toEqual(['bad: RSL_QUERY_ABANDONED']);
  expect(replicas.last.takeReceived('watch').flatMap(({ added }) => added)).toEqual([2]);
});

test('only the commands that were sent on an earlier connection are marked', async () => {
  const { crash, propose, replicas, turn } = await createFixture();
  const takeMarks = () => replicas.last.takeReceived('commands').map((frame) => frame.isSuspect);
  propose('a');
  await turn();
  await openSession(replicas.last, turn);
  expect(takeMarks()).toEqual([undefined]);
  await crash();
  await turn();
  propose('b');
  await turn();
  expect(takeMarks()).toEqual([true, undefined]);
});
