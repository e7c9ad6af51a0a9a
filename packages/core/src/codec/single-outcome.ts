/** Lets a replay of any length verify its slots in constant memory. */
import type { Slot } from '../paxos/slot.ts';
import { type RecordedOutcomes, slotsPerPage } from './recorded-outcomes.ts';

/** The recorded outcomes of one slot at a time. */
export class SingleOutcome implements RecordedOutcomes {
  readonly generation = 0;
  through: Slot = 0;
  readonly pages = new Map<number, Uint32Array>();
  runtimeRanges: RecordedOutcomes['runtimeRanges'] = [];

  /** Replaces the previous slot. A `checksum` of 0 means that `slot` has no record. */
  set(slot: Slot, checksum: number, jsRuntime: string): void {
    const index = Math.floor(slot / slotsPerPage);
    let page = this.pages.get(index);
    if (page === undefined) {
      this.pages.clear();
      this.pages.set(index, (page = new Uint32Array(slotsPerPage)));
    }
    page[this.through % slotsPerPage] = 0;
    page[slot % slotsPerPage] = checksum;
    this.through = slot;
    this.runtimeRanges = jsRuntime === '' ? [] : [{ after: slot - 1, through: slot, jsRuntime }];
  }
}
