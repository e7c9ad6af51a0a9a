/**
 * Limits the total memory that client connections use for input and output.
 *
 * - A connection's *share* is half of the budget, divided by the number of connections.
 * - Once half of the budget is in use, a connection that exceeds its share accepts no new work
 *   until its pending work is done. A connection without pending work is never paused, so stalled
 *   clients cannot starve or deadlock other clients.
 * - Once the budget is exceeded, connections are closed, starting with the highest product of
 *   memory held and time without progress. A client that has logged in is closed only if such
 *   clients exceed the budget by themselves.
 */
import { getHeapStatistics } from 'node:v8';

/** Returns an eighth of the heap limit, and at least 16 MiB. */
export const defaultBufferBytesMax = (): number =>
  Math.max(16 * 1024 * 1024, Math.floor(getHeapStatistics().heap_size_limit / 8));

/** A connection, as a {@link BufferBudget} sees it. */
export interface BufferHolder {
  /** Returns the bytes of memory that the connection holds now. */
  measure(): number;
  isLoggedIn(): boolean;
  /** Must close the connection and drop its buffers. `reason` is a lower-case phrase. */
  evict(reason: string): void;
}

interface Usage {
  readonly holder: BufferHolder;
  /** How far this connection may exceed the budget. Applies only to the largest connection. */
  readonly extraBytesMax: number;
  bytes: number;
  /**
   * The value of `BufferBudget.#updates` when the connection last made progress: it completed work,
   * or its memory use changed by at least a factor of two.
   */
  progressAt: number;
  /** The value of `bytes` when it last doubled or halved. */
  baselineBytes: number;
}

/** One connection's part of a {@link BufferBudget}. */
export interface BufferAccount {
  /**
   * True if memory is scarce and the connection holds more than its share. It should then accept no
   * more work until its earlier work is done.
   */
  isOverShare(): boolean;
  /** Measures the connection. This may evict any connection, including this one. */
  update(): void;
  /**
   * Reports completed work, so that eviction does not mistake a busy connection for a stalled one.
   */
  onProgress(): void;
  /** Removes the connection from the budget. Idempotent. */
  close(): void;
}

/** The memory limit that a set of client connections share. */
export class BufferBudget {
  readonly bytesMax: number;
  readonly #usages = new Set<Usage>();
  #bytes = 0;
  /** Counts updates. It is used instead of a clock, so that eviction is deterministic. */
  #updates = 0;
  #largest: Usage | undefined;
  #isEvicting = false;

  constructor(bytesMax: number = defaultBufferBytesMax()) {
    this.bytesMax = bytesMax;
  }

  /** The sum of the latest measurements. */
  get bytes(): number {
    return this.#bytes;
  }

  /** True if more than half of the budget is in use. */
  get isOverHalfUsed(): boolean {
    return 2 * this.#bytes > this.bytesMax;
  }

  /**
   * Adds a connection. The connection that uses the most memory may exceed the budget by its
   * `extraBytesMax`, so that a message of the maximum size fits however small the budget is.
   */
  open(holder: BufferHolder, extraBytesMax: number): BufferAccount {
    const usage = { holder, extraBytesMax, bytes: 0, progressAt: this.#updates, baselineBytes: 0 };
    this.#usages.add(usage);
    return {
      // The share is `bytesMax / 2 / #usages.size`.
      isOverShare: () => this.isOverHalfUsed && 2 * usage.bytes * this.#usages.size > this.bytesMax,
      update: () => this.#update(usage),
      onProgress: () => void (usage.progressAt = ++this.#updates),
      close: () => this.#close(usage),
    };
  }

  /** The bytes in use, minus the exempt bytes of the largest connection. */
  get #countedBytes(): number {
    const largest = this.#largest;
    return this.#bytes - (largest ? Math.min(largest.bytes, largest.extraBytesMax) : 0);
  }

  #update(usage: Usage): void {
    if (!this.#usages.has(usage)) return;
    this.#updates += 1;
    this.#measure(usage);
    if (this.#countedBytes <= this.bytesMax || this.#isEvicting) return;
    this.#isEvicting = true;
    try {
      for (const other of this.#usages) this.#measure(other);
      this.#evict(({ holder }) => !holder.isLoggedIn());
      if (this.#countedBytes > this.bytesMax) this.#evict(() => true);
    } finally {
      this.#isEvicting = false;
    }
  }

  #measure(usage: Usage): void {
    const bytes = usage.holder.measure();
    if (bytes >= 2 * usage.baselineBytes || 2 * bytes <= usage.baselineBytes) {
      usage.progressAt = this.#updates;
      usage.baselineBytes = bytes;
    }
    this.#bytes += bytes - usage.bytes;
    usage.bytes = bytes;
    if (bytes > (this.#largest?.bytes ?? 0)) this.#largest = usage;
  }

  /**
   * Closes connections until an eighth of the budget is free. The headroom keeps this method, which
   * visits every connection, from running often.
   */
  #evict(isEvictable: (usage: Usage) => boolean): void {
    const score = ({ bytes, progressAt }: Usage): number =>
      bytes * (1 + this.#updates - progressAt);
    const bySize = [...this.#usages].sort((a, b) => a.bytes - b.bytes);
    const candidates = bySize.filter((usage) => usage.bytes > 0 && isEvictable(usage));
    candidates.sort((a, b) => score(a) - score(b));
    for (;;) {
      // Find the largest remaining connection. Those evicted so far have 0 bytes.
      while (bySize.at(-1)?.bytes === 0) bySize.pop();
      this.#largest = bySize.at(-1);
      const usage = candidates.pop();
      if (usage === undefined || this.#countedBytes <= (7 / 8) * this.bytesMax) return;
      const reason =
        `client connections hold ${this.#bytes} bytes, more than the ${this.bytesMax} allowed, ` +
        `and this one holds ${usage.bytes}`;
      this.#close(usage);
      usage.holder.evict(reason);
    }
  }

  #close(usage: Usage): void {
    if (!this.#usages.delete(usage)) return;
    this.#bytes -= usage.bytes;
    usage.bytes = 0;
    if (this.#largest === usage) this.#largest = undefined;
  }
}
