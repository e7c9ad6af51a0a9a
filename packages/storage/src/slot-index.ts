/**
 * Maps each slot of one replica to the location of its current value: the decided value if there
 * is one, otherwise the newest vote. Uses 28 bytes per slot, in typed arrays sorted by slot, and is
 * optimized for appending at the end and truncating at the front.
 */
import { type Ballot, sameBallot, type Slot } from '@rsl/core/protocol';

export interface ValueLocation {
  readonly slot: Slot;
  /** Undefined for a decided value. */
  readonly ballot: Ballot | undefined;
  /** Byte offset of the value in its file. */
  readonly offset: number;
  readonly length: number;
  readonly checksum: number;
}

export interface SlotIndexEntry extends ValueLocation {
  /** The sequence number of the log segment file. */
  readonly segment: number;
  /** True if compaction moved the value here from an older segment. */
  readonly relocated: boolean;
}

const noBallot = 0x7fff_ffff;
const relocatedBit = 0x8000_0000;
const capacityMin = 16;

export class SlotIndex {
  /** The live entries are at indexes [#from, #to). */
  #from = 0;
  #to = 0;
  #slots = new Float64Array(capacityMin);
  /** Five words per slot: segment, offset, length, checksum, and ballot index | `relocatedBit`. */
  #words = new Uint32Array(5 * capacityMin);
  #ballots: Ballot[] = [];

  get size(): number {
    return this.#to - this.#from;
  }

  find(slot: Slot): SlotIndexEntry | undefined {
    const i = this.#search(slot);
    return i < this.#to && this.#slots[i] === slot ? this.#entryAt(i) : undefined;
  }

  /** Returns the entry that was replaced, if any. */
  put(value: SlotIndexEntry): SlotIndexEntry | undefined {
    const i = this.#search(value.slot);
    if (i < this.#to && this.#slots[i] === value.slot) {
      const before = this.#entryAt(i);
      this.#set(i, value);
      return before;
    }
    this.#set(this.#openGap(i), value);
    return undefined;
  }

  dropBefore(before: Slot, onDrop: (value: SlotIndexEntry) => void): void {
    const to = this.#search(before);
    for (let i = this.#from; i < to; i++) onDrop(this.#entryAt(i));
    this.#from = to;
    if (this.#from > capacityMin && this.#from > this.#to / 2) this.#resize();
  }

  dropVotesAbove(through: Slot, onDrop: (value: SlotIndexEntry) => void): void {
    let to = this.#search(through + 1);
    for (let i = to; i < this.#to; i++) {
      const entry = this.#entryAt(i);
      if (entry.ballot === undefined) this.#move(i, to++);
      else onDrop(entry);
    }
    this.#to = to;
  }

  /** Iterates in slot order. The index must not be modified during iteration. */
  *values(): Generator<SlotIndexEntry> {
    for (let i = this.#from; i < this.#to; i++) yield this.#entryAt(i);
  }

  /** Returns the index of the first entry at or above `slot`. */
  #search(slot: Slot): number {
    let low = this.#from;
    let high = this.#to;
    if (low < high && (this.#slots[high - 1] as number) < slot) return high;
    // Slots are usually consecutive, in which case the first probe hits.
    let i = Math.min(low + Math.max(0, slot - (this.#slots[low] as number)), high - 1);
    while (low < high) {
      const probed = this.#slots[i] as number;
      if (probed === slot) return i;
      if (probed < slot) low = i + 1;
      else high = i;
      i = (low + high) >>> 1;
    }
    return low;
  }

  #entryAt(i: number): SlotIndexEntry {
    const base = 5 * i;
    const ballotWord = this.#words[base + 4] as number;
    const ballotIndex = ballotWord % relocatedBit;
    return {
      slot: this.#slots[i] as number,
      ballot: ballotIndex === noBallot ? undefined : this.#ballots[ballotIndex],
      segment: this.#words[base] as number,
      offset: this.#words[base + 1] as number,
      length: this.#words[base + 2] as number,
      checksum: this.#words[base + 3] as number,
      relocated: ballotWord >= relocatedBit,
    };
  }

  #set(i: number, entry: SlotIndexEntry): void {
    const { slot, ballot, segment, offset, length, checksum, relocated } = entry;
    const ballotWord = this.#internBallot(ballot) + (relocated ? relocatedBit : 0);
    this.#slots[i] = slot;
    this.#words[5 * i] = segment;
    this.#words[5 * i + 1] = offset;
    this.#words[5 * i + 2] = length;
    this.#words[5 * i + 3] = checksum;
    this.#words[5 * i + 4] = ballotWord;
  }

  #move(from: number, to: number): void {
    this.#slots[to] = this.#slots[from] as number;
    this.#words.copyWithin(5 * to, 5 * from, 5 * from + 5);
  }

  /** Opens a gap at index `i`. Returns the gap's index, which a resize may have changed. */
  #openGap(i: number): number {
    const entriesBefore = i - this.#from;
    if (this.#to === this.#slots.length) this.#resize();
    const gap = this.#from + entriesBefore;
    this.#slots.copyWithin(gap + 1, gap, this.#to);
    this.#words.copyWithin(5 * (gap + 1), 5 * gap, 5 * this.#to);
    this.#to += 1;
    return gap;
  }

  #resize(): void {
    const { size } = this;
    const capacity = Math.max(capacityMin, size * 2);
    const slots = new Float64Array(capacity);
    slots.set(this.#slots.subarray(this.#from, this.#to));
    const words = new Uint32Array(5 * capacity);
    words.set(this.#words.subarray(5 * this.#from, 5 * this.#to));
    this.#slots = slots;
    this.#words = words;
    this.#from = 0;
    this.#to = size;
  }

  /** Returns an index into `#ballots`. Consecutive entries usually share a ballot. */
  #internBallot(ballot: Ballot | undefined): number {
    if (ballot === undefined) return noBallot;
    const last = this.#ballots.at(-1);
    if (last !== undefined && sameBallot(last, ballot)) return this.#ballots.length - 1;
    if (this.#ballots.length > 2 * this.size + capacityMin) this.#compactBallots();
    this.#ballots.push(ballot);
    return this.#ballots.length - 1;
  }

  /** Drops the ballots that no entry refers to. */
  #compactBallots(): void {
    const oldBallots = this.#ballots;
    const newIndexes = new Map<number, number>();
    this.#ballots = [];
    for (let i = 5 * this.#from + 4; i < 5 * this.#to; i += 5) {
      const oldIndex = (this.#words[i] as number) % relocatedBit;
      if (oldIndex === noBallot) continue;
      const newIndex = newIndexes.get(oldIndex) ?? this.#ballots.length;
      if (newIndex === this.#ballots.length) this.#ballots.push(oldBallots[oldIndex] as Ballot);
      newIndexes.set(oldIndex, newIndex);
      this.#words[i] = (this.#words[i] as number) - oldIndex + newIndex;
    }
  }
}
