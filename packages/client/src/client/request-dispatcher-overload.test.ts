/** Tests how RequestDispatcher paces and refuses calls, against fake replicas. */
import {
  bytes,
  createFixture,
  openSession,
  pongOf,
  sendFailure,
  sendResults,
  sendTimedResults,
  sessionKey,
  takeCommands,
} from '@rsl/fixtures/client/request-dispatcher.ts';
import { checkSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { lateCallError } from '@rsl/core/src/proposals/late-calls.ts';
import { expect, test } from 'vitest';
import type { Pong } from '../protocol/client-messages.ts';
import { toWireError } from '../protocol/wire-error.ts';
import type { Consistency } from './pending-queries.ts';

/** Connects to a nearby replica, and proposes `commandCount` commands with a 5 s timeout. */
async function createNearFixture(commandCount: number) {
  const fixture = createFixture();
  const { dispatcher, outcomes, replicas, turn, wait } = fixture;
  await turn();
  const replica = replicas.last;
  replica.acceptConnection('', 7, { roundTripMs: 0 });
  fixture.propose(...new Array<string>(commandCount).fill('x'));
  await turn();
  await openSession(replica, turn);
  const countSent = (): number =>
    replica.takeReceived('commands').reduce((n, m) => n + checkSubBatch(m.subBatch).count, 0);
  let reportedCount = 0;
  /** Lets `ms` pass, while the replica answers each ping with `pong`. */
  async function waitWithPongs(ms: number, pong: Partial<Pong>): Promise<number> {
    for (let waitedMs = 0; waitedMs < ms; waitedMs += 20) {
      await wait(20);
      for (const { body, number } of replica.takeReceived('request')) {
        if (body.what !== 'ping') continue;
        reportedCount += body.refusedCount;
        replica.send({ kind: 'response', number, slot: 0, bytes: pongOf(pong) });
      }
    }
    return reportedCount;
  }
  const query = (consistency: Consistency): void =>
    dispatcher.addQuery({
      bytes: bytes('q'),
      consistency,
      deadlineMs: 6_000,
      signal: undefined,
      container: undefined,
      onResult() {},
      onError: ({ code }) => outcomes.push(`q: ${code}`),
    });
  const sendLate = (sequence: number): void => {
    const error = toWireError(lateCallError());
    replicas.last.send({ kind: 'failed', ...sessionKey, sequence, error });
  };
  return { ...fixture, countSent, query, replica, sendLate, waitWithPongs };
}

test('sends as many commands as were answered recently', async () => {
  const { countSent, replica, turn, wait } = await createNearFixture(1_000);
  expect(countSent()).toBe(16);
  sendResults(replica, 1, ...new Array<string>(16).fill('r'));
  await turn();
  expect(countSent()).toBe(4 + 16);
  sendResults(replica, 17, ...new Array<string>(20).fill('r'));
  await turn();
  expect(countSent()).toBe(4 + 16 + 20);
  // These have waited for the work of others.
  await wait(600);
  sendResults(replica, 37, ...new Array<string>(40).fill('r'));
  await turn();
  expect(countSent()).toBe(4 + 16 + 20 + 40);
  // These have taken that long themselves, so the earlier results are too old. 20 are in flight.
  await wait(600);
  sendTimedResults(replica, 77, new Array<string>(60).fill('r'), /* executionUs */ 600_000);
  await turn();
  expect(countSent()).toBe(4 + 60 - 20);
});

test('stays with a busy replica, refuses the late calls, and reports them', async () => {
  const { outcomes, query, replicas, waitWithPongs } = await createNearFixture(100);
  for (let i = 0; i < 100; i += 1) query('linearizable');
  await waitWithPongs(2_500, { isAnswering: true });
  expect(outcomes).toEqual([]);
  expect(await waitWithPongs(1_800, { isAnswering: true })).toBe(100 - 16 + (100 - 64));
  expect(outcomes).toHaveLength(100 - 16 + (100 - 64));
  expect(new Set(outcomes)).toEqual(new Set(['x: RSL_OVERLOADED', 'q: RSL_OVERLOADED']));
  expect(replicas.all).toHaveLength(1);
});

test('refuses nothing, and leaves a replica that answers only pings', async () => {
  const { outcomes, replicas, waitWithPongs } = await createNearFixture(100);
  await waitWithPongs(4_500, { isAnswering: false });
  expect(outcomes).toEqual([]);
  expect(replicas.all.length).toBeGreaterThan(1);
});

test('replaces refused commands only after a while, and with one command', async () => {
  const { countSent, sendLate, wait } = await createNearFixture(100);
  for (let sequence = countSent(); sequence > 0; sequence -= 1) sendLate(sequence);
  await wait(200);
  expect(countSent()).toBe(0);
  await wait(100);
  expect(countSent()).toBe(1);
});

test("sends each command with its caller's remaining time", async () => {
  const { dispatcher, replica, wait } = await createNearFixture(1);
  replica.takeReceived('commands');
  const listener = { result() {}, error() {} };
  for (const timeoutMs of [1_000, 1_100, 60_000, 1_000])
    dispatcher.calls.proposeMany([bytes('x')], listener, { timeoutMs });
  await wait(100);
  const frames = replica.takeReceived('commands');
  expect(frames.map(({ timeoutMs }) => timeoutMs)).toEqual([1_000, 59_900, 900]);
});

test('resends a command that the replica finds late only if it may have executed', async () => {
  const { outcomes, replica, sendLate, wait } = await createNearFixture(2);
  sendFailure(replica, 2, 'RSL_OUTCOME_UNKNOWN');
  await wait(20);
  takeCommands(replica);
  sendLate(1);
  sendLate(2);
  await wait(300); // The refused command keeps its place in the window for a while.
  expect(outcomes).toEqual(['x: RSL_OVERLOADED']);
  expect(takeCommands(replica)).toEqual(['5.2 after 1, 2: x']);
});

test('queries that wait for a leader or a slot hold back no local query', async () => {
  const { query, replica, turn } = await createNearFixture(1);
  for (let i = 0; i < 100; i += 1) for (const level of ['linearizable', 99] as const) query(level);
  await turn();
  replica.takeReceived('request');
  query('local');
  await turn();
  const bodies = replica.takeReceived('request').map(({ body }) => body);
  expect(bodies).toEqual([{ what: 'queries', consistency: 'local' }]);
});

test('sends all queued commands before it closes the session', async () => {
  const { countSent, dispatcher } = await createNearFixture(100);
  void dispatcher.closeSession();
  expect(countSent()).toBe(100);
});

test("reports the calls that the client's own limits refuse", async () => {
  const { dispatcher, waitWithPongs } = await createNearFixture(1);
  const commands = new Array<Uint8Array>(65_536).fill(bytes('x'));
  const listener = { result() {}, error() {} };
  expect(() => dispatcher.checkRoomForQueries(70_000, 1)).toThrow('too many pending queries');
  expect(() => dispatcher.calls.proposeMany(commands, listener, {})).toThrow('too many pending');
  expect(await waitWithPongs(1_000, {})).toBe(70_000 + 65_536);
});

test('stops backing off when it loses the replica that has refused a command', async () => {
  const { outcomes, replica, sendLate, wait } = await createNearFixture(100);
  sendLate(1);
  await wait(40);
  replica.on.closed(undefined);
  await wait(2_000);
  expect(outcomes).toEqual(['x: RSL_OVERLOADED']);
});
