/**
 * Recycles or deletes log files (*segments*) once a durable write has recorded them as obsolete.
 * Segments are removed oldest first and one at a time, so that a crash cannot leave a gap.
 */
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import type { Segment } from '../read/segment.ts';
import type { SegmentPool } from './segment-pool.ts';
import type { IoCallback } from './writer.ts';

export class SegmentReclaimer {
  /** Segments with lower sequence numbers are obsolete, according to the last durable write. */
  oldestNeededSegment = 0;
  readonly #catalog: SegmentCatalog;
  readonly #pool: SegmentPool;
  readonly #onReclaimed: IoCallback;
  #isBusy = false;
  #isStopped = false;

  constructor(catalog: SegmentCatalog, pool: SegmentPool, onReclaimed: IoCallback) {
    this.#catalog = catalog;
    this.#pool = pool;
    this.#onReclaimed = onReclaimed;
  }

  get isBusy(): boolean {
    return this.#isBusy;
  }

  get isReclaimPending(): boolean {
    return this.#isBusy || this.#findReclaimable() !== undefined;
  }

  reclaimNext(): void {
    const oldest = this.#findReclaimable();
    if (oldest === undefined || this.#isBusy) return;
    this.#isBusy = true;
    this.#catalog.segments.shift();
    this.#pool.retire(oldest, (error) => {
      this.#isBusy = false;
      if (error !== undefined) this.stop();
      this.reclaimNext();
      this.#onReclaimed(error);
    });
  }

  stop(): void {
    this.#isStopped = true;
  }

  #findReclaimable(): Segment | undefined {
    const [oldest] = this.#catalog.segments;
    if (oldest === undefined || oldest.readerCount > 0 || this.#isStopped) return undefined;
    return oldest.sequence < this.oldestNeededSegment ? oldest : undefined;
  }
}
