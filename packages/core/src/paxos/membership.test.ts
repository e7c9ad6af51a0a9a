/** Tests member lookup and roles. */
import { expect, test } from 'vitest';
import { memberOf, emptyMembership, votersOf } from './membership.ts';
import { group, member, storeOf } from '../../test/paxos/fixture.ts';

test('finds a member only if both its ID and its store match', () => {
  // A wiped store that reuses a replica ID is not the same member (S2).
  expect(memberOf(group(3), 2, storeOf(2))).toEqual(member(2));
  expect(memberOf(group(3), 2, storeOf(3))).toBeUndefined();
  expect(memberOf(group(3), 4, storeOf(4))).toBeUndefined();
});

test('does not count observers as voters', () => {
  const members = [member(1), member(2, 'observer'), member(3)];
  expect(votersOf(group(3, { members })).map((m) => m.id)).toEqual([1, 3]);
  expect(votersOf(emptyMembership)).toEqual([]);
});
