import { expect, test } from 'vitest';
import { copySnapshot } from '../../src/store/copy-snapshot.ts';
import { inspectSnapshots } from '../../src/inspect/inspect-snapshots.ts';
import { sampleBytes, sampleMeta } from '../sample-content.ts';
import { createTempDirectory } from '../store-fixture.ts';

const length = 2_500_000;
const pieceBytes = 300_000;
const meta = sampleMeta(7, length);
const content = sampleBytes(length);
const pieceAt = (offset: number): Uint8Array => content.slice(offset, offset + pieceBytes);

/** What a replica gives, until it breaks off. */
const reading =
  (asked: number[], breaksAt = Infinity) =>
  async (offset: number) => {
    if (asked.length === breaksAt) throw new Error('the connection was closed');
    asked.push(offset);
    return pieceAt(offset);
  };

const copyTo = (directory: string, read: (offset: number) => Promise<Uint8Array>) =>
  copySnapshot({ directory, group: 'kit', meta, read });

test('a copy that broke off is gone on with, and is verified as a whole', async () => {
  const directory = createTempDirectory();
  const asked: number[] = [];
  await expect(copyTo(directory, reading(asked, 5))).rejects.toThrow('closed');
  expect(asked).toEqual([0, 1, 2, 3, 4].map((n) => n * pieceBytes));
  const again: number[] = [];
  const told: number[] = [];
  const where = await copySnapshot({
    directory,
    group: 'kit',
    meta,
    read: reading(again),
    onBytes: (bytes) => told.push(bytes),
  });
  // Whole chunks of what there was are kept.
  expect(again[0]).toBe(1024 * 1024);
  expect(told.at(-1)).toBe(length);
  expect(where).toContain(directory);
  const report = await inspectSnapshots(directory, { verify: true });
  expect(report.damageCount).toBe(0);
  expect(report.snapshots.map((found) => found.meta?.digest)).toEqual([meta.digest]);
});

test('what is there already is not read again', async () => {
  const directory = createTempDirectory();
  const where = await copyTo(directory, reading([]));
  const asked: number[] = [];
  expect(await copyTo(directory, reading(asked))).toBe(where);
  expect(asked).toEqual([]);
});

test('other bytes than those of the snapshot are found, and nothing of them stays', async () => {
  const directory = createTempDirectory();
  const read = async (offset: number) => pieceAt(offset).fill(1);
  await expect(copyTo(directory, read)).rejects.toMatchObject({ code: 'RSL_SNAPSHOT_CORRUPT' });
  const asked: number[] = [];
  await copyTo(directory, reading(asked));
  expect(asked[0]).toBe(0);
});

test.each([
  ['no bytes', async () => new Uint8Array(0)],
  ['more than there are', async () => new Uint8Array(length + 1)],
])('%s in the place of a piece end the copy', async (_, read) => {
  const wrong = copyTo(createTempDirectory(), read);
  await expect(wrong).rejects.toMatchObject({ code: 'RSL_FRAME_INVALID' });
});

test('snapshots of a group that was formed anew under the same name go elsewhere', async () => {
  // It has fewer slots: who restores the newest would get a state of the old group.
  const directory = createTempDirectory();
  await copyTo(directory, reading([]));
  const later = sampleMeta(3, length);
  const again = { ...later, membership: { ...later.membership, group: '00000000000000aa' } };
  const copied = copySnapshot({ directory, group: 'kit', meta: again, read: reading([]) });
  await expect(copied).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
});
