/** Tests the heartbeat rounds that confirm reads on the leader. */
import { expect, test } from 'vitest';
import { LeaderReads } from './leader-reads.ts';
import { Quorum } from '../quorum.ts';
import { group } from '../../../test/paxos/fixture.ts';

const createReads = (members = 3) => new LeaderReads(1, new Quorum(group(members)), 1_000);

/** Starts a round if possible, and sends its heartbeat immediately. */
function startRound(reads: LeaderReads, target: number): boolean {
  const isStarted = reads.startRound(target);
  if (isStarted) reads.nextRound(1_000);
  return isStarted;
}
const request = (number: number) => ({ from: 2, number });

test('starts no round without a read', () => {
  const reads = createReads();
  expect(startRound(reads, 5)).toBe(false);
  expect(reads.takeConfirmedRound()).toBeUndefined();
  expect(reads.round).toBe(0);
});

test('confirms a round with a quorum that includes the leader', () => {
  const reads = createReads(5);
  reads.enqueue(request(7));
  expect(startRound(reads, 5)).toBe(true);
  reads.onHeartbeatReply(2, 1);
  reads.onHeartbeatReply(2, 1);
  expect(reads.takeConfirmedRound()).toBeUndefined();
  reads.onHeartbeatReply(3, 1);
  expect(reads.takeConfirmedRound()).toMatchObject({ requests: [request(7)], readIndex: 5 });
  expect(reads.takeConfirmedRound()).toBeUndefined();
});

test('a late read does not join a running round', () => {
  // It waits for the next round, whose heartbeat is sent after the read arrived (Q1).
  const reads = createReads();
  reads.enqueue(request(1));
  startRound(reads, 3);
  reads.enqueue(request(2));
  expect(startRound(reads, 4)).toBe(false);
  reads.onHeartbeatReply(2, 1);
  expect(reads.takeConfirmedRound()).toMatchObject({ requests: [request(1)], readIndex: 3 });
  expect(startRound(reads, 4)).toBe(true);
  expect(reads.takeConfirmedRound()).toBeUndefined();
  reads.onHeartbeatReply(3, 2);
  expect(reads.takeConfirmedRound()).toMatchObject({ requests: [request(2)], readIndex: 4 });
});

test('a reply to an earlier round does not confirm a later one', () => {
  // Nor does it undo a newer reply from the same member.
  const reads = createReads();
  for (const number of [1, 2]) {
    reads.enqueue(request(number));
    startRound(reads, 0);
    reads.onHeartbeatReply(2, 1);
    expect(reads.takeConfirmedRound() !== undefined).toBe(number === 1);
  }
  reads.onHeartbeatReply(2, 2);
  reads.onHeartbeatReply(2, 1);
  expect(reads.takeConfirmedRound()).toBeDefined();
});

test('a group of one needs no replies', () => {
  const reads = createReads(1);
  reads.enqueue(request(1));
  startRound(reads, 2);
  expect(reads.takeConfirmedRound()).toMatchObject({ readIndex: 2 });
  expect(reads.lastQuorumContactMs()).toBe(Infinity);
});

test('dates quorum contact from the newest heartbeat that a quorum has replied to', () => {
  // With five members, the second most recent follower sets the time (L2). A late reply still dates
  // from when its heartbeat was sent. A new leader starts with the current time.
  const reads = createReads(5);
  for (const nowMs of [2_000, 3_000, 5_000]) reads.nextRound(nowMs);
  expect(reads.lastQuorumContactMs()).toBe(1_000);
  reads.onHeartbeatReply(2, 3);
  expect(reads.lastQuorumContactMs()).toBe(1_000);
  reads.onHeartbeatReply(3, 2);
  expect(reads.lastQuorumContactMs()).toBe(3_000);
  reads.onHeartbeatReply(9, 3);
  reads.onHeartbeatReply(3, 1);
  expect(reads.lastQuorumContactMs()).toBe(3_000);
});

test('a reply to a very old heartbeat does not count as contact', () => {
  // The leader retains only a bounded number of send times.
  const reads = createReads();
  for (let i = 0; i < 1_100; i += 1) reads.nextRound(2_000 + i);
  reads.onHeartbeatReply(2, 1);
  expect(reads.lastQuorumContactMs()).toBe(1_000);
});

test('drains each unanswered request once', () => {
  const reads = createReads();
  reads.enqueue(request(1));
  startRound(reads, 0);
  reads.enqueue(request(2));
  expect(reads.drain()).toEqual([request(1), request(2)]);
  expect(reads.drain()).toEqual([]);
  reads.onHeartbeatReply(2, 1);
  expect(reads.takeConfirmedRound()).toBeUndefined();
});

test.runIf(CONTRACTS)('requires a reply to be for a round that was sent', () => {
  expect(() => createReads().onHeartbeatReply(2, 1)).toThrow('read-1: a reply is for a round');
});
