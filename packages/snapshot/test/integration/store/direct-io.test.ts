/** Tests that direct I/O writes the same files as buffered I/O, but bypasses the page cache. */
import fs from 'node:fs';
import { snapshotStoreCases } from '@rsl/testing';
import { directBlockBytes, supportsDirectIo } from '@rsl/storage/direct-io';
import { describe, expect, test } from 'vitest';
import {
  DirectFile,
  directWriteBytesMax,
  type WritableHandle,
} from '../../../src/store/direct-file.ts';
import { nodeFileSystem } from '../../../src/store/file-system.ts';
import { resolveStoreOptions, type StoreOptions } from '../../../src/store/store-options.ts';
import { descriptorOf, sampleBytes } from '../../sample-content.ts';
import { createTempDirectoryOnDisk, openStore } from '../../store-fixture.ts';

const content = sampleBytes(3 * 1024 * 1024 + 12_345);

async function saveSnapshot(options: Partial<StoreOptions>): Promise<string> {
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
      return run((owner) => openStore(nodeFileSystem, directory, { direct: true }, owner?.group));
    });
  }

  const variants: Partial<StoreOptions>[] = [
    {},
    { chunkBytes: 65_521 },
    { compression: 'deflate' },
  ];
  test.each(variants)('writes the same bytes as buffered I/O: %o', async (options) => {
    const direct = fs.readFileSync(await saveSnapshot({ ...options, direct: true }));
    expect(direct.equals(fs.readFileSync(await saveSnapshot(options)))).toBe(true);
  });

  test('bypasses the page cache, so reading the file back hits the disk', async ({ skip }) => {
    const fractionReadFromDisk = (file: string): number => {
      const before = process.resourceUsage().fsRead;
      fs.readFileSync(file);
      return (512 * (process.resourceUsage().fsRead - before)) / content.length;
    };
    const cached = await saveSnapshot({});
    const before = process.resourceUsage().fsRead;
    if (!supportsDirectIo(cached) || process.resourceUsage().fsRead === before) {
      skip('TMPDIR must be on a disk that supports O_DIRECT and counts reads');
    }
    expect(fractionReadFromDisk(await saveSnapshot({ direct: true }))).toBeGreaterThan(0.9);
  });
});

/** A `DirectFile` over two in-memory handles. Direct writes fail with `errorCode`, if set. */
function createFakeFile(errorCode?: string) {
  const file = new Uint8Array(content.length + directBlockBytes);
  const calls = { cached: [] as number[][], direct: [] as number[][], closed: [] as string[] };
  const createHandle = (name: 'cached' | 'direct'): WritableHandle => ({
    async write(bytes, offset, length, position) {
      calls[name].push([position, length]);
      if (name === 'direct' && errorCode !== undefined)
        throw Object.assign(new Error(), { code: errorCode });
      file.set(bytes.subarray(offset, offset + length), position);
      return { bytesWritten: length };
    },
    close: async () => void calls.closed.push(name),
  });
  const directFile = new DirectFile(createHandle('cached'), createHandle('direct'));
  const write = async (position: number): Promise<void> => {
    for (let offset = 0; offset < content.length; ) {
      offset += (
        await directFile.write(content, offset, content.length - offset, position + offset)
      ).bytesWritten;
    }
    expect(Buffer.compare(file.subarray(position, position + content.length), content)).toBe(0);
  };
  return { directFile, calls, write };
}

test.each([0, 1, 4_095])('writes only aligned blocks directly, from offset %i', async (from) => {
  const { directFile, calls, write } = createFakeFile();
  await write(from);
  expect(calls.direct.flat().filter((number) => number % directBlockBytes !== 0)).toEqual([]);
  expect(calls.direct.map(([, length]) => length)).toEqual(Array(12).fill(directWriteBytesMax));
  await directFile.close();
  expect(calls.closed).toEqual(['direct', 'cached']);
});

test('falls back to buffered writes permanently after EINVAL', async () => {
  const { calls, write } = createFakeFile('EINVAL');
  await write(0);
  await write(0);
  expect(calls.direct).toHaveLength(1);
});

test('does not retry a failed direct write through the page cache (S4)', async () => {
  const { calls, write } = createFakeFile('EIO');
  await expect(write(0)).rejects.toMatchObject({ code: 'EIO' });
  expect(calls.cached).toEqual([]);
});

test('rejects a direct option that is not a boolean', () => {
  const options = { direct: 'yes' } as unknown as Partial<StoreOptions>;
  expect(() => resolveStoreOptions('somewhere', options)).toThrow(/direct.*true or false/);
});
