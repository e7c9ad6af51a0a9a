/** Finds the watched queries that have read a part of the state, when that part is written. */

/** Stands for one key of one object of the state; see read-ids.ts. */
export type ReadId = number;

/** Most parts have one reader or a few, which take much less memory without a `Set`. */
type Readers<R> = R | R[] | Set<R>;

const listedReadersMax = 16;
/** A `Map` blocks the thread while it grows, and holds only 2^24 keys, so there are several. */
const mapCount = 64;

/**
 * The average heap of one read: its ID in a read set, and its entry here. Reads that have three or
 * more readers take less. See client-memory.test.ts.
 */
export const bytesPerRead = 72;

/** A reader must be neither an array nor a set. */
export class ReaderIndex<R extends object> {
  readonly #maps: Map<ReadId, Readers<R>>[] = [];
  /** The IDs that have readers, and were written since the last `takeWritten`. */
  readonly #written = new Set<ReadId>();
  #count = 0;

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  #mapOf(id: ReadId): Map<ReadId, Readers<R>> {
    return (this.#maps[id & (mapCount - 1)] ??= new Map());
  }

  has(id: ReadId): boolean {
    return this.#mapOf(id).has(id);
  }

  /** `reader` must not be among the readers of `id`. */
  add(id: ReadId, reader: R): void {
    const map = this.#mapOf(id);
    const readers = map.get(id);
    this.#count += 1;
    if (readers === undefined) map.set(id, reader);
    else if (readers instanceof Set) readers.add(reader);
    else if (!Array.isArray(readers)) map.set(id, [readers, reader]);
    // Unlike `push`, `toSpliced` reserves no extra memory.
    else if (readers.length < listedReadersMax) map.set(id, readers.toSpliced(0, 0, reader));
    else map.set(id, new Set(readers).add(reader));
  }

  /** `reader` must be among the readers of `id`. */
  remove(id: ReadId, reader: R): void {
    const map = this.#mapOf(id);
    const readers = map.get(id);
    this.#count -= 1;
    if (readers instanceof Set && readers.size > 1) readers.delete(reader);
    else if (Array.isArray(readers) && readers.length > 1)
      map.set(id, readers.toSpliced(readers.indexOf(reader), 1));
    else {
      map.delete(id);
      this.#written.delete(id);
    }
  }

  /** Visits no reader, so its time does not depend on their number. */
  onWrite(id: ReadId): void {
    if (this.has(id)) this.#written.add(id);
  }

  /** Calls `visit` for each reader of each ID that has been written since the last call. */
  takeWritten(visit: (reader: R) => void): void {
    if (this.#written.size === 0) return;
    for (const id of this.#written) {
      const readers = this.#mapOf(id).get(id) as Readers<R>;
      if (readers instanceof Set || Array.isArray(readers)) for (const one of readers) visit(one);
      else visit(readers);
    }
    this.#written.clear();
  }
}
