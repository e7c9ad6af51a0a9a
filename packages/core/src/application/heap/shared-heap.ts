/** Coordinates the replicas that use the same heap, of which a process may have thousands. */
import { OverloadedError } from '../../errors/errors.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Heap, HeapUsage } from '../../ports/heap.ts';
import { sessionBytes } from '../../sessions/session-limits.ts';
import type { SessionTable } from '../../sessions/session-table.ts';

/** This many busy replicas can each count on all of the heap's room, since each uses a quarter. */
const fullRoomReplicasMax = 4;

/** The sessions of all groups get this share of the heap, but at least the given number. */
const sessionsShare = 1 / 16;
const sessionsMin = 8_192;

const sharedHeaps = new WeakMap<Heap, SharedHeap>();

export class SharedHeap {
  /** The replicas that have executed a slot recently. Each adds and removes itself. */
  readonly busyReplicas = new Set<object>();
  /** The sessions of each running replica, which adds and removes its own. */
  readonly sessionTables = new Set<SessionTable>();
  readonly #heap: Heap;
  #latest: { readonly clock: object; readonly atMs: number; readonly usage: HeapUsage } | undefined;

  private constructor(heap: Heap) {
    this.#heap = heap;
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
   * Returns the error for a new session in `table`, if the groups together have too many and that
   * group has more than an equal share. Each group's own limit assumes that it has the whole heap.
   */
  sessionRefusalOf(table: SessionTable): OverloadedError | undefined {
    const { sessionTables } = this;
    const max = Math.max(sessionsMin, (sessionsShare * this.#heap.sizeBytes) / sessionBytes);
    if (sessionTables.size === 1 || table.count < max / sessionTables.size) return undefined;
    let total = 0;
    for (const { count } of sessionTables) total += count;
    if (total < max) return undefined;
    const problem = `the groups of this process have ${total} sessions, too many for its heap`;
    return new OverloadedError('heap', `${problem}; close clients, or raise --max-old-space-size`);
  }

  /** Measures the heap, which is slow, unless the last result is less than `ageMsMax` old. */
  measure(clock: Pick<Clock, 'nowMs'>, ageMsMax: number): HeapUsage {
    const nowMs = clock.nowMs();
    if (this.#latest?.clock !== clock || nowMs - this.#latest.atMs >= ageMsMax)
      this.#latest = { clock, atMs: nowMs, usage: this.#heap.measure() };
    return this.#latest.usage;
  }
}
