/** Regression tests for the loss budget. */
import { expect, test } from 'vitest';
import type { Member, Membership, ReplicaId } from '@rsl/core';
import { LossBudget } from './loss-budget.ts';

const member = (id: ReplicaId): Member => {
  return { id, addresses: {}, role: 'voter', store: `old ${id}` };
};

test('a member whose store was lost counts as lost even though it has a new disk', () => {
  // Otherwise a membership change can leave the group without a quorum.
  const members = [1, 2, 3, 4].map(member);
  const stores = new Map(members.map(({ id, store }) => [id, store]));
  const budget = new LossBudget({
    storeOf: (id) => stores.get(id) ?? '',
    configurations: (): Membership[] => [],
    possibleNextMembers: () => [],
    nowMs: () => 0,
    allowsMajorityLoss: false,
  });
  budget.recordLoss(1);
  stores.set(1, 'new 1');
  expect(budget.allowsNextVoters(members, [])).toBe(true);
  budget.recordLoss(2);
  stores.set(2, 'new 2');
  expect(budget.allowsNextVoters(members, [])).toBe(false);
  // Their new stores have lost nothing.
  expect(budget.allowsNextVoters(members.slice(2), [1, 2])).toBe(true);
});

test('allows no further loss after a delayed change adds a lost store', () => {
  // Otherwise two of the three voters can be wiped.
  const configurationOf = (number: number, ids: number[]) => {
    return { group: 'g', number, firstSlot: number, members: ids.map(member), previous: [] };
  };
  const configurations = [configurationOf(1, [1, 2, 3])];
  const budget = new LossBudget({
    storeOf: (id) => member(id).store,
    configurations: () => configurations,
    possibleNextMembers: () => [],
    nowMs: () => 0,
    allowsMajorityLoss: false,
  });
  budget.enable();
  budget.recordLoss(4);
  budget.recordLoss(2);
  expect(budget.mayLoseData(2)).toBe(true);
  configurations.push(configurationOf(2, [1, 2, 4]));
  expect(budget.mayLoseData(2)).toBe(false);
});

test('protects the voters of a stop that has a vote and may still be decided', () => {
  // Even after "remove 2" has timed out, the next leader may complete it.
  const members = [1, 2, 3].map(member);
  const budget = new LossBudget({
    storeOf: (id) => member(id).store,
    configurations: () => [{ group: 'g', number: 1, firstSlot: 1, members, previous: [] }],
    possibleNextMembers: () => [[1, 3].map(member)],
    nowMs: () => 0,
    allowsMajorityLoss: false,
  });
  budget.enable();
  expect([1, 2, 3].filter((id) => budget.mayLoseData(id))).toEqual([2]);
});
