/** Tests when a leader transfers leadership, and to which follower. */
import { expect, test } from 'vitest';
import { ballot, group, settingsOf } from '../../../test/paxos/fixture.ts';
import type { ReplicaId } from '../membership.ts';
import { LeadershipTransfer } from './leadership-transfer.ts';
import { Outbox } from '../outbox.ts';
import { FollowerProgress } from '../follower-progress.ts';
import type { Learner } from '../learner.ts';
import type { Proposer } from '../proposer.ts';
import type { Willingness } from './willingness.ts';

const stallMs = 1_000;
const ownBallot = ballot(3, 1);

/** A follower with a slot unacknowledged since `outstandingSinceMs`, if that is given. */
function createFollower(id: ReplicaId, outstandingSinceMs?: number, through = 5): FollowerProgress {
  const progress = new FollowerProgress(id, 1, 200);
  progress.on2b(through, 0);
  if (outstandingSinceMs !== undefined) progress.markSent(through + 1, outstandingSinceMs);
  return progress;
}

/** A fake leader whose own log has made no progress since `ownSinceMs`. */
function createFixture(
  followers: readonly FollowerProgress[],
  ownSinceMs = 0,
  learnedAtMs = Infinity,
) {
  let targets: ReplicaId[] = [];
  const leader = {
    ballot: ownBallot,
    base: 6,
    msSinceLearned: (nowMs: number) => nowMs - learnedAtMs,
    localLogStalledMs: (nowMs: number) => nowMs - ownSinceMs,
    transferCandidates: () => [...followers],
    progressOf: (id: ReplicaId) => void targets.push(id),
    sendHeartbeat: () => {},
  };
  const transfer = new LeadershipTransfer(settingsOf(1, { timings: { leaderStallMs: stallMs } }), {
    proposer: leader as unknown as Proposer,
    learner: { dispatchedThrough: 5 } as Learner,
    membership: group(3),
    willingness: { withholdsVotesFrom: () => false } as unknown as Willingness,
  });
  /** Ticks, and returns the candidates of the attempt that this starts. The attempt then fails. */
  const targetsAt = (
    nowMs: number,
    isDiskFull = false,
    skewed: readonly ReplicaId[] = [],
  ): readonly ReplicaId[] => {
    const out = new Outbox();
    targets = [];
    transfer.onTick(isDiskFull, skewed, nowMs, out);
    transfer.advance(nowMs, out);
    return targets;
  };
  return { targetsAt };
}

test('transfers only after the leader’s log has stalled for longer than the limit', () => {
  const { targetsAt } = createFixture([createFollower(2)]);
  expect(targetsAt(stallMs)).toEqual([]);
  expect(targetsAt(stallMs + 1)).toEqual([2]);
});

test('transfers immediately when the disk is full', () => {
  const { targetsAt } = createFixture([createFollower(2)], Infinity);
  expect(targetsAt(10)).toEqual([]);
  expect(targetsAt(10, true)).toEqual([2]);
});

test('when learning stalls, transfers only to a follower that executed the missing slots', () => {
  const [second, third] = [createFollower(2), createFollower(3)];
  const { targetsAt } = createFixture([second, third], Infinity, 0);
  second.executedThrough = 4;
  expect(targetsAt(stallMs + 1)).toEqual([]);
  third.executedThrough = 5;
  expect(createFixture([third], Infinity, 0).targetsAt(stallMs)).toEqual([]);
  expect(targetsAt(stallMs + 2)).toEqual([3]);
});

test('prefers the follower with the shortest wait, then the highest watermark', () => {
  expect(
    createFixture([createFollower(2, 900), createFollower(3, 1_000)]).targetsAt(1_100),
  ).toEqual([3]);
  expect(
    createFixture([createFollower(2, undefined, 4), createFollower(3)]).targetsAt(1_100),
  ).toEqual([3]);
});

test('does not transfer to a follower that is also stalled or has a full disk', () => {
  const full = createFollower(3);
  full.isDiskFull = true;
  expect(createFixture([createFollower(2, 100), full]).targetsAt(1_100)).toEqual([]);
});

test('transfers to a follower with a skewed clock only if the leader cannot make progress', () => {
  const createLeader = () => createFixture([createFollower(2)], Infinity);
  expect(createLeader().targetsAt(10, false, [1])).toEqual([2]);
  expect(createLeader().targetsAt(10, false, [1, 2])).toEqual([]);
  expect(createLeader().targetsAt(10, true, [1, 2])).toEqual([2]);
});

test('backs off between attempts, up to one minute (L6)', () => {
  const { targetsAt } = createFixture([createFollower(2)]);
  const attempts: number[] = [];
  for (let nowMs = 0; nowMs < 400_000; nowMs += 100) if (targetsAt(nowMs)[0]) attempts.push(nowMs);
  const pauses = attempts.slice(1).map((atMs, i) => atMs - (attempts[i] ?? 0));
  expect(pauses.slice(0, 4)).toEqual([1_000, 2_000, 4_000, 8_000]);
  expect(Math.max(...pauses)).toBe(60_000);
});
