/** Shows that each adoption clause passes for a valid adoption and fails for an invalid one. */
import type { Clauses } from '@rsl/contracts';
import { clauseHolds } from '../../../test/contracts/clause-holds.ts';
import { expect, test } from 'vitest';
import { ballot, batch } from '../../../test/paxos/fixture.ts';
import type { SlotReport } from '../messages.ts';
import type { Adoption } from '../election/adoption.ts';
import { noOp, type Value } from '../value.ts';
import { adoptionClauses, type AdoptionStep } from './adoption.ts';

const low = ballot(2, 1);
const high = ballot(3, 2);
const [x, y, z] = [batch('x'), batch('y'), batch('z')];

const voted = (slot: number, voteBallot: typeof low, value: Value): SlotReport => ({
  slot,
  state: 'voted',
  ballot: voteBallot,
  value,
});
const lost = (slot: number, voteBallot: typeof low): SlotReport => ({
  slot,
  state: 'lost',
  ballot: voteBallot,
});
const decided = (slot: number, value: Value): SlotReport => ({ slot, state: 'decided', value });

/** Slot 1 has two votes, slot 2 is a gap, slot 3 is decided, slot 4 has a covered lost vote. */
const promises = new Map([
  [1, [voted(1, low, x), decided(3, z), voted(4, high, z)]],
  [2, [voted(1, high, y), lost(4, low)]],
]);
const valid: Adoption = { base: 1, values: [y, noOp, z, z], decided: new Map([[3, z]]) };

const step = (
  adoption: Partial<Adoption>,
  overrides: Partial<AdoptionStep> = {},
): AdoptionStep => ({
  adoption: { ...valid, ...adoption },
  promises,
  quorumSize: 2,
  knownDecidedThrough: 0,
  dispatchedThrough: 0,
  ...overrides,
});

test('a valid adoption satisfies every clause', () => {
  for (const [name, clause] of Object.entries(adoptionClauses as Clauses<AdoptionStep>)) {
    expect(clauseHolds(clause, step({})), name).toBe(true);
  }
});

const conflicting = new Map([
  [1, [voted(1, low, x)]],
  [2, [voted(1, low, y)]],
]);

const broken = {
  'adopt-1: a quorum has sent complete promises (P4)': step({}, { quorumSize: 3 }),
  'adopt-2: the base is above every slot reported as truncated or dispatched (R7)': step(
    {},
    { knownDecidedThrough: 1 },
  ),
  'adopt-3: the base is above the locally dispatched slots (P8)': step(
    {},
    { dispatchedThrough: 1 },
  ),
  'adopt-4: every reported slot gets a value (P4)': step({
    values: [y, noOp, z],
  }),
  'adopt-5: nothing is adopted above the highest reported slot (P4)': step({
    values: [y, noOp, z, z, noOp],
  }),
  'adopt-6: a decided value outranks any vote (P4)': step({ values: [y, noOp, x, z] }),
  'adopt-7: the vote with the highest ballot is adopted (P4)': step({
    values: [x, noOp, z, z],
  }),
  'adopt-8: all votes for a slot in one ballot agree (P3)': step(
    { values: [x], decided: new Map() },
    { promises: conflicting },
  ),
  'adopt-9: a gap is filled with a no-op (P4)': step({ values: [y, x, z, z] }),
  'adopt-10: a promise with a lost vote counts only if that vote is covered (S3)': step(
    { values: [noOp], decided: new Map() },
    {
      promises: new Map([
        [1, [lost(1, high)]],
        [2, []],
      ]),
    },
  ),
  'adopt-11: only slots reported as decided are marked as decided': step({
    decided: new Map([
      [1, y],
      [3, z],
    ]),
  }),
} satisfies Record<keyof typeof adoptionClauses, AdoptionStep>;

test.each(Object.entries<AdoptionStep>(broken))('%s', (name, violation) => {
  const clauses: Clauses<AdoptionStep> = adoptionClauses;
  expect(clauseHolds(clauses[name] as never, violation)).toBe(false);
});
