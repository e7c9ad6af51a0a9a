/** Compares the acceptor with a reference model under random messages, truncations and restarts. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Acceptor } from '../../src/paxos/acceptor.ts';
import type { Ballot } from '../../src/paxos/ballot.ts';
import type { Effect } from '../../src/paxos/effect.ts';
import { Executor } from '../../src/paxos/executor.ts';
import { Learner } from '../../src/paxos/learner.ts';
import type { SlotReport } from '../../src/paxos/messages.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import type { Slot } from '../../src/paxos/slot.ts';
import type { Vote } from '../../src/paxos/vote.ts';
import * as fixture from '../paxos/fixture.ts';
import { AcceptorModel, type ExpectedResponse } from './acceptor-model.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

const self = 2;
const voteAheadSlotsMax = 6;
const replyValueBytesMax = 7;
/** The two values of a slot have the same length, so only their checksums distinguish them. */
const valueOf = (slot: Slot, isConflicting: boolean) =>
  fixture.batch(`${isConflicting ? 'other' : 'value'}${slot}`);
const baseOf = ({ round }: Ballot): Slot => 1 + (round % 3);

/** `ahead` and `back` count slots forward and backward from the end of the dispatched prefix. */
type Action =
  | { readonly kind: '1a'; readonly ballot: Ballot; readonly fromSlot: Slot }
  | {
      readonly kind: '2a';
      readonly ballot: Ballot;
      readonly ahead: number;
      readonly isConflicting: boolean;
      /** How far the message's `decidedThrough` trails the previous slot. */
      readonly decidedLag: number;
    }
  | { readonly kind: 'campaign' | 'acknowledge' | 'dispatch' }
  | { readonly kind: 'learn'; readonly ahead: number }
  | { readonly kind: 'truncate' | 'restart'; readonly back: number };

const literal = <K extends string>(kind: K) => fc.constant(kind);
const arbitraryBallot = fc
  .tuple(fc.integer({ min: 1, max: 5 }), fc.integer({ min: 1, max: 3 }))
  .map(([round, proposer]) => fixture.ballot(round, proposer));
const ahead = fc.integer({ min: -1, max: 7 });
const actions = fc.array(
  fc.oneof(
    {
      weight: 3,
      arbitrary: fc.record({
        kind: literal('1a'),
        ballot: arbitraryBallot,
        fromSlot: fc.integer({ min: 1, max: 5 }),
      }),
    },
    {
      weight: 10,
      arbitrary: fc.record({
        kind: literal('2a'),
        ballot: arbitraryBallot,
        ahead,
        isConflicting: fc.nat({ max: 5 }).map((n) => n === 5),
        decidedLag: fc.nat({ max: 8 }),
      }),
    },
    { weight: 1, arbitrary: fc.record({ kind: literal('campaign') }) },
    { weight: 1, arbitrary: fc.record({ kind: literal('acknowledge') }) },
    { weight: 3, arbitrary: fc.record({ kind: literal('learn'), ahead }) },
    { weight: 2, arbitrary: fc.record({ kind: literal('dispatch') }) },
    { weight: 1, arbitrary: fc.record({ kind: literal('truncate'), back: fc.nat({ max: 2 }) }) },
    { weight: 1, arbitrary: fc.record({ kind: literal('restart'), back: fc.nat({ max: 3 }) }) },
  ),
  { maxLength: 60, size: 'max' },
);

/** Applies each action to the acceptor and to the model, and compares the results. */
class AcceptorTester {
  readonly model = new AcceptorModel(voteAheadSlotsMax);
  readonly #out = new Outbox();
  #learner: Learner;
  #acceptor: Acceptor;

  constructor() {
    this.#learner = this.#createLearner();
    this.#acceptor = this.#createAcceptor();
  }

