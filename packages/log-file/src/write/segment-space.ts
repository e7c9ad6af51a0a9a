/**
 * Decides whether a write fits into the active segment, the log file that is being appended to.
 * When the log gets a new ID (its *store ID*), nothing more fits into a segment with the old ID.
 */
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import { blockBytes } from '../format/record.ts';
import type { SegmentReclaimer } from './segment-reclaimer.ts';
import type { SegmentPool } from './segment-pool.ts';
import type { WriteBuffer } from './write-buffer.ts';

/**
 * The space reserved at the end of the active segment until the next segment's file has been
 * preallocated. It has room for two *sync markers*, which are writes with no records. One confirms
 * that the last write was synced, and the other states that older segments can be reclaimed.
 */
export const syncMarkerReserveBytes = 2 * blockBytes;

export class SegmentSpace {
  readonly #catalog: SegmentCatalog;
  readonly #pool: SegmentPool;
  readonly #reclaimer: SegmentReclaimer;

  constructor(catalog: SegmentCatalog, pool: SegmentPool, reclaimer: SegmentReclaimer) {
    this.#catalog = catalog;
    this.#pool = pool;
    this.#reclaimer = reclaimer;
  }

  fits(buffer: WriteBuffer, bytes: number, isMarker: boolean): boolean {
    if (this.#catalog.hasOldStoreId(buffer.segment)) return false;
    return buffer.fits(bytes, this.reservedBytes(isMarker));
  }

  /** Like `fits`, but may use the space that is reserved for sync markers. */
  fitsUsingReserve(buffer: WriteBuffer, bytes: number): boolean {
    const isMarker = true;
    return this.fits(buffer, bytes, isMarker);
  }

  /** Like `fits`, but ignores how full the write buffer is and checks only the segment's space. */
  fitsInSegment(buffer: WriteBuffer, bytes: number, isMarker: boolean): boolean {
    if (this.#catalog.hasOldStoreId(buffer.segment)) return false;
    return buffer.start + bytes + this.reservedBytes(isMarker) <= buffer.segment.size;
  }

  /**
   * Returns the space that a write must leave free in the segment. A sync marker may use the first
   * reserved block. It may use the second only if writing the marker frees older segments.
   */
  reservedBytes(isMarker: boolean): number {
    if (this.#pool.hasSpare) return 0;
    if (!isMarker) return syncMarkerReserveBytes;
    return this.hasNewlyObsoleteSegments() ? 0 : blockBytes;
  }

  /** True if some segments are obsolete, but cannot be freed until a write records that fact. */
  hasNewlyObsoleteSegments(): boolean {
    const oldestNeeded = this.#catalog.oldestNeededSegment();
    const oldest = this.#catalog.segments[0]?.sequence ?? oldestNeeded;
    return oldest < oldestNeeded && this.#reclaimer.oldestNeededSegment < oldestNeeded;
  }

  /**
   * Returns the bytes left in the segment after all pending appends, or a negative number if the
   * appends do not fit.
   */
  remainingBytes({ segment, start, usedBytes }: WriteBuffer, queuedBytes: number): number {
    if (this.#catalog.hasOldStoreId(segment)) return -queuedBytes;
    const isMarker = false;
    return segment.size - this.reservedBytes(isMarker) - start - usedBytes - queuedBytes;
  }
}
