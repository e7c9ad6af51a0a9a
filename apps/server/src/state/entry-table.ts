/** A dense array of all keyspace entries. Snapshots list the entries in this array's order. */
import type { Entry } from './entry.ts';

const shardBits = 10;
const shardEntries = 1 << shardBits;

/**
 * New entries are appended, and the last entry fills the gap of a removed one. The order thus
 * depends only on the executed commands, and loading a snapshot reproduces it.
 *
 * The array is split into shards. `freeze` opens a point-in-time view that shares the shards with
 * the table. After a `freeze`, the table copies each shard before changing it (copy-on-write).
 */
export class EntryTable {
  #shards: Entry[][] = [];
  /** For each shard, the value of `#viewsOpened` when the shard was created or last copied. */
  #viewsOpenedAtCopy: number[] = [];
  #size = 0;
  #viewsOpened = 0;

  get size(): number {
    return this.#size;
  }

  /** `index` must be less than `size`. */
  at(index: number): Entry {
    return this.#shards[index >> shardBits]?.[index % shardEntries] as Entry;
  }

  add(entry: Entry): void {
    this.#put(entry, this.#size++);
  }

  replace(entry: Entry, replacement: Entry): void {
    this.#put(replacement, entry.tableIndex);
  }

  remove(entry: Entry): void {
    const index = --this.#size;
    const last = this.#writableShard(index >> shardBits).pop() as Entry;
    if (last !== entry) this.#put(last, entry.tableIndex);
    if (index % shardEntries > 0) return;
    this.#shards.pop();
    this.#viewsOpenedAtCopy.pop();
  }

  /** Reverses the latest change, which was the removal of `entry`. */
  undoRemove(entry: Entry): void {
    const index = entry.tableIndex;
    if (index === this.#size) return this.add(entry);
    this.add(this.at(index));
    this.#put(entry, index);
  }

  /** Returns a function that reverses the call. */
  clear(): () => void {
    const before = [this.#shards, this.#viewsOpenedAtCopy, this.#size] as const;
    [this.#shards, this.#viewsOpenedAtCopy, this.#size] = [[], [], 0];
    return () => {
      [this.#shards, this.#viewsOpenedAtCopy, this.#size] = before;
    };
  }

  /** Opens a view that yields the current shards, and releases each shard after yielding it. */
  freeze(): Generator<readonly Entry[], void, undefined> {
    this.#viewsOpened++;
    return consume([...this.#shards]);
  }

  #put(entry: Entry, index: number): void {
    entry.tableIndex = index;
    this.#writableShard(index >> shardBits)[index % shardEntries] = entry;
  }

  #writableShard(index: number): Entry[] {
    const shard = this.#shards[index];
    // If no view has been opened since the shard was last copied, no view shares it.
    if (shard !== undefined && this.#viewsOpenedAtCopy[index] === this.#viewsOpened) return shard;
    const copy = shard?.slice() ?? [];
    this.#shards[index] = copy;
    this.#viewsOpenedAtCopy[index] = this.#viewsOpened;
    return copy;
  }
}

function* consume(shards: (readonly Entry[])[]): Generator<readonly Entry[], void, undefined> {
  for (let i = 0; i < shards.length; i++) {
    const shard = shards[i] as readonly Entry[];
    shards[i] = [];
    yield shard;
  }
}
