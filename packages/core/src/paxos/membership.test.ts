/** Tests member lookup and roles. */
import { expect, test } from 'vitest';
import {
  emptyMembership,
  mayPeersReplaceState,
  memberOf,
  membershipAfterStop,
  noGroup,
  sameInitialState,
  votersOf,
} from './membership.ts';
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

test('initial states are the same if their slots and digests are, wherever they came from', () => {
  const state = { slot: 5, digest: 'a' };
  expect(sameInitialState(state, { ...state, from: noGroup })).toBe(true);
  expect(sameInitialState(undefined, undefined)).toBe(true);
  for (const other of [{ ...state, slot: 6 }, { ...state, digest: 'b' }, undefined])
    expect(sameInitialState(state, other)).toBe(false);
});

test.each([
  { who: 'an initial member', size: 3, number: 1, id: 1, may: false },
  { who: 'a member of a later configuration', size: 3, number: 2, id: 1, may: true },
  { who: 'the only member', size: 1, number: 2, id: 1, may: false },
  { who: 'a non-member', size: 3, number: 1, id: 4, may: true },
])('whether peers may replace the state of $who is $may', ({ id, may, number, size }) => {
  expect(mayPeersReplaceState(group(size, { number }), storeOf(id))).toBe(may);
});

test('the next configuration keeps the group and its initial state, but not the cookie', () => {
  const members = [member(2), member(4)];
  const plain = group(3, { number: 2 });
  const next = { group: plain.group, number: 3, firstSlot: 10, members, previous: plain.members };
  expect(membershipAfterStop({ ...plain, cookie: 'old' }, 9, { members })).toStrictEqual(next);
  const initialState = { slot: 5, digest: 'a' };
  expect(
    membershipAfterStop({ ...plain, initialState }, 9, { members, cookie: 'new' }),
  ).toStrictEqual({ ...next, initialState, cookie: 'new' });
});
