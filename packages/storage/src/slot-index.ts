/**
 * Maps each slot in a log, or in one of its files, to the location of its decided value, or else
 * its newest vote. The index uses 28 bytes per slot, in typed arrays sorted by slot. It is
 * optimized for appending at the end, truncating at the front, and filling a gap in ascending
 * order.
 */
import type { Ballot, Slot } from '@rsl/core';
import { sameBallot } from '@rsl/core/protocol';
import { replacesValue } from './acceptor-state.ts';

export interface ValueLocation {
  readonly slot: Slot;
  /** The ballot of a vote. Undefined for a decided value. */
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

/** An index of a single file may omit `segment` and `relocated`. */
type NewEntry = Partial<SlotIndexEntry> & ValueLocation;

/** Stored instead of an index into `#ballots`, to mark a decided value. */
const noBallot = 0x7fff_ffff;
/** Stored instead of an index into `#ballots`, to mark a slot that has no value yet. */
const vacant = noBallot - 1;
const relocatedBit = 0x8000_0000;
const capacityMin = 16;
const wordsPerSlot = 5;
const ballotWordOffset = 4;

export class SlotIndex {
  /** The entries in use are at indexes [#start, #end). */
  #start = 0;
  #end = 0;
  #vacantCount = 0;
  #slots = new Float64Array(capacityMin);
  /**
   * Five 32-bit words per slot: segment, offset, length, checksum and ballot. The ballot word is an
   * index into `#ballots`, with `relocatedBit` set for a relocated value.
   */
  #words = new Uint32Array(wordsPerSlot * capacityMin);
  #ballots: Ballot[] = [];

  get size(): number {
    return this.#end - this.#start - this.#vacantCount;
  }

  find(slot: Slot): SlotIndexEntry | undefined {
    const i = this.#search(slot);
    const isStored = i < this.#end && this.#slots[i] === slot && !this.#isVacant(i);
    return isStored ? this.#entryAt(i) : undefined;
  }

