/** Tests how a leader counts votes and when replicas treat a slot as decided. */
import { expect, test } from 'vitest';
import {
  ballot,
  batch,
  decided,
  heartbeat,
  learnReply,
  phase1a,
  phase1b,
  phase2a,
  phase2b,
  voted,
} from './fixture.ts';
import { PaxosHarness } from './harness.ts';

/** Makes replica 1 of `count` the leader in ballot 1.1. The other members are scripted. */
function setUpLeader(count = 3, promiseOverrides = {}): PaxosHarness {
  const scripted = Array.from({ length: count - 1 }, (_, i) => i + 2);
  const harness = new PaxosHarness({ replicas: count, scripted });
  harness.campaign(1);
  harness.sync(1);
  for (const id of scripted.slice(0, Math.floor(count / 2))) {
    harness.inject(id, 1, phase1b(ballot(1, 1), promiseOverrides));
  }
  harness.drop();
  return harness;
}

const setUpFollower = () => new PaxosHarness({ scripted: [1, 3] });

test('counts a duplicated 2b once', () => {
  const harness = setUpLeader(5);
  harness.propose(1, 'x');
  harness.sync(1);
  for (let i = 0; i < 3; i += 1) harness.inject(2, 1, phase2b(ballot(1, 1), 1));
  expect(harness.replica(1).executed).toEqual([]);
  harness.inject(3, 1, phase2b(ballot(1, 1), 1));
  expect(harness.replica(1).executed).toEqual(['x']);
});

test('five members decide with three votes, not with two', () => {
  // Two sets of two members need not intersect.
  const harness = setUpLeader(5);
  harness.propose(1, 'x');
  harness.inject(2, 1, phase2b(ballot(1, 1), 1));
  harness.inject(3, 1, phase2b(ballot(1, 1), 1));
  expect(harness.replica(1).executed).toEqual([]);
  harness.inject(4, 1, phase2b(ballot(1, 1), 1));
  expect(harness.replica(1).executed).toEqual(['x']);
});

test('votes of two ballots never decide together', () => {
  // Another proposer could have proposed a different value between the two ballots, so a 2b for the
  // first ballot must not be added to the leader's own vote in the second.
  const harness = setUpLeader();
  harness.propose(1, 'x');
  harness.campaign(1);
  const secondBallot = harness.replica(1).view.ballot;
  expect(secondBallot).toEqual(ballot(2, 1));
  harness.inject(2, 1, phase2b(ballot(1, 1), 1));
  harness.inject(2, 1, phase1b(secondBallot));
  harness.sync(1);
  expect(harness.replica(1).view.role).toBe('phase2');
  harness.inject(2, 1, phase2b(ballot(1, 1), 1));
  expect(harness.replica(1).executed).toEqual([]);
});

test('ignores a 2b from a non-member', () => {
  // The engine already drops messages from unknown stores. This is a second line of defense.
  const harness = setUpLeader();
  harness.propose(1, 'x');
  harness.sync(1);
  harness.inject(9, 1, phase2b(ballot(1, 1), 1));
  expect(harness.replica(1).executed).toEqual([]);
});

test('a follower dispatches on decidedThrough only if it voted in the leader’s ballot', () => {
  // The follower voted for "old" in round 1. The leader of round 2 reports slot 1 as decided, with
  // a value that the follower has not received yet.
  const harness = setUpFollower();
  harness.inject(3, 2, phase2a(ballot(1, 3), 1, 'old'));
  harness.inject(1, 2, heartbeat(ballot(2, 1), { decidedThrough: 1 }));
  expect(harness.replica(2).executed).toEqual([]);
  harness.inject(1, 2, phase2a(ballot(2, 1), 1, 'new', { decidedThrough: 1 }));
  expect(harness.replica(2).executed).toEqual(['new']);
});

