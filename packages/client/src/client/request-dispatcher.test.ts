/** Tests sessions, resending and error handling in RequestDispatcher, against fake replicas. */
import { checkSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import {
  sendResults,
  createConnectedFixture,
  bytes,
  sendFailure,
  takeCommands,
  openSession,
  ttlMs,
} from '@rsl/fixtures/client/request-dispatcher.ts';
import { expect, test } from 'vitest';
import type { Outcome } from '@rsl/core';

test('opens a session for the first command and sends pending commands in one frame', async () => {
  const { dispatcher, outcomes, replicas } = await createConnectedFixture('x', 'y');
  expect(dispatcher.session).toBe('5.2');
  expect(takeCommands(replicas.last)).toEqual(['5.2 after 0, 1: x,y']);
  sendResults(replicas.last, 1, '10', '20');
  expect(outcomes).toEqual(['x: 10', 'y: 20']);
});

test('acknowledges only the prefix of commands that have results', async () => {
  const { propose, replicas, turn } = await createConnectedFixture('x', 'y', 'z');
  takeCommands(replicas.last);
  sendResults(replicas.last, 1, '1');
  sendResults(replicas.last, 3, '3');
  propose('a');
  await turn();
  expect(takeCommands(replicas.last)).toEqual(['5.2 after 1, 4: a']);
});

test('resends unanswered commands after a reconnect', async () => {
  const { outcomes, replicas, wait } = await createConnectedFixture('x', 'y', 'z');
  takeCommands(replicas.last);
  sendResults(replicas.last, 1, '1');
  replicas.last.on.closed(undefined);
  await wait(100);
  replicas.last.acceptConnection();
  await wait(0);
  expect(takeCommands(replicas.last)).toEqual(['5.2 after 1, 2: y,z']);
  sendResults(replicas.last, 2, '2', '3');
  expect(outcomes).toEqual(['x: 1', 'y: 2', 'z: 3']);
});

test('reports an unknown outcome for a sent command that times out awaiting a resend', async () => {
  const { outcomes, propose, replicas, wait } = await createConnectedFixture('x');
  takeCommands(replicas.last);
  replicas.last.on.closed(undefined);
  await wait(100);
  propose('y');
  replicas.last.acceptConnection();
  replicas.last.isWritable = false;
  await wait(4_950);
  expect(outcomes).toEqual(['x: RSL_OUTCOME_UNKNOWN']);
  await wait(100);
  expect(outcomes[1]).toMatch(/^y: /);
});

test('resends a command after a backoff if the error is retryable', async () => {
  for (const code of ['RSL_OVERLOADED', 'RSL_NOT_LEADER', 'RSL_OUTCOME_UNKNOWN', 'RSL_CLOSED']) {
    const { outcomes, replicas, wait } = await createConnectedFixture('x', 'y');
    takeCommands(replicas.last);
    sendFailure(replicas.last, 2, code);
    await wait(0);
    expect([takeCommands(replicas.last), outcomes]).toEqual([[], []]);
    await wait(20);
    expect(takeCommands(replicas.last)).toEqual(['5.2 after 0, 2: y']);
  }
});

test('resends a refused command before a keep-alive can take its place in the queue', async () => {
  const { replicas, wait } = await createConnectedFixture('x');
  takeCommands(replicas.last);
  sendFailure(replicas.last, 1, 'RSL_OVERLOADED', 'not-executed');
  await wait(ttlMs / 3);
  expect(replicas.last.received.map(({ kind }) => kind).slice(-2)).toEqual(['commands', 'request']);
});

test('reports a permanent error to the caller without resending', async () => {
  const { outcomes, replicas, wait } = await createConnectedFixture('x', 'y');
  takeCommands(replicas.last);
  sendFailure(replicas.last, 1, 'RSL_COMMAND_TOO_LARGE');
  sendFailure(replicas.last, 2, 'RSL_RESULT_GONE');
  await wait(2_000);
  expect(outcomes).toEqual(['x: RSL_COMMAND_TOO_LARGE', 'y: RSL_RESULT_GONE']);
  expect(takeCommands(replicas.last)).toEqual([]);
});

test('reports an unknown outcome if a replica rejects a resent command', async () => {
  const { outcomes, replicas, wait } = await createConnectedFixture('x');
  takeCommands(replicas.last);
  replicas.last.on.closed(undefined);
  await wait(100);
  replicas.last.acceptConnection();
  await wait(0);
  expect(takeCommands(replicas.last)).toEqual(['5.2 after 0, 1: x']);
  sendFailure(replicas.last, 1, 'RSL_COMMAND_TOO_LARGE', 'not-executed');
  expect(outcomes).toEqual(['x: RSL_OUTCOME_UNKNOWN']);
});

test('reports the rejection of a command that was first sent after a reconnect', async () => {
  const { outcomes, propose, replicas, wait } = await createConnectedFixture('x');
  replicas.last.on.closed(undefined);
  await wait(100);
  replicas.last.acceptConnection();
  propose('y');
  await wait(0);
  sendFailure(replicas.last, 2, 'RSL_VERSION_NOT_ACTIVE', 'not-executed');
  expect(outcomes).toEqual(['y: RSL_VERSION_NOT_ACTIVE']);
});

test('reports an unknown outcome if a rejection follows an uncertain attempt', async () => {
  const { outcomes, replicas, wait } = await createConnectedFixture('x');
  sendFailure(replicas.last, 1, 'RSL_OUTCOME_UNKNOWN', 'unknown');
  await wait(20);
  sendFailure(replicas.last, 1, 'RSL_DIVERGED', 'not-executed');
  expect(outcomes).toEqual(['x: RSL_OUTCOME_UNKNOWN']);
});

test('never reports a command as not executed once a copy of it may execute', async () => {
  type Fixture = Awaited<ReturnType<typeof createConnectedFixture>>;
  const reconnect = async ({ replicas, wait }: Fixture): Promise<void> => {
    replicas.last.on.closed(undefined);
    await wait(100);
    replicas.last.acceptConnection();
  };
  const timeOut = async ({ replicas }: Fixture) =>
    sendFailure(replicas.last, 1, 'RSL_OUTCOME_UNKNOWN');
  const reject = (code: string) => async (fixture: Fixture) => {
    await fixture.wait(100);
    sendFailure(fixture.replicas.last, 1, code, 'not-executed');
  };
  const endings = [
    ...['INVALID_ARGUMENT', 'VERSION_NOT_ACTIVE', 'COMMAND_UNREADABLE', 'RETIRED'].map((code) =>
      reject(`RSL_${code}`),
    ),
    async ({ dispatcher }: Fixture) => dispatcher.close(),
    ({ wait }: Fixture) => wait(5_000),
    async ({ replicas, wait }: Fixture) => {
      replicas.last.on.closed(undefined);
      for (let i = 0; i < 20; i += 1) {
        await wait(100);
        replicas.last.send({ kind: 'refused', reason: 'another group' });
      }
    },
  ];
  for (const loseFirstCopy of [reconnect, timeOut]) {
    for (const end of endings) {
      const fixture = await createConnectedFixture('x');
      await loseFirstCopy(fixture);
      await fixture.turn();
      await reject('RSL_OVERLOADED')(fixture);
      await end(fixture);
      expect(fixture.outcomes).toEqual(['x: RSL_OUTCOME_UNKNOWN']);
    }
    const fixture = await createConnectedFixture();
    const abort = new AbortController();
    const result = fixture.dispatcher.calls.propose(Uint8Array.of(1), { signal: abort.signal });
    await fixture.turn();
    await openSession(fixture.replicas.last, fixture.turn);
    await loseFirstCopy(fixture);
    await fixture.turn();
    await reject('RSL_OVERLOADED')(fixture);
    abort.abort();
    await expect(result).rejects.toMatchObject({ code: 'RSL_OUTCOME_UNKNOWN' });
  }
});

test('reports a command as not executed if every copy was refused', async () => {
  const { outcomes, replicas, wait } = await createConnectedFixture('x', 'y');
  sendFailure(replicas.last, 1, 'RSL_OVERLOADED', 'not-executed');
  sendFailure(replicas.last, 2, 'RSL_OUTCOME_UNKNOWN');
  await wait(20);
  sendFailure(replicas.last, 1, 'RSL_INVALID_ARGUMENT', 'not-executed');
  expect(outcomes).toEqual(['x: RSL_INVALID_ARGUMENT']);
});

test('holds back the commands beyond the session window until results arrive', async () => {
  const { replicas, turn } = await createConnectedFixture(...new Array(4_100).fill('x'));
  const sentCount = (): number =>
    replicas.last.takeReceived('commands').reduce((n, m) => n + checkSubBatch(m.subBatch).count, 0);
  expect(sentCount()).toBe(4_096);
  sendResults(replicas.last, 2, '2');
  await turn();
  expect(sentCount()).toBe(0);
  sendFailure(replicas.last, 1, 'RSL_INVALID_ARGUMENT', 'not-executed');
  await turn();
  expect(sentCount()).toBe(2);
});

test('resends an unanswered query after a reconnect', async () => {
  const { dispatcher, replicas, turn, wait } = await createConnectedFixture();
  const query = { bytes: bytes('q'), consistency: 'local', deadlineMs: 9_000 } as const;
  dispatcher.addQuery({
    ...query,
    signal: undefined,
    container: undefined,
    onResult() {},
    onError() {},
  });
  await turn();
  replicas.last.on.closed(undefined);
  await wait(100);
  replicas.last.acceptConnection();
  await turn();
  expect(replicas.last.takeReceived('request')).toMatchObject([{ body: { what: 'queries' } }]);
});

test('retries opening a session after a backoff', async () => {
  const { propose, replicas, turn, wait } = await createConnectedFixture();
  propose('x');
  await turn();
  const [request] = replicas.last.takeReceived('request');
  const error = { code: 'RSL_STORAGE_FULL', outcome: 'none', message: 'full' } as const;
  replicas.last.send({ kind: 'denied', number: request?.number ?? 0, error });
  await turn();
  expect(replicas.last.takeReceived('request')).toEqual([]);
  await wait(20);
  expect(replicas.last.takeReceived('request')).toMatchObject([{ body: { what: 'open' } }]);
});

test('fails only the commands already sent when the session expires', async () => {
  const { dispatcher, outcomes, propose, replicas, turn } = await createConnectedFixture('x', 'y');
  takeCommands(replicas.last);
  replicas.last.isWritable = false;
  propose('z');
  sendFailure(replicas.last, 1, 'RSL_SESSION_EXPIRED');
  replicas.last.isWritable = true;
  await turn();
  expect(outcomes).toEqual(['x: RSL_SESSION_EXPIRED', 'y: RSL_SESSION_EXPIRED']);
  expect(dispatcher.session).toBeUndefined();
  await openSession(replicas.last, turn, { slot: 9, offset: 0 });
  expect(takeCommands(replicas.last)).toEqual(['9.0 after 2, 3: z']);
  // A result for the earlier session is ignored.
  sendResults(replicas.last, 3, 'late');
  expect(outcomes).toHaveLength(2);
});

test('sends a keep-alive after a third of the session TTL', async () => {
  const { replicas, wait } = await createConnectedFixture('x');
  sendResults(replicas.last, 1, '1');
  await wait(ttlMs / 3 - 1);
  expect(replicas.last.takeReceived('request')).toEqual([]);
  await wait(1);
  const [request] = replicas.last.takeReceived('request');
  expect(request?.body).toEqual({ what: 'use', session: '5.2', acknowledged: 1 });
});

test('resends an unanswered request after a reconnect', async () => {
  const { dispatcher, replicas, turn, wait } = await createConnectedFixture();
  const status = dispatcher.request({ what: 'status' }, 9_000);
  await turn();
  expect(replicas.last.takeReceived('request')).toHaveLength(1);
  replicas.last.on.closed(undefined);
  await wait(100);
  replicas.last.acceptConnection();
  await wait(0);
  const resent = replicas.last.takeReceived('request');
  expect(resent).toHaveLength(1);
  const number = resent[0]?.number ?? 0;
  replicas.last.send({ kind: 'response', number, slot: 3, bytes: bytes('yes') });
  expect(await status).toMatchObject({ slot: 3 });
});

test('fails a denied request unless the error is retryable', async () => {
  const { dispatcher, replicas, turn, wait } = await createConnectedFixture();
  const response = dispatcher.request({ what: 'status' }, 9_000);
  const failed = expect(response).rejects.toMatchObject({ code: 'RSL_QUERY_FAILED' });
  await turn();
  const deny = (code: string): void => {
    const [request] = replicas.last.takeReceived('request');
    const error = { code, outcome: 'none' as Outcome, message: 'no' };
    replicas.last.send({ kind: 'denied', number: request?.number ?? 0, error });
  };
  deny('RSL_NOT_LEADER');
  await wait(20);
  deny('RSL_QUERY_FAILED');
  await failed;
});

test('follows a leader hint and resends pending commands there', async () => {
  const { replicas, wait } = await createConnectedFixture('x');
  await wait(200);
  takeCommands(replicas.last);
  replicas.last.send({ kind: 'leader', address: 'z', condition: 'is up' });
  expect(replicas.last.address).toBe('z');
  replicas.last.acceptAsLeader();
  await wait(100);
  expect(takeCommands(replicas.last)).toEqual(['5.2 after 0, 1: x']);
});

test('holds a command under backpressure and then sends it once', async () => {
  const { propose, replicas, turn } = await createConnectedFixture('x');
  takeCommands(replicas.last);
  replicas.last.isWritable = false;
  propose('y');
  await turn();
  replicas.last.isWritable = true;
  replicas.last.on.drain();
  await turn();
  expect(takeCommands(replicas.last)).toEqual(['5.2 after 0, 2: y']);
});

test('fails pending commands on close and rejects new calls', async () => {
  const { dispatcher, outcomes, propose, replicas } = await createConnectedFixture('x');
  takeCommands(replicas.last);
  dispatcher.close();
  expect(outcomes).toEqual(['x: RSL_OUTCOME_UNKNOWN']);
  expect(() => propose('y')).toThrow('closed');
  await expect(dispatcher.request({ what: 'status' }, 9_000)).rejects.toThrow('closed');
});

test('rejects a response to a command that was not sent', async () => {
  const { outcomes, propose, replicas } = await createConnectedFixture('x');
  propose('y');
  expect(() => sendResults(replicas.last, 1, '1', '2')).toThrow('not sent');
  expect(() => sendResults(replicas.last, 3, '3')).toThrow('not sent');
  expect(() => sendFailure(replicas.last, 2, 'RSL_RESULT_GONE')).toThrow('not sent');
  // No part of an invalid frame is trusted.
  expect(outcomes).toEqual([]);
});
