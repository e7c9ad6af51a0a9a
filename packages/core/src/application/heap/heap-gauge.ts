/**
 * Decides whether this replica's heap is *full*: whether its live objects exceed the limit. Only a
 * full garbage collection can tell live objects from garbage, so the gauge requests one whenever
 * the usage suggests that the answer may have changed.
 */
import type { Clock } from '../../ports/clock.ts';
import type { Heap, HeapUsage } from '../../ports/heap.ts';

/**
 * The limit, as a share of the heap. The rest is for commands in flight, for saving a snapshot, and
 * for loading one, whose objects can be larger than those that the commands created.
 */
const limitShare = 0.4;
/** The memory of saves does not count as usage, up to this share of the heap. */
const saveShareMax = 1 / 3;
/** Commands wait while the usage, including garbage, is above this share of the heap. */
const ceilingShare = 0.6;
/** Just below the limit, the usage must grow by this share of the heap between two collections. */
const collectionStepShare = 0.05;
/** A full heap is collected at most this often while no slot executes. */
const idleCollectionIntervalMs = 1_000;
/** The wait between collections of a full heap grows to this multiple of their duration. */
const waitFactorMax = 10;

export class HeapGauge {
  readonly limitBytes: number;
  /** The usage after the last collection. */
  liveBytes = 0;
  /**
   * `suspect` means that one collection has left too much. Objects that are allocated during a
   * collection survive it, so commands wait while a second collection confirms the result. A
   * replica starts as a suspect, because it may have been full before it restarted.
   */
  state: 'ok' | 'suspect' | 'full' = 'suspect';
  readonly #heap: Heap;
  readonly #clock: Clock;
  readonly #onCollected: () => void;
  /** The usage, including garbage, at the last update. */
  usedBytes = 0;
  #isCollecting = false;
  #collectedAtMs = -Infinity;
  #collectionMs = 0;
  #hasExecutedSinceCollection = false;
  /** Doubles while slots leave the heap full, so that collections do not hold up a drain. */
  #waitFactor = 1;
  /** What clients and saves hold. During a collection, which may free none of it, the peak. */
  #uncountedBytes = 0;

  constructor(heap: Heap, clock: Clock, onCollected: () => void) {
    this.#heap = heap;
    this.#clock = clock;
    this.#onCollected = onCollected;
    this.limitBytes = Math.floor(limitShare * heap.sizeBytes);
  }

  /** How far the heap may grow before commands must wait. */
  get roomBytes(): number {
    if (this.state !== 'ok') return 0;
    return Math.max(0, Math.floor(ceilingShare * this.#heap.sizeBytes) - this.usedBytes);
  }

  onExecuted(): void {
    this.#hasExecutedSinceCollection = true;
  }

  /** Records the usage, including garbage, and starts a collection if one is due. */
  update(usage: HeapUsage): void {
    const usedBytes = this.#countedBytesOf(usage);
    this.usedBytes = usedBytes;
    this.liveBytes = Math.min(this.liveBytes, usedBytes);
    if (usedBytes <= this.limitBytes) this.state = 'ok';
    else {
      for (const cache of this.#heap.caches ?? []) cache.drop();
      if (this.#isCollectionDue()) void this.collect();
    }
  }

  #countedBytesOf({ oldBytes }: HeapUsage): number {
    this.#updateUncountedBytes();
    return Math.max(0, oldBytes - this.#uncountedBytes);
  }

  #updateUncountedBytes(): void {
    const { clientBytes = 0, saveBytes = 0, sizeBytes } = this.#heap;
    const bytes = Math.floor(clientBytes + Math.min(saveBytes, saveShareMax * sizeBytes));
    this.#uncountedBytes = Math.max(bytes, this.#isCollecting ? this.#uncountedBytes : 0);
  }

  #isCollectionDue(): boolean {
    if (this.state === 'suspect') return true;
    if (this.state === 'ok')
      return this.usedBytes > this.liveBytes + collectionStepShare * this.#heap.sizeBytes;
    // A slot may have freed memory. Without one, the program or a finished save may have.
    const waitMs = this.#hasExecutedSinceCollection
      ? this.#waitFactor * this.#collectionMs
      : Math.max(idleCollectionIntervalMs, waitFactorMax * this.#collectionMs);
    return this.#clock.nowMs() - this.#collectedAtMs >= waitMs;
  }

  /** Starts a collection, unless one is running. */
  async collect(): Promise<void> {
    if (this.#isCollecting) return;
    const startMs = this.#clock.nowMs();
    const isRepeat = this.state === 'full' && this.#hasExecutedSinceCollection;
    this.#waitFactor = isRepeat ? Math.min(waitFactorMax, 2 * this.#waitFactor) : 1;
    this.#updateUncountedBytes();
    this.#isCollecting = true;
    this.#hasExecutedSinceCollection = false;
    await this.#heap.collectGarbage();
    this.#collectedAtMs = this.#clock.nowMs();
    this.#collectionMs = this.#collectedAtMs - startMs;
    this.liveBytes = this.#countedBytesOf(this.#heap.measure());
    this.#isCollecting = false;
    if (this.liveBytes > this.limitBytes) this.state = this.state === 'ok' ? 'suspect' : 'full';
    this.#onCollected();
  }
}
