/** Tests that compression changes only how a snapshot is stored on disk. */
import { readdirSync, statSync, writeFileSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { inspectSnapshots } from '../../src/inspect/index.ts';
import { nodeFileSystem } from '../../src/store/file-system.ts';
import type { FileSnapshotsOptions } from '../../src/store/store-options.ts';
import { descriptorOf } from '../sample-content.ts';
import { openStore, createTempDirectory } from '../store-fixture.ts';

const content = Buffer.from('the same words again and again, '.repeat(40_000));
const deflate = { compression: 'deflate' } as const;

/** Saves `content` as the snapshot of slot 7, and returns its metadata and path. */
async function saveSnapshot(directory: string, options: FileSnapshotsOptions) {
  const store = await openStore(nodeFileSystem, directory, options);
  const writer = await store.create(descriptorOf(7));
  await writer.write(Uint8Array.from(content));
  const meta = await writer.commit();
  await store.close();
  return { meta, file: path.join(directory, readdirSync(directory).find(isSnapshot) as string) };
}

const isSnapshot = (name: string): boolean => name.endsWith('.snapshot');

test('a compressed snapshot takes less disk space, and has the same digest', async () => {
  const plain = await saveSnapshot(createTempDirectory(), {});
  const compressed = await saveSnapshot(createTempDirectory(), deflate);
  expect(compressed.meta).toEqual(plain.meta);
  expect(statSync(compressed.file).size).toBe(statSync(plain.file).size);
  expect(statSync(compressed.file).blocks).toBeLessThan(statSync(plain.file).blocks / 4);
});

test('a store reads snapshots that were written with the other setting', async () => {
  for (const [writeOptions, readOptions] of [
    [deflate, {}],
    [{}, deflate],
  ]) {
    const directory = createTempDirectory();
    const { meta } = await saveSnapshot(directory, writeOptions as FileSnapshotsOptions);
    const store = await openStore(nodeFileSystem, directory, readOptions);
    expect(await store.list()).toEqual([meta]);
    const reader = await store.open(meta);
    await reader.verify();
    expect(Buffer.from(await reader.read(300_000, 1_000))).toEqual(
      content.subarray(300_000, 301_000),
    );
    await reader.close();
    await store.close();
  }
});

test('both the store and inspection detect a corrupt compressed chunk', async () => {
  const directory = createTempDirectory();
  const { file, meta } = await saveSnapshot(directory, deflate);
  const bytes = readFileSync(file);
  bytes[4_096 + 100] = (bytes[4_096 + 100] as number) ^ 1;
  writeFileSync(file, bytes);
  const store = await openStore(nodeFileSystem, directory, deflate);
  const reader = await store.open(meta);
  await expect(reader.verify()).rejects.toMatchObject({ code: 'RSL_SNAPSHOT_CORRUPT' });
  await reader.close();
  await store.close();
  const { damage } = await inspectSnapshots(directory, { verify: true });
  expect(damage).toMatchObject([{ problem: 'chunk 0 fails its checksum' }]);
});