  run(action: Action): void {
    const { model } = this;
    if (action.kind === '1a') this.#on1a(action.ballot, action.fromSlot);
    if (action.kind === '2a') this.#on2a(action);
    if (action.kind === 'campaign') this.#campaign();
    if (action.kind === 'acknowledge') this.#acknowledge();
    if (action.kind === 'learn') {
      const slot = Math.max(1, model.dispatched + action.ahead);
      if (model.isDecided(slot)) return;
      model.learned.set(slot, valueOf(slot, false));
      this.#learner.decide(slot, valueOf(slot, false));
      this.#acceptor.forget(slot);
    }
    if (action.kind === 'dispatch') {
      this.#learner.dispatchDecided(this.#acceptor.votes, this.#out);
      this.#out.drain();
      this.#acceptor.forgetDispatchedVotes();
      for (let slot = model.dispatched + 1; model.learned.has(slot); slot += 1) {
        model.dispatched = slot;
        model.cached.set(slot, valueOf(slot, false));
      }
    }
    if (action.kind === 'truncate') {
      const before = Math.max(1, model.dispatched + 1 - action.back);
      this.#acceptor.truncate(before);
      model.firstSlot = Math.max(model.firstSlot, before);
    }
    if (action.kind === 'restart') this.#restart(action.back);
    assert.deepEqual(this.#acceptor.promised, model.promised);
    assert.equal(this.#acceptor.firstSlot, model.firstSlot);
  }

  #on1a(ballot: Ballot, fromSlot: Slot): void {
    const promised = this.model.promised;
    const didPromise = this.#acceptor.on1a(
      ballot.proposer,
      fixture.phase1a(ballot, fromSlot),
      this.#out,
    );
    const effects = this.#out.drain();
    const order = ballot.round - promised.round || ballot.proposer - promised.proposer;
    assert.equal(didPromise, order >= 0);
    if (order < 0) {
      const nack = { kind: 'nack', ballot, promised };
      assert.deepEqual(effects, [{ kind: 'send', to: ballot.proposer, message: nack }]);
      return;
    }
    assert.deepEqual(fixture.recordsOf(effects), order > 0 ? [{ kind: 'promise', ballot }] : []);
    this.model.records.push(...fixture.recordsOf(effects));
    this.#expect1b(effects, ballot, fromSlot);
    assert.deepEqual(fixture.sentMessagesOf(effects), []);
  }

