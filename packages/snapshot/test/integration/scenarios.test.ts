/** Tests restart, log truncation and state transfer on complete replicas. */
import type { MemoryDisk } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';
import { Group, until } from '../group.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

const frequentSaves = { everySlots: 20, everyBytes: 0, retainSlots: 5, spareSnapshots: 0, keep: 2 };

test('a replica that restarts loads its snapshot and executes the slots after it', async () => {
  group = await new Group({ snapshots: { ...frequentSaves, retainSlots: 1_000 } }).createGroup();
  await group.proposeCommands(50);
  await group.waitForConvergence();
  const follower = await group.follower();
  const { id } = follower;
  await until('a snapshot is saved', () => group.snapshotsOf(id).list.length > 0);
  const slot = group.snapshotsOf(id).list[0]?.slot ?? 0;
  const through = follower.executedThrough;
  await group.stop(id);
  const restarted = await group.start(id);
  expect(slot).toBeGreaterThan(0);
  // Startup replays only the slots after the snapshot that the log records as decided.
  expect(restarted.status().counters['commands']).toBeLessThanOrEqual(through - slot);
  await group.waitForConvergence();
});

/** Drops the log's slots above `after`, as if a crash had lost the last writes. */
function loseLogTail(disk: MemoryDisk, after: number): void {
  disk.records = disk.records.filter((record) => !('slot' in record) || record.slot <= after);
  for (const slot of disk.values.keys()) if (slot > after) disk.values.delete(slot);
}

test('a log that ends before the snapshot is truncated, so that it has no gap', async () => {
  // The snapshot became durable before its last slots did. A later `decided-through` record must
  // not cover the missing slots, or the replica could not start once the snapshot is corrupt.
  group = await new Group({
    snapshots: { ...frequentSaves, retainSlots: 1_000, keep: 1 },
  }).createGroup();
  const { id } = await group.follower();
  await group.proposeCommands(50);
  await until('a snapshot is saved', () => group.snapshotsOf(id).list.length > 0);
  await group.waitForConvergence();
  await group.stop(id);
  const snapshotDisk = group.snapshotDisk(id);
  const disk = group.disks.get(id) as MemoryDisk;
  const [slot = 0] = snapshotDisk.intactSlots;
  loseLogTail(disk, slot - 5);
  await group.start(id);
  await group.proposeCommands(5);
  await until('the log records later slots as decided', () =>
    disk.records.some((record) => record.kind === 'decided-through' && record.slot > slot),
  );
  await group.stop(id);
  expect(disk.firstSlot).toBeGreaterThan(slot);
  for (const intactSlot of snapshotDisk.intactSlots) snapshotDisk.damage(intactSlot, 1);
  await group.start(id);
  await group.proposeCommands(5);
  await group.waitForConvergence();
});

test('the log and the number of snapshots stay bounded under continuous load', async () => {
  group = await new Group({ snapshots: frequentSaves }).createGroup();
  await group.proposeCommands(300);
  await until('all logs are truncated', () =>
    group.ids.every((id) => {
      const { executedThrough, firstSlot } = group.replica(id).status();
      return executedThrough - firstSlot < 4 * frequentSaves.everySlots;
    }),
  );
  await until('older snapshots are deleted', () => {
    return group.ids.every((id) => group.snapshotDisk(id).snapshots.size <= frequentSaves.keep);
  });
});

test('a replica fetches a snapshot if every peer has truncated its next slot', async () => {
  group = await new Group({ snapshots: frequentSaves }).createGroup();
  await group.proposeCommands(10);
  const { id } = await group.follower();
  const through = group.replica(id).executedThrough;
  await group.stop(id);
  await group.proposeCommands(200);
  await until('every peer has truncated the next slot', () =>
    [...group.replicas.values()].every((peer) => peer.status().firstSlot > through + 1),
  );
  await group.start(id);
  await group.waitForConvergence();
  // The engine learns of the install shortly after the state machine has loaded the snapshot.
  await until('the log is truncated', () => group.replica(id).status().firstSlot > through + 1);
  await group.proposeCommands(20);
  await group.waitForConvergence();
});

test('a replica restarts from a snapshot that it fetched', async () => {
  group = await new Group({ snapshots: frequentSaves }).createGroup();
  await group.proposeCommands(100);
  const { id } = await group.follower();
  await group.stop(id);
  await group.proposeCommands(150);
  await group.start(id);
  await group.waitForConvergence();
  // The fetched snapshot is loaded like any other, so the next start needs no peers.
  const { executedThrough } = group.replica(id).status();
  await group.stop(id);
  group.shouldDeliver = (from, to) => from !== id && to !== id;
  const isolated = await group.start(id);
  expect(isolated.executedThrough).toBeGreaterThanOrEqual(
    executedThrough - 2 * frequentSaves.everySlots,
  );
  group.shouldDeliver = () => true;
  await group.waitForConvergence();
});

test('session commands execute exactly once on a replica that fetches a snapshot', async () => {
  group = await new Group({ snapshots: frequentSaves }).createGroup();
  const { id } = await group.follower();
  await group.stop(id);
  await group.proposeCommands(150);
  const replica = await group.start(id);
  const session = await replica.openSession({ timeoutMs: 15_000 });
  const results = new Set<string>();
  for (let i = 0; i < 10; i += 1) {
    results.add(Buffer.from(await session.propose(new Uint8Array(4).fill(i))).toString());
  }
  expect(results.size).toBe(10);
  await session.close();
  await group.waitForConvergence();
});
