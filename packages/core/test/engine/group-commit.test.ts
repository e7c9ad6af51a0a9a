/** Tests that GroupCommit holds messages and callbacks until their write is durable. */
import { expect, test } from 'vitest';
import { RslError } from '../../src/errors/errors.ts';
import { GroupCommit } from '../../src/engine/group-commit.ts';
import type { LogRecord } from '../../src/paxos/log-record.ts';
import type { DurableMessage } from '../../src/paxos/messages.ts';
import type { LogStore } from '../../src/ports/log-store.ts';
import { ballot, batch, phase2b } from '../paxos/fixture.ts';

const leaderBallot = ballot(1, 2);
const acknowledgement = (through: number, to = 2) => ({
  to,
  message: phase2b(leaderBallot, through) as DurableMessage,
});
const vote = (slot: number): LogRecord => ({
  kind: 'vote',
  slot,
  vote: { ballot: leaderBallot, value: batch(`v${slot}`) },
});

/** Appends stay pending until the test calls `done`. `sent` records the watermark of each 2b. */
function createFixture(logQueueBytesMax = 1_000_000) {
  const writes: { records: readonly LogRecord[]; done: (error?: RslError) => void }[] = [];
  const sent: number[] = [];
  const failures: string[] = [];
  const append: LogStore['append'] = (records, done) => void writes.push({ records, done });
  const commit = new GroupCommit(
    { append } as LogStore,
    { logQueueBytesMax },
    ({ message }) => sent.push(message.kind === '2b' ? message.through : -1),
    (error) => failures.push(error.code),
  );
  return { commit, writes, sent, failures };
}

test('sends a message only after its write is durable (P2)', () => {
  const { commit, writes, sent } = createFixture();
  commit.add([vote(1)], [acknowledgement(1)]);
  commit.flush();
  expect(sent).toEqual([]);
  writes[0]?.done();
  expect(sent).toEqual([1]);
});

test('a message without records waits for all earlier writes (P2)', () => {
  // A repeated 2b acknowledges a vote whose write may still be in flight.
  const { commit, writes, sent } = createFixture();
  commit.add([vote(1)], []);
  commit.flush();
  commit.add([], [acknowledgement(1)]);
  commit.flush();
  expect(sent).toEqual([]);
  expect(writes.map(({ records }) => records.length)).toEqual([1, 0]);
  for (const { done } of writes) done();
  expect(sent).toEqual([1]);
});

test('never sends the messages of a failed write (P2, S4)', () => {
  const { commit, writes, sent, failures } = createFixture();
  let calls = 0;
  commit.add([vote(1)], [acknowledgement(1)]);
  commit.whenDurable(() => (calls += 1));
  commit.flush();
  writes[0]?.done(new RslError('RSL_STORAGE_FAILED', 'injected failure'));
  expect([sent, calls, failures]).toEqual([[], 0, ['RSL_STORAGE_FAILED']]);
});

test('sends only the last 2b of a turn to each member (P6)', () => {
  // A 2b is cumulative, so the last one supersedes the earlier ones.
  const { commit, writes, sent } = createFixture();
  commit.add([vote(1)], [acknowledgement(1), acknowledgement(1, 3)]);
  commit.add([vote(2)], [acknowledgement(2)]);
  commit.flush();
  writes[0]?.done();
  expect(sent).toEqual([1, 2]);
});

test('whenDurable runs its callback after the write of the current turn', () => {
  const { commit, writes } = createFixture();
  let calls = 0;
  commit.add([vote(1)], []);
  commit.whenDurable(() => (calls += 1));
  commit.flush();
  expect(calls).toBe(0);
  writes[0]?.done();
  expect(calls).toBe(1);
});

/** A queue of this size holds eight of the votes here, and an append holds two. */
const eightVotesBytes = 8 * (128 + batch('v1').bytes.length) + 32;

test('splits a large turn into appends, and holds back what the log has no room for', () => {
  const { commit, writes, sent } = createFixture(eightVotesBytes);
  let calls = 0;
  commit.whenDurable(() => (calls += 1));
  for (let slot = 1; slot <= 12; slot += 1) commit.add([vote(slot)], [acknowledgement(slot)]);
  commit.flush();
  expect(writes.map(({ records }) => records.length)).toEqual([2, 2, 2, 2]);
  for (let i = 0; i < 5; i += 1) writes[i]?.done();
  expect([sent, calls, commit.isIdle]).toEqual([[2, 4, 6, 8, 10], 0, false]);
  writes[5]?.done();
  expect([calls, commit.isIdle, commit.pendingBytes]).toEqual([1, true, 0]);
  const expected = Array.from({ length: 12 }, (_, i) => vote(i + 1));
  expect(writes.flatMap(({ records }) => records)).toEqual(expected);
});

test('keeps the records of one call in one append, even above the limit', () => {
  const { commit, writes } = createFixture(1);
  commit.add([vote(1), vote(2)], []);
  commit.add([vote(3)], []);
  commit.flush();
  expect(writes.map(({ records }) => records.length)).toEqual([2]);
  writes[0]?.done();
  expect(writes.map(({ records }) => records.length)).toEqual([2, 1]);
});

test('a message without records also waits for the writes that are held back (P2)', () => {
  const { commit, writes, sent } = createFixture(1);
  for (const slot of [1, 2]) commit.add([vote(slot)], []);
  commit.flush();
  commit.add([], [acknowledgement(2)]);
  commit.flush();
  writes[0]?.done();
  expect([writes.length, sent]).toEqual([2, []]);
  writes[1]?.done();
  expect(sent).toEqual([2]);
});

test('appends nothing that was held back once it is closed', () => {
  // Otherwise old votes would be written under the log's new store ID.
  const { commit, writes } = createFixture(1);
  for (const slot of [1, 2]) commit.add([vote(slot)], []);
  commit.flush();
  commit.close();
  writes[0]?.done();
  expect(writes).toHaveLength(1);
});

test('the answers to heartbeats do not pile up while the disk is stalled', () => {
  const { commit, writes, sent } = createFixture();
  for (let i = 1; i <= 5_000; i += 1) {
    commit.add([], [acknowledgement(i)]);
    commit.flush();
  }
  expect(writes).toHaveLength(4_096);
  for (const { done } of writes) done();
  expect(sent.slice(-2)).toEqual([4_096, 5_000]);
});
