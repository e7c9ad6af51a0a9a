/**
 * A hash table of pairs of 32-bit integers, in which a key may have a few values. It uses linear
 * probing in a typed array, so an operation costs one cache miss, and the garbage collector has
 * nothing to do.
 */

const slotsMin = 16;

/** Keys must be hashes, and values must not be 0, which marks an empty slot. */
export class PairTable {
  /** A key and a value for each slot. At most half of the slots are in use. */
  #items = new Int32Array(2 * slotsMin);
  #count = 0;

  /** Returns the position in `#items` at which the search for `key` starts. */
  #homeOf(key: number): number {
    return (key << 1) & (this.#items.length - 1);
  }

  #after(at: number): number {
    return (at + 2) & (this.#items.length - 1);
  }

  has(key: number): boolean {
    const items = this.#items;
    for (let at = this.#homeOf(key); items[at + 1] !== 0; at = this.#after(at))
      if (items[at] === key) return true;
    return false;
  }

  valuesOf(key: number): number[] {
    const [items, values] = [this.#items, [] as number[]];
    for (let at = this.#homeOf(key); items[at + 1] !== 0; at = this.#after(at))
      if (items[at] === key) values.push(items[at + 1] as number);
    return values;
  }

  /** Returns how many values `key` now has. */
  add(key: number, value: number): number {
    if (4 * this.#count >= this.#items.length) this.#resize(2 * this.#items.length);
    const items = this.#items;
    let valueCount = 1;
    let at = this.#homeOf(key);
    for (; items[at + 1] !== 0; at = this.#after(at)) if (items[at] === key) valueCount += 1;
    items[at] = key;
    items[at + 1] = value;
    this.#count += 1;
    return valueCount;
  }

  delete(key: number, value: number): void {
    const items = this.#items;
    const mask = items.length - 1;
    let gap = this.#homeOf(key);
    for (; items[gap] !== key || items[gap + 1] !== value; gap = this.#after(gap))
      if (items[gap + 1] === 0) return;
    // Move back each later pair whose search would stop at the gap (Knuth, algorithm 6.4 R).
    for (let at = this.#after(gap); items[at + 1] !== 0; at = this.#after(at)) {
      if (((at - this.#homeOf(items[at] as number)) & mask) < ((at - gap) & mask)) continue;
      items[gap] = items[at] as number;
      items[gap + 1] = items[at + 1] as number;
      gap = at;
    }
    items[gap + 1] = 0;
    this.#count -= 1;
    if (16 * this.#count < items.length && items.length > 2 * slotsMin)
      this.#resize(items.length / 2);
  }

  #resize(length: number): void {
    const old = this.#items;
    this.#items = new Int32Array(length);
    this.#count = 0;
    for (let at = 0; at < old.length; at += 2)
      if (old[at + 1] !== 0) this.add(old[at] as number, old[at + 1] as number);
  }
}
