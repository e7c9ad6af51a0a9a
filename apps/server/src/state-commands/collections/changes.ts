/** Write operations shared by hashes, sets and sorted sets, including their keyspace events. */
import type { Collection, Entry, ReadonlyEntry } from '../../state/entry.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { itemBytesByType, withHeapOverhead } from '../../state/memory-model.ts';
import type { Work } from '../../state/work.ts';
import { checkItemLimit, checkRoomForKeys, collectionOf } from '../values.ts';
import { stepsTo, stepsToCompareNames } from './plan.ts';

/** Storing this many bytes of text adds one step to a command's estimated cost. */
const storedBytesPerStep = 16;
const noExpiry = 0;

/** Returns a writable entry with room for `count` more items. Creates the key if it is missing. */
export function openForAdding(
  keyspace: Keyspace,
  key: string,
  Type: new () => Collection,
  count: number,
): Entry {
  const current = keyspace.find(key);
  checkItemLimit((collectionOf(current, Type)?.size ?? 0) + count);
  if (current !== undefined) return keyspace.makeWritable(current);
  checkRoomForKeys(keyspace, 1);
  return keyspace.put(key, new Type());
}

/** Marks the entry as changed and emits `event`. Removes the key if no items remain. */
export function finishChange(keyspace: Keyspace, entry: Entry, event: string): void {
  const { size, type } = entry.value as Collection;
  if (size === 0) return removeAll(keyspace, entry, event);
  keyspace.markChanged(entry);
  keyspace.notify(type, event, entry.key);
}

export function removeAll(keyspace: Keyspace, entry: ReadonlyEntry, event: string): void {
  keyspace.remove(entry);
  keyspace.notify((entry.value as Collection).type, event, entry.key);
  keyspace.notify('generic', 'del', entry.key);
}

/** Removes the named items from the collection at `key`, and returns how many existed. */
export function removeItems(
  keyspace: Keyspace,
  key: string,
  Type: new () => Collection,
  names: readonly string[],
  event: string,
): number {
  const current = keyspace.find(key);
  if (current === undefined) return 0;
  collectionOf(current, Type); // Throws WRONGTYPE if the key holds another type.
  const entry = keyspace.makeWritable(current);
  let removed = 0;
  for (const name of names) if (entry.removeItem(name)) removed++;
  if (removed > 0) finishChange(keyspace, entry, event);
  return removed;
}

/** Adds to `work` the cost of storing a result of `count` items, as in SUNIONSTORE. */
export function estimateStore(
  work: Work,
  type: 'set' | 'zset',
  count: number,
  textBytes: number,
): void {
  const stepsPerItem = type === 'set' ? stepsTo.changeHashTable : stepsTo.changeTree;
  work.itemSteps += count * stepsPerItem + Math.floor(textBytes / storedBytesPerStep);
  if (type === 'zset') work.itemSteps += stepsToCompareNames(count, textBytes);
  work.growthBytes += count * itemBytesByType[type] + withHeapOverhead(textBytes);
}

/** Stores `result` under its key, or deletes the key if `result` is empty. Returns its size. */
export function store(keyspace: Keyspace, result: Entry, event: string): number {
  const { key } = result;
  const { size, type } = result.value as Collection;
  const current = keyspace.find(key);
  if (size > 0) {
    if (current === undefined) checkRoomForKeys(keyspace, 1);
    keyspace.adopt(key, result, noExpiry);
    keyspace.notify(type, event, key);
  } else if (current !== undefined) {
    keyspace.remove(current);
    keyspace.notify('generic', 'del', key);
  }
  return size;
}
