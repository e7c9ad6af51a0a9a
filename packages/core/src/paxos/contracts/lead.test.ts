/** Shows that each clause on becoming leader passes for a valid step and fails for a bad one. */
import type { Clauses } from '@rsl/contracts';
import { clauseHolds } from '../../../test/contracts/clause-holds.ts';
import { expect, test } from 'vitest';
import { batch } from '../../../test/paxos/fixture.ts';
import { leadClauses, type NewLeaderState } from './lead.ts';

const adoption = { base: 5, values: [batch('x'), batch('y')], decided: new Map() };

const step = (overrides: Partial<NewLeaderState> = {}): NewLeaderState => ({
  adoption,
  dispatchedThrough: 4,
  nextSlot: 7,
  barrier: 6,
  inFlight: 2,
  stopProposed: false,
  followerWatermarks: [4, 4],
  ...overrides,
});

test('a valid start of leadership satisfies every clause', () => {
  const withStop = step({ nextSlot: 6, barrier: 5, inFlight: 1, stopProposed: true });
  for (const sample of [step(), withStop]) {
    for (const [name, clause] of Object.entries(leadClauses as Clauses<NewLeaderState>)) {
      expect(clauseHolds(clause, sample), name).toBe(true);
    }
  }
});

const broken = {
  'lead-1: no dispatched slot is proposed again (P8)': step({ dispatchedThrough: 5 }),
  'lead-2: only adopted values are proposed at first (P4)': step({ nextSlot: 8 }),
  'lead-3: every adopted value up to a stop is proposed (P4, R9)': step({
    nextSlot: 6,
  }),
  'lead-4: the barrier is the last inherited slot (Q1)': step({ barrier: 4 }),
  'lead-5: all adopted values are in flight (P4)': step({ inFlight: 1 }),
  'lead-6: follower watermarks start just below the base (P6)': step({
    followerWatermarks: [4, 5],
  }),
} satisfies Record<keyof typeof leadClauses, NewLeaderState>;

test.each(Object.entries<NewLeaderState>(broken))('%s', (name, sample) => {
  const clauses: Clauses<NewLeaderState> = leadClauses;
  expect(clauseHolds(clauses[name] as never, sample)).toBe(false);
});
