/** Tests decisions that are learned during a campaign, and behavior around a stop. */
import { expect, test } from 'vitest';
import { ballot, learnReply, phase1a, phase1b, phase2a, phase2b, stop, voted } from './fixture.ts';
import { PaxosHarness } from './harness.ts';

test('a candidate does not propose a new value in a slot that it learned during phase 1', () => {
  // Replica 1 campaigns in round 5. Replicas 2 and 5 promise, but their 1b messages are delayed.
  // Replica 3 leads in round 6 and decides "x" in slot 1 with 2 and 4. Replica 1 learns "x" before
  // the empty 1b messages arrive. If it proposed "mine" in slot 1, replica 5, which has not seen
  // round 6, would vote for it and dispatch it on replica 1's decidedThrough.
  const harness = new PaxosHarness({ replicas: 5, scripted: [2, 3, 4] });
  harness.inject(2, 1, { kind: 'nack', ballot: ballot(9, 9), promised: ballot(4, 2) });
  harness.campaign(1);
  harness.sync(1);
  const leaderBallot = harness.replica(1).view.ballot;
  harness.deliver('1a', { to: 5 });
  harness.sync(5);
  harness.inject(3, 1, learnReply(1, ['x']));
  expect(harness.replica(1).executed).toEqual(['x']);
  harness.inject(2, 1, phase1b(leaderBallot));
  harness.deliver('1b', { from: 5 });
  harness.propose(1, 'mine');
  for (const to of [2, 3, 4]) harness.drop(undefined, { to });
  harness.wait(100);
  expect(harness.replica(5).executed).not.toContain('mine');
});

test('a candidate does not re-propose an old vote in a slot that it learned during phase 1', () => {
  // As above, but replica 1 voted for "old" in slot 1 in a ballot that decided nothing. Its own 1b
  // reports that vote, and the decision that it learns afterwards must override it.
  const harness = new PaxosHarness({ replicas: 5, scripted: [2, 3, 4] });
  harness.inject(2, 1, phase2a(ballot(1, 2), 1, 'old'));
  harness.campaign(1);
  harness.sync(1);
  const leaderBallot = harness.replica(1).view.ballot;
  harness.deliver('1a', { to: 5 });
  harness.sync(5);
  harness.inject(3, 1, learnReply(1, ['x']));
  harness.inject(2, 1, phase1b(leaderBallot));
  harness.deliver('1b', { from: 5 });
  for (const to of [2, 3, 4]) harness.drop(undefined, { to });
  harness.wait(100);
  expect(harness.replica(1).executed).toEqual(['x']);
  expect(harness.replica(5).executed).not.toContain('old');
});

test('a candidate steps down if phase 1 contradicts a value that it learned beyond a gap', () => {
  // Slot 2 is decided as "b" and slot 1 is unknown. Phase 1 reports a stale vote for slot 2.
  const harness = new PaxosHarness({ replicas: 3, scripted: [2, 3] });
  harness.inject(2, 1, phase2a(ballot(1, 2), 2, 'old'));
  harness.campaign(1);
  harness.sync(1);
  harness.inject(3, 1, learnReply(2, ['b']));
  harness.drop();
  const leaderBallot = harness.replica(1).view.ballot;
  harness.inject(2, 1, phase1b(leaderBallot, { reports: [voted(1, ballot(1, 2), 'a')] }));
  expect(harness.replica(1).view.role).toBe('follower');
  expect(harness.findMessages('2a')).toEqual([]);
});

test('a candidate that has dispatched a stop does not become the leader', () => {
  // It learns the stop while its 1a messages are in flight. Proposing what phase 1 finds after the
  // stop would put old values into slots of the next configuration.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.inject(2, 1, phase2a(ballot(1, 2), 2, 'void'));
  harness.campaign(1);
  harness.sync(1);
  harness.drop();
  harness.inject(3, 1, { ...learnReply(1, []), values: [stop], decidedThrough: 1 });
  expect(harness.replica(1).events).toContainEqual({ kind: 'stopped', slot: 1 });
  harness.inject(2, 1, phase1b(harness.replica(1).view.ballot));
  expect(harness.findMessages('2a')).toEqual([]);
  expect(harness.replica(1).events).not.toContainEqual(
    expect.objectContaining({ kind: 'leading' }),
  );
});

