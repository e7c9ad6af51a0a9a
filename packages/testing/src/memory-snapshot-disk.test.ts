/** Tests of corruption on the in-memory snapshot disk. */
import { expect, test } from 'vitest';
import { createOpenContext, type SnapshotStore, type SnapshotWriter } from '@rsl/core/protocol';
import { MemorySnapshotDisk } from './memory-snapshot-disk.ts';
import { memorySnapshots } from './memory-snapshot-store.ts';

const membership = {
  group: 'feedfacefeedface',
  number: 1,
  firstSlot: 1,
  members: [],
  previous: [],
};
const descriptorOf = (slot: number) => ({ slot, membership, layout: 1 });
const openOn = (disk: MemorySnapshotDisk): Promise<SnapshotStore> =>
  memorySnapshots(disk).open(createOpenContext({ group: 'group', self: 1 }));

/** Writes a snapshot's content without committing it. */
async function writeUncommitted(store: SnapshotStore, slot: number): Promise<SnapshotWriter> {
  const writer = await store.create(descriptorOf(slot));
  await writer.write(Buffer.alloc(2_000, `${slot} `));
  return writer;
}

test('corruption of an open snapshot fails only the reads that cover it', async () => {
  const disk = new MemorySnapshotDisk();
  const store = await openOn(disk);
  const meta = await (await writeUncommitted(store, 1)).commit();
  const reader = await store.open(meta);
  disk.damage(1, 8 * 1_500);
  expect((await reader.read(0, 1_000)).length).toBe(1_000);
  await expect(reader.read(1_100, 100)).resolves.toHaveLength(100);
  await expect(reader.read(1_100, 500)).rejects.toMatchObject({ code: 'RSL_SNAPSHOT_CORRUPT' });
  await expect(reader.verify()).rejects.toMatchObject({ code: 'RSL_SNAPSHOT_CORRUPT' });
});

test('a writer copies a Buffer', async () => {
  const store = await openOn(new MemorySnapshotDisk());
  const writer = await store.create(descriptorOf(1));
  const bytes = Buffer.from([1, 2]);
  await writer.write(bytes);
  bytes.fill(0);
  const reader = await store.open(await writer.commit());
  expect([...(await reader.read(0, 2))]).toEqual([1, 2]);
});

test('neither a reader nor corruption modifies a Buffer that was put on the disk', async () => {
  const disk = new MemorySnapshotDisk();
  const bytes = Buffer.from([1, 2]);
  const meta = { ...descriptorOf(1), bytes: 2, digest: 'unverified' };
  disk.snapshots.set(1, { meta, bytes });
  const reader = await (await openOn(disk)).open(meta);
  (await reader.read(0, 2)).fill(0);
  disk.damage(1, 0);
  expect([...bytes]).toEqual([1, 2]);
});
