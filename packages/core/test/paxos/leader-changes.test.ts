/** Tests elections, pre-vote, check-quorum, and what survives a change of leader. */
import { expect, test } from 'vitest';
import { ballot, heartbeat, phase1a, phase1b } from './fixture.ts';
import { PaxosHarness } from './harness.ts';

test('with dueling proposers, acceptors that promised the higher ballot reject the lower', () => {
  // Replicas 1 and 2 campaign at the same time. Replica 2 wins, and replica 1 becomes its follower.
  const harness = new PaxosHarness();
  harness.campaign(1);
  harness.campaign(2);
  harness.sync(1);
  harness.sync(2);
  harness.deliver('1a', { from: 2, to: 3 });
  harness.deliver('1a', { from: 1, to: 3 });
  expect(harness.replica(3).view.promised).toEqual(ballot(1, 2));
  expect(harness.findMessages('nack', { from: 3, to: 1 })).toHaveLength(1);

  harness.deliver('1a', { from: 1, to: 2 });
  expect(harness.findMessages('nack', { from: 2, to: 1 })).toHaveLength(1);
  harness.settle();
  expect(harness.replica(2).view.role).toBe('phase2');
  expect(harness.replica(1).view.role).toBe('follower');

  harness.propose(2, 'x');
  harness.wait(100);
  expect(harness.replica(1).executed).toEqual(['x']);
});

test('a value accepted by a minority survives its leader', () => {
  // Replica 1 gets one acceptor to vote for "x" and crashes. The next leader must propose "x"
  // again, because it cannot tell whether "x" was decided.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.propose(1, 'x');
  harness.deliver('2a', { from: 1, to: 2 });
  harness.sync(2);
  harness.crash(1);
  harness.drop();

  harness.elect(2);
  harness.wait(100);
  expect(harness.replica(2).executed).toEqual(['x']);
  expect(harness.replica(3).executed).toEqual(['x']);
});

test('a deposed leader that rejoins can neither decide a value nor undo a decision', () => {
  // While replica 1 is isolated, replica 2 leads and decides "y". Replica 1 still acts as leader,
  // but its 2a messages are rejected, and its lone vote for "x" is overridden.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.isolate(1);
  harness.propose(1, 'x');
  harness.sync(1);
  harness.elect(2);
  harness.propose(2, 'y');
  harness.settle();

  harness.nowMs += 301;
  harness.rejoin(1);
  harness.propose(1, 'z');
  harness.settle();
  harness.wait(400);
  for (const id of [1, 2, 3]) expect(harness.replica(id).executed).toEqual(['y']);
  expect([...harness.replicas.values()].filter((r) => r.view.role === 'phase2')).toHaveLength(1);
});

test('the value of the highest ballot is adopted, not that of the lowest', () => {
  // Only replica 1 votes for "old". Replicas 2 and 3 then vote for "new". A leader that sees both
  // votes must adopt "new", which is decided.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.propose(1, 'old');
  harness.drop('2a');
  harness.sync(1);
  harness.isolate(1);
  harness.elect(2);
  harness.propose(2, 'new');
  harness.deliver('2a', { from: 2, to: 3 });
  harness.sync(3);
  harness.sync(2);
  harness.crash(2);
  harness.drop();

  harness.rejoin(1);
  harness.campaign(1);
  harness.settle();
  harness.elect(1);
  harness.wait(50);
  expect(harness.replica(1).executed).toEqual(['new']);
  expect(harness.replica(3).executed).toEqual(['new']);
});

test('fills holes below the highest reported slot with no-ops', () => {
  // Replica 1 proposes three slots, and the first two reach no follower. The next leader must keep
  // "c" in slot 3, and cannot execute it until slots 1 and 2 are decided.
  const harness = new PaxosHarness();
  harness.elect(1);
  for (const text of ['a', 'b', 'c']) harness.propose(1, text);
  harness.drop('2a', { to: 3 });
  harness.takeMessage('2a', { to: 2 });
  harness.takeMessage('2a', { to: 2 });
  harness.deliver('2a', { from: 1, to: 2 });
  harness.sync(2);
  harness.crash(1);
  harness.drop();

  harness.elect(2);
  harness.wait(50);
  expect(harness.replica(3).executed).toEqual(['(no-op)', '(no-op)', 'c']);
});

test('a member that rejoins does not depose the leader', () => {
  // It must win a pre-vote first, which members that are in contact with a leader do not grant.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.isolate(3);
  harness.wait(2_000);
  expect(harness.replica(3).view.role).toBe('pre-candidate');
  const leaderBallot = harness.replica(1).view.ballot;

  harness.rejoin(3);
  harness.wait(1_000);
  expect(harness.replica(1).view).toMatchObject({ role: 'phase2', ballot: leaderBallot });
  expect(harness.replica(3).view).toMatchObject({ role: 'follower', leader: { id: 1 } });
});

