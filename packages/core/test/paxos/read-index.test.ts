/** Tests linearizable reads that are confirmed by a round of heartbeats (ReadIndex). */
import { expect, test } from 'vitest';
import { ballot, heartbeat, phase1a, phase1b, phase2b, voted } from './fixture.ts';
import { PaxosHarness } from './harness.ts';

const read = (harness: PaxosHarness, id: number, readId: number) =>
  harness.step(id, { kind: 'read', read: readId });

test('a read is served after a quorum has answered its round', () => {
  // Until then, another leader may have decided a write that the read must observe.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.propose(1, 'x');
  harness.settle();
  read(harness, 1, 7);
  expect(harness.replica(1).readyReads).toEqual([]);
  harness.deliver('heartbeat', { to: 2 });
  expect(harness.replica(1).readyReads).toEqual([]);
  harness.deliver('heartbeat-reply', { from: 2 });
  expect(harness.replica(1).readyReads).toEqual([7]);
});

test('a read that arrives during a round waits for the next round', () => {
  // The reply in flight was sent before the read began. Counting it could miss a write that another
  // leader acknowledged in between.
  const harness = new PaxosHarness();
  harness.elect(1);
  read(harness, 1, 1);
  harness.deliver('heartbeat', { to: 2 });
  read(harness, 1, 2);
  harness.deliver('heartbeat-reply', { from: 2 });
  expect(harness.replica(1).readyReads).toEqual([1]);
  harness.deliver('heartbeat', { to: 3 });
  harness.deliver('heartbeat-reply', { from: 3 });
  expect(harness.replica(1).readyReads).toEqual([1]);
  harness.settle();
  expect(harness.replica(1).readyReads).toEqual([1, 2]);
});

test('one round serves any number of waiting reads', () => {
  // Each replica receives 100 reads while a round is running.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.drop();
  const rounds = () =>
    new Set(
      harness
        .findMessages('heartbeat')
        .map((envelope) => 'round' in envelope.message && envelope.message.round),
    );
  read(harness, 1, 0);
  expect(rounds().size).toBe(1);
  for (const id of [1, 2, 3]) for (let i = 1; i <= 100; i += 1) read(harness, id, 100 * id + i);
  // Each follower has sent one request, for its first read. The other reads wait for the reply.
  expect(harness.findMessages('read-request')).toHaveLength(2);
  for (const from of [2, 3]) harness.deliver('read-request', { from });
  expect(rounds().size).toBe(1);
  harness.deliver('heartbeat', { to: 2 });
  harness.deliver('heartbeat-reply', { from: 2 });
  expect(harness.replica(1).readyReads).toEqual([0]);
  expect(rounds().size).toBe(2);
  harness.drop('heartbeat', { to: 3 });
  harness.deliver('heartbeat', { to: 2 });
  harness.deliver('heartbeat-reply', { from: 2 });
  expect(harness.replica(1).readyReads).toHaveLength(101);
  expect(harness.findMessages('read-reply')).toHaveLength(2);
  // Once a follower's first read is answered, its other 99 reads share a single request.
  for (const to of [2, 3]) harness.deliver('read-reply', { to });
  for (const from of [2, 3]) harness.deliver('read-request', { from });
  const lastRounds = rounds();
  expect(lastRounds.size).toBe(1);
  harness.settle();
  for (const id of [2, 3]) expect(harness.replica(id).readyReads).toHaveLength(100);
});

test('a follower’s read request does not join a round that is already running', () => {
  const harness = new PaxosHarness();
  harness.elect(1);
  read(harness, 1, 1);
  harness.deliver('heartbeat', { to: 2 });
  harness.inject(3, 1, { kind: 'read-request', number: 99 });
  harness.deliver('heartbeat-reply', { from: 2 });
  expect(harness.findMessages('read-reply')).toEqual([]);
  harness.settle();
});

test('counts duplicated heartbeat replies from one member once', () => {
  // In a group of five, the leader and one follower are not a quorum.
  const harness = new PaxosHarness({ replicas: 5 });
  harness.elect(1);
  read(harness, 1, 1);
  const { message } = harness.takeMessage('heartbeat', { to: 2 });
  for (let i = 0; i < 3; i += 1) harness.inject(1, 2, message);
  for (let i = 0; i < 3; i += 1) harness.deliver('heartbeat-reply', { from: 2 });
  expect(harness.replica(1).readyReads).toEqual([]);
  harness.deliver('heartbeat', { to: 3 });
  harness.deliver('heartbeat-reply', { from: 3 });
  expect(harness.replica(1).readyReads).toEqual([1]);
});

test('a read waits for the barrier of a new leader', () => {
  // The previous leader may have acknowledged "x". The new leader has adopted it but not executed
  // it, so its current state is stale.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  const leaderBallot = ballot(1, 1);
  read(harness, 1, 5);
  harness.inject(2, 1, phase1b(leaderBallot, { reports: [voted(1, ballot(0, 2), 'x')] }));
  harness.replyToHeartbeat(2, 1);
  expect(harness.replica(1).readyReads).toEqual([]);
  expect(harness.replica(1).events).not.toContainEqual({ kind: 'recovered', ballot: leaderBallot });
  harness.inject(2, 1, phase2b(leaderBallot, 1));
  harness.sync(1);
  expect(harness.replica(1).executed).toEqual(['x']);
  expect(harness.replica(1).readyReads).toEqual([5]);
  expect(harness.replica(1).events).toContainEqual({ kind: 'recovered', ballot: leaderBallot });
});

