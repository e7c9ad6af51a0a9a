import assert from 'node:assert/strict';
import fc from 'fast-check';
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

const slots = 12;
const stopSlot = 10;
/** What is decided; votes of other ballots than those that decided it may be anything. */
const decidedIn = (slot: Slot): Value => (slot === stopSlot ? stop : batch(`v${slot}`));

type Action =
  | { readonly kind: 'decide'; readonly slot: Slot }
  | { readonly kind: 'vote'; readonly slot: Slot; readonly round: number }
  | { readonly kind: 'hear'; readonly round: number; readonly through: Slot }
  | { readonly kind: 'hear-through'; readonly slot: Slot };

const slot = fc.integer({ min: 1, max: slots });
const round = fc.integer({ min: 1, max: 4 });
const one = <K extends string>(kind: K) => fc.constant(kind);
const actions = fc.array(
  fc.oneof<{ weight: number; arbitrary: fc.Arbitrary<Action> }[]>(
    { weight: 3, arbitrary: fc.record({ kind: one('decide'), slot }) },
    { weight: 8, arbitrary: fc.record({ kind: one('vote'), slot, round }) },
    { weight: 3, arbitrary: fc.record({ kind: one('hear'), round, through: slot }) },
    { weight: 1, arbitrary: fc.record({ kind: one('hear-through'), slot }) },
  ),
  { maxLength: 50, size: 'max' },
);

const baseOf = (of: Ballot): Slot => of.round * 2 - 1;

/** P7, P8, P11 and R9 by the letter, from everything that was ever said. */
class Model {
  readonly learned = new Map<Slot, Value>();
  readonly votes = new Map<Slot, Vote>();
  readonly words: { readonly ballot: Ballot; readonly through: Slot }[] = [];
  known: Slot = 0;
  readonly released: Slot[] = [];

  release(): void {
    for (let next = 1 + this.released.length; this.isProved(next); next += 1) {
      if (this.released.includes(stopSlot)) return;
      this.released.push(next);
    }
  }

  isProved(at: Slot): boolean {
    if (this.learned.has(at)) return true;
    const vote = this.votes.get(at);
    const highest = this.words.reduce(
      (a, { ballot: b }) => (compareBallots(a, b) >= 0 ? a : b),
      zeroBallot,
    );
    if (vote === undefined || !sameBallot(vote.ballot, highest) || at < baseOf(highest))
      return false;
    return this.words.some((w) => sameBallot(w.ballot, highest) && w.through >= at);
  }
}

test(
  'a slot is released when it is learned, or its vote is of the ballot whose leader says so',
  () => {
    fc.assert(
      fc.property(actions, (all) => {
        const executor = new Executor(group(3), 0);
        const learner = new Learner(executor, new Map(), 1e6);
        const model = new Model();
        const out = new Outbox();
        for (const action of all) {
          take(action, learner, model);
          learner.dispatchDecided(model.votes, out);
          model.release();
          const released = out.drain().flatMap((e) => (e.kind === 'execute' ? [e] : []));
          const before = model.released.length - released.length;
          assert.deepEqual(
            released.map((e) => e.slot),
            model.released.slice(before),
          );
          for (const { slot: at, value } of released) assert.deepEqual(value, decidedIn(at));
          assert.equal(learner.dispatchedThrough, model.released.length);
          assert.equal(
            executor.stoppedAt,
            model.released.includes(stopSlot) ? stopSlot : undefined,
          );
          expectKnowledge(learner, model);
        }
      }),
      propertyRuns(121, 300),
    );
  },
  propertyTimeoutMs,
);

function take(action: Action, learner: Learner, model: Model): void {
  if (action.kind === 'decide') {
    model.learned.set(action.slot, decidedIn(action.slot));
    model.known = Math.max(model.known, action.slot);
    learner.decide(action.slot, decidedIn(action.slot));
  }
  if (action.kind === 'vote') {
    const at = ballot(action.round, 1);
    const before = model.votes.get(action.slot);
    if (before !== undefined && compareBallots(before.ballot, at) > 0) return;
    if (action.slot <= learner.dispatchedThrough) return;
    // Before its base a ballot has decided nothing: what it votes for there is no evidence.
    const value = action.slot < baseOf(at) ? batch('no evidence') : decidedIn(action.slot);
    model.votes.set(action.slot, { ballot: at, value });
  }
  if (action.kind === 'hear') {
    const at = ballot(action.round, 1);
    model.words.push({ ballot: at, through: action.through });
    model.known = Math.max(model.known, action.through);
    learner.onLeaderDecided(at, baseOf(at), action.through);
  }
  if (action.kind === 'hear-through') {
    model.known = Math.max(model.known, action.slot);
    learner.noteDecidedThrough(action.slot);
  }
}

function expectKnowledge(learner: Learner, model: Model): void {
  const isVoid = (at: Slot): boolean => model.released.includes(stopSlot) && at > stopSlot;
  assert.equal(learner.knownThrough, model.known);
  for (let at = 1; at <= slots; at += 1) {
    if (isVoid(at)) continue;
    const isReleased = at <= model.released.length;
    assert.equal(learner.isDecided(at), isReleased || model.learned.has(at), `slot ${at}`);
    if (learner.isDecided(at)) assert.deepEqual(learner.valueOf(at), decidedIn(at));
    assert.equal(learner.undispatched.has(at), !isReleased && model.learned.has(at));
  }
}
