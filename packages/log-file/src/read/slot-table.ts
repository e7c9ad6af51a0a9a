/**
 * Maps each slot in one log file to the location of its decided value, or else its newest vote.
 * Slots added in ascending order go into typed arrays. Slots added out of order go into a map,
 * which is searched first.
 */
import { type Ballot, sameBallot, type Slot } from '@rsl/core/protocol';
import type { ValueLocation } from '@rsl/storage';

/** Marks a decided value in `#ballotIndexes`. Only votes have a ballot. */
const noBallot = 0xffff_ffff;

export class SlotTable {
  #count = 0;
  #slots = new Float64Array(64);
  #offsets = new Uint32Array(64);
  #lengths = new Uint32Array(64);
  #checksums = new Uint32Array(64);
  #ballotIndexes = new Uint32Array(64);
  readonly #ballots: Ballot[] = [];
  readonly #outOfOrder = new Map<Slot, ValueLocation>();

  add(entry: ValueLocation): void {
    const lastSlot = this.#count === 0 ? -1 : (this.#slots[this.#count - 1] as number);
    if (entry.slot > lastSlot) return this.#push(entry);
    const previous = this.find(entry.slot);
    // A vote never replaces a decided value.
    if (previous !== undefined && previous.ballot === undefined && entry.ballot !== undefined)
      return;
    this.#outOfOrder.set(entry.slot, entry);
  }

  find(slot: Slot): ValueLocation | undefined {
    return this.#outOfOrder.get(slot) ?? this.#findSorted(slot);
  }

  #findSorted(slot: Slot): ValueLocation | undefined {
    let low = 0;
    let high = this.#count;
    // Binary search, starting where `slot` would be if the slots were consecutive, as is usual.
    let i = Math.min(Math.max(0, slot - (this.#slots[0] as number)), Math.max(0, high - 1));
    while (low < high) {
      const probed = this.#slots[i] as number;
      if (probed === slot) return this.#entryAt(i);
      if (probed < slot) low = i + 1;
      else high = i;
      i = (low + high) >>> 1;
    }
    return undefined;
  }

  #entryAt(i: number): ValueLocation {
    const ballotIndex = this.#ballotIndexes[i] as number;
    return {
      slot: this.#slots[i] as number,
      ballot: ballotIndex === noBallot ? undefined : this.#ballots[ballotIndex],
      offset: this.#offsets[i] as number,
      length: this.#lengths[i] as number,
      checksum: this.#checksums[i] as number,
    };
  }

  #push(entry: ValueLocation): void {
    if (this.#count === this.#slots.length) this.#grow();
    const i = this.#count++;
    this.#slots[i] = entry.slot;
    this.#offsets[i] = entry.offset;
    this.#lengths[i] = entry.length;
    this.#checksums[i] = entry.checksum;
    this.#ballotIndexes[i] = this.#internBallot(entry.ballot);
  }

  #internBallot(ballot: Ballot | undefined): number {
    if (ballot === undefined) return noBallot;
    const lastBallot = this.#ballots.at(-1);
    if (lastBallot === undefined || !sameBallot(lastBallot, ballot)) this.#ballots.push(ballot);
    return this.#ballots.length - 1;
  }

  #grow(): void {
    const capacity = this.#slots.length * 2;
    const slots = new Float64Array(capacity);
    slots.set(this.#slots);
    this.#slots = slots;
    this.#offsets = growArray(this.#offsets, capacity);
    this.#lengths = growArray(this.#lengths, capacity);
    this.#checksums = growArray(this.#checksums, capacity);
    this.#ballotIndexes = growArray(this.#ballotIndexes, capacity);
  }
}

function growArray(array: Uint32Array<ArrayBuffer>, capacity: number): Uint32Array<ArrayBuffer> {
  const larger = new Uint32Array(capacity);
  larger.set(array);
  return larger;
}
