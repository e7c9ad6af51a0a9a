/** Maps each slot to the file and offset of its `decided` record, or else of its newest vote. */
import type { Slot } from '@rsl/core';

/** Locations take 8 bytes each, and are allocated in arrays (chunks) of this many slots. */
const slotsPerChunk = 4_096;
/** This exceeds the size of any log file, so a file ID and an offset can share one number. */
const offsetLimit = 2 ** 40;

export class SlotLocations {
  readonly #fileIds = new Map<string, number>();
  /**
   * The chunks, by index. Each element is one slot's location, as encoded by `#pack`: positive for
   * a vote, negative for a decided record, and 0 if the slot has no record.
   */
  readonly #chunks = new Map<number, Float64Array>();

  /**
   * Stores a record's location. It replaces the slot's previous location, except that a vote never
   * replaces a decided record.
   */
  add(slot: Slot, file: string, offset: number, isDecidedRecord: boolean): void {
    if (!isDecidedRecord && this.hasDecidedRecord(slot)) return;
    const index = Math.floor(slot / slotsPerChunk);
    let chunk = this.#chunks.get(index);
    if (chunk === undefined) this.#chunks.set(index, (chunk = new Float64Array(slotsPerChunk)));
    const packed = this.#pack(file, offset);
    chunk[slot % slotsPerChunk] = isDecidedRecord ? -packed : packed;
  }

  isLocatedAt(slot: Slot, file: string, offset: number): boolean {
    return Math.abs(this.#get(slot)) === this.#pack(file, offset);
  }

  /** True if the slot has a `decided` record, rather than only a vote. */
  hasDecidedRecord(slot: Slot): boolean {
    return this.#get(slot) < 0;
  }

  #get(slot: Slot): number {
    return this.#chunks.get(Math.floor(slot / slotsPerChunk))?.[slot % slotsPerChunk] ?? 0;
  }

  #pack(file: string, offset: number): number {
    let id = this.#fileIds.get(file);
    if (id === undefined) this.#fileIds.set(file, (id = this.#fileIds.size + 1));
    return id * offsetLimit + offset;
  }
}
