/** Tests startup with a snapshot that is ahead of the log, which must not leave a gap. */
import type { SnapshotMeta } from '@rsl/core/protocol';
import { afterEach, expect, test } from 'vitest';
import { Group, until } from '../group.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

/** Disables automatic saves. */
const manualSaves = {
  everySlots: 0,
  everyBytes: 0,
  retainSlots: 1_000,
  queryIntervalMs: 20,
  offerWaitMs: 20,
};

/** Waits until the log records every executed slot as decided. */
async function waitForDecidedRecord(id: number): Promise<void> {
  const { executedThrough } = group.replica(id);
  await until(
    'the log records the executed slots as decided',
    () =>
      group.disks
        .get(id)
        ?.records.some(
          (record) => record.kind === 'decided-through' && record.slot >= executedThrough,
        ) === true,
  );
}

/**
 * Stops a follower and gives it a snapshot far ahead of its log, as if it had copied the snapshot
 * and crashed before truncating the log. It still has an older snapshot and its whole log.
 */
async function crashBeforeTruncation(): Promise<{
  id: number;
  older: SnapshotMeta;
  newerSlot: number;
}> {
  group = await new Group({ snapshots: manualSaves }).createGroup();
  await group.proposeCommands(10);
  await group.waitForConvergence();
  const { id } = await group.follower();
  const { meta: older } = await group.snapshotsOf(id).saveNow();
  await group.proposeCommands(10);
  await group.waitForConvergence();
  await waitForDecidedRecord(id);
  await group.stop(id);
  await group.proposeCommands(40);
  const { id: leader } = await group.leader();
  const { meta } = await group.snapshotsOf(leader).saveNow();
  const snapshot = group.snapshotDisk(leader).snapshots.get(meta.slot);
  if (snapshot !== undefined) group.snapshotDisk(id).snapshots.set(meta.slot, snapshot);
  return { id, older, newerSlot: meta.slot };
}

test('a replica truncates its log at startup if its snapshot is ahead of the log', async () => {
  const { id, newerSlot } = await crashBeforeTruncation();
  const truncations: number[] = [];
  const disk = group.disks.get(id);
  if (disk !== undefined) disk.onTruncate = (before) => void truncations.push(before);
  const replica = await group.start(id);
  expect(replica.executedThrough).toBe(newerSlot);
  expect(truncations).toEqual([newerSlot + 1]);
  await group.waitForConvergence();
});

test('a replica fetches a snapshot if the one ahead of its log is corrupted later', async () => {
  const { id, newerSlot } = await crashBeforeTruncation();
  await group.start(id);
  await group.proposeCommands(10);
  await group.waitForConvergence();
  await group.stop(id);
  group.snapshotDisk(id).damage(newerSlot, 5);
  const replica = await group.start(id);
  await group.waitForConvergence();
  await until('the replica is a follower', () => replica.status().state === 'follower');
  expect(replica.status().firstSlot).toBeGreaterThanOrEqual(newerSlot + 1);
});

test('a replica uses the older snapshot if the one ahead of its log is corrupt', async () => {
  const { id, older, newerSlot } = await crashBeforeTruncation();
  group.snapshotDisk(id).damage(newerSlot, 5);
  const replica = await group.start(id);
  expect(replica.executedThrough).toBeGreaterThanOrEqual(older.slot);
  expect(replica.status().firstSlot).toBe(1);
  await group.waitForConvergence();
});

test('a replica does not truncate at startup if its log continues past the snapshot', async () => {
  group = await new Group({ snapshots: manualSaves }).createGroup();
  await group.proposeCommands(10);
  const { id } = await group.follower();
  await group.snapshotsOf(id).saveNow();
  await group.proposeCommands(10);
  await group.waitForConvergence();
  await waitForDecidedRecord(id);
  await group.stop(id);
  const replica = await group.start(id);
  await group.waitForConvergence();
  expect(replica.status().firstSlot).toBe(1);
});
