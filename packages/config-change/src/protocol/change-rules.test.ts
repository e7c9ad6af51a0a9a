/** Tests for applying edits to a membership and for comparing memberships. */
import type { Member, Membership } from '@rsl/core';
import { expect, test } from 'vitest';
import type { MembersEdit } from '../api.ts';
import {
  placeholderStoreId,
  type ChangeRule,
  applyEdit,
  matchesTarget,
  isRefusal,
  isEquivalentMembership,
} from './change-rules.ts';

const membersMax = 4;
const KiB = 1_024;

/**
 * Parses a list such as `1 2? 3@x 4*`: `?` is `placeholderStoreId`, `@x` a host, and `*` an
 * observer.
 */
function parseMembers(text: string): readonly Member[] {
  return text.split(' ').map((token) => {
    const [, id = '', wildcard, host = id, star] = /^(\d+)(\?)?(?:@(\w+))?(\*)?$/.exec(token) ?? [];
    const store = wildcard === undefined ? id.padStart(16, '0') : placeholderStoreId;
    const addresses = { tcp: `host-${host}` };
    return { id: Number(id), store, role: star === undefined ? 'voter' : 'observer', addresses };
  });
}

const membership = (text: string): Membership => ({
  group: 'a1b2c3d4e5f60718',
  number: 7,
  firstSlot: 100,
  members: parseMembers(text),
  previous: parseMembers('9'),
  cookie: 'racks',
});

const newMember = (id: number, host: number | string = id) => ({
  id,
  addresses: { tcp: `host-${host}` },
});
const newObserver = (id: number) => ({ ...newMember(id), role: 'observer' }) as const;

const allowed: readonly [now: string, edit: MembersEdit, next: string][] = [
  ['1 2 3', { add: [newMember(4)] }, '1 2 3 4?'],
  ['1 2 3', { add: [newObserver(4)] }, '1 2 3 4?*'],
  ['2 3 4', { add: [newMember(1)] }, '1? 2 3 4'],
  ['1 2 3', { remove: [1] }, '2 3'],
  ['1', { remove: [1], add: [newMember(2)] }, '2?'],
  ['1 2 3', { remove: [1, 2, 3], add: [newMember(4), newMember(5), newMember(6)] }, '4? 5? 6?'],
  // One change can remove an ID and add it again as a new member.
  ['1 2 3', { remove: [3], add: [newMember(3, 'x')] }, '1 2 3?@x'],
  // A configuration at the size limit can still replace a member.
  ['1 2 3 4', { remove: [4], add: [newMember(5)] }, '1 2 3 5?'],
  ['1 2 3*', { promote: [3] }, '1 2 3'],
  ['1 2 3', { demote: [3] }, '1 2 3*'],
  ['1 2*', { promote: [2], demote: [1] }, '1* 2'],
  ['1 2 3', { move: [newMember(2, 'x')] }, '1 2@x 3'],
  ['1 2 3*', { renew: [1, 3] }, '1? 2 3?*'],
  ['1 2 3', { renew: [2], move: [newMember(2, 'x')] }, '1 2?@x 3'],
  ['1 2 3', { cookie: 'x'.repeat(8 * KiB) }, '1 2 3'],
  ['1 2 3', { cookie: '' }, '1 2 3'],
];

test.each(allowed)('members %s with edit %o become %s', (before, edit, next) => {
  const target = applyEdit(membership(before), edit, membersMax);
  if (isRefusal(target)) throw new Error(target.reason);
  expect(target.members).toEqual(parseMembers(next));
  expect(target.number).toBe(8);
  expect(target.cookie).toBe(edit.cookie ?? 'racks');
});

const refused: readonly [now: string, edit: MembersEdit, rule: ChangeRule][] = [
  ['1 2 3', { remove: [4] }, 'known-member'],
  ['1 2 3', { remove: [1, 1] }, 'known-member'],
  ['1 2 3', { promote: [4] }, 'known-member'],
  ['1 2 3', { demote: [4] }, 'known-member'],
  ['1 2 3', { move: [newMember(4)] }, 'known-member'],
  ['1 2 3', { renew: [4] }, 'known-member'],
  ['1 2 3', { remove: [2], renew: [2] }, 'known-member'],
  ['1 2 3', { add: [newMember(3)] }, 'new-id'],
  ['1 2', { add: [newMember(3), newMember(3)] }, 'new-id'],
  ['1 2 3', { add: [{ id: 4, addresses: {} }] }, 'has-address'],
  ['1 2 3', { move: [{ id: 3, addresses: {} }] }, 'has-address'],
  ['1 2*', { remove: [1] }, 'has-voter'],
  ['1', { remove: [1] }, 'has-voter'],
  ['1 2', { demote: [1, 2] }, 'has-voter'],
  ['1 2 3 4', { add: [newMember(5)] }, 'members-max'],
  ['1 2 3', { cookie: 'x'.repeat(8 * KiB + 1) }, 'cookie-size'],
  ['1 2 3', { cookie: 'ä'.repeat(4 * KiB + 1) }, 'cookie-size'],
  ['1 2 3', {}, 'is-change'],
  ['1 2 3', { promote: [1] }, 'is-change'],
  ['1 2 3', { move: [newMember(1)] }, 'is-change'],
  ['1 2 3', { cookie: 'racks' }, 'is-change'],
];

test.each(refused)('members %s with edit %o violate rule %s', (before, edit, rule) => {
  expect(applyEdit(membership(before), edit, membersMax)).toMatchObject({ rule });
});

const equivalences: readonly [a: string, b: string, expected: boolean][] = [
  ['1 2 3', '1 2 3', true],
  ['1 2 3?', '1 2 3?', true],
  ['1 2 3', '1 2 3?', false],
  ['1 2 3', '1 2', false],
  ['1 2', '1 2 3', false],
  ['1 2 3', '1 2 4', false],
  ['1 2 3', '1 2 3*', false],
  ['1 2 3', '1 2 3@x', false],
];

test.each(equivalences)('%s is equivalent to %s: %s', (a, b, expected) => {
  expect(isEquivalentMembership(membership(a), membership(b))).toBe(expected);
});

test('placeholderStoreId in the target matches only a store that was not a member before', () => {
  const [before, target] = [membership('1 2'), membership('1 2?')];
  const [first, second] = parseMembers('1 2') as [Member, Member];
  const renewed = { ...before, members: [first, { ...second, store: 'f'.repeat(16) }] };
  expect(matchesTarget(renewed, target, before)).toBe(true);
  expect(matchesTarget(before, target, before)).toBe(false);
  expect(matchesTarget(renewed, membership('1? 2?'), before)).toBe(false);
  expect(matchesTarget(membership('1 2 3'), membership('1 2 3?'), before)).toBe(true);
});

test('memberships that differ in a store are not equivalent', () => {
  const [first, second] = parseMembers('1 2') as [Member, Member];
  const renewed = { ...membership('1'), members: [first, { ...second, store: 'f'.repeat(16) }] };
  expect(isEquivalentMembership(membership('1 2'), renewed)).toBe(false);
});
