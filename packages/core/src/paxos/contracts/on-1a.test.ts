/** Shows that each 1a clause passes for valid steps and fails for an invalid one. */
import type { Clauses } from '@rsl/contracts';
import { clauseHolds } from '../../../test/contracts/clause-holds.ts';
import { expect, test } from 'vitest';
import { ballot, batch, phase1a, phase1b } from '../../../test/paxos/fixture.ts';
import type { Effect } from '../effect.ts';
import type { Phase1b, SlotReport } from '../messages.ts';
import type { AcceptorState } from './acceptor-state.ts';
import { on1aClauses, type Step1a } from './on-1a.ts';

const oldBallot = ballot(3, 1);
const newBallot = ballot(4, 2);
const message = phase1a(newBallot);
const value = batch('x');

const vote = { ballot: oldBallot, value };

/** A vote in slot 1, a lost one in slot 2, a decided value in slot 3. */
const state = (overrides: Partial<AcceptorState> = {}): AcceptorState => ({
  promised: oldBallot,
  firstSlot: 1,
  votes: new Map([[1, vote]]),
  lost: new Map([[2, oldBallot]]),
  dispatchedThrough: 0,
  decided: new Map([[3, value]]),
  ...overrides,
});
const promised = state({ promised: newBallot });

const votedReport: SlotReport = { slot: 1, state: 'voted', ballot: oldBallot, value };
const lostReport: SlotReport = { slot: 2, state: 'lost', ballot: oldBallot };
const decidedReport: SlotReport = { slot: 3, state: 'decided', value };
const all = [votedReport, lostReport, decidedReport];

const reply = (overrides: Partial<Phase1b>, replyBallot = newBallot): Effect => ({
  kind: 'persist',
  records: [{ kind: 'promise', ballot: replyBallot }],
  then: [
    { to: replyBallot.proposer, message: phase1b(replyBallot, { reports: all, ...overrides }) },
  ],
});

const step = (overrides: Partial<Step1a> = {}): Step1a => ({
  message,
  before: state(),
  after: promised,
  effects: [reply({})],
  ...overrides,
});

const nack: Effect = {
  kind: 'send',
  to: 2,
  message: { kind: 'nack', ballot: newBallot, promised: ballot(5, 3) },
};
const high = state({ promised: ballot(5, 3) });
const below = (overrides: Partial<Step1a>): Step1a =>
  step({ before: high, after: high, effects: [nack], ...overrides });
const repeated = (overrides: Partial<Step1a>): Step1a =>
  step({
    before: promised,
    effects: [{ ...reply({}), records: [] } as Effect],
    ...overrides,
  });
const reporting = (reports: readonly SlotReport[]): Step1a =>
  step({ effects: [reply({ reports })] });

test('valid 1a steps satisfy every clause', () => {
  const partial = step({ effects: [reply({ reports: [votedReport, lostReport], nextSlot: 3 })] });
  for (const sample of [step(), below({}), repeated({}), partial]) {
    for (const [name, clause] of Object.entries(on1aClauses as Clauses<Step1a>)) {
      expect(clauseHolds(clause, sample), name).toBe(true);
    }
  }
});

const broken = {
  '1a-1: the promise never decreases (P1)': step({ after: state({ promised: ballot(2, 1) }) }),
  '1a-2: a ballot below the promise gets a nack and changes nothing (P1)': below({
    effects: [reply({})],
  }),
  '1a-3: a higher ballot becomes the promise (P1)': step({ after: state() }),
  '1a-4: a new promise writes one log record, and the 1b waits for that write (P2)': step({
    effects: [{ ...reply({}), records: [] } as Effect],
  }),
  '1a-5: a repeated 1a writes nothing, and its 1b waits for earlier writes (P1)': repeated({
    effects: [],
  }),
  '1a-6: a promise changes neither the votes nor firstSlot': step({
    after: { ...promised, votes: new Map() },
  }),
  '1a-7: only a nack is sent without waiting for the log (P2)': step({
    effects: [{ kind: 'send', to: 2, message: phase1b(newBallot) as never }],
  }),
  '1a-8: a 1b carries the 1a’s ballot and goes to its proposer': step({
    effects: [reply({}, ballot(4, 3))],
  }),
  '1a-9: a 1b reports each undispatched vote or decision in its range once (P4)': reporting([
    votedReport,
    decidedReport,
  ]),
  '1a-10: a report gives the decision, or else the highest vote, even if lost (P4, S3)': reporting([
    votedReport,
    lostReport,
    { slot: 3, state: 'voted', ballot: oldBallot, value },
  ]),
  '1a-11: a lost vote is never omitted (S3)': reporting([votedReport, decidedReport]),
  '1a-12: each 1b carries the current firstSlot and decidedThrough (R7)': step({
    effects: [reply({ firstSlot: 9 })],
  }),
  '1a-13: exactly one 1b is sent; it starts at fromSlot, and has a report if any is due (P4)': step(
    {
      effects: [reply({ fromSlot: 2 })],
    },
  ),
  '1a-14: nextSlot is the first known slot that the 1b omits, if any (P4)': reporting([
    votedReport,
    lostReport,
  ]),
} satisfies Record<keyof typeof on1aClauses, Step1a>;

test.each(Object.entries<Step1a>(broken))('%s', (name, sample) => {
  const clauses: Clauses<Step1a> = on1aClauses;
  expect(clauseHolds(clauses[name] as never, sample)).toBe(false);
});
