/** Tests of the in-memory log disk. */
import { expect, test } from 'vitest';
import { MemoryDisk } from './memory-disk.ts';

test('truncate retains only the latest store-versions record', () => {
  const disk = new MemoryDisk();
  const versionsAt = (position: number) =>
    ({
      kind: 'store-versions',
      storeVersions: [{ store: 'a', count: 1, nonce: 1, position }],
    }) as const;
  disk.persist([versionsAt(1), versionsAt(2), versionsAt(3)]);
  disk.truncate(2);
  expect(disk.records).toEqual([versionsAt(3)]);
});
