/**
 * A set of slots, stored as ranges, so that its memory use depends only on the number of gaps.
 *
 * A promise reports its backlog as such ranges, and must not report the gaps as decided. A slot in
 * a gap may survive only as another member's vote, which the next leader must propose again.
 */
import type { Slot } from '../slot.ts';

/** The slots from `from` to `through`, inclusive. */
export interface SlotRange {
  readonly from: Slot;
  readonly through: Slot;
}

export class SlotRanges {
  /** In ascending order. Ranges never overlap or touch. */
  readonly #ranges: SlotRange[] = [];

  constructor(ranges: Iterable<SlotRange> = []) {
    for (const { from, through } of ranges) this.add(from, through);
  }

  /** The ranges in ascending order. The array is valid until the set changes. */
  get ranges(): readonly SlotRange[] {
    return this.#ranges;
  }

  get isEmpty(): boolean {
    return this.#ranges.length === 0;
  }

  has(slot: Slot): boolean {
    return this.endOfRangeAt(slot) !== undefined;
  }

  /** Returns the last slot of the range that contains `slot`, if there is one. */
  endOfRangeAt(slot: Slot): Slot | undefined {
    if (this.isEmpty) return undefined;
    const range = this.#ranges[this.#indexAtOrAfter(slot)];
    return range !== undefined && range.from <= slot ? range.through : undefined;
  }

  /** Adds the slots `from` to `through`. Does nothing if `through` is below `from`. */
  add(from: Slot, through: Slot = from): void {
    if (through < from) return;
    const start = this.#indexAtOrAfter(from - 1);
    let end = start;
    while ((this.#ranges[end]?.from ?? Infinity) <= through + 1) end += 1;
    const merged = this.#ranges.slice(start, end);
    this.#ranges.splice(start, end - start, {
      from: Math.min(from, merged[0]?.from ?? from),
      through: Math.max(through, merged.at(-1)?.through ?? through),
    });
  }

  delete(slot: Slot): void {
    const index = this.#indexAtOrAfter(slot);
    const range = this.#ranges[index];
    if (range === undefined || range.from > slot) return;
    const parts = [
      { from: range.from, through: slot - 1 },
      { from: slot + 1, through: range.through },
    ];
    this.#ranges.splice(index, 1, ...parts.filter(({ from, through }) => from <= through));
  }

  /** Removes every slot up to `slot`. */
  deleteThrough(slot: Slot): void {
    if (this.isEmpty) return;
    this.#ranges.splice(0, this.#indexAtOrAfter(slot + 1));
    const [first] = this.#ranges;
    if (first !== undefined && first.from <= slot)
      this.#ranges[0] = { from: slot + 1, through: first.through };
  }

  /** Returns the index of the first range that ends at or after `slot`. */
  #indexAtOrAfter(slot: Slot): number {
    let low = 0;
    let high = this.#ranges.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#ranges[middle] as SlotRange).through < slot) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
