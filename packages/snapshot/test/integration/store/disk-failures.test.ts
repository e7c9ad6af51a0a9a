/** Tests the file store when a system call fails, or the process dies between two calls. */
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { descriptorOf, sampleBytes, sampleMeta } from '../../sample-content.ts';
import type { OpenFile } from '../../../src/store/file-system.ts';
import { FakeFileSystem } from '../../fake-file-system.ts';
import { openStore } from '../../store-fixture.ts';

const MiB = 1024 * 1024;
const options = { chunkBytes: 512 };

const systemError = (code: string): Error => Object.assign(new Error(code), { code });

/** Makes the next call of this method fail. */
function failOnce(fileSystem: FakeFileSystem, call: 'list' | 'syncDirectory', code: string): void {
  const original = fileSystem[call];
  fileSystem[call] = async () => {
    fileSystem[call] = original as never;
    throw systemError(code);
  };
}

/** Makes `call` fail on every file that is opened before `restore` is called. */
function failFiles(fileSystem: FakeFileSystem, call: 'sync' | 'write', code: string) {
  const original = fileSystem.open;
  const closed: string[] = [];
  fileSystem.open = async (file, mode) => {
    const opened = await original(file, mode);
    const failing = { [call]: () => Promise.reject(systemError(code)) } as Partial<OpenFile>;
    const close = async (): Promise<void> => void closed.push(file);
    return { ...opened, ...failing, close };
  };
  const restore = (): void => void (fileSystem.open = original);
  return { closed, restore };
}

test('a copy can start after a transient failure to list the directory', async () => {
  const fileSystem = new FakeFileSystem();
  const store = await openStore(fileSystem, '/data', options);
  failOnce(fileSystem, 'list', 'EMFILE');
  await expect(store.copy(sampleMeta(7, 900))).rejects.toMatchObject({
    code: 'RSL_STORAGE_FAILED',
  });
  const writer = await store.copy(sampleMeta(7, 900));
  await writer.write(sampleBytes(900));
  expect(await writer.commit()).toMatchObject({ slot: 7 });
  await store.close();
});

test('a failed commit frees its file, unless that has replaced a snapshot (S6)', async () => {
  const fileSystem = new FakeFileSystem();
  const store = await openStore(fileSystem, '/data', options);
  const save = async () => {
    const writer = await store.create(descriptorOf(7));
    await writer.write(sampleBytes(900));
    return writer.commit();
  };
  failOnce(fileSystem, 'syncDirectory', 'EMFILE');
  await expect(save()).rejects.toThrow('EMFILE');
  expect(await fileSystem.list('/data')).toEqual([]);
  await save();
  failOnce(fileSystem, 'syncDirectory', 'EMFILE');
  await expect(save()).rejects.toThrow('EMFILE');
  expect(await fileSystem.list('/data')).toHaveLength(1);
});

test('a snapshot that is listed at startup survives a later power loss (S6)', async () => {
  const fileSystem = new FakeFileSystem();
  const store = await openStore(fileSystem, '/data', options);
  const writer = await store.create(descriptorOf(7));
  await writer.write(sampleBytes(900));
  // As if the process had died after the rename, before the directory fsync.
  failOnce(fileSystem, 'syncDirectory', 'EIO');
  fileSystem.remove = () => Promise.reject(systemError('EIO'));
  await expect(writer.commit()).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  await store.close();

  const reopened = await openStore(fileSystem, '/data', options);
  expect(await reopened.list()).toMatchObject([{ slot: 7 }]);
  // The log may be truncated up to this snapshot from here on, so it must be durable.
  const [crash] = fileSystem.crashImages('open', () => 0);
  const recovered = await openStore(new FakeFileSystem(crash?.files), '/data', options);
  expect(await recovered.list()).toMatchObject([{ slot: 7 }]);
});

test('does not resume a copy whose final fsync failed (S4)', async () => {
  const fileSystem = new FakeFileSystem();
  const store = await openStore(fileSystem, '/data', options);
  const { restore } = failFiles(fileSystem, 'sync', 'EIO');
  const writer = await store.copy(sampleMeta(7, 2_000));
  await writer.write(sampleBytes(2_000));
  await expect(writer.commit()).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  await writer.suspend();
  restore();
  expect(await store.copy(sampleMeta(7, 2_000))).toMatchObject({ bytes: 0 });
  await store.close();
});

