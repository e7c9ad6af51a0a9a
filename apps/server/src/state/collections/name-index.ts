/** An index of Redis keys, hash fields or set members that avoids the slow cases of V8's Map. */
import type { IndexKey } from '@rsl/bytes';

/** A Map below this size needs no tombstones (see `NameIndex`), because V8 rebuilds it often. */
const tombstoneMapSizeMin = 1_024;
const tombstoneOverheadBytes = 200;
/** Tombstones are cleaned up once they exceed this many bytes per key in the Map. */
const tombstoneBudgetPerKey = 4;
const shardBits = 10;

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
  /**
   * The keys that did not fit in `#primary`, divided into shards by hash. A larger Map would block
   * the thread while it rehashes.
   */
  #overflow: NameIndex<Value>[] | undefined;
  #overflowSize = 0;
  /** Differs from that of the shards, so that a shard that overflows can divide its keys too. */
  readonly #seed: number;
  /**
   * The keys deleted since the last cleanup, and their estimated size.
   *
   * If "a" is deleted and added again, `#primary` keeps the old string "a" while the caller holds a
   * new copy. `keys` maps each key to its newest copy, so that the cleanup can free the old one.
   */
  #tombstones: { readonly keys: Map<IndexKey, IndexKey>; bytes: number } | undefined;

  constructor(primarySizeMax = 2 ** 19, seed = 0) {
    this.#primarySizeMax = primarySizeMax;
    this.#seed = seed;
  }

  get(key: IndexKey): Value | undefined {
    return this.#primary.get(key) ?? this.#shardOf(key)?.get(key);
  }

  #shardOf(key: IndexKey): NameIndex<Value> | undefined {
    return this.#overflow?.[hashOf(key, this.#seed) >>> (32 - shardBits)];
  }

  /** Adds a key, which must not be present. */
  add(key: IndexKey, value: Value): void {
    const { size } = this.#primary;
    if (size >= this.#primarySizeMax) {
      this.#overflow ??= createShards(this.#seed + 1);
      this.#overflowSize += 1;
      return this.#shardOf(key)?.add(key, value);
    }
    this.#primary.set(key, value);
    const hasReusedTombstone = this.#primary.size === size;
    if (hasReusedTombstone) this.#tombstones?.keys.set(key, key);
  }

  /** Replaces the value of a key, which must be present. */
  replace(key: IndexKey, value: Value): void {
    const shard = this.#shardOf(key);
    if (shard?.get(key) !== undefined) shard.replace(key, value);
    else this.#primary.set(key, value);
  }

  /** Deletes a key, which must be present. */
  delete(key: IndexKey): void {
    const shard = this.#shardOf(key);
    if (shard?.get(key) !== undefined) {
      shard.delete(key);
      this.#overflowSize -= 1;
    } else if (this.#primary.size < tombstoneMapSizeMin) this.#primary.delete(key);
    else this.#addTombstone(key);
    // Drop the empty shards, unless `#primary` is full and the next `add` would recreate them.
    const isFull = this.#primary.size >= this.#primarySizeMax;
    if (!isFull && this.#overflowSize === 0) this.#overflow = undefined;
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

const createShards = <Value>(seed: number): NameIndex<Value>[] =>
  Array.from({ length: 2 ** shardBits }, () => new NameIndex<Value>(undefined, seed));

/** FNV-1a, followed by a multiplication that spreads every bit into the highest ones. */
function hashOf(key: IndexKey, seed: number): number {
  let hash = Math.imul(seed + 1, 0x811c9dc5);
  if (typeof key !== 'string') hash ^= key;
  else
    for (let i = 0; i < key.length; i += 1) hash = Math.imul(hash ^ key.charCodeAt(i), 0x1000193);
  return Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
}
