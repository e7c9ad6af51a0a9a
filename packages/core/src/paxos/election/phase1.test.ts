/** Tests the collection of promises and the choice of values to adopt. */
import { expect, test } from 'vitest';
import { Phase1 } from './phase1.ts';
import { Quorum } from '../quorum.ts';
import {
  ballot,
  decided,
  group,
  lost,
  phase1b,
  textOf,
  voted,
} from '../../../test/paxos/fixture.ts';

const ownBallot = ballot(9, 1);
const createPhase1 = (members = 3, floor = 1) =>
  new Phase1(ownBallot, new Quorum(group(members)), floor);
const inRound = (round: number) => ballot(round, 2);
const textsOf = (phase1: Phase1) => phase1.tryAdopt(0)?.values.map(textOf);

test('requires complete promises from a quorum', () => {
  const phase1 = createPhase1();
  expect(phase1.on1b(1, phase1b(ownBallot))).toBe(true);
  expect(phase1.on1b(1, phase1b(ownBallot))).toBe(false);
  expect(phase1.tryAdopt(0)).toBeUndefined();
  expect(phase1.nextSlotOf(2)).toBe(1);
  expect(phase1.on1b(2, phase1b(ownBallot, { reports: [lost(3, inRound(1))], nextSlot: 4 }))).toBe(
    true,
  );
  expect(phase1.nextSlotOf(2)).toBe(4);
  expect(phase1.tryAdopt(0)).toBeUndefined();
  expect(phase1.on1b(2, phase1b(ownBallot, { fromSlot: 4, decidedThrough: 3 }))).toBe(true);
  expect(phase1.nextSlotOf(2)).toBeUndefined();
  expect(phase1.tryAdopt(0)).toEqual({ base: 4, values: [], decided: new Map() });
});

test('accepts a very large unsplit promise from itself (S3)', () => {
  const phase1 = createPhase1();
  const reports = Array.from({ length: 200_000 }, (_, i) => decided(i + 1, 'x'));
  expect(phase1.on1b(1, phase1b(ownBallot, { reports }))).toBe(true);
  expect(phase1.nextSlotOf(1)).toBeUndefined();
});

test('evaluates many reported slots in linear time', () => {
  // A member with one unreadable slot reports every slot decided after it (S3).
  const count = 100_000;
  let reads = 0;
  const reports = Array.from({ length: count }, (_, i) => ({
    ...decided(i + 1, 'x'),
    get slot() {
      reads += 1;
      if (reads > 50 * count) throw new Error('the work is not linear in the number of slots');
      return i + 1;
    },
  }));
  const phase1 = createPhase1();
  phase1.on1b(1, phase1b(ownBallot, { reports }));
  phase1.on1b(2, phase1b(ownBallot, { reports: [lost(count + 1, inRound(1))] }));
  // Compare only the base: on failure, printing the whole adoption would take a minute.
  expect(phase1.tryAdopt(0)?.base).toBeUndefined();
});

test('does not count promises from non-voters', () => {
  const phase1 = createPhase1();
  for (const id of [1, 8, 9]) phase1.on1b(id, phase1b(ownBallot));
  expect(phase1.tryAdopt(0)).toBeUndefined();
});

test('adopts the decided value, else the vote with the highest ballot, else a no-op', () => {
  const phase1 = createPhase1(5);
  phase1.on1b(
    1,
    phase1b(ownBallot, { reports: [voted(1, inRound(3), 'new'), voted(2, inRound(9), 'x')] }),
  );
  phase1.on1b(
    2,
    phase1b(ownBallot, {
      reports: [voted(1, inRound(2), 'old'), decided(2, 'd'), decided(4, 'e')],
    }),
  );
  phase1.on1b(
    3,
    phase1b(ownBallot, { reports: [voted(2, inRound(10), 'y'), voted(4, inRound(8), 'z')] }),
  );
  const adoption = phase1.tryAdopt(0);
  expect(adoption?.values.map(textOf)).toEqual(['new', 'd', '(no-op)', 'e']);
  expect([...(adoption?.decided.keys() ?? [])]).toEqual([2, 4]);
  expect(adoption?.base).toBe(1);
});

test('adopts nothing in slots that any acceptor has dispatched or truncated', () => {
  // This applies even to the first part of a promise that is never completed (R7).
  for (const floor of [{ firstSlot: 4 }, { decidedThrough: 3 }]) {
    const phase1 = createPhase1(5);
    phase1.on1b(
      1,
      phase1b(ownBallot, { reports: [voted(2, inRound(1), 'x'), voted(5, inRound(1), 'y')] }),
    );
    phase1.on1b(2, phase1b(ownBallot));
    phase1.on1b(3, phase1b(ownBallot));
    phase1.on1b(
      4,
      phase1b(ownBallot, { ...floor, reports: [voted(4, inRound(1), 'z')], nextSlot: 6 }),
    );
    expect(phase1.tryAdopt(0)).toMatchObject({ base: 4 });
    expect(textsOf(phase1)).toEqual(['(no-op)', 'y']);
  }
});

