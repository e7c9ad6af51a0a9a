/** Tests how the size of the heap is derived from Node's flags. */
import { expect, test } from 'vitest';
import { oldGenerationBytesOf } from './process-heap.ts';

const MiB = 1024 * 1024;

test('the last flag sets the old generation, which otherwise is what the young one leaves', () => {
  const flags = '--max-old-space-size=99 --max_old_space_size=64';
  expect(oldGenerationBytesOf(112 * MiB, flags, Infinity)).toBe(64 * MiB);
  expect(oldGenerationBytesOf(448 * MiB, '--max-semi-space-size=64', Infinity)).toBe(256 * MiB);
});

test('a percentage of the memory overrides a size, wherever that stands', () => {
  const percentage = '--max-old-space-size-percentage=12.5';
  for (const flags of [percentage, `${percentage} --max-old-space-size=64`])
    expect(oldGenerationBytesOf(352 * MiB, flags, 2048 * MiB)).toBe(256 * MiB);
});
