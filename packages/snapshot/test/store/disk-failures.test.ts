import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { descriptorOf, sampleBytes, sampleMeta } from '../sample-content.ts';
import type { OpenFile } from '../../src/store/file-system.ts';
import { FakeFileSystem } from '../fake-file-system.ts';
import { openStore } from '../store-fixture.ts';

// Single calls that fail, and the process that ends between two of them.

const MiB = 1024 * 1024;
const options = { chunkBytes: 512 };

const failure = (code: string): Error => Object.assign(new Error(code), { code });

/** The next call of this name fails. */
function failOnce(medium: FakeFileSystem, call: 'list' | 'syncDirectory', code: string): void {
  const was = medium[call];
  medium[call] = async () => {
    medium[call] = was as never;
    throw failure(code);
  };
}

/** Of every file that is opened from now on, until the returned function is called. */
function failFiles(medium: FakeFileSystem, call: 'sync' | 'write', code: string) {
  const was = medium.open;
  const closed: string[] = [];
  medium.open = async (file, how) => {
    const opened = await was(file, how);
    const failing = { [call]: () => Promise.reject(failure(code)) } as Partial<OpenFile>;
    const close = async (): Promise<void> => void closed.push(file);
    return { ...opened, ...failing, close };
  };
  const mend = (): void => void (medium.open = was);
  return { closed, mend };
}

test('a copy can be begun when the directory can be read again', async () => {
  const medium = new FakeFileSystem();
  const store = await openStore(medium, '/data', options);
  failOnce(medium, 'list', 'EMFILE');
  await expect(store.copy(sampleMeta(7, 900))).rejects.toMatchObject({
    code: 'RSL_STORAGE_FAILED',
  });
  const writer = await store.copy(sampleMeta(7, 900));
  await writer.write(sampleBytes(900));
  expect(await writer.commit()).toMatchObject({ slot: 7 });
  await store.close();
});

test('a snapshot that a start finds is there after a crash of the machine (S6)', async () => {
  const medium = new FakeFileSystem();
  const store = await openStore(medium, '/data', options);
  const writer = await store.create(descriptorOf(7));
  await writer.write(sampleBytes(900));
  // As if the process had ended behind the rename: nobody made the name durable.
  failOnce(medium, 'syncDirectory', 'EIO');
  await expect(writer.commit()).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  await store.close();

  const again = await openStore(medium, '/data', options);
  expect(await again.list()).toMatchObject([{ slot: 7 }]);
  // The log is cut behind it now.
  const [crash] = medium.crashImages('found', () => 0);
  const found = await openStore(new FakeFileSystem(crash?.files), '/data', options);
  expect(await found.list()).toMatchObject([{ slot: 7 }]);
});

test('what a failed sync may have lost of a copy is not gone on with (S4)', async () => {
  const medium = new FakeFileSystem();
  const store = await openStore(medium, '/data', options);
  const { mend } = failFiles(medium, 'sync', 'EIO');
  const writer = await store.copy(sampleMeta(7, 2_000));
  await writer.write(sampleBytes(2_000));
  await expect(writer.commit()).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  await writer.suspend();
  mend();
  expect(await store.copy(sampleMeta(7, 2_000))).toMatchObject({ bytes: 0 });
  await store.close();
});

/** Its first sync fails, once nothing else is left to do; later ones succeed, as on Linux. */
function failingLate(): FakeFileSystem {
  const medium = new FakeFileSystem();
  const { open } = medium;
  let syncs = 0;
  medium.open = async (file, how) => {
    const opened = await open(file, how);
    const fail = (): Promise<void> => setImmediate().then(() => Promise.reject(failure('EIO')));
    return { ...opened, sync: () => ((syncs += 1) === 1 ? fail() : opened.sync()) };
  };
  return medium;
}

