/** Finds the watched queries that have read a part of the state, when that part is written. */
import { PairTable } from './pair-table.ts';

/** Stands for one key of one object of the state; see read-ids.ts. */
export type ReadId = number;
export const readIdBits = 40;

/** The memory of one read: 8 bytes for its ID in a read set, and usually 16 to 32 here. */
export const bytesPerRead = 40;

/** More readers of one ID would make the searches in a table slow. */
const tableReadersMax = 8;

/** A reader is a positive 32-bit integer. */
export class ReaderIndex {
  /**
   * The high bits of an ID select a table, and the low 32 bits are its key there. One large table
   * would block the thread while it grows.
   */
  readonly #tables = new Array<PairTable>(2 ** (readIdBits - 32));
  /** The IDs that have had too many readers for a table. */
  readonly #crowded = new Map<ReadId, Set<number>>();
  /** The IDs that have been written since the last `takeReadersOfWritten`, and had readers. */
  readonly #written = new Set<ReadId>();
  #count = 0;

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  #tableOf(id: ReadId): PairTable {
    return (this.#tables[Math.floor(id / 2 ** 32)] ??= new PairTable());
  }

  has(id: ReadId): boolean {
    return this.#crowded.has(id) || this.#tableOf(id).has(id | 0);
  }

  /** `reader` must not be among the readers of `id`. */
  add(id: ReadId, reader: number): void {
    this.#count += 1;
    if (this.#crowded.get(id)?.add(reader) !== undefined) return;
    const table = this.#tableOf(id);
    if (table.add(id | 0, reader) <= tableReadersMax) return;
    const readers = table.valuesOf(id | 0);
    for (const one of readers) table.delete(id | 0, one);
    this.#crowded.set(id, new Set(readers));
  }

  /** `reader` must be among the readers of `id`. */
  remove(id: ReadId, reader: number): void {
    this.#count -= 1;
    const readers = this.#crowded.get(id);
    if (readers === undefined) return this.#tableOf(id).delete(id | 0, reader);
    readers.delete(reader);
    if (2 * readers.size > tableReadersMax) return;
    this.#crowded.delete(id);
    for (const one of readers) this.#tableOf(id).add(id | 0, one);
  }

  /** Visits no reader, so its time does not depend on their number. */
  onWrite(id: ReadId): void {
    if (this.has(id)) this.#written.add(id);
  }

  /** Calls `visit` for each reader of each ID that has been written since the last call. */
  takeReadersOfWritten(visit: (reader: number) => void): void {
    if (this.#written.size === 0) return;
    for (const id of this.#written)
      for (const reader of this.#crowded.get(id) ?? this.#tableOf(id).valuesOf(id | 0))
        visit(reader);
    this.#written.clear();
  }
}
