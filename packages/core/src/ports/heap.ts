/** The interface through which a replica watches the JavaScript heap that holds its state. */

/** A heap. `processHeap` is the real one; tests can pass their own. */
export interface Heap {
  /** The size in bytes at which the process runs out of memory. */
  readonly sizeBytes: number;
  /**
   * The estimated part of the usage that saving snapshots has allocated. A state machine adds and
   * subtracts its share. Up to a third of `sizeBytes`, it does not count towards the heap's limit.
   */
  saveBytes?: number;
  /**
   * The estimated part of the usage that clients hold, such as watches. It has a budget of its own,
   * and does not count towards the heap's limit, so that it cannot make the group refuse commands.
   */
  clientBytes?: number;
  /**
   * Data that can be computed again. A replica calls `drop` of each whenever the usage is above the
   * heap's limit, so that a cache cannot make the group refuse commands.
   */
  readonly caches?: Set<{
    /** Empties the cache. */
    drop(): void;
  }>;
  /** Returns the current usage. Called a few hundred times per second under load. */
  measure(): HeapUsage;
  /** Starts a full garbage collection, and resolves when it has ended. Never rejects. */
  collectGarbage(): Promise<void>;
}

/** The usage of a heap, in bytes. Both numbers include garbage. */
export interface HeapUsage {
  /** The objects that only a full collection can free. */
  readonly oldBytes: number;
  /** The recently allocated objects, most of which are garbage. */
  readonly youngBytes: number;
}
