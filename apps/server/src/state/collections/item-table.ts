/** The storage of hashes, sets and sorted sets: a dense array of items with unique names. */
import { type IndexKey, indexKeyOf } from '@rsl/bytes';
import { NameIndex } from './name-index.ts';

/** Up to this size, a hash keeps its fields in order when one is removed. */
export const smallTableSizeMax = 128;

/** The array is split into shards of 2^`shardBits` items, which are the unit of copy-on-write. */
const shardBits = 10;
const itemsPerShard = 1 << shardBits;
/**
 * Each item occupies three array cells: its name, its value and `indexKeyOf(name)`. The last is
 * stored because computing it for a very long name takes a SHA-256 digest.
 */
const cellsPerItem = 3;
const nameCell = 0;
const valueCell = 1;
const indexKeyCell = 2;

interface Shard {
  /** Only the table with this generation may change the shard in place. Later tables copy it. */
  readonly generation: number;
  readonly cells: unknown[];
}

/**
 * New items are appended. When an item is removed, the last item fills the gap, except in a small
 * hash, where all later items shift down. Positions thus depend only on the executed commands, and
 * loading a snapshot reproduces them. An item never moves to a higher position, so a scan from the
 * end downwards misses nothing.
 */
export abstract class ItemTable<Value> {
  /** As reported by TYPE. */
  abstract readonly type: 'hash' | 'set' | 'zset';
  #shards: Shard[] = [];
  #index: NameIndex | undefined = new NameIndex();
  #size = 0;
  #generation = 0;

  get size(): number {
    return this.#size;
  }

  has(name: string): boolean {
    return this.#requireIndex().get(indexKeyOf(name)) !== undefined;
  }

  get(name: string): Value | undefined {
    const position = this.#requireIndex().get(indexKeyOf(name));
    return position === undefined ? undefined : this.valueAt(position);
  }

  nameAt(position: number): string {
    return this.#cell(position, nameCell) as string;
  }

  valueAt(position: number): Value {
    return this.#cell(position, valueCell) as Value;
  }

  positionOf(name: string): number | undefined {
    return this.#requireIndex().get(indexKeyOf(name));
  }

  /** Sets an item and returns its previous value, if any. An existing item keeps its position. */
  put(name: string, value: Value): Value | undefined {
    return this.#put(name, value);
  }

  /** Returns the value of the removed item, if any. */
  remove(name: string): Value | undefined {
    return this.#remove(name);
  }

  /**
   * Returns a function that undoes the latest change, which was a `put` that returned `previous`.
   * Like `undoOfRemove`, it restores only the table, and not the tree of a sorted set.
   */
  undoOfPut(name: string, previous: Value | undefined): () => void {
    return () => {
      if (previous === undefined) this.#remove(name);
      else this.#put(name, previous);
    };
  }

  /** Returns a function that undoes the removal of the item that is now at `position`. */
  undoOfRemove(position: number): () => void {
    const [name, value] = [this.nameAt(position), this.valueAt(position)];
    return () => {
      const last = this.#size;
      this.#put(name, value);
      const key = this.#cell(last, indexKeyCell) as IndexKey;
      if (this.#shiftsOnRemoval(last)) {
        for (let i = last; i > position; i--) this.#move(i - 1, i);
      } else this.#move(position, last);
      const cells = this.#writableCells(position);
      cells[offsetOf(position) + nameCell] = name;
      cells[offsetOf(position) + valueCell] = value;
      cells[offsetOf(position) + indexKeyCell] = key;
      this.#requireIndex().replace(key, position);
    };
  }

  /**
   * Returns a copy-on-write clone that replaces this table. Afterwards this table can only be read
   * by position, which is all that a snapshot save needs.
   */
  cloneForWriting(): this {
    const clone = new (this.constructor as new () => this)();
    clone.#shards = this.#shards.slice();
    clone.#index = this.#index;
    clone.#size = this.#size;
    clone.#generation = this.#generation + 1;
    this.#index = undefined;
    return clone;
  }

  #put(name: string, value: Value): Value | undefined {
    const key = indexKeyOf(name);
    const position = this.#requireIndex().get(key);
    if (position === undefined) {
      this.#requireIndex().add(key, this.#size);
      this.#writableCells(this.#size++).push(name, value, key);
      return undefined;
    }
    const previous = this.valueAt(position);
    this.#writableCells(position)[offsetOf(position) + valueCell] = value;
    return previous;
  }

  #remove(name: string): Value | undefined {
    const key = indexKeyOf(name);
    const position = this.#requireIndex().get(key);
    if (position === undefined) return undefined;
    const value = this.valueAt(position);
    const last = --this.#size;
    this.#requireIndex().delete(key);
    if (this.#shiftsOnRemoval(last)) {
      for (let i = position; i < last; i++) this.#move(i + 1, i);
    } else if (position < last) this.#move(last, position);
    // Shrink the arrays by setting `length`. In optimized code, V8's `pop` never frees capacity.
    if (offsetOf(last) === 0) this.#shards.length--;
    else this.#writableCells(last).length -= cellsPerItem;
    return value;
  }

  #shiftsOnRemoval(lastPosition: number): boolean {
    return this.type === 'hash' && lastPosition < smallTableSizeMax;
  }

  #requireIndex(): NameIndex {
    if (this.#index !== undefined) return this.#index;
    throw new Error('the collection has been replaced; use the entry that makeWritable returned');
  }

  #cell(position: number, cell: number): unknown {
    return (this.#shards[position >> shardBits] as Shard).cells[offsetOf(position) + cell];
  }

  #move(from: number, to: number): void {
    const cells = this.#writableCells(to);
    for (let i = 0; i < cellsPerItem; i++) cells[offsetOf(to) + i] = this.#cell(from, i);
    this.#requireIndex().replace(this.#cell(to, indexKeyCell) as IndexKey, to);
  }

  #writableCells(position: number): unknown[] {
    const shard = this.#shards[position >> shardBits];
    if (shard?.generation === this.#generation) return shard.cells;
    const cells = shard?.cells.slice() ?? [];
    this.#shards[position >> shardBits] = { generation: this.#generation, cells };
    return cells;
  }
}

const offsetOf = (position: number): number => (position % itemsPerShard) * cellsPerItem;

export class HashValue extends ItemTable<string> {
  readonly type = 'hash';
}

export class SetValue extends ItemTable<true> {
  readonly type = 'set';
}
