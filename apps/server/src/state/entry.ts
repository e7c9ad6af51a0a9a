/** A keyspace entry, and the types of value that it can hold. */
import type { HashValue, ItemTable, SetValue } from './collections/item-table.ts';
import type { SortedSet } from './collections/sorted-set.ts';
import { List, type ListEnd } from './list.ts';
import { itemBytesByType, memoryModel, withHeapOverhead } from './memory-model.ts';
import { isString, type PagedString, type StringValue } from './paged-string.ts';
import { Stream } from './streams/stream.ts';
import type { UndoLog } from './undo-log.ts';

/** A value whose items have unique names: the fields of a hash, or the members of a set. */
export type Collection = HashValue | SetValue | SortedSet;

/** The value of a key. Strings hold binary data as latin1, one character per byte. */
export type Value = StringValue | List | Collection | Stream;

export type ReadonlyList = Pick<List, 'at' | 'length'>;

/**
 * An entry that may belong to a snapshot in progress. To modify it, call `Keyspace.makeWritable`.
 */
export interface ReadonlyEntry {
  readonly key: string;
  readonly value: StringValue | ReadonlyList | Collection | Stream;
  readonly version: number;
  readonly expireAtMs: number;
  readonly itemTextBytes: number;
  readonly estimatedBytes: number;
}

