/** Decides whether a write still fits into the active log segment. */
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import { blockBytes } from '../format/record.ts';
import type { SegmentReclaimer } from './segment-reclaimer.ts';
import type { SegmentPool } from './segment-pool.ts';
import type { WriteBuffer } from './write-buffer.ts';

/**
 * A sync marker is an empty append. While no spare (preallocated) file is ready for the next
 * segment, the end of the active segment is reserved for two markers: one to confirm that the last
 * write was synced, and one to record that older segments can be reclaimed.
 */
export const syncMarkerReserveBytes = 2 * blockBytes;

export class SegmentSpace {
  readonly #state: SegmentCatalog;
  readonly #pool: SegmentPool;
  readonly #reclaimer: SegmentReclaimer;

  constructor(state: SegmentCatalog, pool: SegmentPool, reclaimer: SegmentReclaimer) {
    this.#state = state;
    this.#pool = pool;
    this.#reclaimer = reclaimer;
  }

  fits(buffer: WriteBuffer, bytes: number, isMarker: boolean): boolean {
    if (this.#state.hasOldStoreId(buffer.segment)) return false;
    return buffer.fits(bytes, this.reservedBytes(isMarker));
  }

  /** Like `fits`, but for an empty buffer and ignoring the buffer's size. */
  fitsInSegment(buffer: WriteBuffer, bytes: number, isMarker: boolean): boolean {
    if (this.#state.hasOldStoreId(buffer.segment)) return false;
    return buffer.start + bytes + this.reservedBytes(isMarker) <= buffer.segment.size;
  }

  reservedBytes(isMarker: boolean): number {
    if (this.#pool.hasSpare) return 0;
    if (!isMarker) return syncMarkerReserveBytes;
    return this.wouldFreeSegments() ? 0 : blockBytes;
  }

  /** True if any write would record a newer oldest needed segment, and so free older ones. */
  wouldFreeSegments(): boolean {
    const needed = this.#state.oldestNeededSegment();
    const oldest = this.#state.segments[0]?.sequence ?? needed;
    return oldest < needed && this.#reclaimer.oldestNeededSegment < needed;
  }

  /** The space left after all pending appends; negative if they need another segment. */
  remainingBytes({ segment, start, usedBytes }: WriteBuffer, queuedBytes: number): number {
    if (this.#state.hasOldStoreId(segment)) return -queuedBytes;
    return segment.size - this.reservedBytes(false) - start - usedBytes - queuedBytes;
  }
}
