/** Records where the current record of each slot is stored, at 8 bytes per slot. */
import type { Slot } from '@rsl/core/protocol';

const slotsPerBlock = 4_096;
/** Exceeds any segment's size, so a file number and an offset pack into one number. */
const offsetsMax = 2 ** 40;

export class DecidedLocations {
  readonly #files = new Map<string, number>();
  /** Packed locations by slot: negative for a decided record, 0 if there is no record. */
  readonly #blocks = new Map<number, Float64Array>();

  /** A later record replaces an earlier one, except that a vote never replaces a decided record. */
  add(slot: Slot, file: string, offset: number, isLearned: boolean): void {
    if (!isLearned && this.isLearned(slot)) return;
    const number = Math.floor(slot / slotsPerBlock);
    let block = this.#blocks.get(number);
    if (block === undefined) this.#blocks.set(number, (block = new Float64Array(slotsPerBlock)));
    const packed = this.#pack(file, offset);
    block[slot % slotsPerBlock] = isLearned ? -packed : packed;
  }

  isNewest(slot: Slot, file: string, offset: number): boolean {
    return Math.abs(this.#get(slot)) === this.#pack(file, offset);
  }

  /** True if the slot has a decided record, which needs no decided-through as proof. */
  isLearned(slot: Slot): boolean {
    return this.#get(slot) < 0;
  }

  #get(slot: Slot): number {
    return this.#blocks.get(Math.floor(slot / slotsPerBlock))?.[slot % slotsPerBlock] ?? 0;
  }

  #pack(file: string, offset: number): number {
    let number = this.#files.get(file);
    if (number === undefined) this.#files.set(file, (number = this.#files.size + 1));
    return number * offsetsMax + offset;
  }
}