test('a follower learns of decisions from a 2a, a decided message or a heartbeat', () => {
  // All three carry ballot, base and decidedThrough, and the same rule applies to each.
  const harness = setUpFollower();
  const leaderBallot = ballot(1, 1);
  harness.inject(1, 2, phase2a(leaderBallot, 1, 'a'));
  harness.inject(1, 2, phase2a(leaderBallot, 2, 'b', { decidedThrough: 1 }));
  expect(harness.replica(2).executed).toEqual(['a']);
  harness.inject(1, 2, phase2a(leaderBallot, 3, 'c'));
  harness.inject(1, 2, { kind: 'decided', ballot: leaderBallot, base: 1, decidedThrough: 2 });
  expect(harness.replica(2).executed).toEqual(['a', 'b']);
  harness.inject(1, 2, heartbeat(leaderBallot, { decidedThrough: 3 }));
  expect(harness.replica(2).executed).toEqual(['a', 'b', 'c']);
});

test('a follower ignores decidedThrough from a deposed leader', () => {
  // Replica 2 has since promised a higher ballot, in which another value may have been decided.
  const harness = setUpFollower();
  harness.inject(1, 2, phase2a(ballot(1, 1), 1, 'a'));
  harness.inject(3, 2, phase1a(ballot(2, 3)));
  harness.inject(1, 2, { kind: 'decided', ballot: ballot(1, 1), base: 1, decidedThrough: 1 });
  harness.inject(1, 2, phase2a(ballot(1, 1), 2, 'b', { decidedThrough: 1 }));
  harness.inject(1, 2, heartbeat(ballot(1, 1), { decidedThrough: 1 }));
  expect(harness.replica(2).executed).toEqual([]);
});

test('a follower dispatches slots below the leader’s base only after learning their values', () => {
  // The leader's base is slot 3. It proposed nothing in slots 1 and 2, so its decidedThrough proves
  // nothing about the votes there.
  const harness = setUpFollower();
  const leaderBallot = ballot(2, 1);
  harness.inject(3, 2, phase2a(ballot(1, 3), 1, 'old'));
  harness.inject(1, 2, phase2a(leaderBallot, 3, 'c', { base: 3, decidedThrough: 3 }));
  expect(harness.replica(2).executed).toEqual([]);
  harness.inject(1, 2, learnReply(1, ['a', 'b']));
  expect(harness.replica(2).executed).toEqual(['a', 'b', 'c']);
});

test('dispatches a slot only after every earlier slot', () => {
  const harness = setUpFollower();
  const leaderBallot = ballot(1, 1);
  harness.inject(1, 2, phase2a(leaderBallot, 2, 'b', { decidedThrough: 2 }));
  harness.inject(1, 2, phase2a(leaderBallot, 3, 'c', { decidedThrough: 3 }));
  expect(harness.replica(2).executed).toEqual([]);
  harness.inject(1, 2, phase2a(leaderBallot, 1, 'a', { decidedThrough: 3 }));
  harness.inject(1, 2, phase2a(leaderBallot, 1, 'a', { decidedThrough: 3 }));
  expect(harness.replica(2).executed).toEqual(['a', 'b', 'c']);
});

test('does not vote in a decided slot', () => {
  // A 2a with the decided value is acknowledged without a new vote. A 2a with another value is
  // answered with the decided value, which makes its sender step down.
  const harness = setUpFollower();
  harness.inject(3, 2, learnReply(1, ['a']));
  harness.inject(1, 2, phase2a(ballot(4, 1), 1, 'a'));
  harness.sync(2);
  expect(harness.takeMessage('2b', { to: 1 }).message).toMatchObject({
    ballot: ballot(4, 1),
    through: 1,
  });

  harness.inject(1, 2, phase2a(ballot(5, 1), 1, 'other'));
  harness.sync(2);
  expect(harness.findMessages('2b')).toEqual([]);
  expect(harness.takeMessage('learn-reply', { to: 1 }).message).toMatchObject({
    fromSlot: 1,
    values: [batch('a')],
  });
  expect(harness.replica(2).disk.filter((r) => r.kind === 'vote')).toEqual([]);
});

