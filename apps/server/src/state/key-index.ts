/** Looks up entries by key, without the size limit or long resize pauses of a single Map. */
import { indexKeyOf } from '@rsl/bytes';
import { NameIndex } from './collections/name-index.ts';
import type { Entry } from './entry.ts';

/**
 * `NameIndex` keeps up to this many keys in one primary Map, and the rest in shards. A
 * single Map is fastest, but growing it beyond this size blocks the event loop for too long.
 */
const defaultPrimarySizeMax = 2 ** 21;

export class KeyIndex {
  #entries: NameIndex<Entry>;
  readonly #primarySizeMax: number;

  constructor(primarySizeMax = defaultPrimarySizeMax) {
    this.#primarySizeMax = primarySizeMax;
    this.#entries = new NameIndex(primarySizeMax);
  }

  get(key: string): Entry | undefined {
    return this.#entries.get(indexKeyOf(key));
  }

  /** The key must not be present. */
  add(entry: Entry): void {
    this.#entries.add(indexKeyOf(entry.key), entry);
  }

  /** The key must be present. */
  replace(entry: Entry): void {
    this.#entries.replace(indexKeyOf(entry.key), entry);
  }

  /** The key must be present. */
  delete(key: string): void {
    this.#entries.delete(indexKeyOf(key));
  }

  /** Returns a function that reverses the call. */
  clear(): () => void {
    const before = this.#entries;
    this.#entries = new NameIndex(this.#primarySizeMax);
    return () => {
      this.#entries = before;
    };
  }
}