/**
 * A key with its value and metadata. Change the value only through these methods, which keep
 * `itemTextBytes` correct and record how to undo changes to items, and then call
 * `Keyspace.markChanged`. Each method assumes the right type of value, such as a list for
 * `pushItem`.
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
  /** The total length of the strings in a list or collection. */
  itemTextBytes = 0;
  /** The number of bytes that `Keyspace.usedBytes` currently includes for this entry. */
  countedBytes = 0;
  /**
   * The number of snapshots started before this entry was created. If it is 3, snapshots 1 to 3 do
   * not include the entry, so it can be changed in place until snapshot 4 starts.
   */
  generation: number;
  /**
   * Receives the changes to the value's items while it is recording. It is undefined for a value
   * that the current script or transaction has created under this key, because a rollback discards
   * that value.
   */
  undoLog: UndoLog | undefined;

  constructor(key: string, value: Value, generation: number) {
    this.key = key;
    this.value = value;
    this.generation = generation;
  }

  /** An upper estimate of the entry's heap usage. It depends only on the key and value. */
  get estimatedBytes(): number {
    const { key, value } = this;
    const { keyBytes, collectionBytes } = memoryModel;
    if (isString(value)) {
      const pageTableBytes = typeof value === 'string' ? 0 : memoryModel.pagedStringBytes;
      return keyBytes + key.length + withHeapOverhead(value.length) + pageTableBytes;
    }
    const textBytes = key.length + withHeapOverhead(this.itemTextBytes);
    return keyBytes + collectionBytes + textBytes + itemOverheadBytesOf(value);
  }

  /** Overwrites a paged string from `offset`. Fills any gap with zero bytes. */
  writeBytes(offset: number, text: string): void {
    const paged = this.value as PagedString;
    recordingLogOf(this)?.record(paged.undoOfWrite(offset, text.length), text.length);
    paged.write(offset, text);
  }

  pushItem(end: ListEnd, item: string): void {
    const list = this.value as List;
    list.pushAt(end, item);
    this.itemTextBytes += item.length;
    recordingLogOf(this)?.record(list.popAt.bind(list, end));
  }

  /** Replaces the list item at `index`, which must exist. */
  setItem(index: number, item: string): void {
    const list = this.value as List;
    const old = list.at(index);
    list.set(index, item);
    this.itemTextBytes += item.length - old.length;
    recordingLogOf(this)?.record(list.set.bind(list, index, old), old.length);
  }

  /** Removes and returns the first or last item of the list, which must not be empty. */
  popItem(end: ListEnd): string {
    const list = this.value as List;
    const item = list.popAt(end);
    this.itemTextBytes -= item.length;
    recordingLogOf(this)?.record(list.pushAt.bind(list, end, item), item.length);
    return item;
  }

  /** Removes and returns `count` items of the list, outermost first, with one undo record. */
  popItems(end: ListEnd, count: number): readonly string[] {
    const list = this.value as List;
    const items = list.popMany(end, count);
    let textBytes = 0;
    for (const item of items) textBytes += item.length;
    this.itemTextBytes -= textBytes;
    const bytes = textBytes + count * memoryModel.listItemBytes;
    recordingLogOf(this)?.record(list.pushBack.bind(list, end, items), bytes);
    return items;
  }

  /** Inserts `item` into the list, with `distance` items between it and `end`. */
  insertItem(end: ListEnd, distance: number, item: string): void {
    const list = this.value as List;
    list.insertAt(end, [distance], item);
    this.itemTextBytes += item.length;
    recordingLogOf(this)?.record(list.removeAt.bind(list, end, [distance]));
  }

  /** Removes the list items at ascending `distances` from `end`. All must equal `item`. */
  removeMatches(end: ListEnd, distances: readonly number[], item: string): void {
    const list = this.value as List;
    list.removeAt(end, distances);
    this.itemTextBytes -= distances.length * item.length;
    const bytes = item.length + distances.length * memoryModel.listItemBytes;
    recordingLogOf(this)?.record(list.insertAt.bind(list, end, distances, item), bytes);
  }

  /** Returns true if the field is new. */
  setField(field: string, value: string): boolean {
    const hash = this.value as HashValue;
    const old = hash.put(field, value);
    this.itemTextBytes += value.length + (old === undefined ? field.length : -old.length);
    recordingLogOf(this)?.record(hash.undoOfPut(field, old), field.length + (old?.length ?? 0));
    return old === undefined;
  }

  /** Returns true if the member is new. */
  addMember(member: string): boolean {
    const set = this.value as SetValue;
    if (set.put(member, true) !== undefined) return false;
    this.itemTextBytes += member.length;
    recordingLogOf(this)?.record(set.undoOfPut(member, undefined));
    return true;
  }

  /** Adds a member to the sorted set, or updates its score. The score must not be NaN. */
  setScore(member: string, score: number): void {
    const sortedSet = this.value as SortedSet;
    const old = sortedSet.put(member, { score });
    if (old === undefined) this.itemTextBytes += member.length;
    recordingLogOf(this)?.record(sortedSet.undoOfPut(old?.member ?? member, old));
  }

  /** Removes a field or a member. Returns true if it existed. */
  removeItem(name: string): boolean {
    const table = this.value as ItemTable<unknown>;
    const position = recordingLogOf(this) && table.positionOf(name);
    const undo = position === undefined ? undefined : table.undoOfRemove(position);
    const old = table.remove(name);
    if (old === undefined) return false;
    const textBytes = name.length + (typeof old === 'string' ? old.length : 0);
    this.itemTextBytes -= textBytes;
    if (undo !== undefined) this.undoLog?.record(undo, textBytes);
    return true;
  }

  /** Replaces the stream. A rollback needs no record of this, because streams are immutable. */
  setStream(stream: Stream): void {
    const log = recordingLogOf(this);
    const freedBytes = (this.value as Stream).bytes - stream.bytes;
    if (log !== undefined && freedBytes > 0) log.retainedBytes += freedBytes;
    this.value = stream;
  }

  /** Takes the value and metadata of `saved`, except for its expiry and its positions. */
  revertTo(saved: Entry): void {
    this.value = saved.value;
    this.version = saved.version;
    this.itemTextBytes = saved.itemTextBytes;
    this.countedBytes = saved.countedBytes;
    // The generation determines whether a snapshot in progress shares the value.
    this.generation = saved.generation;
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
    copy.itemTextBytes = this.itemTextBytes;
    copy.countedBytes = this.countedBytes;
    return copy;
  }
}

const recordingLogOf = ({ undoLog }: Entry): UndoLog | undefined =>
  undoLog?.isRecording === true ? undoLog : undefined;

function itemOverheadBytesOf(value: Exclude<Value, StringValue>): number {
  if (value instanceof List) return value.length * memoryModel.listItemBytes;
  if (value instanceof Stream) return value.bytes;
  return value.size * itemBytesByType[value.type];
}

function copyValue(value: Value): Value {
  if (value instanceof List) return value.copy();
  return typeof value === 'string' || value instanceof Stream ? value : value.cloneForWriting();
}
