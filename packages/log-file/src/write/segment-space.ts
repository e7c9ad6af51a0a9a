/** What may still be put into the segment that is written to (S5). */
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import { blockBytes } from '../format/record.ts';
import type { SegmentReclaimer } from './segment-reclaimer.ts';
import type { SegmentPool } from './segment-pool.ts';
import type { WriteBuffer } from './write-buffer.ts';

/**
 * While no other segment is ready, the end of this one is kept for marks: one says that the last
 * group was synced (S1), and one that older segments may go, which gives room.
 */
export const syncMarkerReserveBytes = 2 * blockBytes;

export class SegmentSpace {
  readonly #state: SegmentCatalog;
  readonly #pool: SegmentPool;
  readonly #retirement: SegmentReclaimer;

  constructor(state: SegmentCatalog, pool: SegmentPool, retirement: SegmentReclaimer) {
    this.#state = state;
    this.#pool = pool;
    this.#retirement = retirement;
  }

  fits(filling: WriteBuffer, bytes: number, isMark: boolean): boolean {
    if (this.#state.isFormerIncarnation(filling.segment)) return false;
    return filling.fits(bytes, this.reservedBytes(isMark));
  }

  /** It would fit if there were more memory to gather it in. */
  fitsInSegment(filling: WriteBuffer, bytes: number, isMark: boolean): boolean {
    if (this.#state.isFormerIncarnation(filling.segment)) return false;
    return filling.start + bytes + this.reservedBytes(isMark) <= filling.segment.size;
  }

  reservedBytes(isMark: boolean): number {
    if (this.#pool.hasSpare) return 0;
    if (!isMark) return syncMarkerReserveBytes;
    return this.wouldFreeSegments() ? 0 : blockBytes;
  }

  /** Would a group that is written now let segments go? */
  wouldFreeSegments(): boolean {
    const oldestNeededSegment = this.#state.oldestNeededSegment();
    const oldest = this.#state.segments[0]?.sequence ?? oldestNeededSegment;
    return (
      oldest < oldestNeededSegment && this.#retirement.oldestNeededSegment < oldestNeededSegment
    );
  }

  /** What is left when all that waits is stored; negative if that needs the next segment. */
  remainingBytes({ segment, start, usedBytes }: WriteBuffer, queuedBytes: number): number {
    if (this.#state.isFormerIncarnation(segment)) return -queuedBytes;
    return segment.size - this.reservedBytes(false) - start - usedBytes - queuedBytes;
  }
}
