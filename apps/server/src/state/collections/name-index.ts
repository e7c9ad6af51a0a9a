/** An index of Redis keys, hash fields or set members that avoids the slow cases of V8's Map. */
import type { IndexKey } from '@rsl/bytes';
import { SnapshotMap } from '@rsl/machine';

/** A Map below this size needs no tombstones (see `NameIndex`), because V8 rebuilds it often. */
const tombstoneMapSizeMin = 1_024;
const tombstoneOverheadBytes = 200;
/** Tombstones are cleaned up once they exceed this many bytes per key in the Map. */
const tombstoneBudgetPerKey = 4;

/**
 * A map whose keys are the results of `indexKeyOf`.
 *
 * V8 leaves a deleted key in its hash chain until the Map is rebuilt, so adding and deleting one
 * key repeatedly takes quadratic time in a large Map. This class therefore keeps a deleted key for
 * a while as a tombstone, which has the value undefined and is reused if the key is added again.
 */
export class NameIndex<Value = number> {
  readonly #primary = new Map<IndexKey, Value | undefined>();
  readonly #primarySizeMax: number;
  /** The keys that did not fit in `#primary`. A SnapshotMap is sharded, so it grows cheaply. */
  #overflow: SnapshotMap<IndexKey, Value> | undefined;
  /**
   * The keys deleted since the last cleanup, and their estimated size.
   *
   * If "a" is deleted and added again, `#primary` keeps the old string "a" while the caller holds a
   * new copy. `keys` maps each key to its newest copy, so that the cleanup can free the old one.
   */
  #tombstones: { readonly keys: Map<IndexKey, IndexKey>; bytes: number } | undefined;

  constructor(primarySizeMax = 2 ** 19) {
    this.#primarySizeMax = primarySizeMax;
  }

  get(key: IndexKey): Value | undefined {
    return this.#primary.get(key) ?? this.#overflow?.get(key);
  }

  /** Adds a key, which must not be present. */
  add(key: IndexKey, value: Value): void {
    const { size } = this.#primary;
    if (size >= this.#primarySizeMax) {
      (this.#overflow ??= new SnapshotMap()).set(key, value);
      return;
    }
    this.#primary.set(key, value);
    const hasReusedTombstone = this.#primary.size === size;
    if (hasReusedTombstone) this.#tombstones?.keys.set(key, key);
  }

  /** Replaces the value of a key, which must be present. */
  replace(key: IndexKey, value: Value): void {
    if (this.#overflow?.has(key) === true) this.#overflow.set(key, value);
    else this.#primary.set(key, value);
  }

  /** Deletes a key, which must be present. */
  delete(key: IndexKey): void {
    if (this.#overflow?.has(key) === true) this.#overflow.delete(key);
    else if (this.#primary.size < tombstoneMapSizeMin) this.#primary.delete(key);
    else this.#addTombstone(key);
    // Drop an empty overflow map, unless `#primary` is full and the next `add` would recreate it.
    const isFull = this.#primary.size >= this.#primarySizeMax;
    if (!isFull && this.#overflow?.size === 0) this.#overflow = undefined;
  }

  #addTombstone(key: IndexKey): void {
    const primary = this.#primary;
    const tombstones = (this.#tombstones ??= { keys: new Map<IndexKey, IndexKey>(), bytes: 0 });
    primary.set(key, undefined);
    tombstones.keys.set(key, key);
    tombstones.bytes += tombstoneOverheadBytes + (typeof key === 'string' ? 2 * key.length : 0);
    if (tombstones.bytes <= primary.size * tombstoneBudgetPerKey) return;
    // Clean up all tombstones.
    for (const latestCopy of tombstones.keys.values()) {
      const value = primary.get(latestCopy);
      // If the key was added again, reinsert it, so that the Map releases its old copy of the key.
      primary.delete(latestCopy);
      if (value !== undefined) primary.set(latestCopy, value);
    }
    this.#tombstones = undefined;
  }
}