test.each([3, 5])('a sync that fails while more of %i MiB is written fails it (S4)', async (n) => {
  const store = await openStore(failingLate(), '/data');
  const writer = await store.create(descriptorOf(7));
  const saved = writer.write(sampleBytes(n * MiB)).then(() => writer.commit());
  await expect(saved).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  expect(await store.list()).toEqual([]);
  await store.close();
});

test('a copy that is left while a sync fails is not gone on with (S4)', async () => {
  const store = await openStore(failingLate(), '/data');
  const meta = sampleMeta(7, 9 * MiB);
  const writer = await store.copy(meta);
  await writer.write(sampleBytes(meta.bytes));
  await writer.suspend();
  expect(await store.copy(meta)).toMatchObject({ bytes: 0 });
  await store.close();
});

test('a copy hears of a failed sync with its next run, not a step later (S4)', async () => {
  const store = await openStore(failingLate(), '/data');
  const writer = await store.copy(sampleMeta(7, 20 * MiB));
  await writer.write(sampleBytes(10 * MiB));
  await setImmediate();
  await expect(writer.write(sampleBytes(MiB))).rejects.toMatchObject({
    code: 'RSL_STORAGE_FAILED',
  });
  await store.close();
});

test('a directory that cannot be synced leaves no discarded snapshot behind', async () => {
  const medium = new FakeFileSystem();
  const store = await openStore(medium, '/data', options);
  for (const slot of [1, 2, 3]) await (await store.create(descriptorOf(slot))).commit();
  const { syncDirectory } = medium;
  medium.syncDirectory = () => Promise.reject(failure('EIO'));
  await expect(store.discard(3)).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  medium.syncDirectory = syncDirectory;
  await store.close();
  const again = await openStore(medium, '/data', options);
  expect((await again.list()).map(({ slot }) => slot)).toEqual([3]);
  await again.close();
});

test('a snapshot that cannot be begun leaves no open file, and no draft', async () => {
  const medium = new FakeFileSystem();
  const store = await openStore(medium, '/data', options);
  const { closed, mend } = failFiles(medium, 'write', 'ENOSPC');
  await expect(store.create(descriptorOf(7))).rejects.toMatchObject({ code: 'RSL_STORAGE_FULL' });
  mend();
  expect(closed).toEqual(['/data/draft-1']);
  expect(await medium.list('/data')).toEqual([]);
  await store.close();
});

/** Its first sync fails. As on Linux, what that lost is read as before, and no sync brings it. */
function losing() {
  const medium = new FakeFileSystem();
  const { open } = medium;
  const pageBytes = 4_096;
  const [dirty, lost] = [new Set<number>(), new Set<number>()];
  let syncs = 0;
  medium.open = async (file, how) => {
    const opened = await open(file, how);
    const write: OpenFile['write'] = (parts, position) => {
      const end = parts.reduce((sum, { length }) => sum + length, position);
      for (let page = Math.floor(position / pageBytes); page * pageBytes < end; page += 1) {
        dirty.add(page);
        lost.delete(page);
      }
      return opened.write(parts, position);
    };
    const sync = async (): Promise<void> => {
      syncs += 1;
      if (syncs === 1) for (const page of dirty) lost.add(page);
      dirty.clear();
      if (syncs === 1) throw failure('EIO');
    };
    return { ...opened, write, sync };
  };
  return { medium, lost };
}

test('the copy of a killed process is gone on with, whatever its last sync lost (S4)', async () => {
  const { lost, medium } = losing();
  const meta = sampleMeta(7, 10 * MiB);
  const content = sampleBytes(meta.bytes);
  const killed = await (await openStore(medium, '/data')).copy(meta);
  await killed.write(content.subarray(0, 9 * MiB));
  await setImmediate();
  expect(lost.size).toBeGreaterThan(2_000);

  const store = await openStore(medium, '/data');
  const writer = await store.copy(meta);
  expect(writer.bytes).toBe(9 * MiB);
  await writer.write(content.subarray(writer.bytes));
  await writer.commit();
  expect(lost.size).toBe(0);
  await store.close();
});
