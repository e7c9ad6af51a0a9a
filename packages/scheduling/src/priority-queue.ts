/**
 * A binary heap that can also remove or reorder any of its elements, in logarithmic time. Each
 * element stores its own index, which takes less memory than a map or a node for each element.
 */

/** An element is in at most one queue at a time. */
export interface HeapElement {
  /** The element's index in its queue, or −1 if it is in none. Only the queue changes it. */
  heapIndex: number;
}

export class PriorityQueue<T extends HeapElement> {
  readonly #elements: T[] = [];
  readonly #isBefore: (a: T, b: T) => boolean;

  /** `isBefore` must be a total order, so that `first` does not depend on the queue's history. */
  constructor(isBefore: (a: T, b: T) => boolean) {
    this.#isBefore = isBefore;
  }

  get size(): number {
    return this.#elements.length;
  }

  get first(): T | undefined {
    return this.#elements[0];
  }

  add(element: T): void {
    this.#place(element, this.#elements.length);
  }

  /** `element` must be in this queue. */
  remove(element: T): void {
    const last = this.#elements.pop() as T;
    if (last !== element) this.#place(last, element.heapIndex);
    element.heapIndex = -1;
  }

  /** Removes and returns the first element. */
  take(): T | undefined {
    const { first } = this;
    if (first !== undefined) this.remove(first);
    return first;
  }

  /** Call after changing the priority of `element`, which must be in this queue. */
  reorder(element: T): void {
    this.#place(element, element.heapIndex);
  }

  /** Puts `replacement` in the place of `element`. Both must have the same priority. */
  replace(element: T, replacement: T): void {
    this.#put(replacement, element.heapIndex);
  }

  /** Moves the vacancy at `start` up or down until `element` fits into it. */
  #place(element: T, start: number): void {
    const elements = this.#elements;
    let vacancy = start;
    while (vacancy > 0) {
      const parent = (vacancy - 1) >>> 1;
      if (!this.#isBefore(element, elements[parent] as T)) break;
      this.#put(elements[parent] as T, vacancy);
      vacancy = parent;
    }
    while (2 * vacancy + 1 < elements.length) {
      const child = this.#firstChildOf(vacancy);
      if (!this.#isBefore(elements[child] as T, element)) break;
      this.#put(elements[child] as T, vacancy);
      vacancy = child;
    }
    this.#put(element, vacancy);
  }

  /** Returns the index of the child that comes first. `parent` must have a child. */
  #firstChildOf(parent: number): number {
    const elements = this.#elements;
    const left = 2 * parent + 1;
    const right = left + 1;
    if (right === elements.length) return left;
    return this.#isBefore(elements[right] as T, elements[left] as T) ? right : left;
  }

  #put(element: T, index: number): void {
    this.#elements[index] = element;
    element.heapIndex = index;
  }
}
