/** A priority queue of callbacks, ordered by time and then by insertion. */
import { type HeapElement, PriorityQueue } from '@rsl/scheduling';

interface Event extends HeapElement {
  readonly atMs: number;
  readonly order: number;
  readonly run: () => void;
}

const runsBefore = (a: Event, b: Event): boolean =>
  a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);

export class EventQueue {
  readonly #events = new PriorityQueue(runsBefore);
  #nextOrder = 0;

  get size(): number {
    return this.#events.size;
  }

  /** The time of the earliest event, or Infinity if the queue is empty. */
  get firstAtMs(): number {
    return this.#events.first?.atMs ?? Infinity;
  }

  push(atMs: number, run: () => void): void {
    this.#events.add({ atMs, order: this.#nextOrder, run, heapIndex: -1 });
    this.#nextOrder += 1;
  }

  /** Removes the earliest event and returns its callback. The queue must not be empty. */
  pop(): () => void {
    return (this.#events.take() as Event).run;
  }
}
