/**
 * A linked list with constant-time removal and undo, as in Knuth's dancing links. Items must be put
 * back in the reverse order of their removal.
 */
export class BacktrackingList<T> {
  readonly all: readonly T[];
  /** The links form a circular list, whose sentinel head has the index `all.length`. */
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  /** One bit per item, set while the item is taken (removed from the list). */
  readonly #takenBits: Uint32Array;
  /** A stack with one entry per `take`. Its top is the highest index of any taken item. */
  readonly #highestTaken: number[] = [];

  constructor(all: readonly T[]) {
    this.all = all;
    const size = all.length + 1;
    this.#next = Int32Array.from({ length: size }, (_, i) => (i + 1) % size);
    this.#previous = Int32Array.from({ length: size }, (_, i) => (i + size - 1) % size);
    this.#takenBits = new Uint32Array(Math.ceil(size / 32));
  }

  get takenCount(): number {
    return this.#highestTaken.length;
  }

  get isEmpty(): boolean {
    return this.takenCount === this.all.length;
  }

  *entries(): Generator<readonly [number, T]> {
    const head = this.all.length;
    for (let index = this.#after(head); index !== head; index = this.#after(index)) {
      yield [index, this.all[index] as T];
    }
  }

  *remaining(): Generator<T> {
    for (const [, item] of this.entries()) yield item;
  }

  take(index: number): void {
    const [before, after] = [this.#previous[index] as number, this.#after(index)];
    this.#next[before] = after;
    this.#previous[after] = before;
    this.#takenBits[index >>> 5] = (this.#takenBits[index >>> 5] as number) | (1 << (index & 31));
    this.#highestTaken.push(Math.max(index, this.#highestTaken.at(-1) ?? -1));
  }

  putBack(index: number): void {
    this.#next[this.#previous[index] as number] = index;
    this.#previous[this.#after(index)] = index;
    this.#takenBits[index >>> 5] = (this.#takenBits[index >>> 5] as number) & ~(1 << (index & 31));
    this.#highestTaken.pop();
  }

  /**
   * Returns a short string that identifies the set of taken items. For example, `2:5` stands for
   * two words of all ones (items 0 to 63), followed by the word 0b101 (items 64 and 66).
   */
  keyOfTakenSet(): string {
    const first = this.#after(this.all.length) >>> 5;
    const last = (this.#highestTaken.at(-1) ?? -1) >> 5;
    return `${first}:${this.#takenBits.subarray(first, last + 1).join()}`;
  }

  #after(index: number): number {
    return this.#next[index] as number;
  }
}
