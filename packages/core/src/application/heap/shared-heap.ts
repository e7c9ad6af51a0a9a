/** Coordinates the replicas that use the same heap, of which a process may have thousands. */
import type { Clock } from '../../ports/clock.ts';
import type { Heap, HeapUsage } from '../../ports/heap.ts';

/** This many busy replicas can each count on all of the heap's room, since each uses a quarter. */
const fullRoomReplicasMax = 4;

const sharedHeaps = new WeakMap<Heap, SharedHeap>();

export class SharedHeap {
  /** The replicas that have executed a slot recently. Each adds and removes itself. */
  readonly busyReplicas = new Set<object>();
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

  /** Measures the heap, which is slow, unless the last result is less than `ageMsMax` old. */
  measure(clock: Pick<Clock, 'nowMs'>, ageMsMax: number): HeapUsage {
    const nowMs = clock.nowMs();
    if (this.#latest?.clock !== clock || nowMs - this.#latest.atMs >= ageMsMax)
      this.#latest = { clock, atMs: nowMs, usage: this.#heap.measure() };
    return this.#latest.usage;
  }
}