  #expect1b(effects: readonly Effect[], ballot: Ballot, fromSlot: Slot): void {
    const { dispatched, firstSlot } = this.model;
    const [reply, ...extraReplies] = fixture.filterByKind(
      fixture.durableMessagesOf(effects, ballot.proposer),
      '1b',
    );
    if (reply === undefined) throw new Error('the acceptor promised but sent no 1b');
    assert.deepEqual(extraReplies, []);
    expect(reply).toMatchObject({ ballot, fromSlot, firstSlot, decidedThrough: dispatched });
    const expectedReports = this.model.expectedReports(fromSlot);
    assert.deepEqual(reply.reports, expectedReports.slice(0, reply.reports.length));
    assert.equal(reply.nextSlot, expectedReports[reply.reports.length]?.slot);
    // A 1b holds as many reports as fit, and at least one.
    assert.equal(bytesOf(reply.reports) <= replyValueBytesMax || reply.reports.length === 1, true);
    if (reply.nextSlot === undefined) return;
    expect(bytesOf(expectedReports.slice(0, reply.reports.length + 1))).toBeGreaterThan(
      replyValueBytesMax,
    );
  }

  #on2a({ ballot, ahead, isConflicting, decidedLag }: Extract<Action, { kind: '2a' }>): void {
    const slot = Math.max(baseOf(ballot), this.model.dispatched + ahead);
    const overrides = { base: baseOf(ballot), decidedThrough: Math.max(0, slot - 1 - decidedLag) };
    const message = fixture.phase2a(ballot, slot, valueOf(slot, isConflicting), overrides);
    const expected = this.model.expectedResponseTo(message);
    this.#acceptor.on2a(ballot.proposer, message, this.#out);
    const effects = this.#out.drain();
    if (expected === 'vote and 2b') {
      const { value } = message;
      const record = { kind: 'vote', slot, vote: { ballot, value } } as const;
      assert.deepEqual(fixture.recordsOf(effects), [record]);
      this.model.records.push(record);
    } else {
      assert.deepEqual(fixture.recordsOf(effects), []);
    }
    assert.equal(responseOf(effects), expected === 'vote and 2b' ? '2b' : expected);
    if (expected.endsWith('2b')) this.#expect2b(effects, ballot);
  }

  #expect2b(effects: readonly Effect[], ballot: Ballot): void {
    const through = this.model.watermark(ballot, baseOf(ballot));
    assert.deepEqual(fixture.durableMessagesOf(effects), [fixture.phase2b(ballot, through)]);
    expect(fixture.durableMessagesOf(effects, ballot.proposer)).toHaveLength(1);
  }

  #campaign(): void {
    const ownBallot = { ...this.model.promised, configuration: 1, proposer: self };
    const ballot = { ...ownBallot, round: ownBallot.round + 1 };
    const request = fixture.phase1a(ballot, this.model.dispatched + 1);
    this.#acceptor.promiseOwnBallot(request, [1, 3], this.#out);
    const effects = this.#out.drain();
    assert.deepEqual(fixture.recordsOf(effects), [{ kind: 'promise', ballot }]);
    this.model.records.push(...fixture.recordsOf(effects));
    for (const id of [1, 3]) assert.deepEqual(fixture.durableMessagesOf(effects, id), [request]);
    const reports = this.model.expectedReports(request.fromSlot);
    expect(fixture.filterByKind(fixture.durableMessagesOf(effects, self), '1b')).toMatchObject([
      { ballot, fromSlot: request.fromSlot, nextSlot: undefined, reports },
    ]);
  }

  #acknowledge(): void {
    const ballot = this.model.promised;
    if (ballot.round === 0) return;
    this.#acceptor.acknowledge(ballot, baseOf(ballot), this.#out);
    this.#expect2b(this.#out.drain(), ballot);
  }

  /** Restarts as if decided-through had not been written for the last `back` dispatched slots. */
  #restart(back: number): void {
    const { model } = this;
    model.dispatched = Math.max(0, model.firstSlot - 1, model.dispatched - back);
    model.cached.clear();
    this.#learner = this.#createLearner();
    this.#acceptor = this.#createAcceptor();
  }

  #createLearner(): Learner {
    const { dispatched, learned } = this.model;
    const undispatched = new Map([...learned].filter(([slot]) => slot > dispatched));
    return new Learner(new Executor(fixture.group(3), dispatched), undispatched, 1e6);
  }

  #createAcceptor(): Acceptor {
    const { model } = this;
    const votes = new Map<Slot, Vote>();
    for (const record of model.records) {
      if (record.kind === 'vote' && !model.isDecided(record.slot))
        votes.set(record.slot, record.vote);
    }
    return new Acceptor({
      self,
      firstSlot: model.firstSlot,
      promised: model.promised,
      configuration: 1,
      votes,
      lost: new Map(),
      voteAheadSlotsMax,
      replyValueBytesMax,
      learner: this.#learner,
    });
  }
}

const bytesOf = (reports: readonly SlotReport[]): number =>
  reports.reduce((sum, r) => sum + ('value' in r ? r.value.bytes.length : 0), 0);

function responseOf(effects: readonly Effect[]): ExpectedResponse {
  if (fixture.violationsOf(effects).length > 0) return 'violation';
  const messages = [...fixture.sentMessagesOf(effects), ...fixture.durableMessagesOf(effects)];
  expect(messages.length).toBeLessThanOrEqual(1);
  const [message] = messages;
  return message === undefined ? 'nothing' : (message.kind as ExpectedResponse);
}

test(
  'the acceptor responds like a model that retains every record',
  async () => {
    await fc.assert(
      fc.property(actions, (sequence) => {
        const tester = new AcceptorTester();
        for (const action of sequence) tester.run(action);
      }),
      propertyRuns(101, 1_000),
    );
  },
  propertyTimeoutMs,
);
