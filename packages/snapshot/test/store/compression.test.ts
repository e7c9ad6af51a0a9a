// Compressed or not is a matter of the disk: nobody else sees a difference.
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

/** Saves the content as slot 7; the only file, and what its meta says. */
async function saved(directory: string, options: FileSnapshotsOptions) {
  const store = await openStore(nodeFileSystem, directory, options);
  const writer = await store.create(descriptorOf(7));
  await writer.write(Uint8Array.from(content));
  const meta = await writer.commit();
  await store.close();
  return { meta, file: path.join(directory, readdirSync(directory).find(isSnapshot) as string) };
}

const isSnapshot = (name: string): boolean => name.endsWith('.snapshot');

test('a compressed snapshot takes less room on the disk, and has the same digest', async () => {
  const plain = await saved(createTempDirectory(), {});
  const packed = await saved(createTempDirectory(), deflate);
  expect(packed.meta).toEqual(plain.meta);
  expect(statSync(packed.file).size).toBe(statSync(plain.file).size);
  expect(statSync(packed.file).blocks).toBeLessThan(statSync(plain.file).blocks / 4);
});

test('a store reads what another setting has written', async () => {
  for (const [before, now] of [
    [deflate, {}],
    [{}, deflate],
  ]) {
    const directory = createTempDirectory();
    const { meta } = await saved(directory, before as FileSnapshotsOptions);
    const store = await openStore(nodeFileSystem, directory, now);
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

test('rot in a compressed chunk is found, by the store and by inspection', async () => {
  const directory = createTempDirectory();
  const { file, meta } = await saved(directory, deflate);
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
