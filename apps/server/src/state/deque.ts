/**
 * A double-ended queue, implemented as a ring buffer whose capacity is a power of two. The buffer
 * shrinks as items are removed, because a list's memory is estimated from its items. An array may
 * keep its capacity, and the `denque` package never shrinks a small buffer.
 */

const capacityMin = 4;

export class Deque<T> {
  #items: (T | undefined)[];
  #head = 0;
  #length = 0;

  constructor(items: readonly T[] = []) {
    let capacity = capacityMin;
    while (capacity < items.length) capacity *= 2;
    this.#items = new Array(capacity);
    for (const item of items) this.#items[this.#length++] = item;
  }

  get length(): number {
    return this.#length;
  }

  /** Returns the item at index `i` from the front. The caller must ensure that 0 ≤ i < length. */
  at(i: number): T {
    return this.#items[(this.#head + i) & (this.#items.length - 1)] as T;
  }

  /** Requires 0 ≤ i < length. */
  set(i: number, item: T): void {
    this.#items[(this.#head + i) & (this.#items.length - 1)] = item;
  }

  push(item: T): void {
    this.#growIfFull();
    this.#items[(this.#head + this.#length) & (this.#items.length - 1)] = item;
    this.#length++;
  }

  unshift(item: T): void {
    this.#growIfFull();
    this.#head = (this.#head - 1) & (this.#items.length - 1);
    this.#items[this.#head] = item;
    this.#length++;
  }

  pop(): T {
    const index = (this.#head + this.#length - 1) & (this.#items.length - 1);
    const item = this.#items[index] as T;
    this.#items[index] = undefined;
    this.#length--;
    this.#shrinkIfSparse();
    return item;
  }

  shift(): T {
    const item = this.#items[this.#head] as T;
    this.#items[this.#head] = undefined;
    this.#head = (this.#head + 1) & (this.#items.length - 1);
    this.#length--;
    this.#shrinkIfSparse();
    return item;
  }

  copy(): Deque<T> {
    const copy = new Deque<T>();
    copy.#items = this.#items.slice();
    copy.#head = this.#head;
    copy.#length = this.#length;
    return copy;
  }

  #growIfFull(): void {
    if (this.#length === this.#items.length) this.#resize(2 * this.#length);
  }

  #shrinkIfSparse(): void {
    const capacity = this.#items.length;
    if (capacity > capacityMin && this.#length <= capacity / 4) this.#resize(capacity / 2);
  }

  #resize(capacity: number): void {
    const items = new Array<T | undefined>(capacity);
    for (let i = 0; i < this.#length; i++) items[i] = this.at(i);
    this.#items = items;
    this.#head = 0;
  }
}
