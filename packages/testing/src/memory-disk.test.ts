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

/** Creates a disk with 10-byte votes in slots 1 and 2, of which only slot 1 is decided. */
function createDiskWithVotes(): MemoryDisk {
  const disk = new MemoryDisk();
  const ballot = { configuration: 1, round: 1, proposer: 1 };
  const vote = { ballot, value: { bytes: new Uint8Array(10), checksum: 0 } };
  disk.persist([1, 2].map((slot) => ({ kind: 'vote', slot, vote })));
  disk.persist([{ kind: 'decided-through', slot: 1 }]);
  return disk;
}

test('changeStoreId frees the space of the votes that it deletes', () => {
  const disk = createDiskWithVotes();
  disk.changeStoreId('b');
  expect(disk.bytes).toBe(10);
});

test('a corrupt value takes no space once its slot is truncated', () => {
  const disk = createDiskWithVotes();
  disk.damage(1);
  disk.truncate(2);
  expect(disk.bytes).toBe(10);
});
