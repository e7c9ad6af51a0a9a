/** Compares the learner with a model of when a slot is proven to be decided. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { test } from 'vitest';
import { type Ballot, compareBallots, sameBallot, zeroBallot } from '../../src/paxos/ballot.ts';
import { Executor } from '../../src/paxos/executor.ts';
import { Learner } from '../../src/paxos/learner.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import type { Slot } from '../../src/paxos/slot.ts';
import type { Value } from '../../src/paxos/value.ts';
import type { Vote } from '../../src/paxos/vote.ts';
import { ballot, batch, group, stop } from '../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

const slotCount = 12;
const stopSlot = 10;
/** The decided value of a slot. Votes in ballots that did not decide it may hold anything. */
const decidedIn = (slot: Slot): Value => (slot === stopSlot ? stop : batch(`v${slot}`));

type Action =
  | { readonly kind: 'decide'; readonly slot: Slot }
  | { readonly kind: 'vote'; readonly slot: Slot; readonly round: number }
  | { readonly kind: 'leader-decided'; readonly round: number; readonly through: Slot }
  | { readonly kind: 'decided-hint'; readonly slot: Slot };

const slot = fc.integer({ min: 1, max: slotCount });
const round = fc.integer({ min: 1, max: 4 });
const literal = <K extends string>(kind: K) => fc.constant(kind);
const actions = fc.array(
  fc.oneof<{ weight: number; arbitrary: fc.Arbitrary<Action> }[]>(
    { weight: 3, arbitrary: fc.record({ kind: literal('decide'), slot }) },
    { weight: 8, arbitrary: fc.record({ kind: literal('vote'), slot, round }) },
    { weight: 3, arbitrary: fc.record({ kind: literal('leader-decided'), round, through: slot }) },
    { weight: 1, arbitrary: fc.record({ kind: literal('decided-hint'), slot }) },
  ),
  { maxLength: 50, size: 'max' },
);

const baseOf = (leaderBallot: Ballot): Slot => leaderBallot.round * 2 - 1;

/** Derives the slots that must be dispatched from the full history of inputs. */
class Model {
  readonly learned = new Map<Slot, Value>();
  readonly votes = new Map<Slot, Vote>();
  /** Every `decidedThrough` that a leader has announced. */
  readonly announcements: { readonly ballot: Ballot; readonly through: Slot }[] = [];
  knownThrough: Slot = 0;
  readonly dispatched: Slot[] = [];

  dispatch(): void {
    for (let next = 1 + this.dispatched.length; this.isProved(next); next += 1) {
      if (this.dispatched.includes(stopSlot)) return;
      this.dispatched.push(next);
    }
  }

  isProved(slot: Slot): boolean {
    if (this.learned.has(slot)) return true;
    const vote = this.votes.get(slot);
    const highest = this.announcements.reduce(
      (a, { ballot: b }) => (compareBallots(a, b) >= 0 ? a : b),
      zeroBallot,
    );
    if (vote === undefined || !sameBallot(vote.ballot, highest) || slot < baseOf(highest))
      return false;
    return this.announcements.some((a) => sameBallot(a.ballot, highest) && a.through >= slot);
  }
}

test(
  'dispatches a slot once it is learned, or its vote’s own leader announces it as decided',
  async () => {
    await fc.assert(
      fc.property(actions, (sequence) => {
        const executor = new Executor(group(3), 0);
        const learner = new Learner(executor, new Map(), 1e6);
        const model = new Model();
        const out = new Outbox();
        for (const action of sequence) {
          applyAction(action, learner, model);
          learner.dispatchDecided(model.votes, out);
          model.dispatch();
          const executed = out.drain().flatMap((e) => (e.kind === 'execute' ? [e] : []));
          const before = model.dispatched.length - executed.length;
          assert.deepEqual(
            executed.map((e) => e.slot),
            model.dispatched.slice(before),
          );
          for (const { slot, value } of executed) assert.deepEqual(value, decidedIn(slot));
          assert.equal(learner.dispatchedThrough, model.dispatched.length);
          assert.equal(
            executor.stoppedAt,
            model.dispatched.includes(stopSlot) ? stopSlot : undefined,
          );
          expectSameState(learner, model);
        }
      }),
      propertyRuns(121, 300),
    );
  },
  propertyTimeoutMs,
);

function applyAction(action: Action, learner: Learner, model: Model): void {
  if (action.kind === 'decide') {
    model.learned.set(action.slot, decidedIn(action.slot));
    model.knownThrough = Math.max(model.knownThrough, action.slot);
    learner.decide(action.slot, decidedIn(action.slot));
  }
  if (action.kind === 'vote') {
    const leaderBallot = ballot(action.round, 1);
    const before = model.votes.get(action.slot);
    if (before !== undefined && compareBallots(before.ballot, leaderBallot) > 0) return;
    if (action.slot <= learner.dispatchedThrough) return;
    // A ballot decides nothing below its base, so a vote there must never be dispatched.
    const value =
      action.slot < baseOf(leaderBallot) ? batch('no evidence') : decidedIn(action.slot);
    model.votes.set(action.slot, { ballot: leaderBallot, value });
  }
  if (action.kind === 'leader-decided') {
    const leaderBallot = ballot(action.round, 1);
    model.announcements.push({ ballot: leaderBallot, through: action.through });
    model.knownThrough = Math.max(model.knownThrough, action.through, baseOf(leaderBallot) - 1);
    learner.onAnnouncement(leaderBallot, baseOf(leaderBallot), action.through);
  }
  if (action.kind === 'decided-hint') {
    model.knownThrough = Math.max(model.knownThrough, action.slot);
    learner.noteDecidedThrough(action.slot);
  }
}

function expectSameState(learner: Learner, model: Model): void {
  const isVoid = (slot: Slot): boolean => model.dispatched.includes(stopSlot) && slot > stopSlot;
  assert.equal(learner.knownThrough, model.knownThrough);
  for (let slot = 1; slot <= slotCount; slot += 1) {
    if (isVoid(slot)) continue;
    const isDispatched = slot <= model.dispatched.length;
    assert.equal(learner.isDecided(slot), isDispatched || model.learned.has(slot), `slot ${slot}`);
    if (learner.isDecided(slot)) assert.deepEqual(learner.decidedValue(slot), decidedIn(slot));
    assert.equal(learner.undispatched.has(slot), !isDispatched && model.learned.has(slot));
  }
}
