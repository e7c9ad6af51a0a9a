/** Tests that the pool stays within `storeBytesMax` while files move between it and the log. */
import { setImmediate } from 'node:timers/promises';
import { silentLogger } from '@rsl/core';
import { unknownFileId } from '@rsl/storage';
import { expect, test, vi } from 'vitest';
import type { SegmentHeader } from '../format/segment-header.ts';
import { SegmentPool, type SegmentPoolOptions } from './segment-pool.ts';
import type { IoCallback, Writer } from './writer.ts';

const segmentBytes = 64 * 1024;
const MiB = 1024 * 1024;

/** Returns a pool for a log of at most three files. `completeTask` ends its oldest file task. */
function createPool(
  { segmentCount, spareCount }: { segmentCount: number; spareCount: number },
  overrides: Partial<SegmentPoolOptions> = {},
) {
  const tasks: string[] = [];
  const callbacks: IoCallback[] = [];
  const writer: Pick<Writer, 'run'> = {
    run({ kind }, done) {
      tasks.push(kind);
      callbacks.push(done);
    },
  };
  const completeTask = () => callbacks.shift()?.(undefined);
  const disk = { freeBytes: 2 ** 40, freeInodes: Infinity };
  const options = {
    directory: 'log',
    segmentBytes,
    storeBytesMax: 3 * segmentBytes,
    reserveBytes: segmentBytes,
    logger: silentLogger,
    spares: Array.from({ length: spareCount }, () => ({ file: 'spare-1', bytes: segmentBytes })),
    disk: { ...disk, measureNow: () => {}, deductFromFreeBytes: () => {} },
    bytesInSegments: () => segmentCount * segmentBytes,
    segmentFreeBytes: () => 0,
    segmentUnwrittenBytes: () => 0,
    ...overrides,
  };
  return { pool: new SegmentPool(options, writer as Writer), tasks, completeTask };
}

test('counts a spare that is becoming a segment against storeBytesMax', () => {
  const { pool, tasks, completeTask } = createPool({ segmentCount: 2, spareCount: 1 });
  const header: SegmentHeader = {
    sequence: 3,
    store: '0123456789abcdef',
    salt: 0,
    size: segmentBytes,
    writeBytesMax: segmentBytes,
    firstWriteGroupNumber: 1,
    previousEnd: 0,
    fileId: unknownFileId,
  };
  pool.acquire(segmentBytes, () => pool.activate('spare-1', '3.log', header, () => {}));
  pool.adjustSpares();
  expect(tasks).toEqual(['activate']);
  // The file is renamed, but the log may have to wait for a descriptor before it adds the segment.
  completeTask();
  pool.adjustSpares();
  expect(tasks).toEqual(['activate']);
});

test('counts a segment that is being recycled against storeBytesMax', () => {
  const { pool, tasks } = createPool({ segmentCount: 2, spareCount: 0 });
  pool.retire({ file: '1.log', sequence: 1, size: segmentBytes }, () => {});
  pool.adjustSpares();
  expect(tasks).toEqual(['retire']);
});

test('does not try to preallocate with the quota that an append is using', async () => {
  const { pool } = createPool({ segmentCount: 2, spareCount: 0 }, { segmentFreeBytes: () => 1 });
  pool.acquire(segmentBytes, () => {});
  pool.adjustSpares();
  await setImmediate();
  // After a failed preallocation, `bytesFree` would be lower.
  expect(pool.bytesFree).toBe(pool.estimatedBytesFree);
});

test('keeps the last spare if the segment has no room to record a truncation', async () => {
  const { pool, tasks } = createPool({ segmentCount: 1, spareCount: 1 });
  const done = vi.fn();
  pool.acquire(segmentBytes + 4096, done);
  await setImmediate();
  expect(done).toHaveBeenCalledWith(expect.objectContaining({ code: 'ENOSPC' }), undefined);
  expect(tasks).toEqual([]);
});

test.each([
  ['allocates the remaining quota', MiB + 16 * 1024, 2 * MiB],
  ['waits for that segment if the quota is too small', 4 * MiB, 8 * MiB],
])('while a segment is being recycled, an append %s', async (_, bytesMin, bytes) => {
  const { pool, completeTask } = createPool(
    { segmentCount: 0, spareCount: 0 },
    {
      segmentBytes: 8 * MiB,
      storeBytesMax: 128 * MiB,
      spares: [{ file: 'spare-1', bytes: MiB }],
      bytesInSegments: () => 117 * MiB,
    },
  );
  const done = vi.fn();
  pool.retire({ file: '1.log', sequence: 1, size: 8 * MiB }, () => {});
  pool.acquire(bytesMin, done);
  await setImmediate();
  completeTask();
  completeTask();
  expect(done.mock.calls).toEqual([[undefined, expect.objectContaining({ bytes })]]);
});
