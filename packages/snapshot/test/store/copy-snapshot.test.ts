/** Tests `copySnapshot`, which copies a snapshot into a backup directory. */
import { readFileSync, writeFileSync } from 'node:fs';
import { emptyMembership } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { copySnapshot } from '../../src/store/copy-snapshot.ts';
import { inspectSnapshots } from '../../src/inspect/inspect-snapshots.ts';
import { sampleBytes, sampleMeta } from '../sample-content.ts';
import { createTempDirectory } from '../store-fixture.ts';

const length = 2_500_000;
const readBytes = 300_000;
const meta = sampleMeta(7, length);
const content = sampleBytes(length);
const readAt = (offset: number): Uint8Array => content.slice(offset, offset + readBytes);

/** A source that records the offset of each read, and fails after `readsMax` reads. */
const createSource =
  (offsets: number[], readsMax = Infinity) =>
  async (offset: number) => {
    if (offsets.length === readsMax) throw new Error('the connection was closed');
    offsets.push(offset);
    return readAt(offset);
  };

const copyTo = (directory: string, read: (offset: number) => Promise<Uint8Array>) =>
  copySnapshot({ directory, group: 'kit', meta, read });

test('resumes an interrupted copy, and verifies the result', async () => {
  const directory = createTempDirectory();
  const offsets: number[] = [];
  await expect(copyTo(directory, createSource(offsets, 5))).rejects.toThrow('closed');
  expect(offsets).toEqual([0, 1, 2, 3, 4].map((n) => n * readBytes));
  const resumedOffsets: number[] = [];
  const progress: number[] = [];
  const { location } = await copySnapshot({
    directory,
    group: 'kit',
    meta,
    read: createSource(resumedOffsets),
    onBytes: (bytes) => progress.push(bytes),
  });
  // The complete chunks of the first attempt are reused.
  expect(resumedOffsets[0]).toBe(1024 * 1024);
  expect(progress.at(-1)).toBe(length);
  expect(location).toContain(directory);
  const report = await inspectSnapshots(directory, { verify: true });
  expect(report.damageCount).toBe(0);
  expect(report.snapshots.map((snapshot) => snapshot.meta?.digest)).toEqual([meta.digest]);
});

test('reads nothing if the directory already has the snapshot', async () => {
  const directory = createTempDirectory();
  const copy = await copyTo(directory, createSource([]));
  const offsets: number[] = [];
  expect(await copyTo(directory, createSource(offsets))).toEqual(copy);
  expect(offsets).toEqual([]);
});

test('rejects and deletes a copy that does not match the digest', async () => {
  const directory = createTempDirectory();
  const read = async (offset: number) => readAt(offset).fill(1);
  await expect(copyTo(directory, read)).rejects.toMatchObject({ code: 'RSL_SNAPSHOT_CORRUPT' });
  const offsets: number[] = [];
  await copyTo(directory, createSource(offsets));
  expect(offsets[0]).toBe(0);
});

test.each([
  ['no bytes', async () => new Uint8Array(0)],
  ['too many bytes', async () => new Uint8Array(length + 1)],
])('fails if a read returns %s', async (_, read) => {
  const copying = copyTo(createTempDirectory(), read);
  await expect(copying).rejects.toMatchObject({ code: 'RSL_FRAME_INVALID' });
});

test('rejects a snapshot of a group that was created again under the same name', async () => {
  // The new group has lower slots, so restoring the newest snapshot would restore the old group.
  const directory = createTempDirectory();
  await copyTo(directory, createSource([]));
  const later = sampleMeta(3, length);
  const foreign = { ...later, membership: { ...later.membership, group: '00000000000000aa' } };
  const copied = copySnapshot({ directory, group: 'kit', meta: foreign, read: createSource([]) });
  await expect(copied).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
});

test.each([0, 100_000])(
  'replaces a copy of the same slot that is damaged at byte %i',
  async (at) => {
    const directory = createTempDirectory();
    const { location } = await copyTo(directory, createSource([]));
    const intact = readFileSync(location);
    writeFileSync(location, Buffer.from(intact).fill(0xff, at, at + 8));
    await copyTo(directory, createSource([]));
    expect(readFileSync(location).equals(intact)).toBe(true);
  },
);

test('keeps an intact copy of the same slot that has another digest', async () => {
  const directory = createTempDirectory();
  const first = await copyTo(directory, createSource([]));
  const other = { directory, group: 'kit', meta: sampleMeta(7, 10), read: createSource([], 0) };
  expect(await copySnapshot(other)).toEqual(first);
});

test('rejects a directory whose restored snapshot would hide the copy from a restore', async () => {
  const directory = createTempDirectory();
  const restored = { ...meta, slot: 9, membership: emptyMembership };
  await copySnapshot({ directory, group: 'kit', meta: restored, read: createSource([]) });
  const older = { directory, group: 'kit', meta: sampleMeta(8, 10), read: createSource([]) };
  await expect(copySnapshot(older)).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
});
