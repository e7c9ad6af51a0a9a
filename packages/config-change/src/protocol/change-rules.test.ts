import type { Member, Membership } from '@rsl/core/protocol';
import { anyStore } from './change-rules.ts';
import { expect, test } from 'vitest';

import {
  type ChangeRule,
  applyEdit,
  matchesTarget,
  isRefusal,
  isEquivalentMembership,
  type MembersEdit,
} from './change-rules.ts';

const membersMax = 4;
const KiB = 1_024;

/** `1 2 3*`: members, an observer with a star; `2?`: of any store; `2@x`: elsewhere. */
function members(text: string): readonly Member[] {
  return text.split(' ').map((word) => {
    const [, id = '', open, place = id, star] = /^(\d+)(\?)?(?:@(\w+))?(\*)?$/.exec(word) ?? [];
    const store = open === undefined ? id.padStart(16, '0') : anyStore;
    const addresses = { tcp: `host-${place}` };
    return { id: Number(id), store, role: star === undefined ? 'voter' : 'observer', addresses };
  });
}

const current = (text: string): Membership => ({
  group: 'a1b2c3d4e5f60718',
  number: 7,
  firstSlot: 100,
  members: members(text),
  previous: members('9'),
  cookie: 'racks',
});

const at = (id: number, place: number | string = id) => ({
  id,
  addresses: { tcp: `host-${place}` },
});
const of = (id: number) => ({ ...at(id), role: 'observer' }) as const;

const allowed: readonly [now: string, edit: MembersEdit, next: string][] = [
  ['1 2 3', { add: [at(4)] }, '1 2 3 4?'],
  ['1 2 3', { add: [of(4)] }, '1 2 3 4?*'],
  ['2 3 4', { add: [at(1)] }, '1? 2 3 4'],
  ['1 2 3', { remove: [1] }, '2 3'],
  ['1', { remove: [1], add: [at(2)] }, '2?'],
  ['1 2 3', { remove: [1, 2, 3], add: [at(4), at(5), at(6)] }, '4? 5? 6?'],
  // Whoever is removed may come again in the same change, as somebody new.
  ['1 2 3', { remove: [3], add: [at(3, 'x')] }, '1 2 3?@x'],
  // A full configuration can exchange a member.
  ['1 2 3 4', { remove: [4], add: [at(5)] }, '1 2 3 5?'],
  ['1 2 3*', { promote: [3] }, '1 2 3'],
  ['1 2 3', { demote: [3] }, '1 2 3*'],
  ['1 2*', { promote: [2], demote: [1] }, '1* 2'],
  ['1 2 3', { move: [at(2, 'x')] }, '1 2@x 3'],
  ['1 2 3*', { renew: [1, 3] }, '1? 2 3?*'],
  ['1 2 3', { renew: [2], move: [at(2, 'x')] }, '1 2?@x 3'],
  ['1 2 3', { cookie: 'x'.repeat(8 * KiB) }, '1 2 3'],
  ['1 2 3', { cookie: '' }, '1 2 3'],
];

test.each(allowed)('%s, %o: %s', (now, edit, next) => {
  const wanted = applyEdit(current(now), edit, membersMax);
  if (isRefusal(wanted)) throw new Error(wanted.reason);
  expect(wanted.members).toEqual(members(next));
  expect(wanted.number).toBe(8);
  expect(wanted.cookie).toBe(edit.cookie ?? 'racks');
});

const refused: readonly [now: string, edit: MembersEdit, rule: ChangeRule][] = [
  ['1 2 3', { remove: [4] }, 'known-member'],
  ['1 2 3', { remove: [1, 1] }, 'known-member'],
  ['1 2 3', { promote: [4] }, 'known-member'],
  ['1 2 3', { demote: [4] }, 'known-member'],
  ['1 2 3', { move: [at(4)] }, 'known-member'],
  ['1 2 3', { renew: [4] }, 'known-member'],
  ['1 2 3', { remove: [2], renew: [2] }, 'known-member'],
  ['1 2 3', { add: [at(3)] }, 'new-id'],
  ['1 2', { add: [at(3), at(3)] }, 'new-id'],
  ['1 2 3', { add: [{ id: 4, addresses: {} }] }, 'has-address'],
  ['1 2 3', { move: [{ id: 3, addresses: {} }] }, 'has-address'],
  ['1 2*', { remove: [1] }, 'has-voter'],
  ['1', { remove: [1] }, 'has-voter'],
  ['1 2', { demote: [1, 2] }, 'has-voter'],
  ['1 2 3 4', { add: [at(5)] }, 'members-max'],
  ['1 2 3', { cookie: 'x'.repeat(8 * KiB + 1) }, 'cookie-size'],
  ['1 2 3', { cookie: 'ä'.repeat(4 * KiB + 1) }, 'cookie-size'],
  ['1 2 3', {}, 'is-change'],
  ['1 2 3', { promote: [1] }, 'is-change'],
  ['1 2 3', { move: [at(1)] }, 'is-change'],
  ['1 2 3', { cookie: 'racks' }, 'is-change'],
];

test.each(refused)('%s, %o: refused by %s', (now, edit, rule) => {
  expect(applyEdit(current(now), edit, membersMax)).toMatchObject({ rule });
});

const alike: readonly [of: string, wanted: string, is: boolean][] = [
  ['1 2 3', '1 2 3', true],
  ['1 2 3?', '1 2 3?', true],
  ['1 2 3', '1 2 3?', false],
  ['1 2 3', '1 2', false],
  ['1 2', '1 2 3', false],
  ['1 2 3', '1 2 4', false],
  ['1 2 3', '1 2 3*', false],
  ['1 2 3', '1 2 3@x', false],
];

test.each(alike)('%s is what was wanted as %s: %s', (now, wanted, is) => {
  expect(isEquivalentMembership(current(now), current(wanted))).toBe(is);
});

test('whoever was to come has come once another store is there than before', () => {
  const [before, wanted] = [current('1 2'), current('1 2?')];
  const [one, two] = members('1 2') as [Member, Member];
  const renewed = { ...before, members: [one, { ...two, store: 'f'.repeat(16) }] };
  expect(matchesTarget(renewed, wanted, before)).toBe(true);
  expect(matchesTarget(before, wanted, before)).toBe(false);
  expect(matchesTarget(renewed, current('1? 2?'), before)).toBe(false);
  expect(matchesTarget(current('1 2 3'), current('1 2 3?'), before)).toBe(true);
});

test('another store is not the member that was wanted', () => {
  const [one, two] = members('1 2') as [Member, Member];
  const isOther = { ...current('1'), members: [one, { ...two, store: 'f'.repeat(16) }] };
  expect(isEquivalentMembership(current('1 2'), isOther)).toBe(false);
});
