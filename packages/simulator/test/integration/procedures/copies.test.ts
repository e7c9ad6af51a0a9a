/** Neither a copy of a member's directory nor a restored backup takes the place of a member. */
import { restoreBackup } from '@rsl/node';
import { expect, test } from 'vitest';
import { dataDir } from '../../../src/nodes/data-directory.ts';
import {
  addressesOf,
  type OperatedGroup,
  three,
  withGroup,
} from '../../procedures/operated-group.ts';

/** The members 1, 2 and 3 on the hosts 4, 5 and 6. */
const elsewhere = Object.fromEntries(
  three.map((id) => [id, addressesOf(id + 3)[id + 3] as string]),
);

/** `revert` keeps the inode numbers, as a clone of the disk does. */
function copyDisk(group: OperatedGroup, id: number, method: 'copy' | 'revert'): void {
  group.kill(id);
  const image = group.host(id).disk.takeImage(dataDir);
  // All simulated disks number their files alike, so a first copy may get the original's numbers.
  for (const _ of [1, 2]) group.host(id + 3).disk.restoreImage(dataDir, image, method);
}

test.each([
  ['test addresses', elsewhere],
  ["the real members' addresses", { ...addressesOf(1, 2), 3: elsewhere[3] as string }],
])('a copy that is started with %s is refused', (_, members) =>
  withGroup(async (group) => {
    copyDisk(group, 3, 'copy');
    for (const _attempt of [1, 2])
      await expect(group.start(6, [], { id: 3, members })).rejects.toThrow('is a copy');
    await group.start(3);
    await group.expectMembers(three);
  }),
);

test.each([
  ['a clone of the disk', 'revert', elsewhere],
  ['a clone that lists only itself', 'revert', { 3: elsewhere[3] as string }],
  ['a copy that claims to have moved', 'copy', elsewhere],
] as const)('%s stays out of the real group, also after a restart', (_, method, members) =>
  withGroup(async (group) => {
    copyDisk(group, 3, method);
    for (const _attempt of [1, 2]) {
      const log = { segmentBytes: 64 * 1024, moved: method === 'copy' };
      await group.start(6, [], { id: 3, members, log });
      const order = group.on(6, (node) => node.commands.add(undefined, { timeoutMs: 3_000 }));
      await expect(order).rejects.toThrow();
      const status = await group.on(1, (node) => node.status());
      expect(status.members[2]).toMatchObject({ connected: false });
      // Clients and `rsl` dial the addresses in a node's status.
      const seen = await group.on(6, (node) => node.status().members);
      const reported = seen.flatMap(({ addresses }) => Object.values(addresses));
      expect(reported.filter((address) => !Object.values(members).includes(address))).toEqual([]);
      group.kill(6);
    }
    await group.start(3);
    await group.expectMembers(three);
  }),
);

test('clones of a majority stay away from the remaining real member after a restart', () =>
  withGroup(async (group) => {
    for (const id of [1, 2]) copyDisk(group, id, 'revert');
    const { configuration } = await group.on(3, (node) => node.status());
    for (const _attempt of [1, 2]) {
      for (const id of [1, 2]) await group.start(id + 3, [], { id, members: elsewhere });
      await group.pass(8_000);
      expect((await group.on(4, (node) => node.status())).leader).toBeDefined();
      const real = await group.on(3, (node) => node.status());
      expect(real.configuration).toBe(configuration);
      expect(real.members.map(({ connected }) => connected)).toEqual([false, false, true]);
      group.kill(4, 5);
    }
  }));

test('an empty member that joins clones stays away from the real members', () =>
  withGroup(async (group) => {
    for (const id of [1, 2]) copyDisk(group, id, 'revert');
    group.kill(3);
    for (const id of [1, 2]) await group.start(id);
    await group.start(6, [], { id: 3, members: elsewhere });
    await group.start(4, [], { id: 1, members: elsewhere });
    for (let seconds = 0; seconds < 6; seconds += 1) {
      await group.pass(1_000);
      const { members } = await group.on(2, (node) => node.status());
      expect(members[2]).toMatchObject({ connected: false, needsRenewal: false });
    }
    await group.start(5, [], { id: 2, members: elsewhere });
    await group.pass(10_000);
    const { members } = await group.on(6, (node) => node.status());
    expect(members.map(({ addresses }) => addresses.tcp)).toEqual(Object.values(elsewhere));
    expect((await group.on(2, (node) => node.status())).configuration).toBe(1);
  }));

test('a whole group moves to new hosts', () =>
  withGroup(async (group) => {
    group.kill(...three);
    for (const id of three) copyDisk(group, id, 'copy');
    const log = { segmentBytes: 64 * 1024, moved: true };
    for (const id of three) await group.start(id + 3, [], { id, members: elsewhere, log });
    await group.expectServing([4, 5, 6]);
    await group.pass(3_000);
    const { members } = await group.on(4, (node) => node.status());
    expect(members.map(({ addresses }) => addresses.tcp)).toEqual(Object.values(elsewhere));
  }));

test('a member finds its group although `members.move` has outdated its whole list', () =>
  withGroup(async (group) => {
    for (const id of three) {
      const { ip, network } = group.host(id);
      network.ipsByName.set(`node${id}.test`, ip);
      await group.on(1, (node) => node.members.move({ [id]: `node${id}.test:7000` }));
    }
    await group.expectServing(three);
    group.kill(3);
    await group.start(3, [], { members: addressesOf(3) });
    await group.pass(1_000);
    expect((await group.on(3, (node) => node.status())).leader).toBeDefined();
  }));

test('a member with a restored backup says so, and rejoins with an empty directory', () =>
  withGroup(async (group) => {
    const backup = `${dataDir}-backup`;
    await group.on(3, (node) => node.backup(backup));
    group.wipe(3);
    await group.run(3, () => restoreBackup({ backup, dataDir }));
    await group.start(3);
    await group.pass(3_000);
    const { alarms } = await group.on(3, (node) => node.status());
    expect(alarms.map(({ message }) => message).join()).toMatch(/restored backup.*empty data dir/);
    const { health } = await group.on(1, (node) => node.status());
    expect(health.message).toContain('has not joined the group');
    const renewal = group.on(1, (node) => node.members.renew(3, { timeoutMs: 2_000 }));
    await expect(renewal).rejects.toThrow('3 has not joined the group');
    group.wipe(3);
    await group.start(3);
    await group.pass(5_000);
    await group.expectMembers(three);
  }));
