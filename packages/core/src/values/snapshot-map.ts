/** `SnapshotMap`: a map with cheap point-in-time views, for state machines that save snapshots. */
import { ensures, invariant } from '@rsl/contracts';
import { currentChangeStamp, checkFreeze } from './late-freeze.ts';

/** Shards stay small, because a V8 map holds at most 2^24 entries and blocks while it rehashes. */
const entriesPerShard = 8_192;

type Key = string | number;

/** A view stores this as the old value of a key that was added after the view was created. */
const wasAbsent = Symbol('was absent');
type OldValue<V> = V | typeof wasAbsent;

/** Told about the objects that pass through a map while a save of the map is open. */
export interface ValueObserver {
  /** Called before the map hands out `value`, which the receiver may change in place. */
  onRead(value: unknown): void;
  onStored(value: unknown): void;
}

/** Like `freeze`, for a save that uses `observer` to copy each value before it can change. */
export let freezeForSave: <K extends Key, V>(
  map: SnapshotMap<K, V>,
  observer: ValueObserver,
) => FrozenMap<K, V>;

/**
 * A map that can be frozen: `freeze()` returns a view of its current entries, which can be iterated
 * gradually while the map continues to change. Freezing costs one pointer per 8,192 entries. When
 * a key changes before an open view has visited it, the view retains the old value, so a view's
 * memory use grows with the changes. A view shows changes that are made to a value in place.
 *
 * In the state of `defineMachine`, use this map like a `Map` for any large collection. The library
 * saves it gradually, and values may be changed in place.
 *
 * Keys are hashed to shards, which are split one at a time (linear hashing: W. Litwin, VLDB 1980),
 * so no call stalls to rehash all entries, and size is limited only by memory. Iteration is in
 * order of bit-reversed hash (split ordering: O. Shalev and N. Shavit, JACM 2006). That order
 * depends only on the keys, so equal maps iterate identically regardless of their history.
 */
export class SnapshotMap<K extends Key, V> {
  #shards: Map<K, V>[] = [new Map()];
  /** The next shard to split. Lower shards have already been split in this round of doubling. */
  #nextSplit = 0;
  /** The number of shards at the start of this round: a power of two. */
  #level = 1;
  #size = 0;
  #lastChangeStamp = 0;
  readonly #views = new Set<View<K, V>>();

  static {
    freezeForSave = (map, observer) => map.#openView(observer);
  }

  get size(): number {
    return this.#size;
  }

