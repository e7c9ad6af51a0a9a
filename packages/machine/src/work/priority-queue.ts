/** A binary heap that can also remove any of its elements, in logarithmic time. */

/** An element is in at most one queue at a time, which stores the element's index in it. */
export interface Positioned {
  position: number;
}

export class PriorityQueue<T extends Positioned> {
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

  remove(element: T): void {
    const last = this.#elements.pop() as T;
    if (last !== element) this.#place(last, element.position);
  }

  take(): T | undefined {
    const { first } = this;
    if (first !== undefined) this.remove(first);
    return first;
  }

  /** Moves the vacancy at `start` up or down until `element` fits into it. */
  #place(element: T, start: number): void {
    const elements = this.#elements;
    let vacancy = start;
    for (let next; (next = this.#nextFor(element, vacancy)) !== undefined; ) {
      const { position } = next;
      elements[(next.position = vacancy)] = next;
      vacancy = position;
    }
    elements[(element.position = vacancy)] = element;
  }

  /** Returns the parent or child that must move into the vacancy first, if any. */
  #nextFor(element: T, vacancy: number): T | undefined {
    const elements = this.#elements;
    const parent = vacancy === 0 ? undefined : elements[(vacancy - 1) >>> 1];
    if (parent !== undefined && this.#isBefore(element, parent)) return parent;
    if (2 * vacancy + 1 >= elements.length) return undefined;
    const left = elements[2 * vacancy + 1] as T;
    const right = elements[2 * vacancy + 2];
    const child = right !== undefined && this.#isBefore(right, left) ? right : left;
    return this.#isBefore(child, element) ? child : undefined;
  }
}
