/** Tests parsing of membership changes and formatting of the members table. */
import { expect, test } from 'vitest';
import { membersSubcommands } from './members-subcommands.ts';
import { formatMembersTable, type MembersReport } from './members-table.ts';

const voter = { id: 1, role: 'voter', store: '00000000000000aa' } as const;
const state: MembersReport = {
  number: 3,
  initialSlot: 0,
  firstSlot: 17,
  settings: {
    protocolVersion: 1,
    applicationVersion: 1,
    payloadBytesMax: 1_048_576,
    memoryBytesMax: 2 ** 30,
  },
  alarms: [{ kind: 'clock-skew', member: 1, message: 'correct that clock' }],
  members: [
    {
      ...voter,
      addresses: { tcp: '127.0.0.1:7401', client: '127.0.0.1:7501' },
      through: 90,
      silentMs: 0,
      lagSlots: 0,
      applicationVersion: 2,
      needsRenewal: false,
    },
    {
      id: 12,
      role: 'non-member',
      store: '00000000000000bb',
      addresses: {},
      through: 0,
      silentMs: undefined,
      lagSlots: 90,
      applicationVersion: undefined,
      needsRenewal: false,
    },
  ],
  cookie: 'east',
  waitingFor: [1],
  change: { members: [1, 12], lagging: [] },
  changeBlockers: [{ id: 12, behindSlots: 90 }],
};

test.each([
  [
    'add 4=127.0.0.1:4,5=[::1]:5/[::1]:6',
    { add: { 4: { client: '127.0.0.1:4' }, 5: { client: '[::1]:6' } } },
  ],
  ['remove 1,2', { remove: [1, 2] }],
  ['replace 1,2 4=127.0.0.1:4', { remove: [1, 2], add: { 4: { tcp: '127.0.0.1:4' } } }],
  ['promote 4', { promote: [4] }],
  ['demote 4', { demote: [4] }],
  ['renew 3', { renew: [3] }],
  ['cookie east', { cookie: 'east' }],
])('parses %s', (line, edit) => {
  const [name = '', ...args] = line.split(' ');
  expect(membersSubcommands[name]?.parse(args, [])).toMatchObject(edit);
});

test('changing a peer address retains the client address unless a new one is specified', () => {
  const parseMove = (address: string): unknown =>
    membersSubcommands['address']?.parse(['1', address], state.members);
  const tcp = '10.0.0.1:7401';
  expect(parseMove(tcp)).toEqual({
    move: { 1: { tcp, client: '127.0.0.1:7501' } },
  });
  expect(parseMove(`${tcp}/10.0.0.1:1`)).toEqual({
    move: { 1: { tcp, client: '10.0.0.1:1' } },
  });
});

test('adding an RDMA address leaves clients at the TCP address', () => {
  const [tcp, rdma] = ['10.0.0.1:7401', '10.9.0.1:7401'];
  const current = [{ id: 1, addresses: { tcp, client: tcp } }];
  expect(membersSubcommands['address']?.parse(['1', `rdma:${rdma}`], current)).toEqual({
    move: { 1: { tcp, rdma, client: tcp } },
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
])('rejects %s', (line) => {
  const [name = '', ...args] = line.split(' ');
  expect(() => membersSubcommands[name]?.parse(args, [])).toThrow(/' is not ID/);
});

test('formats the members as an aligned table', () => {
  expect(formatMembersTable(state).split('\n')).toEqual([
    'configuration 3, from slot 17',
    'id  role        address         lag (slots)  last contact  version  store',
    '1   voter       127.0.0.1:7401  0            0.0 s         2        00000000000000aa',
    '12  non-member                  90           never         unknown  00000000000000bb',
    'cookie: "east"',
    'changing to: 1, 12',
    'change is waiting for: 12',
    'still catching up: 1',
    'the group runs application version 1',
    'alarm clock-skew: correct that clock',
  ]);
});