  /** Returns the current value of the key, regardless of open views. */
  get(key: K): V | undefined {
    const value = this.#shardOf(key).get(key);
    if (this.#views.size > 0) this.#onRead(value);
    return value;
  }

  /** Returns whether the key is currently present. */
  has(key: K): boolean {
    return this.#shardOf(key).has(key);
  }

  /** Sets the value of the key. May split one shard of about 8,192 entries. */
  set(key: K, value: V): this {
    const index = this.#indexOf(key);
    const shard = this.#shards[index] as Map<K, V>;
    if (this.#views.size > 0) {
      this.#preserveOldValue(index, shard, key);
      for (const { observer } of this.#views) observer?.onStored(value);
    }
    const sizeBefore = shard.size;
    shard.set(key, value);
    this.#lastChangeStamp = currentChangeStamp();
    if (shard.size !== sizeBefore) {
      this.#size += 1;
      if (this.#size > this.#shards.length * entriesPerShard) this.#splitNextShard();
    }
    return this;
  }

  /** Deletes the key. Returns true if it was present. */
  delete(key: K): boolean {
    const index = this.#indexOf(key);
    const shard = this.#shards[index] as Map<K, V>;
    if (!shard.has(key)) return false;
    if (this.#views.size > 0) this.#preserveOldValue(index, shard, key);
    shard.delete(key);
    this.#size -= 1;
    this.#lastChangeStamp = currentChangeStamp();
    return true;
  }

  /** Deletes all entries. Open views are not affected. */
  clear(): void {
    this.#shards = [new Map()];
    this.#nextSplit = 0;
    this.#level = 1;
    this.#size = 0;
    this.#lastChangeStamp = currentChangeStamp();
  }

  /** Iterates in hash order over the entries that exist when iteration starts. */
  *[Symbol.iterator](): IterableIterator<[K, V]> {
    yield* this.freeze();
  }

  /**
   * Returns a view of the current entries, which can be iterated once, in hash order. Close the
   * view if you do not iterate it to the end.
   *
   * @throws If a state machine's `save()` calls this on a map that changed after the save began.
   */
  freeze(): FrozenMap<K, V> {
    checkFreeze(this.#lastChangeStamp);
    return this.#openView(undefined);
  }

  #openView(observer: ValueObserver | undefined): View<K, V> {
    const order = shardIndexes(this.#level, this.#nextSplit);
    const view: View<K, V> = new View(this.#size, [...this.#shards], order, {
      observer,
      // A save changes no value, so other saves need not copy what it reads.
      onRead: observer === undefined ? (value) => this.#onRead(value) : undefined,
      onClosed: () => this.#views.delete(view),
    });
    this.#views.add(view);
    return view;
  }

  #onRead(value: unknown): void {
    for (const { observer } of this.#views) observer?.onRead(value);
  }

  #preserveOldValue(index: number, shard: Map<K, V>, key: K): void {
    for (const view of this.#views) view.preserve(index, shard, key);
  }

  #shardOf(key: K): Map<K, V> {
    return this.#shards[this.#indexOf(key)] as Map<K, V>;
  }

  #indexOf(key: K): number {
    const hash = hashOf(key);
    const index = hash & (this.#level - 1);
    return index < this.#nextSplit ? hash & (2 * this.#level - 1) : index;
  }

  /** Splits the next shard. Open views retain the original shard, which is not modified again. */
  #splitNextShard(): void {
    const shard = this.#shards[this.#nextSplit] as Map<K, V>;
    const low = this.#views.size > 0 ? new Map(shard) : shard;
    const high = new Map<K, V>();
    const { size } = shard;
    const bit = this.#level;
    for (const [key, value] of low) {
      if ((hashOf(key) & bit) === 0) continue;
      high.set(key, value);
      low.delete(key);
    }
    this.#shards[this.#nextSplit] = low;
    this.#shards.push(high);
    this.#nextSplit += 1;
    if (this.#nextSplit === this.#level) {
      this.#level *= 2;
      this.#nextSplit = 0;
    }
    invariant(
      () => this.#shards.length === this.#level + this.#nextSplit,
      'snapshot-map-1 each split at this level has appended one shard',
    );
    ensures(() => low.size + high.size === size, 'snapshot-map-2 a split loses no entries');
  }
}

/** The entries of a `SnapshotMap` at the time of `freeze()`. */
export interface FrozenMap<K, V> extends Iterable<[K, V]> {
  /** The number of entries in the view. */
  readonly size: number;
  /** Releases the view. Safe to call more than once. */
  close(): void;
}

interface ViewHooks {
  readonly observer: ValueObserver | undefined;
  readonly onRead: ((value: unknown) => void) | undefined;
  readonly onClosed: () => void;
}

class View<K extends Key, V> implements FrozenMap<K, V> {
  readonly size: number;
  readonly observer: ValueObserver | undefined;
  readonly #hooks: ViewHooks;
  /** The shards at the time of the freeze. Each is dropped once it has been visited. */
  #shards: (Map<K, V> | undefined)[];
  readonly #order: Iterable<number>;
  /** Per shard, the old values of keys that have changed since the freeze. */
  readonly #oldValues = new Map<number, Map<K, OldValue<V>>>();
  #isConsumed = false;

  constructor(size: number, shards: Map<K, V>[], order: Iterable<number>, hooks: ViewHooks) {
    this.size = size;
    this.#shards = shards;
    this.#order = order;
    this.#hooks = hooks;
    this.observer = hooks.observer;
  }

  /** Call before changing `key`. Ignores shards already visited, or replaced since the freeze. */
  preserve(index: number, shard: ReadonlyMap<K, V>, key: K): void {
    if (this.#shards[index] !== shard) return;
    let oldValues = this.#oldValues.get(index);
    if (oldValues === undefined) this.#oldValues.set(index, (oldValues = new Map()));
    if (oldValues.has(key)) return;
    oldValues.set(key, shard.has(key) ? (shard.get(key) as V) : wasAbsent);
  }

  *[Symbol.iterator](): IterableIterator<[K, V]> {
    if (this.#isConsumed) throw new Error('a frozen map can be iterated only once');
    this.#isConsumed = true;
    let remaining = this.size;
    try {
      for (const index of this.#order) {
        const entries = this.#takeShard(index);
        remaining -= entries.length;
        for (const entry of sortEntries(entries)) {
          this.#hooks.onRead?.(entry[1]);
          yield entry;
        }
      }
      ensures(
        () => remaining === 0 || this.#shards.length === 0,
        'snapshot-map-3 a view has as many entries as the map had',
      );
    } finally {
      this.close();
    }
  }

  close(): void {
    this.#isConsumed = true;
    this.#shards = [];
    this.#oldValues.clear();
    this.#hooks.onClosed();
  }

  /** Returns the entries that the shard had at the time of the freeze, and drops the shard. */
  #takeShard(index: number): [K, V][] {
    const shard = this.#shards[index] ?? new Map<K, V>();
    const oldValues = this.#oldValues.get(index);
    this.#shards[index] = undefined;
    if (oldValues === undefined) return [...shard];
    const entries: [K, V][] = [];
    for (const entry of shard) if (!oldValues.has(entry[0])) entries.push(entry);
    for (const [key, value] of oldValues) if (value !== wasAbsent) entries.push([key, value]);
    this.#oldValues.delete(index);
    return entries;
  }
}

/** Yields the shard indexes in order of bit-reversed hash. */
function* shardIndexes(level: number, nextSplit: number): Generator<number, void, undefined> {
  const shift = Math.clz32(level) + 1;
  for (let i = 0; i < level; i += 1) {
    const index = level === 1 ? 0 : reverseBits(i) >>> shift;
    yield index;
    if (index < nextSplit) yield index + level;
  }
}

/** The most entries that a view can have in one shard: a full V8 map plus a map of old values. */
const entriesMax = 2 ** 25;
/** A bucket is a 31-bit rank without its low 3 bits. It fits in a double with a 25-bit index. */
const ranksPerBucket = 2 ** 3;

/** Sorts by rank (bit-reversed hash), then by key. Must be fast, as it blocks the event loop. */
function sortEntries<K extends Key, V>(entries: [K, V][]): [K, V][] {
  if (entries.length < 2) return entries;
  // Sorting packed numbers is 10x faster than sorting entries. `Float64Array.from` would be slow.
  const packed = new Float64Array(entries.length);
  for (let position = 0; position < entries.length; position += 1) {
    const rank = rankOf((entries[position] as [K, V])[0]);
    packed[position] = Math.floor(rank / ranksPerBucket) * entriesMax + position;
  }
  packed.sort();
  const sorted = entries.map((_, i) => entries[(packed[i] as number) & (entriesMax - 1)] as [K, V]);
  const bucketAt = (i: number): number => Math.floor((packed[i] as number) / entriesMax);
  for (let from = 0, to = 1; to <= sorted.length; to += 1) {
    if (to < sorted.length && bucketAt(to) === bucketAt(from)) continue;
    if (to - from > 1) {
      const ties = sorted
        .slice(from, to)
        .sort(([a], [b]) => rankOf(a) - rankOf(b) || compareKeys(a, b));
      for (const [i, entry] of ties.entries()) sorted[from + i] = entry;
    }
    from = to;
  }
  return sorted;
}

/** Numbers sort before strings. */
const compareKeys = (a: Key, b: Key): number =>
  typeof a === typeof b ? (a < b ? -1 : 1) : typeof a === 'number' ? -1 : 1;

/** The 31-bit hash with its bits reversed. */
const rankOf = (key: Key): number => reverseBits(hashOf(key)) >>> 1;

function reverseBits(bits: number): number {
  let out = ((bits >>> 1) & 0x5555_5555) | ((bits & 0x5555_5555) << 1);
  out = ((out >>> 2) & 0x3333_3333) | ((out & 0x3333_3333) << 2);
  out = ((out >>> 4) & 0x0f0f_0f0f) | ((out & 0x0f0f_0f0f) << 4);
  out = ((out >>> 8) & 0x00ff_00ff) | ((out & 0x00ff_00ff) << 8);
  return (out >>> 16) | (out << 16);
}

/** How many characters are hashed at each end of a string key. */
const hashedCharsPerEnd = 24;

/** A 31-bit hash: FNV-1a, followed by a finalizer that mixes the low bits well. */
function hashOf(key: Key): number {
  let hash = 0x811c9dc5;
  if (typeof key === 'number') {
    hash ^= key | 0;
    hash = Math.imul(hash ^ Math.trunc(key / 0x1_0000_0000), 0x01000193);
  } else {
    const { length } = key;
    const prefixLength = Math.min(length, hashedCharsPerEnd);
    for (let i = 0; i < prefixLength; i += 1)
      hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193);
    for (let i = Math.max(prefixLength, length - hashedCharsPerEnd); i < length; i += 1) {
      hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193);
    }
    hash ^= length;
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) & 0x7fff_ffff;
}
