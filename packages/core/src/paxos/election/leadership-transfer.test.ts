import { expect, test } from 'vitest';
import { ballot, sentMessagesOf } from '../../../test/paxos/fixture.ts';
import type { ReplicaId } from '../membership.ts';
import { LeadershipTransfer } from './leadership-transfer.ts';
import { Outbox } from '../outbox.ts';
import { FollowerProgress } from '../follower-progress.ts';
import type { Proposer } from '../proposer.ts';

const stallMs = 1_000;
const of = ballot(3, 1);

/** A follower whose log owes something since `owedSinceMs`, or nothing. */
function follower(id: ReplicaId, owedSinceMs?: number, through = 5): FollowerProgress {
  const progress = new FollowerProgress(id, 1, 200, 0);
  progress.on2b(through, 0);
  if (owedSinceMs !== undefined) progress.markSent(through + 1, owedSinceMs);
  return progress;
}

/** A leader whose own log has owed it something since time 0, and those who might follow it. */
function stage(followers: readonly FollowerProgress[], ownSinceMs = 0, learnedAtMs = Infinity) {
  const leader = {
    ballot: of,
    base: 6,
    learnStalledMs: (nowMs: number) => nowMs - learnedAtMs,
    ownOutstandingMs: (nowMs: number) => nowMs - ownSinceMs,
    transferCandidates: () => [...followers],
  };
  const handOver = new LeadershipTransfer(leader as unknown as Proposer, stallMs);
  const offeredTo = (nowMs: number, full = false): readonly ReplicaId[] => {
    const out = new Outbox();
    handOver.onTick(full, nowMs, out);
    const effects = out.drain();
    return [2, 3].filter((id) =>
      sentMessagesOf(effects, id).some(({ kind }) => kind === 'timeout-now'),
    );
  };
  return { handOver, offeredTo };
}

test('nothing is offered before the log has been silent for long', () => {
  const { handOver, offeredTo } = stage([follower(2)]);
  expect(offeredTo(stallMs)).toEqual([]);
  expect(handOver.isInProgress(stallMs)).toBe(false);
  expect(offeredTo(stallMs + 1)).toEqual([2]);
  expect(handOver.isInProgress(stallMs + 2)).toBe(true);
});

test('a full log is reason enough', () => {
  const { offeredTo } = stage([follower(2)], Infinity);
  expect(offeredTo(10)).toEqual([]);
  expect(offeredTo(10, true)).toEqual([2]);
});

test('who cannot learn gives way, but only to one that has executed what it lacks', () => {
  const [second, third] = [follower(2), follower(3)];
  const { offeredTo } = stage([second, third], Infinity, 0);
  second.executedThrough = 4;
  expect(offeredTo(stallMs + 1)).toEqual([]);
  third.executedThrough = 5;
  expect(stage([third], Infinity, 0).offeredTo(stallMs)).toEqual([]);
  expect(offeredTo(stallMs + 2)).toEqual([3]);
});

test('the heir is whose log owes least, and of equals whoever has more', () => {
  expect(stage([follower(2, 900), follower(3, 1_000)]).offeredTo(1_100)).toEqual([3]);
  expect(stage([follower(2, undefined, 4), follower(3)]).offeredTo(1_100)).toEqual([3]);
});

test('nobody is an heir whose log is no better, or full', () => {
  const full = follower(3);
  full.isDiskFull = true;
  expect(stage([follower(2, 100), full]).offeredTo(1_100)).toEqual([]);
});

test('offers come ever more rarely, and no more often than once a minute in the end (L6)', () => {
  const { offeredTo } = stage([follower(2)]);
  const offers: number[] = [];
  for (let nowMs = 0; nowMs < 400_000; nowMs += 100) if (offeredTo(nowMs)[0]) offers.push(nowMs);
  const pauses = offers.slice(1).map((at, i) => at - (offers[i] ?? 0));
  expect(pauses.slice(0, 4)).toEqual([1_000, 2_000, 4_000, 8_000]);
  expect(Math.max(...pauses)).toBe(60_000);
});
