/** Which stored owners a member accepts as itself. */
import { expect, test } from 'vitest';
import type { Membership } from '../paxos/membership.ts';
import { createStateOwner, type OwnerFacts } from './state-owner.ts';

const listing = (store: string, group = 'id') =>
  ({ group, members: [{ id: 1, store }] }) as unknown as Membership;
const ownerWith = (facts: Partial<OwnerFacts>) =>
  createStateOwner({ group: 'g', self: 1, store: 'a', membership: undefined, ...facts });
const member = { membership: listing('a') };

test.each([
  ['has since joined its group', {}, member],
  ['got a new log ID after its first run', {}, { ...member, store: 'b' }],
  ['has been renewed', member, { store: 'b', membership: listing('b') }],
  ['keeps its log in memory', { store: undefined }, { store: undefined }],
])('a member that %s accepts its state', (_, before, after) => {
  expect(() => ownerWith(after).check(ownerWith(before).id, 'file')).not.toThrow();
});

test.each([
  ['another member', { ...member, self: 2, store: 'b' }, 'not to member 2'],
  ['another group', { ...member, group: 'h' }, 'not to member 1 of "h"'],
  ['a group of the same name', { store: 'b', membership: listing('b', 'other') }, 'another log'],
  ['a new log', { store: 'b' }, 'another log'],
])('%s refuses the state', (_, facts, message) => {
  expect(() => ownerWith(facts).check(ownerWith(member).id, 'file')).toThrow(message);
});

test('accepts an ID in the form that is stored', () => {
  expect(() => ownerWith({}).check('["g",1,"a"]', 'file')).not.toThrow();
});
