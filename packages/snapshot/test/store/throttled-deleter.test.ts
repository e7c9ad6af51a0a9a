/** Tests that deleted snapshots are freed gradually, and never while they are still needed. */
import { linkSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type FileSystem, nodeFileSystem } from '../../src/store/file-system.ts';
import { resolveStoreOptions } from '../../src/store/store-options.ts';
import { descriptorOf, sampleBytes, sampleMeta } from '../sample-content.ts';
import { openStore, createTempDirectory } from '../store-fixture.ts';

/** With its header and footer, a file has between 7,000 and 8,000 bytes. */
const bytes = 3_000;
const oldest = sampleMeta(1, bytes);

/** Saves slots 1 to 3 to real files. `calls` records later directory fsyncs and truncations. */
async function setUp(deleteBytesPerSecondMax = 40_000) {
  const calls: string[] = [];
  const openFiles = new Set<string>();
  const files: FileSystem = {
    ...nodeFileSystem,
    syncDirectory: (directory) =>
      nodeFileSystem.syncDirectory(directory).then(() => void calls.push('sync')),
    async open(name, mode) {
      const file = await nodeFileSystem.open(name, mode);
      if (mode !== 'write') return file;
      const [truncate, close] = [file.truncate.bind(file), file.close.bind(file)];
      openFiles.add(name);
      file.close = () => close().then(() => void openFiles.delete(name));
      file.truncate = async (length) => {
        calls.push(`truncate ${(await file.length()) - length}`);
        await truncate(length);
      };
      return file;
    },
  };
  const store = await openStore(files, createTempDirectory(), { deleteBytesPerSecondMax });
  onTestFinished(() => store.close());
  for (const slot of [1, 2, 3]) {
    const writer = await store.create(descriptorOf(slot));
    await writer.write(sampleBytes(bytes));
    await writer.commit();
  }
  calls.length = 0;
  const waitForOpenFiles = (count: number) =>
    vi.waitFor(() => expect(openFiles.size).toBe(count), 10_000);
  return { calls, files, openFiles, waitForOpenFiles, store };
}

test.each([
  [120_000, ['sync', 'truncate 3000', 'truncate 3000']],
  [0, ['sync']],
])('frees %i bytes per second, after the unlink is durable: %j', async (rate, expected) => {
  const { calls, waitForOpenFiles, store } = await setUp(rate);
  await store.discardBefore(2);
  await waitForOpenFiles(0);
  expect(calls).toEqual(expected);
});

test('does not truncate a file whose unlink may not be durable', async () => {
  const { calls, files, waitForOpenFiles, store } = await setUp();
  files.syncDirectory = () => Promise.reject(Object.assign(new Error('EIO'), { code: 'EIO' }));
  await expect(store.discardBefore(2)).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  await waitForOpenFiles(0);
  expect(calls).toEqual([]);
});

test('does not truncate a file that has an open reader', async () => {
  const { waitForOpenFiles, store } = await setUp();
  const reader = await store.open(oldest);
  await store.discardBefore(2);
  await waitForOpenFiles(0);
  expect(await reader.read(0, bytes)).toEqual(sampleBytes(bytes));
});

test('does not truncate a file that is being opened', async () => {
  const { files, waitForOpenFiles, store } = await setUp();
  const open = files.open.bind(files);
  files.open = async (name, mode) => {
    const file = await open(name, mode);
    if (mode === 'read') await store.discardBefore(2).then(() => waitForOpenFiles(0));
    return file;
  };
  const reader = await store.open(oldest);
  expect(await reader.read(0, bytes)).toEqual(sampleBytes(bytes));
});

test('does not truncate a file that has another hard link', async () => {
  const { waitForOpenFiles, store } = await setUp();
  const backup = join(createTempDirectory(), 'backup');
  linkSync(store.locationOf(oldest), backup);
  const before = readFileSync(backup);
  await store.discardBefore(2);
  await waitForOpenFiles(0);
  expect(readFileSync(backup)).toEqual(before);
});

test('at any rate, holds at most one deleted file open, and none after close', async () => {
  const { openFiles, waitForOpenFiles, store } = await setUp(1);
  await store.discardBefore(3);
  await waitForOpenFiles(1);
  await store.close();
  expect(openFiles.size).toBe(0);
});

test.each([-1, 0.5, Infinity])('rejects a rate of %d', (deleteBytesPerSecondMax) => {
  expect(() => resolveStoreOptions('/data', { deleteBytesPerSecondMax })).toThrow(
    /an integer from 0/,
  );
});
