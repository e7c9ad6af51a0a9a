/** Looks up entries by key, without the size limit or long resize pauses of a single Map. */
import { SnapshotMap } from '@rsl/core';
import type { Entry } from './entry.ts';

/** A single Map is fastest, but growing one beyond this size blocks the event loop for too long. */
const defaultPrimarySizeMax = 2 ** 21;

export class KeyIndex {
  readonly #primary = new Map<string, Entry>();
  /** The entries that did not fit in `#primary`. A SnapshotMap is sharded, so it grows cheaply. */
  readonly #overflow = new SnapshotMap<string, Entry>();
  readonly #primarySizeMax: number;

  constructor(primarySizeMax = defaultPrimarySizeMax) {
    this.#primarySizeMax = primarySizeMax;
  }

  get(key: string): Entry | undefined {
    const entry = this.#primary.get(key);
    return entry === undefined && this.#overflow.size > 0 ? this.#overflow.get(key) : entry;
  }

  /** The key must not be present. */
  add(entry: Entry): void {
    if (this.#primary.size < this.#primarySizeMax) this.#primary.set(entry.key, entry);
    else this.#overflow.set(entry.key, entry);
  }

  /** The key must be present. */
  replace(entry: Entry): void {
    if (this.#overflow.size > 0 && !this.#primary.has(entry.key)) {
      this.#overflow.set(entry.key, entry);
    } else this.#primary.set(entry.key, entry);
  }

  delete(key: string): void {
    if (!this.#primary.delete(key)) this.#overflow.delete(key);
  }

  clear(): void {
    this.#primary.clear();
    this.#overflow.clear();
  }
}