test('rejects another value for a slot that is decided but not yet dispatched', () => {
  const harness = setUpFollower();
  harness.inject(3, 2, learnReply(2, ['b']));
  harness.inject(1, 2, phase2a(ballot(5, 1), 2, 'other'));
  expect(harness.takeMessage('learn-reply', { to: 1 }).message).toMatchObject({ fromSlot: 2 });
  harness.inject(3, 2, learnReply(1, ['a']));
  expect(harness.replica(2).executed).toEqual(['a', 'b']);
});

test('a leader that learns another value for its slot steps down without sending anything', () => {
  // The slot was decided in a higher ballot. Any further 2a or decidedThrough from this leader
  // would spread the value that lost.
  const harness = setUpLeader();
  harness.propose(1, 'mine');
  harness.drop();
  harness.inject(2, 1, learnReply(1, ['theirs']));
  expect(harness.replica(1).view.role).toBe('follower');
  expect(harness.inFlight).toEqual([]);
  expect(harness.replica(1).executed).toEqual(['theirs']);
});

test('a leader that learns a decision for a slot it has not proposed steps down', () => {
  // Only the leader proposes in its ballot, so the slot must have been decided in a higher one.
  const harness = setUpLeader();
  harness.propose(1, 'a');
  harness.drop();
  harness.inject(2, 1, learnReply(1, ['a', 'b']));
  expect(harness.replica(1).view.role).toBe('follower');
  expect(harness.replica(1).executed).toEqual(['a', 'b']);
});

test('a leader that learns the value that it proposed keeps leading', () => {
  const harness = setUpLeader();
  harness.propose(1, 'a');
  harness.inject(2, 1, learnReply(1, ['a']));
  expect(harness.replica(1).view.role).toBe('phase2');
  expect(harness.replica(1).executed).toEqual(['a']);
  harness.propose(1, 'b');
  harness.inject(2, 1, phase2b(ballot(1, 1), 2));
  harness.sync(1);
  expect(harness.replica(1).executed).toEqual(['a', 'b']);
});

test('a decided value in a 1b overrides every vote', () => {
  // Replica 2 has learned "b" in slot 2 but lacks slot 1, so its 1b reports slot 2 as decided.
  const harness = new PaxosHarness({ replicas: 5, scripted: [2, 3, 4, 5] });
  harness.campaign(1);
  harness.sync(1);
  harness.drop();
  const leaderBallot = ballot(1, 1);
  harness.inject(2, 1, phase1b(leaderBallot, { reports: [decided(2, 'b')] }));
  const votes = [voted(1, ballot(0, 3), 'a'), voted(2, ballot(0, 5), 'x')];
  harness.inject(3, 1, phase1b(leaderBallot, { reports: votes }));
  const sent = harness.findMessages('2a', { to: 4 }).map((envelope) => envelope.message);
  expect(sent).toMatchObject([
    { slot: 1, value: batch('a') },
    { slot: 2, value: batch('b') },
  ]);
  expect(harness.replica(1).executed).toEqual([]);
  for (const id of [2, 3]) harness.inject(id, 1, phase2b(leaderBallot, 1));
  harness.sync(1);
  expect(harness.replica(1).executed).toEqual(['a', 'b']);
});

test('a follower that missed slots requests and executes them', () => {
  // The leader sends only "decided through 3", without the values.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.isolate(3);
  for (const text of ['a', 'b', 'c']) harness.propose(1, text);
  harness.settle();
  harness.nowMs += 200;
  harness.rejoin(3);
  harness.drop();
  harness.wait(600);
  expect(harness.replica(3).executed).toEqual(['a', 'b', 'c']);
});

test('decided values survive a restart of all replicas', () => {
  // Only the durable votes remain, and the next leader finds them in phase 1.
  const harness = new PaxosHarness();
  harness.elect(1);
  for (const text of ['a', 'b']) harness.propose(1, text);
  harness.settle();
  for (const id of [1, 2, 3]) harness.crash(id);
  harness.drop();
  for (const id of [1, 2, 3]) harness.restart(id);
  harness.wait(1_500);
  for (const id of [1, 2, 3]) expect(harness.replica(id).executed).toEqual(['a', 'b']);
});