test('a read waits for slots that other members have truncated or dispatched', () => {
  // Phase 1 reports slots 1 … 4 as decided, so the leader must learn them before it serves reads.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  const leaderBallot = ballot(1, 1);
  harness.inject(2, 1, phase1b(leaderBallot, { firstSlot: 3, decidedThrough: 4 }));
  read(harness, 1, 5);
  harness.replyToHeartbeat(2, 1);
  expect(harness.replica(1).readyReads).toEqual([]);
  expect(harness.replica(1).events).not.toContainEqual({ kind: 'recovered', ballot: leaderBallot });
});

test('a read waits until the state machine has executed all decided slots', () => {
  // A slot that is dispatched has not necessarily been executed.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.replica(1).autoExecute = false;
  harness.propose(1, 'x');
  harness.settle();
  read(harness, 1, 1);
  harness.settle();
  expect(harness.replica(1).readyReads).toEqual([]);
  harness.step(1, { kind: 'executed', through: 1 });
  expect(harness.replica(1).readyReads).toEqual([1]);
});

test('a deposed leader serves no stale read', () => {
  // Replica 1 does not know that replica 2 leads and has decided "x". Its heartbeats are nacked.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.nowMs += 301;
  harness.drop();
  harness.isolate(1);
  harness.elect(2);
  harness.propose(2, 'x');
  harness.settle();
  harness.rejoin(1);
  read(harness, 1, 1);
  for (const id of [2, 3]) harness.deliver('heartbeat', { to: id });
  expect(harness.findMessages('heartbeat-reply', { to: 1 })).toEqual([]);
  harness.settle();
  expect(harness.replica(1).readyReads).toEqual([]);
  harness.wait(600);
  expect(harness.replica(1).readyReads).toEqual([1]);
  expect(harness.replica(1).executed).toEqual(['x']);
});

test('only a heartbeat reply for the read’s own round and ballot confirms the read', () => {
  // A member that replied to an earlier round may have promised a higher ballot since.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  const leaderBallot = ballot(1, 1);
  harness.inject(2, 1, phase1b(leaderBallot));
  const round = 1;
  const reply = {
    kind: 'heartbeat-reply',
    ballot: leaderBallot,
    round,
    executedThrough: 0,
    isDiskFull: false,
  } as const;
  expect(
    harness.findMessages('heartbeat', { to: 2 }).map((envelope) => envelope.message),
  ).toMatchObject([{ round }]);
  read(harness, 1, 1);
  expect(
    harness.findMessages('heartbeat', { to: 2 }).map((envelope) => envelope.message),
  ).toMatchObject([{ round }, { round: round + 1 }]);
  for (const id of [2, 3]) harness.inject(id, 1, reply);
  harness.inject(2, 1, { ...reply, round: 99 });
  harness.inject(2, 1, { ...reply, round: round + 1, ballot: ballot(0, 1) });
  expect(harness.replica(1).readyReads).toEqual([]);
  harness.inject(2, 1, { ...reply, round: round + 1 });
  expect(harness.replica(1).readyReads).toEqual([1]);
});

test('a follower serves a read once it has executed the slot that the leader returned', () => {
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.replica(3).autoExecute = false;
  harness.propose(1, 'x');
  harness.wait(100);
  read(harness, 3, 4);
  harness.settle();
  expect(harness.replica(3).readyReads).toEqual([]);
  harness.step(3, { kind: 'executed', through: 1 });
  expect(harness.replica(3).readyReads).toEqual([4]);
});

test('a leader that steps down rejects pending read requests', () => {
  // The follower then retries with the next leader, as does the old leader for its own reads.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.wait(60);
  read(harness, 1, 1);
  harness.inject(3, 1, { kind: 'read-request', number: 42 });
  harness.drop('heartbeat');
  harness.inject(2, 1, heartbeat(ballot(9, 2)));
  expect(harness.takeMessage('read-reply', { to: 3 }).message).toEqual({
    kind: 'read-reply',
    number: 42,
    slot: undefined,
  });
  expect(harness.takeMessage('read-request', { from: 1, to: 2 }).message).toMatchObject({});
  expect(harness.replica(1).readyReads).toEqual([]);
});

test('a non-leader rejects a read request', () => {
  const harness = new PaxosHarness();
  harness.inject(3, 2, { kind: 'read-request', number: 1 });
  expect(harness.takeMessage('read-reply', { to: 3 }).message).toMatchObject({
    number: 1,
    slot: undefined,
  });
});

test('a member that has promised a higher ballot does not confirm a round', () => {
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.inject(3, 2, phase1a(ballot(5, 3)));
  harness.sync(2);
  harness.drop();
  read(harness, 1, 1);
  harness.deliver('heartbeat', { to: 2 });
  expect(harness.findMessages('heartbeat-reply', { from: 2 })).toEqual([]);
  expect(harness.findMessages('nack', { from: 2, to: 1 })).toHaveLength(1);
});

test('does not serve reads that are still pending when a stop is dispatched', () => {
  // The next configuration may already have decided later writes.
  const harness = new PaxosHarness({ replicas: 3, scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  const leaderBallot = ballot(1, 1);
  harness.inject(2, 1, phase1b(leaderBallot));
  harness.propose(1, 'stop');
  read(harness, 1, 1);
  harness.inject(3, 1, { kind: 'read-request', number: 8 });
  harness.inject(2, 1, phase2b(leaderBallot, 1));
  harness.sync(1);
  expect(harness.replica(1).executed).toEqual(['(stop)']);
  expect(harness.takeMessage('read-reply', { to: 3 }).message).toMatchObject({
    number: 8,
    slot: undefined,
  });
  harness.replyToHeartbeat(2, 1);
  expect(harness.replica(1).readyReads).toEqual([]);
});
