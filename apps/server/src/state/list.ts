/**
 * The list value type: a double-ended queue that is cheap to copy. A list has a front, a middle and
 * a back. The middle consists of immutable blocks that copies of the list share, so `copy`
 * duplicates only the front, the back and one pointer per block.
 */
import { Deque } from './deque.ts';

export type ListEnd = 'left' | 'right';

const blockBits = 9;
const blockItems = 1 << blockBits;
/** When the front or back reaches this size, one block of its items moves to the middle. */
const frontOrBackItemsMax = 2 * blockItems;

export class List {
  /** Undefined while the list is short, in which case `#back` holds all items. */
  #front: Deque<string> | undefined;
  #middle: Deque<readonly string[]> | undefined;
  #back = new Deque<string>();

  get length(): number {
    return this.#front === undefined ? this.#back.length : this.#backStart + this.#back.length;
  }

  /** Requires 0 ≤ i < length. */
  at(i: number): string {
    if (this.#front === undefined) return this.#back.at(i);
    const middleIndex = i - this.#front.length;
    if (middleIndex < 0) return this.#front.at(i);
    // Avoid `#backStart` here: V8 does not inline private getters, and scans call this per item.
    const backIndex = middleIndex - blockItems * (this.#middle?.length ?? 0);
    if (backIndex >= 0) return this.#back.at(backIndex);
    return this.#middle?.at(middleIndex >> blockBits)[middleIndex & (blockItems - 1)] as string;
  }

  /** Requires 0 ≤ i < length. */
  set(i: number, item: string): void {
    if (i >= this.#backStart) return this.#back.set(i - this.#backStart, item);
    const middleIndex = i - (this.#front?.length ?? 0);
    if (middleIndex < 0) return this.#front?.set(i, item);
    const block = Math.floor(middleIndex / blockItems);
    this.#middle?.set(block, this.#middle.at(block).with(middleIndex % blockItems, item));
  }

  push(item: string): void {
    this.#back.push(item);
    if (this.#back.length < frontOrBackItemsMax) return;
    this.#front ??= new Deque();
    this.#middle ??= new Deque();
    const block: string[] = [];
    for (let i = 0; i < blockItems; i++) block.push(this.#back.shift());
    this.#middle.push(block);
  }

  unshift(item: string): void {
    const front = this.#front ?? this.#back;
    front.unshift(item);
    if (front.length < frontOrBackItemsMax) return;
    const block: string[] = [];
    for (let i = 0; i < blockItems; i++) block.push(front.pop());
    block.reverse();
    if (this.#front === undefined) {
      this.#front = front;
      this.#back = new Deque();
    }
    this.#middle ??= new Deque();
    this.#middle.unshift(block);
  }

  /** The list must not be empty. */
  pop(): string {
    if (this.#back.length === 0) {
      if (this.#middle !== undefined && this.#middle.length > 0) {
        this.#back = new Deque(this.#middle.pop());
      } else this.#collapseTo(this.#front);
    }
    return this.#back.pop();
  }

  /** The list must not be empty. */
  shift(): string {
    if (this.#front === undefined) return this.#back.shift();
    if (this.#front.length === 0) {
      if (this.#middle === undefined || this.#middle.length === 0) this.#collapseTo(this.#back);
      else this.#front = new Deque(this.#middle.shift());
    }
    return (this.#front ?? this.#back).shift();
  }

  pushAt(end: ListEnd, item: string): void {
    if (end === 'left') this.unshift(item);
    else this.push(item);
  }

  /** The list must not be empty. */
  popAt(end: ListEnd): string {
    return end === 'left' ? this.shift() : this.pop();
  }

  /** Removes and returns `count` items, outermost first. The items must exist. */
  popMany(end: ListEnd, count: number): string[] {
    const items: string[] = [];
    for (let i = 0; i < count; i++) items.push(this.popAt(end));
    return items;
  }

  /** Reverses `popMany`. */
  pushBack(end: ListEnd, popped: readonly string[]): void {
    for (let i = popped.length - 1; i >= 0; i--) this.pushAt(end, popped[i] as string);
  }

  /**
   * Removes the items at the given distances from `end`, which must ascend. Takes time in
   * proportion to the greatest distance.
   */
  removeAt(end: ListEnd, distances: readonly number[]): void {
    const kept: string[] = [];
    for (const [removed, distance] of distances.entries()) {
      while (kept.length + removed < distance) kept.push(this.popAt(end));
      this.popAt(end);
    }
    this.pushBack(end, kept);
  }

  /** Reverses `removeAt`: inserts `item` so that it ends up at each of the distances. */
  insertAt(end: ListEnd, distances: readonly number[], item: string): void {
    const items: string[] = [];
    for (const distance of distances) {
      while (items.length < distance) items.push(this.popAt(end));
      items.push(item);
    }
    this.pushBack(end, items);
  }

  copy(): List {
    const copy = new List();
    copy.#front = this.#front?.copy();
    copy.#middle = this.#middle?.copy();
    copy.#back = this.#back.copy();
    return copy;
  }

  *[Symbol.iterator](): IterableIterator<string> {
    for (let i = 0; i < this.length; i++) yield this.at(i);
  }

  get #backStart(): number {
    return (this.#front?.length ?? 0) + blockItems * (this.#middle?.length ?? 0);
  }

  /** Switches to the short form, which uses only `#back`. `deque` must hold all remaining items. */
  #collapseTo(deque: Deque<string> | undefined): void {
    this.#back = deque ?? this.#back;
    this.#front = undefined;
    this.#middle = undefined;
  }
}
