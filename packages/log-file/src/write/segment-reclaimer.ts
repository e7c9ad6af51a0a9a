/**
 * Segments that hold nothing any more leave the log: only when a durable group has said that they
 * may, oldest first, and one at a time, so that no crash leaves a gap.
 */
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import type { Segment } from '../read/segment.ts';
import type { SegmentPool } from './segment-pool.ts';
import type { IoCallback } from './writer.ts';

export class SegmentReclaimer {
  /** As the last durable group says. */
  oldestNeededSegment = 0;
  readonly #state: SegmentCatalog;
  readonly #pool: SegmentPool;
  readonly #retired: IoCallback;
  #busy = false;
  #stopped = false;

  /** `retired` runs after each one. */
  constructor(state: SegmentCatalog, pool: SegmentPool, retired: IoCallback) {
    this.#state = state;
    this.#pool = pool;
    this.#retired = retired;
  }

  get isBusy(): boolean {
    return this.#busy;
  }

  /** True if a segment leaves now, or could. */
  get isDue(): boolean {
    return this.#busy || this.#next() !== undefined;
  }

  reclaimNext(): void {
    const oldest = this.#next();
    if (oldest === undefined || this.#busy) return;
    this.#busy = true;
    this.#state.segments.shift();
    this.#pool.retire(oldest, (error) => {
      this.#busy = false;
      if (error !== undefined) this.stop();
      this.reclaimNext();
      this.#retired(error);
    });
  }

  stop(): void {
    this.#stopped = true;
  }

  #next(): Segment | undefined {
    const [oldest] = this.#state.segments;
    if (oldest === undefined || oldest.readers > 0 || this.#stopped) return undefined;
    return oldest.sequence < this.oldestNeededSegment ? oldest : undefined;
  }
}
