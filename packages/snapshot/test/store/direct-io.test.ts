// Past the page cache a save is the same file.
import fs from 'node:fs';
import { snapshotStoreCases } from '@rsl/core/conformance';
import { directBlockBytes, supportsDirectIo } from '@rsl/storage/direct-io';
import { describe, expect, test } from 'vitest';
import { DirectFile, directBytesMax, type WritableHandle } from '../../src/store/direct-file.ts';
import { nodeFileSystem } from '../../src/store/file-system.ts';
import { resolveStoreOptions, type FileSnapshotsOptions } from '../../src/store/store-options.ts';
import { descriptorOf, sampleBytes } from '../sample-content.ts';
import { createTempDirectoryOnDisk, openStore } from '../store-fixture.ts';

const content = sampleBytes(3 * 1024 * 1024 + 12_345);

async function saved(options: FileSnapshotsOptions): Promise<string> {
  const store = await openStore(nodeFileSystem, createTempDirectoryOnDisk(), options);
  const writer = await store.create(descriptorOf(7));
  await writer.write(content);
  const file = store.locationOf(await writer.commit());
  await store.close();
  return file;
}

describe('on a disk', () => {
  for (const { name, run } of snapshotStoreCases) {
    test(name, () => {
      const directory = createTempDirectoryOnDisk();
      return run(() => openStore(nodeFileSystem, directory, { direct: true }));
    });
  }

  const kinds: FileSnapshotsOptions[] = [{}, { chunkBytes: 65_521 }, { compression: 'deflate' }];
  test.each(kinds)('byte for byte as through the cache: %o', async (options) => {
    const direct = fs.readFileSync(await saved({ ...options, direct: true }));
    expect(direct.equals(fs.readFileSync(await saved(options)))).toBe(true);
  });

  test('it is not in the cache: reading it back takes the disk', async ({ skip }) => {
    const fromDisk = (file: string): number => {
      const before = process.resourceUsage().fsRead;
      fs.readFileSync(file);
      return (512 * (process.resourceUsage().fsRead - before)) / content.length;
    };
    const cached = await saved({});
    const before = process.resourceUsage().fsRead;
    if (!supportsDirectIo(cached) || process.resourceUsage().fsRead === before) {
      skip('TMPDIR must be on a disk that supports O_DIRECT and counts reads');
    }
    expect(fromDisk(await saved({ direct: true }))).toBeGreaterThan(0.9);
  });
});

/** A file in memory with two ways into it. */
function played(fails?: string) {
  const file = new Uint8Array(content.length + directBlockBytes);
  const calls = { cached: [] as number[][], direct: [] as number[][], closed: [] as string[] };
  const way = (name: 'cached' | 'direct'): WritableHandle => ({
    async write(bytes, at, length, position) {
      calls[name].push([position, length]);
      if (name === 'direct' && fails !== undefined)
        throw Object.assign(new Error(), { code: fails });
      file.set(bytes.subarray(at, at + length), position);
      return { bytesWritten: length };
    },
    close: async () => void calls.closed.push(name),
  });
  const both = new DirectFile(way('cached'), way('direct'));
  const write = async (position: number): Promise<void> => {
    for (let at = 0; at < content.length; ) {
      at += (await both.write(content, at, content.length - at, position + at)).bytesWritten;
    }
    expect(Buffer.compare(file.subarray(position, position + content.length), content)).toBe(0);
  };
  return { both, calls, write };
}

test.each([0, 1, 4_095])('only whole blocks go past the cache, from byte %i on', async (from) => {
  const { both, calls, write } = played();
  await write(from);
  expect(calls.direct.flat().filter((number) => number % directBlockBytes !== 0)).toEqual([]);
  expect(calls.direct.map(([, length]) => length)).toEqual(Array(12).fill(directBytesMax));
  await both.close();
  expect(calls.closed).toEqual(['direct', 'cached']);
});

test('a medium that refuses is written through the cache, and asked once', async () => {
  const { calls, write } = played('EINVAL');
  await write(0);
  await write(0);
  expect(calls.direct).toHaveLength(1);
});

test('a write that fails is not tried again through the cache (S4)', async () => {
  const { calls, write } = played('EIO');
  await expect(write(0)).rejects.toMatchObject({ code: 'EIO' });
  expect(calls.cached).toEqual([]);
});

test('what is neither true nor false is refused', () => {
  const options = { direct: 'yes' } as unknown as FileSnapshotsOptions;
  expect(() => resolveStoreOptions('somewhere', options)).toThrow(/direct.*true or false/);
});
