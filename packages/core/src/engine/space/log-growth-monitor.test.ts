/** Tests when a replica without snapshots warns about the size of its log. */
import { expect, test } from 'vitest';
import { silentLogger } from '../../system/silent-logger.ts';
import { LogGrowthMonitor } from './log-growth-monitor.ts';

const MiB = 1024 * 1024;

/** Returns the sizes, in MiB, at which a log that grows to `sizeMax` causes a warning. */
function warnedSizes(sizeMax: number, capacity: number, lastSlot = 1_000): number[] {
  const sizes: number[] = [];
  let size = 0;
  const monitor = new LogGrowthMonitor({ ...silentLogger, warn: () => void sizes.push(size) });
  for (; size <= sizeMax; size += 1)
    monitor.check({ bytesUsed: size * MiB, bytesFree: (capacity - size) * MiB, lastSlot });
  return sizes;
}

test('warns at 256 MiB and at each doubling', () => {
  expect(warnedSizes(2_000, Infinity)).toEqual([256, 512, 1_024]);
});

test('warns before a small device is full', () => {
  expect(warnedSizes(60, 64)).toEqual([32]);
});

test('does not warn about the preallocated space of a new log', () => {
  expect(warnedSizes(2_000, Infinity, 1)).toEqual([]);
});
