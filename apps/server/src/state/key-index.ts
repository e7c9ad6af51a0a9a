/** Looks up entries by key, without the size limit or long resize pauses of a single Map. */
import { indexKeyOf, NameIndex } from './collections/name-index.ts';
import type { Entry } from './entry.ts';

/** A single Map is fastest, but growing one beyond this size blocks the event loop for too long. */
const defaultPrimarySizeMax = 2 ** 21;

export class KeyIndex {
  #names: NameIndex<Entry>;
  readonly #primarySizeMax: number;

  constructor(primarySizeMax = defaultPrimarySizeMax) {
    this.#primarySizeMax = primarySizeMax;
    this.#names = new NameIndex(primarySizeMax);
  }

  get(key: string): Entry | undefined {
    return this.#names.get(indexKeyOf(key));
  }

  /** The key must not be present. */
  add(entry: Entry): void {
    this.#names.add(indexKeyOf(entry.key), entry);
  }

  /** The key must be present. */
  replace(entry: Entry): void {
    this.#names.replace(indexKeyOf(entry.key), entry);
  }

  /** The key must be present. */
  delete(key: string): void {
    this.#names.delete(indexKeyOf(key));
  }

  clear(): void {
    this.#names = new NameIndex(this.#primarySizeMax);
  }
}
