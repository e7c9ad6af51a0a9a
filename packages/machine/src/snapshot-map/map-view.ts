/**
 * A point-in-time view of a `SnapshotMap`. The view shares the map's shards, and keeps the old
 * value of each key that changes before the view has visited its shard.
 */
import { SeededMap } from '@rsl/bytes';
import { RslError } from '@rsl/core';
import { ensures } from '@rsl/contracts';
import { type Key, sortedPositions } from './key-order.ts';

/** The entries of a `SnapshotMap` at the time of `freeze()`. */
export interface FrozenMap<K, V> extends Iterable<[K, V]> {
  /** The number of entries in the view. */
  readonly size: number;
  /** Releases the view. Safe to call more than once. */
  close(): void;
}

/** A view stores this as the old value of a key that was added after the view was created. */
const wasAbsent = Symbol('was absent');

export class MapView<K extends Key, V> implements FrozenMap<K, V> {
  readonly size: number;
  readonly #onClosed: () => void;
  /** The unvisited shards in hash order, each with the old values of keys that have changed. */
  readonly #shards = new Map<SeededMap<K, V>, SeededMap<K, V | typeof wasAbsent> | undefined>();
  #takenCount = 0;
  #hasBeenIterated = false;
  #isClosed = false;

  /** `shards` must be in hash order. */
  constructor(size: number, shards: Iterable<SeededMap<K, V>>, onClosed: () => void) {
    this.size = size;
    for (const shard of shards) this.#shards.set(shard, undefined);
    this.#onClosed = onClosed;
  }

  /**
   * Records the old value of `key`. Call before changing the key. Ignores shards that were already
   * visited or were created after the freeze.
   */
  preserve(shard: SeededMap<K, V>, key: K): void {
    if (!this.#shards.has(shard)) return;
    let oldValues = this.#shards.get(shard);
    if (oldValues === undefined) this.#shards.set(shard, (oldValues = new SeededMap()));
    if (oldValues.has(key)) return;
    oldValues.set(key, shard.has(key) ? (shard.get(key) as V) : wasAbsent);
  }

  *[Symbol.iterator](): IterableIterator<[K, V]> {
    if (this.#hasBeenIterated || this.#isClosed)
      throw new RslError('RSL_INVALID_MACHINE', 'a frozen map can be iterated only once');
    this.#hasBeenIterated = true;
    try {
      for (let items = this.#takeItems(); items !== undefined; items = this.#takeItems()) {
        for (let i = 0; i < items.length; i += 2) yield [items[i] as K, items[i + 1] as V];
      }
    } finally {
      this.close();
    }
  }

  /**
   * Returns the next shard's entries as of the freeze, in hash order, as
   * `[key, value, key, value, …]`. If no shard is left, closes the view and returns undefined.
   */
  #takeItems(): unknown[] | undefined {
    const [next] = this.#shards;
    if (next === undefined) {
      ensures(
        () => this.#takenCount === this.size || this.#isClosed,
        'snapshot-map-3: a view has as many entries as the map had',
      );
      this.close();
      return undefined;
    }
    const [shard, oldValues] = next;
    this.#shards.delete(shard);
    // Allocate the arrays at full size, because growing them would create more garbage.
    const keys = new Array<K>(shard.size + (oldValues?.size ?? 0));
    const values = new Array<V>(keys.length);
    let count = 0;
    const add = (value: V | typeof wasAbsent, key: K): void => {
      if (value === wasAbsent) return;
      keys[count] = key;
      values[count++] = value;
    };
    shard.forEach((value, key) => {
      if (!oldValues?.has(key)) add(value, key);
    });
    oldValues?.forEach(add);
    keys.length = count;
    this.#takenCount += count;
    const items = new Array<unknown>(2 * count);
    sortedPositions(keys).forEach((position, i) => {
      items[2 * i] = keys[position];
      items[2 * i + 1] = values[position];
    });
    return items;
  }

  close(): void {
    this.#isClosed = true;
    this.#shards.clear();
    this.#onClosed();
  }
}