/** The first fsync fails after one event loop turn. Later ones succeed, as on Linux. */
function createWithFailingSync(): FakeFileSystem {
  const fileSystem = new FakeFileSystem();
  const { open } = fileSystem;
  let syncs = 0;
  fileSystem.open = async (file, mode) => {
    const opened = await open(file, mode);
    const fail = (): Promise<void> => setImmediate().then(() => Promise.reject(systemError('EIO')));
    return { ...opened, sync: () => ((syncs += 1) === 1 ? fail() : opened.sync()) };
  };
  return fileSystem;
}

test.each([3, 5])('a failed background fsync fails a save of %i MiB (S4)', async (n) => {
  const store = await openStore(createWithFailingSync(), '/data');
  const writer = await store.create(descriptorOf(7));
  const saved = writer.write(sampleBytes(n * MiB)).then(() => writer.commit());
  await expect(saved).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  expect(await store.list()).toEqual([]);
  await store.close();
});

test('does not resume a copy that was suspended during a failing fsync (S4)', async () => {
  const store = await openStore(createWithFailingSync(), '/data');
  const meta = sampleMeta(7, 9 * MiB);
  const writer = await store.copy(meta);
  await writer.write(sampleBytes(meta.bytes));
  await writer.suspend();
  expect(await store.copy(meta)).toMatchObject({ bytes: 0 });
  await store.close();
});

test('a copy reports a failed fsync with its next batch, not its next fsync (S4)', async () => {
  const store = await openStore(createWithFailingSync(), '/data');
  const writer = await store.copy(sampleMeta(7, 20 * MiB));
  await writer.write(sampleBytes(10 * MiB));
  await setImmediate();
  await expect(writer.write(sampleBytes(MiB))).rejects.toMatchObject({
    code: 'RSL_STORAGE_FAILED',
  });
  await store.close();
});

test('discard deletes all older snapshots even if the directory fsync fails', async () => {
  const fileSystem = new FakeFileSystem();
  const store = await openStore(fileSystem, '/data', options);
  for (const slot of [1, 2, 3]) await (await store.create(descriptorOf(slot))).commit();
  const { syncDirectory } = fileSystem;
  fileSystem.syncDirectory = () => Promise.reject(systemError('EIO'));
  await expect(store.discardBefore(3)).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  fileSystem.syncDirectory = syncDirectory;
  await store.close();
  const reopened = await openStore(fileSystem, '/data', options);
  expect((await reopened.list()).map(({ slot }) => slot)).toEqual([3]);
  await reopened.close();
});

test('a failed create leaves no open file and no draft', async () => {
  const fileSystem = new FakeFileSystem();
  const store = await openStore(fileSystem, '/data', options);
  const { closed, restore } = failFiles(fileSystem, 'write', 'ENOSPC');
  await expect(store.create(descriptorOf(7))).rejects.toMatchObject({ code: 'RSL_STORAGE_FULL' });
  restore();
  expect(closed).toEqual(['/data/draft-1']);
  expect(await fileSystem.list('/data')).toEqual([]);
  await store.close();
});

/** The first fsync fails. As on Linux, the lost pages stay readable, but no fsync writes them. */
function createWithLossySync() {
  const fileSystem = new FakeFileSystem();
  const { open } = fileSystem;
  const pageBytes = 4_096;
  const [dirty, lost] = [new Set<number>(), new Set<number>()];
  let syncs = 0;
  fileSystem.open = async (file, mode) => {
    const opened = await open(file, mode);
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
      if (syncs === 1) throw systemError('EIO');
    };
    return { ...opened, write, sync };
  };
  return { fileSystem, lost };
}

test('resuming the copy of a killed process rewrites what its last fsync lost (S4)', async () => {
  const { lost, fileSystem } = createWithLossySync();
  const meta = sampleMeta(7, 10 * MiB);
  const content = sampleBytes(meta.bytes);
  const killed = await (await openStore(fileSystem, '/data')).copy(meta);
  await killed.write(content.subarray(0, 9 * MiB));
  await setImmediate();
  expect(lost.size).toBeGreaterThan(2_000);

  const store = await openStore(fileSystem, '/data');
  const writer = await store.copy(meta);
  expect(writer.bytes).toBe(9 * MiB);
  await writer.write(content.subarray(writer.bytes));
  await writer.commit();
  expect(lost.size).toBe(0);
  await store.close();
});
