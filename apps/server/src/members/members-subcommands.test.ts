import type { GroupStatus } from '@rsl/config-change';
import { expect, test } from 'vitest';
import type { MembersState } from './members-admin.ts';
import { findMembersSubcommand } from './members-subcommands.ts';
import { formatMembersTable } from './members-table.ts';

const one = { id: 1, role: 'voter', store: '00000000000000aa' } as const;
const state: MembersState = {
  number: 3,
  firstSlot: 17,
  members: [
    {
      ...one,
      addresses: { tcp: '127.0.0.1:7401', client: '127.0.0.1:7501' },
      through: 90,
      silentMs: 0,
      lagSlots: 0,
    },
    {
      id: 12,
      role: 'non-member',
      store: '00000000000000bb',
      addresses: {},
      through: 0,
      silentMs: undefined,
      lagSlots: 90,
    },
  ],
  cookie: 'east',
  waitingFor: [1],
  change: { members: [1, 12], lagging: [] },
  changeWaitingFor: [{ id: 12, behindSlots: 90 }],
};

test.each([
  ['add 4=127.0.0.1:4,5=[::1]:5/[::1]:6', { add: [{ id: 4 }, { id: 5 }] }],
  ['remove 1,2', { remove: [1, 2] }],
  ['replace 1,2 4=127.0.0.1:4', { remove: [1, 2], add: [{ addresses: { tcp: '127.0.0.1:4' } }] }],
  ['promote 4', { promote: [4] }],
  ['demote 4', { demote: [4] }],
  ['renew 3', { renew: [3] }],
  ['cookie east', { cookie: 'east' }],
])('%s', (line, edit) => {
  const [name = '', ...words] = line.split(' ');
  expect(findMembersSubcommand(name)?.parse(words, undefined)).toMatchObject(edit);
});

test('a member that moves keeps the address for clients, unless that is said too', () => {
  const moved = (address: string, now: GroupStatus = state): unknown =>
    findMembersSubcommand('address')?.parse(['1', address], now);
  const tcp = '10.0.0.1:7401';
  expect(moved(tcp)).toEqual({ move: [{ id: 1, addresses: { tcp, client: '127.0.0.1:7501' } }] });
  expect(moved(`${tcp}/10.0.0.1:1`)).toEqual({
    move: [{ id: 1, addresses: { tcp, client: '10.0.0.1:1' } }],
  });
});

test.each([
  'remove 0',
  'remove 1,1',
  'remove 1,',
  'renew x',
  'add 4',
  'address 1 here',
  'remove 65536',
])('%s is refused', (line) => {
  const [name = '', ...words] = line.split(' ');
  expect(() => findMembersSubcommand(name)?.parse(words, undefined)).toThrow(/' is not ID/);
});

test('the members, as people read them', () => {
  expect(formatMembersTable(state).split('\n')).toEqual([
    'configuration 3, from slot 17 on',
    'id  role      address         slots behind  silent for   store',
    '1   voter     127.0.0.1:7401  0             0.0 s        00000000000000aa',
    '12  non-member                90            never heard  00000000000000bb',
    'cookie: "east"',
    'changes to: 1, 12',
    'the change waits for: 12',
    'still to learn what was before: 1',
  ]);
});
