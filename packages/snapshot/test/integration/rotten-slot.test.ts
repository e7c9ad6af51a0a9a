/** Tests that damage to a slot that a snapshot covers does not keep a replica from starting. */
import type { LogStore } from '@rsl/core/protocol';
import { type MemoryDisk, memoryLog } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';
import { Group, mode } from '../group.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

test.each([false, true])(
  'starts without loading the later slots; worker: %s',
  async (useWorker) => {
    mode.useWorker = useWorker;
    group = await new Group().createGroup();
    await group.proposeCommands(3);
    await group.waitForConvergence();
    const { id } = await group.follower();
    const { meta } = await group.snapshotsOf(id).saveNow();
    await group.proposeCommands(140);
    await group.waitForConvergence();
    const { group: groupId } = meta.membership;
    await group.stop(id);
    const disk = group.disks.get(id) as MemoryDisk;
    expect(disk.damage(2)).toBe(true);
    const found: unknown[] = [];
    const open: ReturnType<typeof memoryLog>['open'] = async (context): Promise<LogStore> => {
      found.push(
        await context.findSnapshotSlot?.(groupId),
        await context.findSnapshotSlot?.('other'),
      );
      return memoryLog({ disk }).open(context);
    };
    group.overrides.set(id, { log: { open } });
    await group.start(id);
    expect(found).toEqual([meta.slot, 0]);
    await group.waitForConvergence();
  },
);
