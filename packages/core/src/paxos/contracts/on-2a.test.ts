/** Shows that each 2a clause passes for valid steps and fails for an invalid one. */
import type { Clauses } from '@rsl/contracts';
import { clauseHolds } from '../../../test/contracts/clause-holds.ts';
import { expect, test } from 'vitest';
import { ballot, batch, phase2a, phase2b } from '../../../test/paxos/fixture.ts';
import type { Effect } from '../effect.ts';
import type { Phase2b } from '../messages.ts';
import type { AcceptorState } from './acceptor-state.ts';
import { on2aClauses, type Step2a } from './on-2a.ts';

const oldBallot = ballot(3, 1);
const newBallot = ballot(4, 2);
const message = phase2a(newBallot, 1, 'x');
const vote = { ballot: newBallot, value: message.value };

const state = (overrides: Partial<AcceptorState> = {}): AcceptorState => ({
  promised: oldBallot,
  firstSlot: 1,
  votes: new Map(),
  lost: new Map(),
  dispatchedThrough: 0,
  decided: new Map(),
  ...overrides,
});

const ack = (through: number, ackBallot = newBallot, to = ackBallot.proposer): Effect => ({
  kind: 'persist',
  records: [],
  then: [{ to, message: phase2b(ackBallot, through) as Phase2b }],
});

const voted = state({ promised: newBallot, votes: new Map([[1, vote]]) });
const written: Effect = { ...ack(1), records: [{ kind: 'vote', slot: 1, vote }] } as Effect;

/** A valid first vote in slot 1, with `overrides` applied. */
const step = (overrides: Partial<Step2a> = {}): Step2a => ({
  message,
  decided: undefined,
  slotMax: 100,
  before: state(),
  after: voted,
  effects: [written],
  ...overrides,
});

const nack: Effect = {
  kind: 'send',
  to: 2,
  message: { kind: 'nack', ballot: newBallot, promised: ballot(5, 3) },
};
const high = state({ promised: ballot(5, 3) });
const below = (overrides: Partial<Step2a>): Step2a =>
  step({ before: high, after: high, effects: [nack], ...overrides });
const repeated = (overrides: Partial<Step2a>): Step2a =>
  step({ before: voted, after: voted, effects: [ack(1)], ...overrides });
const other = phase2a(newBallot, 1, 'y');
const violation: Effect = { kind: 'violation', reason: 'two values' };
const secondValue = (overrides: Partial<Step2a>): Step2a =>
  step({ message: other, before: voted, after: voted, effects: [violation], ...overrides });
const dispatched = state({ dispatchedThrough: 1 });
const decided = (overrides: Partial<Step2a>): Step2a =>
  step({
    decided: message.value,
    before: dispatched,
    after: { ...dispatched, promised: oldBallot },
    effects: [ack(1)],
    ...overrides,
  });
const lost = state({ lost: new Map([[1, ballot(3, 1)]]) });

test('valid 2a steps satisfy every clause', () => {
  const reply: Effect = {
    kind: 'send',
    to: 2,
    message: {
      kind: 'learn-reply',
      fromSlot: 1,
      values: [message.value],
      firstSlot: 1,
      decidedThrough: 1,
    },
  };
  const valid = [
    step(),
    below({}),
    repeated({}),
    secondValue({}),
    decided({}),
    decided({ message: other, effects: [reply] }),
    step({ slotMax: 0, after: state(), effects: [] }),
    step({ before: lost }),
  ];
  for (const sample of valid) {
    for (const [name, clause] of Object.entries(on2aClauses as Clauses<Step2a>)) {
      expect(clauseHolds(clause, sample), name).toBe(true);
    }
  }
});

const broken = {
  '2a-1: the promise never decreases (P1)': step({ after: state({ promised: ballot(2, 1) }) }),
  '2a-2: a ballot below the promise changes nothing (P1)': below({ after: voted }),
  '2a-3: a ballot below the promise gets only a nack (P1)': below({
    effects: [nack, ack(1)],
  }),
  '2a-4: a vote raises the promise to its ballot (P1)': step({
    after: { ...voted, promised: oldBallot },
  }),
  '2a-5: a vote is for the proposed value in the proposed ballot': step({
    after: state({
      promised: newBallot,
      votes: new Map([[1, { ballot: newBallot, value: batch('y') }]]),
    }),
  }),
  '2a-6: a vote is one record, which is durable before the 2b is sent (P2)': step({
    effects: [{ kind: 'persist', records: [{ kind: 'vote', slot: 1, vote }], then: [] }, ack(1)],
  }),
  '2a-7: a vote is acknowledged once': step({ effects: [written, ack(1)] }),
  '2a-8: a repeated 2a writes nothing (P3)': repeated({
    effects: [written],
  }),
  '2a-9: a repeated 2a is acknowledged again, once earlier writes are durable (P2, P3)': repeated({
    effects: [],
  }),
  '2a-10: a second value in the same ballot changes nothing and is not acknowledged (P3)':
    secondValue({
      effects: [violation, ack(1)],
    }),
  '2a-11: a second value in the same ballot reports a violation (P3)': secondValue({ effects: [] }),
  '2a-12: no vote is recorded in a decided slot (P1)': decided({
    after: { ...dispatched, votes: new Map([[1, vote]]) },
  }),
  '2a-13: a 2a with the decided value is acknowledged once earlier writes are durable (P1, P6)':
    decided({
      effects: [],
    }),
  '2a-14: the only reply to a 2a that conflicts with a decision is the decided value (P1)': decided(
    {
      message: other,
    },
  ),
  '2a-15: a 2a too far ahead is ignored': step({ slotMax: 0 }),
  '2a-16: votes in other slots are unchanged': step({
    before: state({ votes: new Map([[2, { ballot: oldBallot, value: batch('z') }]]) }),
  }),
  '2a-17: no message reveals a vote before it is durable (P2)': step({
    effects: [written, { kind: 'send', to: 2, message: phase2b(newBallot, 1) as never }],
  }),
  '2a-18: a 2b carries the 2a’s ballot and goes to its proposer (P6)': repeated({
    effects: [ack(1, newBallot, 3)],
  }),
  '2a-19: every slot that a 2b covers is decided or has a vote in its ballot (P6)': repeated({
    effects: [ack(2)],
  }),
  '2a-20: a 2b covers as many slots as possible (P6)': repeated({ effects: [ack(0)] }),
  '2a-21: a new vote replaces a lost vote in its slot (S3)': step({
    before: lost,
    after: { ...voted, lost: lost.lost },
  }),
  '2a-22: a new vote is never below a lost vote in its slot (S3)': step({
    before: state({ lost: new Map([[1, ballot(9, 3)]]) }),
  }),
  '2a-23: a vote neither decides nor truncates any slot': step({
    after: { ...voted, firstSlot: 2 },
  }),
} satisfies Record<keyof typeof on2aClauses, Step2a>;

test.each(Object.entries<Step2a>(broken))('%s', (name, sample) => {
  const clauses: Clauses<Step2a> = on2aClauses;
  expect(clauseHolds(clauses[name] as never, sample)).toBe(false);
});
