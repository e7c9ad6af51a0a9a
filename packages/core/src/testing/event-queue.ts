/**
 * What is to happen, and when: the earliest first; of the same moment, the one that was put in
 * first. A heap of numbers only: whenever an object moves in an old array, V8 has to note it.
 */
export class EventQueue {
  /** Three numbers for each event: its time, its order, and its place in `#runs`. */
  #heap = new Float64Array(3 * 64);
  #end = 0;
  #order = 0;
  readonly #runs: ((() => void) | undefined)[] = [];
  readonly #free: number[] = [];

  get size(): number {
    return this.#end / 3;
  }

  /** Of no meaning if there is none. */
  get firstAtMs(): number {
    return this.#heap[0] as number;
  }

  push(atMs: number, run: () => void): void {
    if (this.#end === this.#heap.length) this.#grow();
    const heap = this.#heap;
    const place = this.#free.pop() ?? this.#runs.length;
    this.#runs[place] = run;
    let at = this.#end;
    this.#end += 3;
    while (at > 0) {
      const parent = 3 * (((at - 3) / 6) | 0);
      if ((heap[parent] as number) <= atMs) break;
      move(heap, parent, at);
      at = parent;
    }
    heap[at] = atMs;
    heap[at + 1] = this.#order;
    heap[at + 2] = place;
    this.#order += 1;
  }

  /** Takes the first one away; there has to be one. */
  pop(): () => void {
    const heap = this.#heap;
    const place = (heap[2] as number) | 0;
    const run = this.#runs[place] as () => void;
    this.#runs[place] = undefined;
    this.#free.push(place);
    this.#end -= 3;
    const last = this.#end;
    let at = 0;
    for (let child = 3; child < last; child = 2 * at + 3) {
      if (child + 3 < last && isBefore(heap, child + 3, child)) child += 3;
      if (!isBefore(heap, child, last)) break;
      move(heap, child, at);
      at = child;
    }
    move(heap, last, at);
    return run;
  }

  #grow(): void {
    const heap = new Float64Array(2 * this.#heap.length);
    heap.set(this.#heap);
    this.#heap = heap;
  }
}

function isBefore(heap: Float64Array, a: number, b: number): boolean {
  const by = heap[a] === heap[b] ? 1 : 0;
  return (heap[a + by] as number) < (heap[b + by] as number);
}

function move(heap: Float64Array, from: number, to: number): void {
  heap[to] = heap[from] as number;
  heap[to + 1] = heap[from + 1] as number;
  heap[to + 2] = heap[from + 2] as number;
}