  /**
   * Stores an entry, unless it is a vote and the slot has a decided value. Returns the entry that
   * is no longer needed: the slot's previous entry, if any, or else the rejected vote.
   */
  put<Entry extends NewEntry>(value: Entry): Entry | SlotIndexEntry | undefined {
    let i = this.#search(value.slot);
    if (i === this.#end || this.#slots[i] !== value.slot) i = this.#reserve(i, value.slot);
    const previous = this.#isVacant(i) ? undefined : this.#entryAt(i);
    if (!replacesValue(previous, value.ballot)) return value;
    if (previous === undefined) this.#vacantCount -= 1;
    this.#set(i, value);
    return previous;
  }

  dropBefore(before: Slot, onDrop?: (value: SlotIndexEntry) => void): void {
    const to = this.#search(before);
    for (let i = this.#start; i < to; i++) {
      if (this.#isVacant(i)) this.#vacantCount -= 1;
      else onDrop?.(this.#entryAt(i));
    }
    this.#start = to;
    if (this.#start > capacityMin && this.#start > this.#end / 2) this.#resize();
  }

  dropVotesAbove(through: Slot, onDrop?: (value: SlotIndexEntry) => void): void {
    let to = this.#search(through + 1);
    for (let i = to; i < this.#end; i++) {
      const entry = this.#isVacant(i) ? undefined : this.#entryAt(i);
      // Keep decided values and vacant entries.
      if (entry?.ballot === undefined) this.#move(i, to++);
      else onDrop?.(entry);
    }
    this.#end = to;
  }

  /** Iterates in slot order. The index must not be modified during iteration. */
  *values(): Generator<SlotIndexEntry> {
    for (let i = this.#start; i < this.#end; i++) if (!this.#isVacant(i)) yield this.#entryAt(i);
  }

  /** Returns the index of the first entry at or above `slot`. */
  #search(slot: Slot): number {
    let low = this.#start;
    let high = this.#end;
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

  #isVacant(i: number): boolean {
    return this.#words[wordsPerSlot * i + ballotWordOffset] === vacant;
  }

  #entryAt(i: number): SlotIndexEntry {
    const base = wordsPerSlot * i;
    const ballotWord = this.#words[base + ballotWordOffset] as number;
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

  #set(i: number, entry: NewEntry): void {
    const { slot, ballot, segment = 0, offset, length, checksum, relocated } = entry;
    const ballotWord = this.#internBallot(ballot) + (relocated === true ? relocatedBit : 0);
    this.#slots[i] = slot;
    this.#words[wordsPerSlot * i] = segment;
    this.#words[wordsPerSlot * i + 1] = offset;
    this.#words[wordsPerSlot * i + 2] = length;
    this.#words[wordsPerSlot * i + 3] = checksum;
    this.#words[wordsPerSlot * i + ballotWordOffset] = ballotWord;
  }

  #move(from: number, to: number): void {
    this.#slots[to] = this.#slots[from] as number;
    this.#words.copyWithin(
      wordsPerSlot * to,
      wordsPerSlot * from,
      wordsPerSlot * from + wordsPerSlot,
    );
  }

  /**
   * Inserts a vacant entry for `slot` at index `i`. Returns the entry's index, which differs from
   * `i` if a resize moved the entries.
   *
   * May also reserve the missing slots that follow. For example, if slots 100 to 199 are stored and
   * slot 50 arrives, this method reserves 50 to 99. Filling that gap then shifts the stored entries
   * once instead of 50 times.
   */
  #reserve(i: number, slot: Slot): number {
    const entriesBefore = i - this.#start;
    const entriesAfter = this.#end - i;
    const missingSlots = entriesAfter === 0 ? 1 : (this.#slots[i] as number) - slot;
    // Do not let vacant entries outnumber stored values.
    const vacantBudget = this.size - this.#vacantCount;
    // The limit of `entriesAfter` ensures that the entries at most double, so one resize is enough.
    const count = Math.max(1, Math.min(missingSlots, entriesAfter, vacantBudget));
    if (this.#end + count > this.#slots.length) this.#resize();
    const gap = this.#start + entriesBefore;
    this.#slots.copyWithin(gap + count, gap, this.#end);
    this.#words.copyWithin(
      wordsPerSlot * (gap + count),
      wordsPerSlot * gap,
      wordsPerSlot * this.#end,
    );
    for (let n = 0; n < count; n++) {
      this.#slots[gap + n] = slot + n;
      this.#words[wordsPerSlot * (gap + n) + ballotWordOffset] = vacant;
    }
    this.#end += count;
    this.#vacantCount += count;
    return gap;
  }

  #resize(): void {
    const size = this.#end - this.#start;
    const capacity = Math.max(capacityMin, size * 2);
    const slots = new Float64Array(capacity);
    slots.set(this.#slots.subarray(this.#start, this.#end));
    const words = new Uint32Array(wordsPerSlot * capacity);
    words.set(this.#words.subarray(wordsPerSlot * this.#start, wordsPerSlot * this.#end));
    this.#slots = slots;
    this.#words = words;
    this.#start = 0;
    this.#end = size;
  }

  /** Returns the ballot's index in `#ballots`. Appends the ballot unless it is the last element. */
  #internBallot(ballot: Ballot | undefined): number {
    if (ballot === undefined) return noBallot;
    const last = this.#ballots.at(-1);
    if (last !== undefined && sameBallot(last, ballot)) return this.#ballots.length - 1;
    if (this.#ballots.length > 2 * this.size + capacityMin) this.#dropUnusedBallots();
    this.#ballots.push(ballot);
    return this.#ballots.length - 1;
  }

  #dropUnusedBallots(): void {
    const oldBallots = this.#ballots;
    const newIndexes = new Map<number, number>();
    this.#ballots = [];
    const firstBallotWord = wordsPerSlot * this.#start + ballotWordOffset;
    for (let i = firstBallotWord; i < wordsPerSlot * this.#end; i += wordsPerSlot) {
      const oldIndex = (this.#words[i] as number) % relocatedBit;
      if (oldIndex === noBallot || oldIndex === vacant) continue;
      const newIndex = newIndexes.get(oldIndex) ?? this.#ballots.length;
      if (newIndex === this.#ballots.length) this.#ballots.push(oldBallots[oldIndex] as Ballot);
      newIndexes.set(oldIndex, newIndex);
      this.#words[i] = (this.#words[i] as number) - oldIndex + newIndex;
    }
  }
}