test('adopts nothing below the proposer’s own fromSlot', () => {
  const phase1 = createPhase1(3, 6);
  phase1.on1b(1, phase1b(ownBallot, { fromSlot: 6, reports: [voted(2, inRound(1), 'x')] }));
  phase1.on1b(2, phase1b(ownBallot, { fromSlot: 6 }));
  expect(phase1.tryAdopt(0)).toMatchObject({ base: 6, values: [] });
});

test('ignores a duplicate part and a part that follows a gap', () => {
  // The skipped slot could hold a decided value (P4).
  const phase1 = createPhase1();
  phase1.on1b(1, phase1b(ownBallot));
  const rest = phase1b(ownBallot, { fromSlot: 3, reports: [voted(3, inRound(1), 'z')] });
  const first = phase1b(ownBallot, { reports: [voted(1, inRound(1), 'x')], nextSlot: 2 });
  expect(phase1.on1b(2, rest)).toBe(false);
  expect(phase1.on1b(2, first)).toBe(true);
  expect(phase1.on1b(2, first)).toBe(false);
  expect(phase1.on1b(2, rest)).toBe(false);
  expect(phase1.tryAdopt(0)).toBeUndefined();
  const second = phase1b(ownBallot, {
    fromSlot: 2,
    reports: [voted(2, inRound(1), 'y')],
    nextSlot: 3,
  });
  expect([phase1.on1b(2, second), phase1.on1b(2, rest)]).toEqual([true, true]);
  expect(textsOf(phase1)).toEqual(['x', 'y', 'z']);
});

test('raises the base above slots dispatched during phase 1', () => {
  const phase1 = createPhase1();
  phase1.on1b(
    1,
    phase1b(ownBallot, { reports: [voted(1, inRound(1), 'x'), voted(3, inRound(1), 'y')] }),
  );
  phase1.on1b(2, phase1b(ownBallot));
  expect(phase1.tryAdopt(2)).toMatchObject({ base: 3, decided: new Map() });
});

test('counts a promise with a lost vote only if another report covers that vote', () => {
  // A vote in the same or a higher ballot covers it, and so does a decision (S3).
  const cases = [
    { report: voted(1, inRound(4), 'x'), adopted: ['x'] },
    { report: voted(1, inRound(5), 'x'), adopted: ['x'] },
    { report: decided(1, 'x'), adopted: ['x'] },
    { report: voted(1, inRound(3), 'x'), adopted: undefined },
    { report: voted(2, inRound(9), 'x'), adopted: undefined },
    { report: lost(1, inRound(9)), adopted: undefined },
  ];
  for (const { report, adopted } of cases) {
    for (const order of [
      [2, 3],
      [3, 2],
    ]) {
      const phase1 = createPhase1(5);
      phase1.on1b(1, phase1b(ownBallot));
      for (const id of order)
        phase1.on1b(id, phase1b(ownBallot, { reports: [id === 2 ? lost(1, inRound(4)) : report] }));
      expect(textsOf(phase1)).toEqual(adopted);
    }
  }
});

test('ignores a lost vote if the other members form a quorum', () => {
  // Three of the five have lost nothing. Their vote is adopted, or a no-op if they have none.
  for (const reports of [[], [voted(1, inRound(2), 'low')]]) {
    const phase1 = createPhase1(5);
    phase1.on1b(1, phase1b(ownBallot, { reports: [lost(1, inRound(4))] }));
    phase1.on1b(2, phase1b(ownBallot, { reports }));
    phase1.on1b(3, phase1b(ownBallot));
    expect(phase1.tryAdopt(0)).toBeUndefined();
    phase1.on1b(4, phase1b(ownBallot));
    expect(textsOf(phase1)).toEqual([reports.length === 0 ? '(no-op)' : 'low']);
  }
});

test('ignores a lost vote in a slot that another member has dispatched', () => {
  const phase1 = createPhase1();
  phase1.on1b(1, phase1b(ownBallot, { reports: [lost(1, inRound(4))] }));
  phase1.on1b(2, phase1b(ownBallot, { decidedThrough: 1 }));
  expect(phase1.tryAdopt(0)).toMatchObject({ base: 2, values: [] });
});

test.runIf(CONTRACTS)('requires each 1b to be for its own ballot', () => {
  expect(() => createPhase1().on1b(2, phase1b(ballot(8, 1)))).toThrow('promise-1');
});
