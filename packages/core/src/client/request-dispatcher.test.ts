import { expect, test } from 'vitest';
import type { Outcome } from '../errors/errors.ts';
import {
  sendResults,
  createConnectedFixture,
  bytes,
  sendFailure,
  takeCommands,
  openSession,
  ttlMs,
} from '../../test/request-dispatcher-fixture.ts';

test('it opens a session for the first command, and sends all that wait in one frame', async () => {
  const { courier, outcomes, replicas } = await createConnectedFixture('x', 'y');
  expect(courier.session).toBe('5.2');
  expect(takeCommands(replicas.last)).toEqual(['5.2 after 0, 1: x,y']);
  sendResults(replicas.last, 1, '10', '20');
  expect(outcomes).toEqual(['x: 10', 'y: 20']);
});

test('it acknowledges what it has results of, and nothing else', async () => {
  const { propose, replicas, turn } = await createConnectedFixture('x', 'y', 'z');
  takeCommands(replicas.last);
  sendResults(replicas.last, 1, '1');
  sendResults(replicas.last, 3, '3');
  propose('a');
  await turn();
  expect(takeCommands(replicas.last)).toEqual(['5.2 after 1, 4: a']);
});

test('on another connection it sends again what was not answered', async () => {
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

test('what was sent may have been executed, also when it waits to be sent again', async () => {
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

test('what a replica could not do it does later, or another', async () => {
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

test('what will never be done its caller hears', async () => {
  const { outcomes, replicas, wait } = await createConnectedFixture('x', 'y');
  takeCommands(replicas.last);
  sendFailure(replicas.last, 1, 'RSL_COMMAND_TOO_LARGE');
  sendFailure(replicas.last, 2, 'RSL_RESULT_GONE');
  await wait(2_000);
  expect(outcomes).toEqual(['x: RSL_COMMAND_TOO_LARGE', 'y: RSL_RESULT_GONE']);
  expect(takeCommands(replicas.last)).toEqual([]);
});

test('what another replica does not take may have been executed by the first', async () => {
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

test('whoever is refused a session asks again after a while', async () => {
  const { propose, replicas, turn, wait } = await createConnectedFixture();
  propose('x');
  await turn();
  const [ask] = replicas.last.takeReceived('request');
  const error = { code: 'RSL_STORAGE_FULL', outcome: 'none', message: 'full' } as const;
  replicas.last.send({ kind: 'denied', number: ask?.number ?? 0, error });
  await turn();
  expect(replicas.last.takeReceived('request')).toEqual([]);
  await wait(20);
  expect(replicas.last.takeReceived('request')).toMatchObject([{ body: { what: 'open' } }]);
});

test('a session that has ended takes with it what was sent, and nothing else', async () => {
  const { courier, outcomes, propose, replicas, turn } = await createConnectedFixture('x', 'y');
  takeCommands(replicas.last);
  replicas.last.isWritable = false;
  propose('z');
  sendFailure(replicas.last, 1, 'RSL_SESSION_EXPIRED');
  replicas.last.isWritable = true;
  await turn();
  expect(outcomes).toEqual(['x: RSL_SESSION_EXPIRED', 'y: RSL_SESSION_EXPIRED']);
  expect(courier.session).toBeUndefined();
  await openSession(replicas.last, turn, { slot: 9, offset: 0 });
  expect(takeCommands(replicas.last)).toEqual(['9.0 after 2, 3: z']);
  // An answer of the earlier session is nobody's.
  sendResults(replicas.last, 3, 'late');
  expect(outcomes).toHaveLength(2);
});

test('an idle session is used in time', async () => {
  const { replicas, wait } = await createConnectedFixture('x');
  sendResults(replicas.last, 1, '1');
  await wait(ttlMs / 3 - 1);
  expect(replicas.last.takeReceived('request')).toEqual([]);
  await wait(1);
  const [ask] = replicas.last.takeReceived('request');
  expect(ask?.body).toEqual({ what: 'use', session: '5.2', acknowledged: 1 });
});

test('questions are asked again on another connection, until they are answered', async () => {
  const { courier, replicas, turn, wait } = await createConnectedFixture();
  const status = courier.request({ what: 'status' }, bytes(''), 9_000);
  await turn();
  expect(replicas.last.takeReceived('request')).toHaveLength(1);
  replicas.last.on.closed(undefined);
  await wait(100);
  replicas.last.acceptConnection();
  await wait(0);
  const again = replicas.last.takeReceived('request');
  expect(again).toHaveLength(1);
  const number = again[0]?.number ?? 0;
  replicas.last.send({ kind: 'response', number, slot: 3, bytes: bytes('yes') });
  expect(await status).toMatchObject({ slot: 3 });
});

test('a question that is denied fails, unless another replica may know', async () => {
  const { courier, replicas, turn, wait } = await createConnectedFixture();
  const asked = courier.request({ what: 'query', level: 'linearizable' }, bytes(''), 9_000);
  const failed = expect(asked).rejects.toMatchObject({ code: 'RSL_QUERY_FAILED' });
  await turn();
  const deny = (code: string): void => {
    const [ask] = replicas.last.takeReceived('request');
    const error = { code, outcome: 'none' as Outcome, message: 'no' };
    replicas.last.send({ kind: 'denied', number: ask?.number ?? 0, error });
  };
  deny('RSL_NOT_LEADER');
  await wait(20);
  deny('RSL_QUERY_FAILED');
  await failed;
});

test('it goes to where the leader is, with what waits', async () => {
  const { replicas, turn, wait } = await createConnectedFixture('x');
  await wait(200);
  takeCommands(replicas.last);
  replicas.last.send({ kind: 'leader', address: 'z' });
  expect(replicas.last.address).toBe('z');
  replicas.last.acceptConnection();
  await turn();
  expect(takeCommands(replicas.last)).toEqual(['5.2 after 0, 1: x']);
});

test('what finds no room waits, and is sent once', async () => {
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

test('whoever watches goes on watching elsewhere', async () => {
  const { courier, outcomes, replicas, turn, wait } = await createConnectedFixture();
  courier.setWatching(true);
  await turn();
  expect(replicas.last.takeReceived('request').map(({ body }) => body)).toEqual([
    { what: 'watch', on: true },
  ]);
  replicas.last.send({ kind: 'status', bytes: bytes('well') });
  expect(outcomes).toEqual(['status well']);
  replicas.last.on.closed(undefined);
  await wait(100);
  replicas.last.acceptConnection();
  await wait(0);
  expect(replicas.last.takeReceived('request').length).toBeGreaterThan(0);
});

test('once closed it takes nothing, and what waits ends', async () => {
  const { courier, outcomes, propose, replicas } = await createConnectedFixture('x');
  takeCommands(replicas.last);
  courier.close();
  expect(outcomes).toEqual(['x: RSL_OUTCOME_UNKNOWN']);
  expect(() => propose('y')).toThrow('closed');
  await expect(courier.request({ what: 'status' }, bytes(''), 9_000)).rejects.toThrow('closed');
});

test('a replica that answers what was not sent is not believed', async () => {
  const { outcomes, propose, replicas } = await createConnectedFixture('x');
  propose('y');
  expect(() => sendResults(replicas.last, 1, '1', '2')).toThrow('not sent');
  expect(() => sendResults(replicas.last, 3, '3')).toThrow('not sent');
  expect(() => sendFailure(replicas.last, 2, 'RSL_RESULT_GONE')).toThrow('not sent');
  expect(outcomes).toEqual(['x: 1']);
});
