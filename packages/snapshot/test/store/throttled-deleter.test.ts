import { linkSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type FileSystem, nodeFileSystem } from '../../src/store/file-system.ts';
import { resolveStoreOptions } from '../../src/store/store-options.ts';
import { descriptorOf, sampleBytes, sampleMeta } from '../sample-content.ts';
import { openStore, createTempDirectory } from '../store-fixture.ts';

/** With its header a file has between 7,000 and 8,000. */
const bytes = 3_000;
const oldest = sampleMeta(1, bytes);

/** Snapshots of slots 1 to 3 in real files; `calls` has what is done to free them. */
async function staged(freeBytesPerSecondMax = 40_000) {
  const calls: string[] = [];
  const held = new Set<string>();
  const files: FileSystem = {
    ...nodeFileSystem,
    syncDirectory: (at) => nodeFileSystem.syncDirectory(at).then(() => void calls.push('sync')),
    async open(name, how) {
      const file = await nodeFileSystem.open(name, how);
      if (how !== 'write') return file;
      const [cut, close] = [file.truncate.bind(file), file.close.bind(file)];
      held.add(name);
      file.close = () => close().then(() => void held.delete(name));
      file.truncate = async (length) => {
        calls.push(`cut ${(await file.length()) - length}`);
        await cut(length);
      };
      return file;
    },
  };
  const store = await openStore(files, createTempDirectory(), { freeBytesPerSecondMax });
  onTestFinished(() => store.close());
  for (const slot of [1, 2, 3]) {
    const writer = await store.create(descriptorOf(slot));
    await writer.write(sampleBytes(bytes));
    await writer.commit();
  }
  calls.length = 0;
  const holds = (count: number) => vi.waitFor(() => expect(held.size).toBe(count), 10_000);
  return { calls, files, held, holds, store };
}

test.each([
  [120_000, ['sync', 'cut 3000', 'cut 3000']],
  [0, ['sync']],
])('%i bytes a second are freed once the name is durably gone: %j', async (pace, wanted) => {
  const { calls, holds, store } = await staged(pace);
  await store.discard(2);
  await holds(0);
  expect(calls).toEqual(wanted);
});

test('one whose name may come back stays whole', async () => {
  const { calls, files, holds, store } = await staged();
  files.syncDirectory = () => Promise.reject(Object.assign(new Error('EIO'), { code: 'EIO' }));
  await expect(store.discard(2)).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  await holds(0);
  expect(calls).toEqual([]);
});

test('one that is read stays whole', async () => {
  const { holds, store } = await staged();
  const reader = await store.open(oldest);
  await store.discard(2);
  await holds(0);
  expect(await reader.read(0, bytes)).toEqual(sampleBytes(bytes));
});

test('one that is just being opened stays whole', async () => {
  const { files, holds, store } = await staged();
  const open = files.open.bind(files);
  files.open = async (name, how) => {
    const file = await open(name, how);
    if (how === 'read') await store.discard(2).then(() => holds(0));
    return file;
  };
  const reader = await store.open(oldest);
  expect(await reader.read(0, bytes)).toEqual(sampleBytes(bytes));
});

test('one that has another name stays whole', async () => {
  const { holds, store } = await staged();
  const backup = join(createTempDirectory(), 'backup');
  linkSync(store.locationOf(oldest), backup);
  const before = readFileSync(backup);
  await store.discard(2);
  await holds(0);
  expect(readFileSync(backup)).toEqual(before);
});

test('however slow the pace, only one still takes room, and none after the end', async () => {
  const { held, holds, store } = await staged(1);
  await store.discard(3);
  await holds(1);
  await store.close();
  expect(held.size).toBe(0);
});

test.each([-1, 0.5, Infinity])('a pace of %d is refused', (freeBytesPerSecondMax) => {
  expect(() => resolveStoreOptions('/data', { freeBytesPerSecondMax })).toThrow(
    /an integer from 0/,
  );
});