test('a leader in contact with a quorum does not grant a pre-vote', () => {
  // Otherwise the leader and a rejoining member would form a pre-vote quorum.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  harness.inject(2, 1, promiseForReplica1(harness));
  expect(harness.replica(1).view.role).toBe('phase2');
  harness.inject(3, 1, { kind: 'pre-vote', ballot: ballot(9, 3) });
  expect(harness.findMessages('pre-vote-granted')).toEqual([]);

  harness.nowMs += 301;
  harness.inject(3, 1, { kind: 'pre-vote', ballot: ballot(9, 3) });
  expect(harness.findMessages('pre-vote-granted', { from: 1, to: 3 })).toHaveLength(1);
});

const promiseForReplica1 = (harness: PaxosHarness) => phase1b(harness.replica(1).view.ballot);

test('a leader that loses contact with its quorum steps down', () => {
  // Without this check (check-quorum), its callers would wait forever.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.isolate(1);
  harness.wait(600);
  expect(harness.replica(1).view.role).not.toBe('phase2');
  expect(harness.replica(1).events).toContainEqual({ kind: 'following', leader: undefined });
  expect(harness.replica(1).view.freeSlots).toBe(0);
});

test('a leader keeps leading when one of three members is unreachable', () => {
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.isolate(3);
  harness.wait(3_000);
  expect(harness.replica(1).view).toMatchObject({ role: 'phase2', ballot: ballot(1, 1) });
});

test('heartbeat replies from a non-voter or for an older ballot do not keep a leader', () => {
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  harness.inject(2, 1, promiseForReplica1(harness));
  const leaderBallot = harness.replica(1).view.ballot;
  for (let i = 0; i < 60; i += 1) {
    harness.nowMs += 10;
    harness.inject(9, 1, {
      kind: 'heartbeat-reply',
      ballot: leaderBallot,
      round: 0,
      executedThrough: 0,
      isDiskFull: false,
    });
    const olderBallot = ballot(leaderBallot.round - 1, 1);
    harness.inject(2, 1, {
      kind: 'heartbeat-reply',
      ballot: olderBallot,
      round: 0,
      executedThrough: 0,
      isDiskFull: false,
    });
    harness.tick(1);
  }
  expect(harness.replica(1).view.role).not.toBe('phase2');
});

test('a nacked leader that still has a quorum retries with a higher ballot', () => {
  // One acceptor has promised a ballot above the leader's. The leader reruns phase 1 without
  // waiting for an election timeout, and its pending proposal is decided in the new ballot.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.inject(3, 2, phase1a(ballot(7, 3)));
  harness.sync(2);
  harness.drop();
  harness.propose(1, 'x');
  harness.settle();
  harness.wait(100);
  expect(harness.replica(1).view.role).toBe('phase2');
  expect(harness.replica(1).view.ballot.round).toBeGreaterThan(7);
  expect(harness.replica(3).executed).toEqual(['x']);
});

test('a nacked leader that has no quorum steps down', () => {
  // It has had no contact with a quorum for an election timeout, so another replica probably leads.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  harness.inject(2, 1, promiseForReplica1(harness));
  harness.nowMs += 301;
  harness.inject(2, 1, {
    kind: 'nack',
    ballot: harness.replica(1).view.ballot,
    promised: ballot(8, 3),
  });
  expect(harness.replica(1).view.role).toBe('follower');
});

test('a nack for a different ballot only raises the round of the next campaign', () => {
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  harness.inject(2, 1, { kind: 'nack', ballot: ballot(77, 1), promised: ballot(80, 3) });
  expect(harness.replica(1).view.role).toBe('phase1');
  harness.campaign(1);
  expect(harness.replica(1).view.ballot.round).toBeGreaterThan(80);
});

test('a leader steps down on a heartbeat with a higher ballot', () => {
  // The sender holds promises from a quorum, so the old leader cannot decide anything more.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.inject(2, 1, heartbeat(ballot(5, 2)));
  expect(harness.replica(1).view).toMatchObject({ role: 'follower', leader: { id: 2 } });
  harness.propose(1, 'x');
  expect(harness.replica(1).events).toContainEqual(expect.objectContaining({ leader: 2 }));
});

test('sending a 1b counts as contact with a leader', () => {
  // Otherwise an old leader could campaign against its successor before the first heartbeat.
  const harness = new PaxosHarness();
  harness.inject(2, 1, phase1a(ballot(1, 2)));
  harness.sync(1);
  harness.drop();
  harness.inject(3, 1, { kind: 'pre-vote', ballot: ballot(1, 3) });
  expect(harness.findMessages('pre-vote-granted')).toEqual([]);
  harness.inject(2, 1, heartbeat(ballot(1, 2)));
  harness.inject(2, 1, { kind: 'pre-vote', ballot: ballot(1, 2) });
  expect(harness.findMessages('pre-vote-granted', { from: 1, to: 2 })).toHaveLength(1);
});

test('three replicas elect a leader on their own, and another when it crashes', () => {
  // Election timeouts are randomized, so one replica campaigns first.
  const harness = new PaxosHarness();
  harness.wait(1_500);
  const leaders = () =>
    [...harness.replicas].filter(([, r]) => r.alive && r.view.role === 'phase2');
  expect(leaders()).toHaveLength(1);
  const [firstLeader] = leaders()[0] ?? [0];
  harness.crash(firstLeader);
  harness.wait(1_500);
  expect(leaders()).toHaveLength(1);
  expect(leaders()[0]?.[0]).not.toBe(firstLeader);
});
