/** Tests how the size of the heap is derived from Node's flags. */
import { expect, test } from 'vitest';
import { oldGenerationBytesOf } from './process-heap.ts';

const MiB = 1024 * 1024;

test('the last flag sets the old generation, which otherwise is what the young one leaves', () => {
  const flags = '--max-old-space-size=99 --max_old_space_size=64';
  expect(oldGenerationBytesOf(112 * MiB, flags)).toBe(64 * MiB);
  expect(oldGenerationBytesOf(448 * MiB, '--max-semi-space-size=64')).toBe(256 * MiB);
});
