/** Tests that allocations from a slab are independent of each other. */
import { expect, test } from 'vitest';
import { SlabAllocator } from './slab.ts';

test('copies of any size keep their bytes while the source and other copies change', () => {
  const allocator = new SlabAllocator(256);
  const source = Buffer.alloc(40);
  const copies = Array.from({ length: 200 }, (_, i) =>
    allocator.copy(source.fill(i).subarray(0, i % 41)),
  );
  for (const [i, copy] of copies.entries()) expect(copy).toEqual(new Uint8Array(i % 41).fill(i));
});

test('starts a new slab after the current one is transferred', () => {
  const allocator = new SlabAllocator(256);
  const buffer = allocator.allocate(8).buffer as ArrayBuffer;
  structuredClone(buffer, { transfer: [buffer] });
  expect(allocator.allocate(8)).toEqual(new Uint8Array(8));
});