test('a pre-candidate that has dispatched a stop does not campaign', () => {
  // It starts a pre-vote, learns the stop, and only then gets a quorum of pre-votes.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.nowMs += 700;
  harness.tick(1);
  expect(harness.replica(1).view.role).toBe('pre-candidate');
  harness.inject(3, 1, { ...learnReply(1, []), values: [stop], decidedThrough: 1 });
  harness.drop();
  harness.inject(2, 1, { kind: 'pre-vote-granted', ballot: ballot(0, 1) });
  harness.sync(1);
  expect(harness.findMessages('1a')).toEqual([]);
  expect(harness.replica(1).view.role).not.toBe('phase1');
});

test('a replica that has dispatched a stop only serves decided values', () => {
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.inject(3, 1, { ...learnReply(1, []), values: [stop], decidedThrough: 1 });
  harness.drop();
  harness.campaign(1);
  harness.inject(2, 1, phase1a(ballot(3, 2), 2));
  harness.inject(2, 1, phase2a(ballot(3, 2), 2, 'x'));
  harness.inject(2, 1, { kind: 'pre-vote', ballot: ballot(3, 2) });
  harness.propose(1, 'x');
  harness.sync(1);
  expect(harness.inFlight).toEqual([]);
  harness.inject(2, 1, { kind: 'learn-request', fromSlot: 1, bytesMax: 100 });
  expect(harness.takeMessage('learn-reply', { to: 2 }).message).toMatchObject({ values: [stop] });
});

test('a leader proposes nothing past its stop', () => {
  // The slots after the stop belong to the next configuration.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.propose(1, 'a');
  harness.propose(1, 'stop');
  expect(harness.replica(1).view.freeSlots).toBe(0);
  harness.propose(1, 'late');
  expect(harness.replica(1).events).toContainEqual(expect.objectContaining({ kind: 'reject' }));
  harness.settle();
  expect(harness.replica(1).executed).toEqual(['a', '(stop)']);
  expect(harness.replica(1).view).toMatchObject({ role: 'follower', freeSlots: 0 });
});

test('a leader proposes nothing past a stop that it adopted', () => {
  // Slot 2 holds a stop, which voids the vote in slot 3.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  harness.drop();
  const leaderBallot = ballot(1, 1);
  const stopVote = { ...voted(2, ballot(0, 2), ''), value: stop };
  const reports = [voted(1, ballot(0, 2), 'a'), stopVote, voted(3, ballot(0, 3), 'v')];
  harness.inject(2, 1, phase1b(leaderBallot, { reports }));
  expect(harness.findMessages('2a', { to: 3 }).map((sent) => sent.message)).toMatchObject([
    { slot: 1 },
    { slot: 2 },
  ]);
  expect(harness.replica(1).view.freeSlots).toBe(0);
  harness.inject(2, 1, phase2b(leaderBallot, 2));
  harness.sync(1);
  expect(harness.replica(1).executed).toEqual(['a', '(stop)']);
});

test('does not dispatch slots after a stop, even if the leader reports them as decided', () => {
  // Votes after the stop can exist, because an earlier leader may not have known about the stop.
  const harness = new PaxosHarness({ scripted: [1, 3] });
  const leaderBallot = ballot(1, 1);
  harness.inject(1, 2, phase2a(leaderBallot, 2, 'void'));
  harness.inject(1, 2, phase2a(leaderBallot, 1, stop, { decidedThrough: 2 }));
  harness.inject(1, 2, { kind: 'decided', ballot: leaderBallot, base: 1, decidedThrough: 2 });
  expect(harness.replica(2).executed).toEqual(['(stop)']);
});
