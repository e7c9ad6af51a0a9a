/** `SnapshotMap`: a map with cheap point-in-time views, for state machines that save snapshots. */
import { SeededMap } from '@rsl/bytes';
import { ensures } from '@rsl/contracts';
import { RslError } from '@rsl/core';
import { ChangeStamp } from '@rsl/core/internal';
import { hashBits, hashOf, type Key, sortedPositions } from './key-order.ts';
import { type FrozenMap, MapView } from './map-view.ts';

export type { FrozenMap } from './map-view.ts';

/**
 * The size at which a shard (one underlying `Map`) splits. Shards are kept small because a V8 map
 * holds at most 2^24 entries, and blocks the thread while it rehashes.
 */
const entriesPerShard = 4_096;
/**
 * Two sibling shards merge when their total size drops to this value, so that memory use and
 * iteration time shrink with the map.
 */
const mergedEntriesMax = 512;

/** The entries whose hashes start with the same `depth` bits. */
interface Shard<K, V> {
  readonly depth: number;
  readonly entries: SeededMap<K, V>;
}

const createShard = <K, V>(depth: number): Shard<K, V> => ({ depth, entries: new SeededMap() });

/** A node in the list of keys that were added during an iteration. */
interface Addition<K> {
  /** Undefined in the first node. */
  readonly key: K | undefined;
  next: Addition<K> | undefined;
}

/**
 * A map for large replicated state. No call stalls to rehash all entries, and the size is limited
 * only by memory. It is for a byte-level `StateMachine`, whose `save()` calls `freeze` to get a
 * point-in-time view. A machine from `defineMachine` uses a plain `Map`.
 *
 * It differs from a `Map` in two ways. Keys must be strings or numbers. Iteration is in order of
 * the keys' hashes, so equal maps iterate identically regardless of their history.
 *
 * As with a `Map`, an iterator returns current values and skips entries that are deleted before it
 * reaches them. Keys added during the iteration are visited last.
 */
export class SnapshotMap<K extends Key, V> implements Iterable<[K, V]> {
  /**
   * The shards, indexed by the first `#depth` bits of a key's hash (extendible hashing: R. Fagin et
   * al., TODS 1979). A shard can appear more than once: if `#depth` is 2, the shard for hashes that
   * start with bit 0 is at indexes 0b00 and 0b01.
   */
  #directory: Shard<K, V>[] = [createShard(0)];
  #depth = 0;
  #size = 0;
  /** Used to detect that the map changed after a snapshot save began. */
  readonly #stamp = new ChangeStamp();
  #views: readonly MapView<K, V>[] = [];
  /**
   * The last node in the list of keys added during iteration. Each iterator keeps its own place in
   * the list.
   */
  #lastAddition: Addition<K> | undefined;
  #iteratorCount = 0;

  /** Creates a map with these entries. Throws RSL_UNSUPPORTED_VALUE for an invalid key. */
  constructor(entries?: Iterable<readonly [K, V]> | null) {
    for (const [key, value] of entries ?? []) this.set(key, value);
  }

  /** The number of entries. */
  get size(): number {
    return this.#size;
  }

  /** Returns the current value of the key, regardless of open views. */
  get(key: K): V | undefined {
    return this.#shardOf(key).entries.get(key);
  }

  /** Returns whether the key is currently present. */
  has(key: K): boolean {
    return this.#shardOf(key).entries.has(key);
  }

