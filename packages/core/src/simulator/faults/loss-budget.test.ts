import { expect, test } from 'vitest';
import type { Member, Membership, ReplicaId } from '../../paxos/membership.ts';
import { LossBudget } from './loss-budget.ts';

const member = (id: ReplicaId): Member => {
  return { id, addresses: {}, role: 'voter', store: `old ${id}` };
};

test('who is gone for good is missed by the name of its old medium', () => {
  // Seed 648: it was counted as whole because its next medium was, and a change left no quorum.
  const members = [1, 2, 3, 4].map(member);
  const stores = new Map(members.map(({ id, store }) => [id, store]));
  const account = new LossBudget({
    storeOf: (id) => stores.get(id) ?? '',
    configurations: (): Membership[] => [],
    possibleNextMembers: () => [],
    nowMs: () => 0,
    isUnlimited: false,
  });
  account.recordLoss(1);
  stores.set(1, 'new 1');
  expect(account.canTolerate(members, [])).toBe(true);
  account.recordLoss(2);
  stores.set(2, 'new 2');
  expect(account.canTolerate(members, [])).toBe(false);
  // With the media that they have now they have lost nothing.
  expect(account.canTolerate(members.slice(2), [1, 2])).toBe(true);
});

test('who has lost something loses no more once a late change has brought in a lost store', () => {
  // Long seed 8250: two of three voters were wiped, and the group was expected to go on.
  const groupOf = (number: number, ids: number[]) => {
    return { group: 'g', number, firstSlot: number, members: ids.map(member), previous: [] };
  };
  const configurations = [groupOf(1, [1, 2, 3])];
  const account = new LossBudget({
    storeOf: (id) => member(id).store,
    configurations: () => configurations,
    possibleNextMembers: () => [],
    nowMs: () => 0,
    isUnlimited: false,
  });
  account.enable();
  account.recordLoss(4);
  account.recordLoss(2);
  expect(account.canLose(2)).toBe(true);
  configurations.push(groupOf(2, [1, 2, 4]));
  expect(account.canLose(2)).toBe(false);
});

test('nobody is lost whom a stop needs that was voted for, and may be decided at any time', () => {
  // Long seed 12098: 3 was taken away after "remove 2" had timed out; the next leader finished it.
  const members = [1, 2, 3].map(member);
  const account = new LossBudget({
    storeOf: (id) => member(id).store,
    configurations: () => [{ group: 'g', number: 1, firstSlot: 1, members, previous: [] }],
    possibleNextMembers: () => [[1, 3].map(member)],
    nowMs: () => 0,
    isUnlimited: false,
  });
  account.enable();
  expect([1, 2, 3].filter((id) => account.canLose(id))).toEqual([2]);
});
