import { expect, test } from 'vitest';
import { MemoryDisk } from './memory-disk.ts';

test('a log that is cut does not grow with its standings: only the last count', () => {
  const disk = new MemoryDisk();
  const at = (position: number) =>
    ({
      kind: 'store-versions',
      storeVersions: [{ store: 'a', count: 1, nonce: 1, position }],
    }) as const;
  disk.persist([at(1), at(2), at(3)]);
  disk.truncate(2);
  expect(disk.records).toEqual([at(3)]);
});
