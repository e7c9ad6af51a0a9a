/** Restores and recoveries work when they are repeated, and when a member or client missed them. */
import { lockLog } from '@rsl/log-file';
import { openSurvivorLog } from '@rsl/log-file/inspect';
import { restoreBackup } from '@rsl/node';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { replay } from '@rsl/snapshot/offline';
import { expect, test } from 'vitest';
import { dataDir, logDirectory, snapshotDirectory } from '../../../src/nodes/data-directory.ts';
import { mountPoint } from '../../../src/system/disk.ts';
import {
  addressesOf,
  counter,
  type OperatedGroup,
  three,
  withGroup,
} from '../../procedures/operated-group.ts';

const backup = `${mountPoint}/backup`;
const restore = () => restoreBackup({ backup, dataDir });

/** Copies the directory `backup` of host 1 to the other hosts. */
function distribute(group: OperatedGroup): void {
  const image = group.host(1).disk.takeImage(backup);
  for (const id of [2, 3]) group.host(id).disk.restoreImage(backup, image, 'copy');
}

async function backUp(group: OperatedGroup): Promise<void> {
  group.host(1).disk.erase(backup);
  await group.on(1, (node) => node.backup(backup));
  distribute(group);
}

/** Replaces the group with one that starts from the backup. Restores twice on each host. */
async function restoreGroup(group: OperatedGroup, ids: number[]): Promise<void> {
  group.wipe(...ids);
  for (const id of ids) expect(await group.run(id, restore)).toEqual(await group.run(id, restore));
  await group.create(ids);
}

/** The program of the backup guide. It can be made to end before it abandons the old log. */
async function recover({ isInterrupted = false } = {}): Promise<void> {
  const lock = await lockLog(logDirectory);
  try {
    const [newest] = (await inspectSnapshots(snapshotDirectory)).snapshots;
    const log = await openSurvivorLog(logDirectory, { snapshot: newest?.meta });
    await replay({
      stateMachine: counter.create(),
      log,
      snapshots: snapshotDirectory,
      async beforeClose(result) {
        const { initialState } = await result.writeInitialState({ group: log.name, to: backup });
        const { digest, slot } = initialState;
        if (!isInterrupted) lock.abandon({ slot, digest, where: backup });
      },
    });
  } finally {
    await lock.release();
  }
}

test('a restore can be repeated after an interruption at any point', () =>
  withGroup(async (group) => {
    await backUp(group);
    group.kill(...three);
    const host = group.host(1);
    for (let isDone = false, afterMs = 0; !isDone; afterMs += 0.5) {
      group.wipe(1);
      const tool = host.spawn();
      void tool.call(restore).then(() => (isDone = true));
      await group.pass(afterMs);
      tool.kill();
      await group.run(1, restore);
    }
    host.losePower();
    await group.create([1]);
    await group.expectServing([1]);
  }));

test('a restore replaces neither another state of the same slot, nor the data of a node', () =>
  withGroup(async (group) => {
    const restoreAt = () => restoreBackup({ backup, dataDir, slot: 1_000 });
    await backUp(group);
    const total = group.total;
    const older = group.host(1).disk.takeImage(backup);
    await group.expectServing(three);
    await backUp(group);
    group.wipe(2, 3);
    const { disk } = group.host(3);
    const newer = disk.takeImage(backup);
    disk.restoreImage(backup, older, 'copy');
    await group.run(3, restoreAt);
    disk.restoreImage(backup, newer, 'copy');
    await expect(group.run(3, restoreAt)).rejects.toThrow('is not empty');
    await expect(group.run(3, restore)).rejects.toThrow('is not empty');
    group.kill(1);
    await expect(group.run(1, restore)).rejects.toThrow('already contains');
    await group.create([3]);
    group.total = total;
    await group.expectServing([3]);
  }));

test('a client follows each restore, but not to a second group from the same backup', () =>
  withGroup(async (group) => {
    const [follower, absent] = [group.connect(8), group.connect(9)];
    for (const add of [follower, absent]) expect(await add()).toBe((group.total += 1));
    group.cutOff(9);
    for (let round = 0; round < 2; round += 1) {
      await backUp(group);
      await restoreGroup(group, three);
      await group.expectServing(three);
      expect(await follower()).toBe((group.total += 1));
    }
    group.heal();
    await expect(absent()).rejects.toThrow('create a new client');
    await restoreGroup(group, three);
    await expect(follower()).rejects.toThrow('create a new client');
  }));

test('a member that missed a restore joins the new group only without its old data', () =>
  withGroup(async (group) => {
    await backUp(group);
    const total = group.total;
    await group.expectServing(three);
    group.kill(3);
    await restoreGroup(group, [1, 2]);
    group.total = total;
    await group.start(3);
    const add = (timeoutMs: number) =>
      group.on(1, ({ members }) => members.add(addressesOf(3), { timeoutMs }));
    await expect(add(3_000)).rejects.toMatchObject({ code: 'RSL_CHANGE_UNFINISHED' });
    await expect(
      group.on(3, (node) => node.commands.add(undefined, { timeoutMs: 1_000 })),
    ).rejects.toMatchObject({ outcome: 'not-executed' });
    const { alarms } = await group.on(3, (node) => node.status());
    expect(alarms.map(({ kind }) => kind)).toContain('other-group');
    group.wipe(3);
    await group.start(3);
    await add(10_000);
    await group.expectMembers(three);
  }));

test('a group is recovered twice, each time with a program that is repeated', () =>
  withGroup(async (group) => {
    const add = group.connect(9);
    for (let round = 0; round < 2; round += 1) {
      expect(await add()).toBe((group.total += 1));
      await group.truncate(three);
      await group.expectServing(three);
      group.kill(...three);
      group.host(1).disk.erase(backup);
      await group.run(1, () => recover({ isInterrupted: true }));
      await group.run(1, recover);
      await expect(group.run(1, recover)).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
      await restoreGroup(group, [1]);
      // Member 2 returns with the old group's data, and must not take the new group back.
      await group.start(2);
      await group.pass(2_000);
      await group.expectServing([1]);
      group.wipe(2, 3);
      for (const id of [2, 3]) await group.start(id);
      await group.on(1, ({ members }) => members.add(addressesOf(2, 3)));
      await group.expectMembers(three);
    }
    expect(await add()).toBe(group.total + 1);
  }));
