import { fullSnapshotStoreCases, snapshotStoreCases } from '@rsl/core/conformance';
import { describe, test } from 'vitest';
import { nodeFileSystem } from '../../src/store/file-system.ts';
import type { FileSnapshotsOptions } from '../../src/store/store-options.ts';
import { FakeFileSystem } from '../fake-file-system.ts';
import { openStore, createTempDirectory } from '../store-fixture.ts';

const kinds: Record<string, FileSnapshotsOptions> = {
  'as it comes': {},
  'small chunks': { chunkBytes: 512 },
  'chunks of no even length': { chunkBytes: 65_521 },
  deflated: { chunkBytes: 16_384, compression: 'deflate' },
};

for (const [kind, options] of Object.entries(kinds)) {
  describe(kind, () => {
    for (const { name, run } of snapshotStoreCases) {
      test(name, () => {
        const directory = createTempDirectory();
        return run(() => openStore(nodeFileSystem, directory, options));
      });
    }
  });
}

describe('a medium that gets full', () => {
  for (const { name, run } of fullSnapshotStoreCases) {
    test(name, () => {
      const medium = new FakeFileSystem();
      return run(async () => ({
        store: await openStore(medium, '/data'),
        fill: () => void (medium.bytesFree = 100_000),
        free: () => void (medium.bytesFree = Infinity),
      }));
    });
  }
});
