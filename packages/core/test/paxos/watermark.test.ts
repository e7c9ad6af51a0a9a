/** Tests the watermark in a 2b, which acknowledges every slot from the leader's base up to it. */
import { expect, test } from 'vitest';
import { ballot, heartbeat, learnReply, phase2a } from './fixture.ts';
import { PaxosHarness } from './harness.ts';

const leaderBallot = ballot(1, 1);
/** Runs replica 2 of three. Members 1 (the leader) and 3 are scripted. */
const setUpFollower = () => new PaxosHarness({ scripted: [1, 3] });
const watermarksOf = (harness: PaxosHarness) =>
  harness.findMessages('2b').map(({ message }) => (message.kind === '2b' ? message.through : -1));

test('the lost first 2a of a ballot is not covered by the second', () => {
  // Replica 2 misses slot 1. A watermark that started at the first slot received would cover it,
  // and the leader would decide slot 1 with a vote that was never cast.
  const harness = setUpFollower();
  harness.inject(1, 2, phase2a(leaderBallot, 2, 'b'));
  harness.sync(2);
  expect(watermarksOf(harness)).toEqual([0]);
  harness.inject(1, 2, phase2a(leaderBallot, 1, 'a'));
  harness.sync(2);
  expect(watermarksOf(harness)).toEqual([0, 2]);
});

test('a watermark starts at the base of the ballot, not at the first slot', () => {
  // Every slot below the base is decided, whether or not this replica has its value.
  const harness = setUpFollower();
  harness.inject(1, 2, phase2a(leaderBallot, 11, 'b', { base: 10 }));
  harness.inject(1, 2, phase2a(leaderBallot, 10, 'a', { base: 10 }));
  harness.sync(2);
  expect(watermarksOf(harness)).toEqual([9, 11]);
});

test('a watermark does not skip a gap', () => {
  // Slot 2 is lost. The follower votes in slots 3 and 4 but must not acknowledge "through 4".
  const harness = setUpFollower();
  for (const slot of [1, 3, 4]) harness.inject(1, 2, phase2a(leaderBallot, slot, `v${slot}`));
  harness.sync(2);
  expect(watermarksOf(harness)).toEqual([1, 1, 1]);
  harness.inject(1, 2, phase2a(leaderBallot, 2, 'v2'));
  harness.sync(2);
  expect(watermarksOf(harness).at(-1)).toBe(4);
});

test('a vote in an older ballot does not count for the watermark of a newer one', () => {
  // The older vote may be for a different value than the one now proposed.
  const harness = setUpFollower();
  harness.inject(3, 2, phase2a(ballot(1, 3), 1, 'old'));
  harness.inject(1, 2, phase2a(ballot(2, 1), 2, 'b'));
  harness.sync(2);
  harness.drop('2b', { to: 3 });
  expect(watermarksOf(harness)).toEqual([0]);
});

test('the watermark of an earlier ballot does not carry over to a later one', () => {
  // A cached watermark that ignored the ballot would cover slots voted for only in the first.
  const harness = setUpFollower();
  for (const slot of [1, 2, 3]) harness.inject(1, 2, phase2a(leaderBallot, slot, `v${slot}`));
  harness.inject(3, 2, phase2a(ballot(2, 3), 1, 'v1'));
  harness.sync(2);
  const acks = harness.findMessages('2b', { to: 3 });
  expect(acks.map((envelope) => envelope.message)).toMatchObject([
    { ballot: ballot(2, 3), through: 1 },
  ]);
});

test('after a restart the watermark comes from the log', () => {
  // It must cover the durable votes and no others. A watermark retained from before the crash would
  // be too high, and one restarted at the first message would be wrong as well.
  const harness = setUpFollower();
  harness.inject(1, 2, phase2a(leaderBallot, 1, 'a'));
  harness.inject(1, 2, phase2a(leaderBallot, 2, 'b'));
  harness.sync(2);
  harness.inject(1, 2, phase2a(leaderBallot, 3, 'c'));
  harness.crash(2);
  harness.drop();
  harness.restart(2);
  harness.inject(1, 2, phase2a(leaderBallot, 4, 'd'));
  harness.inject(1, 2, heartbeat(leaderBallot));
  harness.sync(2);
  expect(watermarksOf(harness)).toEqual([2, 2]);
});

test('a decided slot counts toward the watermark like a vote', () => {
  // The log holds the slot as decided, so no vote can be cast there.
  const harness = setUpFollower();
  harness.inject(3, 2, learnReply(1, ['a']));
  harness.inject(1, 2, phase2a(leaderBallot, 2, 'b'));
  harness.sync(2);
  expect(watermarksOf(harness)).toEqual([2]);
});

test('every heartbeat is answered with the watermark', () => {
  // This lets the leader detect lost 2a messages.
  const harness = setUpFollower();
  harness.inject(1, 2, heartbeat(leaderBallot, { base: 5 }));
  harness.sync(2);
  expect(harness.takeMessage('2b', { to: 1 }).message).toMatchObject({
    ballot: leaderBallot,
    through: 4,
  });
  expect(harness.findMessages('heartbeat-reply', { to: 1 })).toHaveLength(1);
});

test('a leader resends the slots above a follower’s watermark', () => {
  // The first of two 2a messages is lost, so the follower's watermark stays at 0.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.crash(3);
  harness.propose(1, 'a');
  harness.propose(1, 'b');
  harness.takeMessage('2a', { to: 2 });
  harness.settle();
  expect(harness.replica(1).executed).toEqual([]);
  harness.wait(500);
  expect(harness.replica(1).executed).toEqual(['a', 'b']);
  expect(harness.replica(2).executed).toEqual(['a', 'b']);
});

test('a leader resends slots whose votes a follower lost in a crash', () => {
  // The leader tracks progress by the 2b messages that it receives, not by what it has sent.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.crash(3);
  harness.propose(1, 'a');
  harness.deliver('2a', { to: 2 });
  harness.crash(2);
  harness.restart(2);
  harness.wait(1_000);
  expect(harness.replica(1).executed).toEqual(['a']);
  expect(harness.replica(2).executed).toEqual(['a']);
});
