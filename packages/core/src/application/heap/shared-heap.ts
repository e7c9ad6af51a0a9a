/** Coordinates the replicas that use the same heap, of which a process may have thousands. */
import { OverloadedError } from '../../errors/errors.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Heap, HeapUsage } from '../../ports/heap.ts';
import { sessionBytes } from '../../sessions/session-limits.ts';
import type { SessionTable } from '../../sessions/session-table.ts';

/** This many busy replicas can each count on all of the heap's room, since each uses a quarter. */
const fullRoomReplicasMax = 4;

/**
 * The sessions of all groups get this share of the heap, but at least the given size, and so do
 * their results. Each group's own limit assumes that it has the whole heap.
 */
const sessionsShare = 1 / 16;
const sessionsBytesMin = 12 * 1024 * 1024;

/** Adding up the results visits every group, so all groups together do so only this often. */
const resultsCheckIntervalMs = 5;

const sharedHeaps = new WeakMap<Heap, SharedHeap>();

export class SharedHeap {
  /** The replicas that have executed a slot recently. Each adds and removes itself. */
  readonly busyReplicas = new Set<object>();
  /** The sessions of each running replica, which adds and removes its own. */
  readonly sessionTables = new Set<SessionTable>();
  readonly #heap: Heap;
  readonly #sessionsBytesMax: number;
  #resultsCheckedAtMs = -Infinity;
  #latest: { readonly clock: object; readonly atMs: number; readonly usage: HeapUsage } | undefined;

  private constructor(heap: Heap) {
    this.#heap = heap;
    this.#sessionsBytesMax = Math.max(sessionsBytesMin, sessionsShare * heap.sizeBytes);
  }

  static of(heap: Heap): SharedHeap {
    const shared = sharedHeaps.get(heap) ?? new SharedHeap(heap);
    sharedHeaps.set(heap, shared);
    return shared;
  }

  /** The fraction of the heap's room that one replica may count on: 1/2 if eight are busy. */
  get roomFraction(): number {
    return fullRoomReplicasMax / Math.max(fullRoomReplicasMax, this.busyReplicas.size);
  }

  /**
   * Returns the error for a new session in `table`, if the groups together have too many and
   * `owner` has at least an equal share of that group's equal share.
   */
  sessionRefusalOf(table: SessionTable, owner?: string): OverloadedError | undefined {
    const { sessionTables } = this;
    const max = this.#sessionsBytesMax / sessionBytes;
    if (sessionTables.size === 1 || !table.hasEqualShareOf(max / sessionTables.size, owner))
      return undefined;
    let total = 0;
    for (const { count } of sessionTables) total += count;
    if (total < max) return undefined;
    const problem = `the groups of this process have ${total} sessions, too many for its heap`;
    return new OverloadedError('heap', `${problem}; close clients, or raise --max-old-space-size`);
  }

  /**
   * Evicts results while the groups together retain too many. Other replicas may keep them, which
   * is safe: a missing result does not let its command run again.
   */
  limitResults(nowMs: number): void {
    // The distance can be negative, because replicas may have different clocks.
    if (Math.abs(nowMs - this.#resultsCheckedAtMs) < resultsCheckIntervalMs) return;
    this.#resultsCheckedAtMs = nowMs;
    while (this.sessionTables.size > 1) {
      let totalBytes = 0;
      let largest: SessionTable | undefined;
      for (const table of this.sessionTables) {
        totalBytes += table.bytes;
        if (table.bytes > (largest?.bytes ?? 0)) largest = table;
      }
      if (totalBytes <= this.#sessionsBytesMax) return;
      largest?.evictLargestUser();
    }
  }

  /** Measures the heap, which is slow, unless the last result is less than `ageMsMax` old. */
  measure(clock: Pick<Clock, 'nowMs'>, ageMsMax: number): HeapUsage {
    const nowMs = clock.nowMs();
    if (this.#latest?.clock !== clock || nowMs - this.#latest.atMs >= ageMsMax)
      this.#latest = { clock, atMs: nowMs, usage: this.#heap.measure() };
    return this.#latest.usage;
  }
}
