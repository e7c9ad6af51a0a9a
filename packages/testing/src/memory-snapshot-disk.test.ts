/** Tests of crashes and corruption on the in-memory snapshot disk. */
import { expect, test } from 'vitest';
import { defaultLimits, RslError, silentLogger } from '@rsl/core';
import type { OpenContext, SnapshotStore, SnapshotWriter } from '@rsl/core/protocol';
import { MemorySnapshotDisk } from './memory-snapshot-disk.ts';
import { memorySnapshots, type IoDelay } from './memory-snapshot-store.ts';
import { SeededRandom } from './seeded-random.ts';
import { ProcessClock, SimWorld } from '../../simulator/src/system/world.ts';

const membership = {
  group: 'feedfacefeedface',
  number: 1,
  firstSlot: 1,
  members: [],
  previous: [],
};
const descriptorOf = (slot: number) => ({ slot, membership, layout: 1 });
const context: OpenContext = {
  group: 'group',
  self: 1,
  limits: defaultLimits,
  clock: new ProcessClock(new SimWorld()),
  random: new SeededRandom(1),
  logger: silentLogger,
};
const openOn = (disk: MemorySnapshotDisk, ioDelay?: IoDelay): Promise<SnapshotStore> =>
  memorySnapshots(disk, ioDelay).open(context);

/** Writes a snapshot's content without committing it. */
async function writeUncommitted(store: SnapshotStore, slot: number): Promise<SnapshotWriter> {
  const writer = await store.create(descriptorOf(slot));
  await writer.write(Buffer.alloc(2_000, `${slot} `));
  return writer;
}

const slotsOf = async (store: SnapshotStore): Promise<number[]> =>
  (await store.list()).map(({ slot }) => slot);

for (const [randomValue, expectedSlots] of [
  [0, [1]],
  [1, [2, 1]],
] as const) {
  test(`a crash during commit is atomic: leaves slots ${expectedSlots.join()}`, async () => {
    const disk = new MemorySnapshotDisk();
    await (await writeUncommitted(await openOn(disk), 1)).commit();
    let isDead = false;
    const store = await openOn(disk, () => (isDead ? new Promise(() => {}) : Promise.resolve()));
    const writer = await writeUncommitted(store, 2);
    isDead = true;
    void writer.commit();
    disk.crash(() => randomValue);
    const reopened = await openOn(disk);
    expect(await slotsOf(reopened)).toEqual(expectedSlots);
    for (const meta of await reopened.list()) await (await reopened.open(meta)).verify();
  });
}

test('a snapshot whose commit failed may appear after reopening', async () => {
  const disk = new MemorySnapshotDisk();
  const store = await openOn(disk);
  const writer = await writeUncommitted(store, 1);
  disk.failure = new RslError('RSL_STORAGE_FAILED', 'injected failure');
  disk.commitsDespiteFailure = true;
  await expect(writer.commit()).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  await writer.abort();
  disk.failure = undefined;
  expect(await slotsOf(store)).toEqual([]);
  expect(await slotsOf(await openOn(disk))).toEqual([1]);
});

test('a copy resumes from the prefix that survived a crash', async () => {
  const source = await openOn(new MemorySnapshotDisk());
  const meta = await (await writeUncommitted(source, 1)).commit();
  const disk = new MemorySnapshotDisk();
  const copy = await (await openOn(disk)).copy(meta);
  await copy.write(Buffer.alloc(1_000, '1 '));
  disk.crash((limit) => (limit === 3 ? 1 : 300));
  expect((await (await openOn(disk)).copy(meta)).bytes).toBe(300);
});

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
  disk.repair(1);
  await reader.verify();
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
  disk.put({ meta, bytes });
  const reader = await (await openOn(disk)).open(meta);
  (await reader.read(0, 2)).fill(0);
  disk.damage(1, 0);
  expect([...bytes]).toEqual([1, 2]);
});
