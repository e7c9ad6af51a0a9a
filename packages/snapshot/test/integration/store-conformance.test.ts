/** Runs the snapshot store conformance suite against the file store. */
import { readFileSync, writeFileSync } from 'node:fs';
import { corruptSnapshotCases, fullDiskSnapshotCases, snapshotStoreCases } from '@rsl/testing';
import { describe, test } from 'vitest';
import { nodeFileSystem } from '../../src/store/file-system.ts';
import type { StoreOptions } from '../../src/store/store-options.ts';
import { FakeFileSystem } from '../fake-file-system.ts';
import { openStore, createTempDirectory } from '../store-fixture.ts';

const variants: Record<string, Partial<StoreOptions>> = {
  'default options': {},
  'small chunks': { chunkBytes: 512 },
  'odd-sized chunks': { chunkBytes: 65_521 },
  deflated: { chunkBytes: 16_384, compression: 'deflate' },
};

for (const [variant, options] of Object.entries(variants)) {
  describe(variant, () => {
    for (const { name, run } of snapshotStoreCases) {
      test(name, () => {
        const directory = createTempDirectory();
        return run((owner) => openStore(nodeFileSystem, directory, options, owner?.group));
      });
    }
    for (const { name, run } of corruptSnapshotCases) {
      test(name, async () => {
        const store = await openStore(nodeFileSystem, createTempDirectory(), options);
        await run({
          store,
          corrupt(meta) {
            const bytes = readFileSync(store.locationOf(meta));
            const middle = bytes.length >> 1;
            bytes[middle] = bytes.readUInt8(middle) ^ 1;
            writeFileSync(store.locationOf(meta), bytes);
          },
        });
      });
    }
  });
}

describe('a disk that fills up', () => {
  for (const { name, run } of fullDiskSnapshotCases) {
    test(name, () => {
      const fileSystem = new FakeFileSystem();
      return run(async () => ({
        store: await openStore(fileSystem, '/data'),
        fill: () => void (fileSystem.bytesFree = 100_000),
        free: () => void (fileSystem.bytesFree = Infinity),
      }));
    });
  }
});
