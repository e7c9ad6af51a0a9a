/**
 * A first-in, first-out queue. A Set would not do for a long queue: finding its first element takes
 * time in proportion to the number of elements that were deleted before it.
 */
export class Fifo<T> {
  /** The oldest elements, in reverse order. Empty only if the queue is. */
  #front: T[] = [];
  #back: T[] = [];

  get size(): number {
    return this.#front.length + this.#back.length;
  }

  get first(): T | undefined {
    return this.#front.at(-1);
  }

  add(element: T): void {
    (this.#front.length === 0 ? this.#front : this.#back).push(element);
  }

  take(): T | undefined {
    const first = this.#front.pop();
    if (this.#front.length === 0) [this.#front, this.#back] = [this.#back.reverse(), []];
    return first;
  }
}
