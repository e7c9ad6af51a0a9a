/** Tests edge cases of leadership transfer and of learning decided values. */
import { expect, test } from 'vitest';
import { PaxosHarness } from './harness.ts';
import { violationsOf, ballot, learnReply, phase1b, recordsOf } from './fixture.ts';

/** Makes replica 1 of three the leader. The other members are scripted. */
function setUpLeader(): PaxosHarness {
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  const leaderBallot = harness.replica(1).view.ballot;
  harness.inject(2, 1, phase1b(leaderBallot));
  expect(harness.replica(1).view.role).toBe('phase2');
  for (const from of [2, 3]) harness.replyToHeartbeat(from, 1);
  return harness;
}

test('a leader that is transferring leadership keeps its ballot after a nack (L3, L4)', () => {
  // If it retried with a higher ballot as usual, its successor would never lead.
  const harness = setUpLeader();
  const leaderBallot = harness.replica(1).view.ballot;
  harness.step(1, { kind: 'storage', isDiskFull: true });
  harness.nowMs += 10;
  harness.tick(1);
  for (const from of [2, 3]) harness.replyToHeartbeat(from, 1);
  const [timeoutNow] = harness.findMessages('timeout-now');
  expect(timeoutNow?.message).toMatchObject({ ballot: leaderBallot });
  harness.inject(3, 1, {
    kind: 'nack',
    ballot: leaderBallot,
    promised: ballot(leaderBallot.round + 1, 2),
  });
  expect(harness.replica(1).view).toMatchObject({ role: 'phase2', ballot: leaderBallot });
});

test('a replica with a full disk ignores a timeout-now (S5)', () => {
  // As the leader, it could not accept any commands.
  const harness = new PaxosHarness();
  harness.elect(1);
  const leaderBallot = harness.replica(1).view.ballot;
  harness.step(2, { kind: 'storage', isDiskFull: true });
  harness.inject(1, 2, { kind: 'timeout-now', ballot: leaderBallot });
  expect(harness.replica(2).view.role).toBe('follower');
  harness.step(2, { kind: 'storage', isDiskFull: false });
  harness.inject(1, 2, { kind: 'timeout-now', ballot: leaderBallot });
  expect(harness.replica(2).view.role).toBe('phase1');
});

test('reports a violation if two different values are reported as decided in one slot (P5)', () => {
  const harness = new PaxosHarness({ scripted: [1, 3] });
  const first = harness.inject(1, 2, learnReply(1, ['a']));
  expect(violationsOf(first)).toEqual([]);
  const second = harness.inject(3, 2, learnReply(1, ['b']));
  expect(violationsOf(second)).toHaveLength(1);
  expect(recordsOf(second)).toEqual([]);
});

test('discards learned values beyond voteAheadSlotsMax (L6)', () => {
  // They would occupy memory and log space while waiting for earlier slots that may never arrive.
  const harness = new PaxosHarness({ scripted: [1, 3], limits: { voteAheadSlotsMax: 4 } });
  const effects = harness.inject(1, 2, learnReply(4, ['d', 'e', 'f']));
  const slots = recordsOf(effects).map((record) => (record.kind === 'decided' ? record.slot : -1));
  expect(slots).toEqual([4]);
});
