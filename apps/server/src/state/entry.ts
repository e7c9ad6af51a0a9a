/** A keyspace entry, and the types of value that it can hold. */
import type { HashValue, SetValue } from './collections/item-table.ts';
import type { SortedSet } from './collections/sorted-set.ts';
import { List } from './list.ts';
import {
  fitsEstimatedSize,
  itemBytesByType,
  memoryModel,
  withHeapOverhead,
} from './memory-model.ts';

export type ListEnd = 'left' | 'right';

/** A value whose items have unique names: the fields of a hash, or the members of a set. */
export type Collection = HashValue | SetValue | SortedSet;

/** The value of a key. Strings hold binary data as latin1, one character per byte. */
export type Value = string | List | Collection;

export type ReadonlyList = Pick<List, 'at' | 'length'>;

/**
 * An entry that may belong to a snapshot in progress. To modify it, call `Keyspace.makeWritable`.
 */
export interface ReadonlyEntry {
  readonly key: string;
  readonly value: string | ReadonlyList | Collection;
  readonly version: number;
  readonly expireAtMs: number;
  readonly itemTextBytes: number;
  readonly estimatedBytes: number;
}

/**
 * A key with its value and metadata. Change the value only through these methods, which keep
 * `itemTextBytes` correct, and then call `Keyspace.markChanged`. Each method assumes the right type
 * of value, such as a list for `pushItem`.
 */
export class Entry implements ReadonlyEntry {
  readonly key: string;
  value: Value;
  /** Increases whenever the key changes. WATCH uses it to detect changes. */
  version = 0;
  /** When the key expires, or 0 for never. Compared with `Keyspace.timeMs`, not the local clock. */
  expireAtMs = 0;
  /** The index in the expiry heap, or −1 if the key does not expire. */
  heapIndex = -1;
  /** The index in the entry table. */
  tableIndex = -1;
  /** The number of APPENDs since the string was last copied into one contiguous piece. */
  fragmentCount = 0;
  /** The total length of the strings in a list or collection. */
  itemTextBytes = 0;
  /** The number of bytes that `Keyspace.usedBytes` currently includes for this entry. */
  countedBytes = 0;
  /**
   * The number of snapshots started before this entry was created. If it is 3, snapshots 1 to 3 do
   * not include the entry, so it can be changed in place until snapshot 4 starts.
   */
  readonly generation: number;

  constructor(key: string, value: Value, generation: number) {
    this.key = key;
    this.value = value;
    this.generation = generation;
  }

  /** An upper estimate of the entry's heap usage. It depends only on the key and value. */
  get estimatedBytes(): number {
    const { key, value } = this;
    const { keyBytes, collectionBytes } = memoryModel;
    if (typeof value === 'string') return keyBytes + key.length + withHeapOverhead(value.length);
    const textBytes = key.length + withHeapOverhead(this.itemTextBytes);
    return keyBytes + collectionBytes + textBytes + itemOverheadBytesOf(value);
  }

  append(text: string): void {
    let value = (this.value as string) + text;
    if (!fitsEstimatedSize(value.length, ++this.fragmentCount)) {
      // V8 keeps a concatenated string as a tree of fragments. Flatten it to limit the overhead.
      value = Buffer.from(value, 'latin1').toString('latin1');
      this.fragmentCount = 0;
    }
    this.value = value;
  }

  pushItem(end: ListEnd, item: string): void {
    if (end === 'left') (this.value as List).unshift(item);
    else (this.value as List).push(item);
    this.itemTextBytes += item.length;
  }

  /** Replaces the list item at `index`, which must exist. */
  setItem(index: number, item: string): void {
    const items = this.value as List;
    this.itemTextBytes += item.length - items.at(index).length;
    items.set(index, item);
  }

  /** Removes and returns the first or last item of the list, which must not be empty. */
  popItem(end: ListEnd): string {
    const item = end === 'left' ? (this.value as List).shift() : (this.value as List).pop();
    this.itemTextBytes -= item.length;
    return item;
  }

  /** Returns true if the field is new. */
  setField(field: string, value: string): boolean {
    const old = (this.value as HashValue).put(field, value);
    this.itemTextBytes += value.length + (old === undefined ? field.length : -old.length);
    return old === undefined;
  }

  /** Returns true if the member is new. */
  addMember(member: string): boolean {
    const isNew = (this.value as SetValue).put(member, true) === undefined;
    if (isNew) this.itemTextBytes += member.length;
    return isNew;
  }

  /** Adds a member to the sorted set, or updates its score. The score must not be NaN. */
  setScore(member: string, score: number): void {
    const isNew = (this.value as SortedSet).put(member, { score }) === undefined;
    if (isNew) this.itemTextBytes += member.length;
  }

  /** Removes a field or a member. Returns true if it existed. */
  removeItem(name: string): boolean {
    const old = (this.value as Collection).remove(name);
    if (old === undefined) return false;
    this.itemTextBytes -= name.length + (typeof old === 'string' ? old.length : 0);
    return true;
  }

  /**
   * Returns a writable clone that replaces this entry. Afterwards, use the original only to save
   * snapshots: it can no longer look up fields or members by name.
   */
  cloneForWriting(generation: number): Entry {
    return this.withValue(copyValue(this.value), generation);
  }

  /** Returns a new entry with the same key and metadata, but with `value`. */
  withValue(value: Value, generation: number): Entry {
    const copy = new Entry(this.key, value, generation);
    copy.version = this.version;
    copy.expireAtMs = this.expireAtMs;
    copy.heapIndex = this.heapIndex;
    copy.tableIndex = this.tableIndex;
    copy.fragmentCount = this.fragmentCount;
    copy.itemTextBytes = this.itemTextBytes;
    copy.countedBytes = this.countedBytes;
    return copy;
  }
}

function itemOverheadBytesOf(value: Exclude<Value, string>): number {
  if (value instanceof List) return value.length * memoryModel.listItemBytes;
  return value.size * itemBytesByType[value.type];
}

function copyValue(value: Value): Value {
  if (value instanceof List) return value.copy();
  return typeof value === 'string' ? value : value.cloneForWriting();
}
