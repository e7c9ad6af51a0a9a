/** Tests how the learner recognizes and dispatches decided slots. */
import { expect, test } from 'vitest';
import { Executor } from './executor.ts';
import { Learner } from './learner.ts';
import { Outbox } from './outbox.ts';
import type { Slot } from './slot.ts';
import { noOp, type Value } from './value.ts';
import type { Vote } from './vote.ts';
import { ballot, batch, executedOf, group, stop } from '../../test/paxos/fixture.ts';

const noVotes: ReadonlyMap<Slot, Vote> = new Map();
const b1 = ballot(1, 1);
const b2 = ballot(2, 2);
const createLearner = (restored: ReadonlyMap<Slot, Value> = new Map(), executedThrough = 0) =>
  new Learner(new Executor(group(3), executedThrough), restored, 1_000);
const votesIn = (voteBallot: typeof b1, ...slots: Slot[]): ReadonlyMap<Slot, Vote> =>
  new Map(slots.map((slot) => [slot, { ballot: voteBallot, value: batch(`v${slot}`) }]));

function dispatch(learner: Learner, votes = noVotes): readonly string[] {
  const out = new Outbox();
  learner.dispatchDecided(votes, out);
  return executedOf(out.drain());
}

test('dispatches decided values in order, each once', () => {
  const learner = createLearner();
  learner.decide(2, batch('b'));
  expect(dispatch(learner)).toEqual([]);
  expect([learner.isDecided(1), learner.isDecided(2), learner.knownThrough]).toEqual([
    false,
    true,
    2,
  ]);
  expect([...learner.undispatched.keys()]).toEqual([2]);
  learner.decide(1, batch('a'));
  learner.decide(1, batch('a'));
  expect(dispatch(learner)).toEqual(['a', 'b']);
  learner.decide(1, batch('a'));
  expect(dispatch(learner)).toEqual([]);
  expect([learner.decidedValue(1), learner.undispatched.size, learner.cacheFirstSlot]).toEqual([
    batch('a'),
    0,
    1,
  ]);
});

test('restores the decided values above the executed prefix', () => {
  const restored = new Map([
    [2, batch('old')],
    [4, batch('d')],
  ]);
  const learner = createLearner(restored, 2);
  expect([
    learner.knownThrough,
    learner.dispatchedThrough,
    [...learner.undispatched.keys()],
  ]).toEqual([4, 2, [4]]);
  learner.decide(3, batch('c'));
  expect(dispatch(learner)).toEqual(['c', 'd']);
});

test('starts with very many decided slots after an unreadable one (S3)', () => {
  const last = 200_000;
  const restored = new Map<Slot, Value>();
  for (let slot = 2; slot <= last; slot += 1) restored.set(slot, noOp);
  expect(createLearner(restored).knownThrough).toBe(last);
});

test('an announcement proves only votes of its ballot, from its base to its last slot', () => {
  // Checks each of the three conditions separately (P8).
  const learner = createLearner();
  learner.onAnnouncement(b2, 2, 3);
  expect(dispatch(learner, votesIn(b1, 1, 2, 3, 4))).toEqual([]);
  expect(dispatch(learner, votesIn(b2, 1, 2, 3, 4))).toEqual([]);
  learner.decide(1, batch('a'));
  expect(dispatch(learner, votesIn(b1, 1, 2, 3, 4))).toEqual(['a']);
  expect(dispatch(learner, votesIn(b2, 2, 3, 4))).toEqual(['v2', 'v3']);
});

test('ignores a stale announcement or one from a lower ballot', () => {
  const learner = createLearner();
  learner.onAnnouncement(b2, 1, 2);
  learner.onAnnouncement(b1, 1, 9);
  learner.onAnnouncement(b2, 1, 1);
  expect(dispatch(learner, votesIn(b1, 1, 2))).toEqual([]);
  expect(dispatch(learner, votesIn(b2, 1, 2, 3))).toEqual(['v1', 'v2']);
  expect(learner.knownThrough).toBe(9);
});

test('prefers a learned value to a vote that an announcement proves', () => {
  // A learned value is stronger evidence than any vote (P11).
  const learner = createLearner();
  learner.decide(1, batch('learned'));
  learner.onAnnouncement(b1, 1, 1);
  expect(dispatch(learner, votesIn(b1, 1))).toEqual(['learned']);
});

test('tracks the highest slot that any replica reports as decided', () => {
  const learner = createLearner();
  learner.noteDecidedThrough(7);
  learner.noteDecidedThrough(3);
  expect(learner.knownThrough).toBe(7);
  expect(dispatch(learner)).toEqual([]);
});

test('dispatches nothing after a stop', () => {
  // Votes after the stop are void (R9), and values learned there belong to a later configuration.
  const learner = createLearner();
  learner.decide(2, batch('later'));
  learner.decide(1, stop);
  learner.onAnnouncement(b1, 1, 3);
  expect(dispatch(learner, votesIn(b1, 3))).toEqual(['(stop)']);
  expect([...learner.undispatched.keys()]).toEqual([2]);
  expect(dispatch(learner, votesIn(b1, 2, 3))).toEqual([]);
});

test('drops waiting values that an installed snapshot covers', () => {
  const executor = new Executor(group(3), 0);
  const learner = new Learner(executor, new Map(), 1_000);
  for (const slot of [3, 6]) learner.decide(slot, batch(`v${slot}`));
  executor.onSnapshotInstalled(5);
  learner.onSnapshotInstalled(5);
  expect([...learner.undispatched.keys()]).toEqual([6]);
  expect([learner.knownThrough, learner.cacheFirstSlot]).toEqual([6, 6]);
  expect(dispatch(learner)).toEqual(['v6']);
});

test.runIf(CONTRACTS)('a slot has one decided value', () => {
  const learner = createLearner();
  learner.decide(1, batch('a'));
  expect(() => learner.decide(1, batch('b'))).toThrow('one decided value');
});