  /**
   * Sets the value of the key. Throws RSL_UNSUPPORTED_VALUE unless the key is a string or a number.
   */
  set(key: K, value: V): this {
    if (typeof key !== 'string' && typeof key !== 'number') throw unsupportedKeyError(key);
    const shard = this.#shardOf(key);
    const { entries } = shard;
    for (const view of this.#views) view.preserve(entries, key);
    const sizeBefore = entries.size;
    entries.set(key, value);
    this.#stamp.recordChange();
    if (entries.size === sizeBefore) return this;
    this.#size += 1;
    const last = this.#lastAddition;
    if (last !== undefined) this.#lastAddition = last.next = { key, next: undefined };
    if (entries.size >= entriesPerShard) this.#split(shard, hashOf(key));
    return this;
  }

  /** Deletes the key. Returns true if it was present. */
  delete(key: K): boolean {
    const { depth, entries } = this.#shardOf(key);
    if (!entries.has(key)) return false;
    for (const view of this.#views) view.preserve(entries, key);
    entries.delete(key);
    this.#size -= 1;
    this.#stamp.recordChange();
    if (depth > 0 && entries.size <= mergedEntriesMax) this.#merge(hashOf(key));
    return true;
  }

  /** Deletes all entries. Open views are not affected. */
  clear(): void {
    this.#directory = [createShard(0)];
    this.#depth = 0;
    this.#size = 0;
    this.#stamp.recordChange();
  }

  /** Iterates over the keys in hash order, sorting about 4,096 keys or fewer at a time. */
  *keys(): IterableIterator<K> {
    // Visit keys added during the iteration last. Otherwise their order would depend on the shard
    // boundaries, which can differ on a replica that restored a snapshot.
    const added = new SeededMap<K, true>();
    let lastCollected = (this.#lastAddition ??= { key: undefined, next: undefined });
    const collectAddedKeys = (): void => {
      this.#stamp.checkUnchangedSinceSaveBegan();
      for (; lastCollected.next !== undefined; lastCollected = lastCollected.next) {
        // Delete first, so that a key that is added again moves to the end.
        added.delete(lastCollected.next.key as K);
        added.set(lastCollected.next.key as K, true);
      }
    };
    this.#iteratorCount += 1;
    try {
      collectAddedKeys();
      for (let hash = 0; hash < 2 ** hashBits; ) {
        const { depth, entries } = this.#shardAt(hash);
        const [start, span] = [hash, 2 ** (hashBits - depth)];
        hash += span - (start % span); // The first hash of the next shard.
        let keys = [...entries.keys()];
        // If the shard has merged with one that was already visited, skip the visited keys.
        if (start % span > 0) keys = keys.filter((key) => hashOf(key) >= start);
        for (const position of sortedPositions(keys)) {
          const key = keys[position] as K;
          if (added.has(key) || !this.has(key)) continue;
          yield key;
          collectAddedKeys();
        }
      }
      for (const key of added.keys()) {
        added.delete(key);
        if (this.has(key)) yield key;
        collectAddedKeys();
      }
    } finally {
      this.#iteratorCount -= 1;
      if (this.#iteratorCount === 0) this.#lastAddition = undefined;
    }
  }

  /** Iterates over the values, in the order of `keys`. */
  *values(): IterableIterator<V> {
    for (const key of this.keys()) yield this.get(key) as V;
  }

  /** Iterates over the entries, in the order of `keys`. */
  *entries(): IterableIterator<[K, V]> {
    for (const key of this.keys()) yield [key, this.get(key) as V];
  }

  /** The same as `entries`. */
  [Symbol.iterator](): IterableIterator<[K, V]> {
    return this.entries();
  }

  /** Calls `visit` for each entry, in the order of `keys`. */
  forEach(visit: (value: V, key: K, map: this) => void, thisArg?: unknown): void {
    for (const key of this.keys()) visit.call(thisArg, this.get(key) as V, key, this);
  }

  /**
   * Returns a view of the current entries. The view can be iterated once, in hash order, while the
   * map continues to change. Close the view if you do not iterate it to the end.
   *
   * Freezing is cheap, because it copies no entries. If a key is set or deleted before the view
   * reaches it, the view retains the old value. Values are not copied, so a change made inside a
   * value is visible in the view.
   *
   * @throws If a state machine's `save()` calls this on a map that changed after the save began.
   */
  freeze(): FrozenMap<K, V> {
    this.#stamp.checkUnchangedSinceSaveBegan();
    const shards = this.#directory.map(({ entries }) => entries);
    const onClosed = () => void (this.#views = this.#views.filter((other) => other !== view));
    const view: MapView<K, V> = new MapView(this.#size, shards, onClosed);
    this.#views = [...this.#views, view];
    return view;
  }

  #shardOf(key: K): Shard<K, V> {
    return this.#shardAt(this.#depth === 0 ? 0 : hashOf(key));
  }

  #shardAt(hash: number): Shard<K, V> {
    return this.#directory[hash >>> (hashBits - this.#depth)] as Shard<K, V>;
  }

  /** Splits the shard that contains `hash`. Open views retain the original, unchanged. */
  #split({ depth, entries }: Shard<K, V>, hash: number): void {
    if (depth === this.#depth) {
      // Skip the split if the directory's length would exceed the number of keys. Keys chosen to
      // collide could otherwise keep doubling the directory.
      if (2 * this.#directory.length > this.#size) return;
      const old = this.#directory;
      this.#directory = Array.from(
        { length: 2 * old.length },
        (_, i) => old[i >> 1] as Shard<K, V>,
      );
      this.#depth += 1;
    }
    const low = createShard<K, V>(depth + 1);
    const high = createShard<K, V>(depth + 1);
    const bit = 1 << (hashBits - depth - 1);
    entries.forEach((value, key) => (hashOf(key) & bit ? high : low).entries.set(key, value));
    const half = 1 << (this.#depth - depth - 1);
    const start = (hash >>> (hashBits - depth)) * 2 * half;
    this.#directory.fill(low, start, start + half).fill(high, start + half, start + 2 * half);
    ensures(
      () => this.#shardAt(hash) === (hash & bit ? high : low),
      'snapshot-map-1: the directory leads to the new shards',
    );
    ensures(
      () => low.entries.size + high.entries.size === entries.size,
      'snapshot-map-2: a split loses no entries',
    );
  }

  /**
   * Merges the shard of `hash` with its sibling, repeatedly, while they are small enough. Open
   * views retain the original shards.
   */
  #merge(hash: number): void {
    for (let shard = this.#shardAt(hash); shard.depth > 0; ) {
      const { depth, entries } = shard;
      const sibling = this.#shardAt(hash ^ (1 << (hashBits - depth)));
      if (sibling.depth !== depth || entries.size + sibling.entries.size > mergedEntriesMax) return;
      shard = createShard(depth - 1);
      for (const [key, value] of [...entries, ...sibling.entries]) shard.entries.set(key, value);
      const length = 1 << (this.#depth - shard.depth);
      const start = (hash >>> (hashBits - shard.depth)) * length;
      this.#directory.fill(shard, start, start + length);
      // Halve the directory once no shard uses its full depth.
      if (depth < this.#depth || this.#directory.some((other) => other.depth === depth)) continue;
      this.#directory = this.#directory.filter((_, i) => i % 2 === 0);
      this.#depth -= 1;
    }
  }
}

type Inspect = (value: unknown, options: object) => string;

/** Formats the map like a `Map`, without reading more entries than are shown. */
function inspectMap(
  this: SnapshotMap<Key, unknown>,
  depth: number | null,
  options: { readonly maxArrayLength?: number | null },
  inspect: Inspect,
): unknown {
  const { name } = this.constructor;
  if (this === SnapshotMap.prototype) return `${name} {}`;
  if ((depth ?? 0) < 0) return `[${name}]`;
  if (inspectedMaps.has(this)) return '[Circular]';
  inspectedMaps.add(this);
  try {
    const shown = new Map<Key, unknown>();
    for (const key of this.keys()) {
      if (shown.size >= (options.maxArrayLength ?? Infinity)) break;
      shown.set(key, this.get(key));
    }
    const text = inspect(shown, { ...options, depth }).replace(
      /Map\(\d+\)/,
      `${name}(${this.size})`,
    );
    const hidden = this.size - shown.size;
    return hidden === 0 ? text : text.replace(/(\s*)}$/, `,$1... ${hidden} more items$1}`);
  } finally {
    inspectedMaps.delete(this);
  }
}

const inspectedMaps = new Set<object>();

Object.defineProperties(SnapshotMap.prototype, {
  [Symbol.toStringTag]: { value: 'SnapshotMap', configurable: true },
  [Symbol.for('nodejs.util.inspect.custom')]: { value: inspectMap, configurable: true },
});

const unsupportedKeyError = (key: unknown): Error =>
  new RslError(
    'RSL_UNSUPPORTED_VALUE',
    'a key of a SnapshotMap must be a string or a number, ' +
      `got ${key === null ? key : typeof key}; convert the key, or use a Map`,
  );
