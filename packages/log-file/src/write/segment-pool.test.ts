/** Tests that the pool stays within `storeBytesMax` while files move between it and the log. */
import { silentLogger } from '@rsl/core';
import { unknownFileId } from '@rsl/storage';
import { expect, test } from 'vitest';
import type { SegmentHeader } from '../format/segment-header.ts';
import { SegmentPool } from './segment-pool.ts';
import type { Writer } from './writer.ts';

const segmentBytes = 64 * 1024;

/** Returns a pool for a log of at most three files. Its file tasks never complete. */
function createPool({ segmentCount, spareCount }: { segmentCount: number; spareCount: number }) {
  const tasks: string[] = [];
  const writer: Pick<Writer, 'run'> = { run: ({ kind }) => void tasks.push(kind) };
  const disk = { freeBytes: 2 ** 40, freeInodes: Infinity };
  const options = {
    directory: 'log',
    segmentBytes,
    storeBytesMax: 3 * segmentBytes,
    reserveBytes: segmentBytes,
    isDirect: false,
    logger: silentLogger,
    spares: Array.from({ length: spareCount }, () => ({ file: 'spare-1', bytes: segmentBytes })),
    disk: { ...disk, measureNow: () => {}, deductFromFreeBytes: () => {} },
    bytesInSegments: () => segmentCount * segmentBytes,
    segmentFreeBytes: () => 0,
  };
  return { pool: new SegmentPool(options, writer as Writer), tasks };
}

test('counts a spare that is becoming a segment against storeBytesMax', () => {
  const { pool, tasks } = createPool({ segmentCount: 2, spareCount: 1 });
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
});

test('counts a segment that is being recycled against storeBytesMax', () => {
  const { pool, tasks } = createPool({ segmentCount: 2, spareCount: 0 });
  pool.retire({ file: '1.log', size: segmentBytes }, () => {});
  pool.adjustSpares();
  expect(tasks).toEqual(['retire']);
});
