/** Tests that the observer of all disks detects each kind of violation. */
import { batch, member, membershipOf } from '@rsl/fixtures/config-change/memberships.ts';
import { expect, test } from 'vitest';
import { createStopValue } from '@rsl/core/internal';
import type { Fact } from './events.ts';
import { DecidedLog } from './invariants.ts';

const first = membershipOf([1, 2, 3]);
const [a, b] = [batch('a'), batch('b')];
const stop = createStopValue({ members: [member(4)], cookie: undefined, nextLeader: 4 });

/** A proposal, and the votes for it. */
const round = (
  number: number,
  slot: number,
  value = a,
  voters = [1, 2],
  configuration = 1,
): Fact[] =>
  [undefined, ...voters].map((voter) => {
    const ballot = { configuration, round: number, proposer: 1 };
    return { kind: 'fact', text: '', voter, ballot, slot, value };
  });

test.each([
  [undefined, [round(1, 1, b, [3]), round(2, 1, a), round(3, 1, a), round(3, 2, b)]],
  ['agreement', [round(1, 1, a), round(2, 1, b, [2, 3])]],
  ['stability', [round(1, 1, a), round(2, 1, b, [])]],
  ['uniqueness', [round(1, 1, a, []), round(1, 1, b, [])]],
  ['validity', [round(1, 1, a).slice(1)]],
  ['validity', [round(1, 1, a), round(1, 2, a)]],
])('the facts of case %# violate %s', (invariant, rounds) => {
  expect(new DecidedLog(first, rounds.flat()).violation?.invariant).toBe(invariant);
});

test('a slot counts as decided only with the value that a quorum voted for in one ballot', () => {
  const log = new DecidedLog(first, [round(1, 1), round(1, 2, b, [1]), round(2, 2, b, [2])].flat());
  const check = (slot: number, value = a) => log.check({ kind: 'decision', text: '', slot, value });
  expect(check(1, a)).toBeUndefined();
  expect(check(1, b)?.invariant).toBe('agreement');
  expect(check(2, b)?.invariant).toBe('quorum');
});

test('after a stop, only the votes of the next configuration count', () => {
  const facts = [round(1, 1, stop), round(1, 2, a), round(1, 2, b, [4], 2)].flat();
  const log = new DecidedLog(first, facts);
  expect(log.check({ kind: 'decision', text: '', slot: 2, value: b })).toBeUndefined();
  const check = (firstSlot: number) => {
    const membership = { ...membershipOf([4]), number: 2, firstSlot };
    return log.check({ kind: 'configuration', text: '', membership });
  };
  expect(check(2)).toBeUndefined();
  expect(check(3)?.invariant).toBe('configuration');
});
