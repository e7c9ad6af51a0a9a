/**
 * A queue with one item for each of a range of consecutive slots. It is a ring buffer, because a
 * `Map` whose keys keep moving is rehashed again and again.
 */
import { requires } from '@rsl/contracts';
import type { Slot } from '../slot.ts';

const initialCapacity = 4;

export class SlotQueue<Item> {
  /** The length is a power of two. Entries outside the queue's range are undefined. */
  #items = createRing<Item>(initialCapacity);
  #firstSlot: Slot = 0;
  #nextSlot: Slot = 0;

  constructor(nextSlot: Slot) {
    this.reset(nextSlot);
  }

  /** The slot of the oldest item, or `nextSlot` if the queue is empty. */
  get firstSlot(): Slot {
    return this.#firstSlot;
  }

  /** The slot of the next item to be pushed. */
  get nextSlot(): Slot {
    return this.#nextSlot;
  }

  get size(): number {
    return this.#nextSlot - this.#firstSlot;
  }

  at(slot: Slot): Item | undefined {
    if (slot < this.#firstSlot || slot >= this.#nextSlot) return undefined;
    return this.#items[slot & (this.#items.length - 1)];
  }

  push(item: Item): void {
    if (this.size === this.#items.length) this.#grow();
    this.#items[this.#nextSlot & (this.#items.length - 1)] = item;
    this.#nextSlot += 1;
  }

  /** Removes and returns the oldest item. */
  shift(): Item {
    requires(() => this.size > 0, 'queue-1: only a queued item is removed');
    const index = this.#firstSlot & (this.#items.length - 1);
    const item = this.#items[index] as Item;
    this.#items[index] = undefined;
    this.#firstSlot += 1;
    return item;
  }

  /** Empties the queue. The next item belongs to `nextSlot`. */
  reset(nextSlot: Slot): void {
    if (this.size > 0) this.#items = createRing(initialCapacity);
    this.#firstSlot = nextSlot;
    this.#nextSlot = nextSlot;
  }

  #grow(): void {
    const items = createRing<Item>(2 * this.#items.length);
    for (let slot = this.#firstSlot; slot < this.#nextSlot; slot += 1)
      items[slot & (items.length - 1)] = this.at(slot);
    this.#items = items;
  }
}

const createRing = <Item>(capacity: number): (Item | undefined)[] =>
  new Array<undefined>(capacity).fill(undefined);
