/**
 * A priority queue of callbacks, ordered by time and then by insertion. The binary heap holds only
 * numbers, because moving objects in a long-lived array would trigger V8's write barrier.
 */
export class EventQueue {
  /**
   * Three numbers per event: its time, its insertion order, and its index in `#callbacks`. The
   * children of the event at offset `n` are at offsets `2n + 3` and `2n + 6`.
   */
  #heap = new Float64Array(3 * 64);
  #heapEnd = 0;
  #nextOrder = 0;
  readonly #callbacks: ((() => void) | undefined)[] = [];
  readonly #freeIndexes: number[] = [];

  get size(): number {
    return this.#heapEnd / 3;
  }

  /** The time of the earliest event. Meaningless if the queue is empty. */
  get firstAtMs(): number {
    return this.#heap[0] as number;
  }

  push(atMs: number, run: () => void): void {
    if (this.#heapEnd === this.#heap.length) this.#grow();
    const heap = this.#heap;
    const callbackIndex = this.#freeIndexes.pop() ?? this.#callbacks.length;
    this.#callbacks[callbackIndex] = run;
    let node = this.#heapEnd;
    this.#heapEnd += 3;
    while (node > 0) {
      const parent = parentOffsetOf(node);
      if ((heap[parent] as number) <= atMs) break;
      copyNode(heap, parent, node);
      node = parent;
    }
    heap[node] = atMs;
    heap[node + 1] = this.#nextOrder;
    heap[node + 2] = callbackIndex;
    this.#nextOrder += 1;
  }

  /** Removes the earliest event and returns its callback. The queue must not be empty. */
  pop(): () => void {
    const heap = this.#heap;
    const callbackIndex = (heap[2] as number) | 0;
    const run = this.#callbacks[callbackIndex] as () => void;
    this.#callbacks[callbackIndex] = undefined;
    this.#freeIndexes.push(callbackIndex);
    this.#heapEnd -= 3;
    const last = this.#heapEnd;
    let node = 0;
    for (let child = 3; child < last; child = 2 * node + 3) {
      if (child + 3 < last && isBefore(heap, child + 3, child)) child += 3;
      if (!isBefore(heap, child, last)) break;
      copyNode(heap, child, node);
      node = child;
    }
    copyNode(heap, last, node);
    return run;
  }

  #grow(): void {
    const heap = new Float64Array(2 * this.#heap.length);
    heap.set(this.#heap);
    this.#heap = heap;
  }
}

function parentOffsetOf(offset: number): number {
  return 3 * (((offset - 3) / 6) | 0);
}

function isBefore(heap: Float64Array, a: number, b: number): boolean {
  const field = heap[a] === heap[b] ? 1 : 0; // Equal times are compared by insertion order.
  return (heap[a + field] as number) < (heap[b + field] as number);
}

function copyNode(heap: Float64Array, from: number, to: number): void {
  heap[to] = heap[from] as number;
  heap[to + 1] = heap[from + 1] as number;
  heap[to + 2] = heap[from + 2] as number;
}
