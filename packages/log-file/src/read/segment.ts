/** The in-memory description of one log segment file. */
import type { Slot } from '@rsl/core';
import { SlotIndex } from '@rsl/storage';
import { blockBytes } from '../format/record.ts';
import { type SegmentHeader, checksumSeedOf } from '../format/segment-header.ts';

export class Segment {
  readonly file: string;
  readonly header: SegmentHeader;
  /** The seed for the header checksum of each write group (atomic append) in this file. */
  readonly checksumSeed: number;
  /** The end offset of the durable data. */
  end: number = blockBytes;
  minSlot: Slot = Number.POSITIVE_INFINITY;
  maxSlot: Slot = 0;
  /** The highest slot of an `outcomes` record. `minSlot` and `maxSlot` cover only values. */
  maxOutcomesSlot: Slot = 0;
  /** Maps slots to file offsets. Undefined if evicted to save memory; rebuilt on demand. */
  table: SlotIndex | undefined = new SlotIndex();
  /** The number of reads in progress. While there are any, the file is not deleted or recycled. */
  readerCount = 0;

  constructor(file: string, header: SegmentHeader) {
    this.file = file;
    this.header = header;
    this.checksumSeed = checksumSeedOf(header);
  }

  get sequence(): number {
    return this.header.sequence;
  }

  get size(): number {
    return this.header.size;
  }

  coversSlot(slot: Slot): boolean {
    return this.minSlot <= slot && slot <= this.maxSlot;
  }
}

/** Prevents the segments from being deleted or recycled while `work` runs. */
export async function withPinnedSegments<T>(
  segments: readonly Segment[],
  work: () => Promise<T>,
): Promise<T> {
  for (const segment of segments) segment.readerCount += 1;
  try {
    return await work();
  } finally {
    for (const segment of segments) segment.readerCount -= 1;
  }
}
