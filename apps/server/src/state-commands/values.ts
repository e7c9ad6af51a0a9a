/** Checks and work estimates that several commands share. A failed check throws CommandError. */
import type { Args } from '../args.ts';
import type { ReadonlyEntry, Collection, ReadonlyList } from '../state/entry.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { HashValue, SetValue } from '../state/collections/item-table.ts';
import { SortedSet } from '../state/collections/sorted-set.ts';
import { List } from '../state/list.ts';
import { isString, type StringValue } from '../state/paged-string.ts';
import {
  stringTooLong,
  tooManyItems,
  tooManyKeys,
  notAnInteger,
  wrongType,
} from '../state/error-messages.ts';
import { type Integer, parseInteger } from '../state/integers.ts';
import { stateLimits } from '../state/state-limits.ts';
import type { Work } from '../state/work.ts';
import { CommandError, LimitError } from './command.ts';

// The accessors below return undefined for a missing key, and throw for the wrong type.
export function stringOf(entry: ReadonlyEntry | undefined): StringValue | undefined {
  if (entry === undefined) return undefined;
  if (!isString(entry.value)) throw new CommandError(wrongType);
  return entry.value;
}

export function listOf(entry: ReadonlyEntry | undefined): ReadonlyList | undefined {
  if (entry === undefined) return undefined;
  if (!(entry.value instanceof List)) throw new CommandError(wrongType);
  return entry.value;
}

export function collectionOf<Items extends Collection>(
  entry: ReadonlyEntry | undefined,
  Type: new () => Items,
): Items | undefined {
  const value = entry?.value;
  if (value === undefined || value instanceof Type) return value;
  throw new CommandError(wrongType);
}

export const hashOf = (entry: ReadonlyEntry | undefined): HashValue | undefined =>
  collectionOf(entry, HashValue);

export const setOf = (entry: ReadonlyEntry | undefined): SetValue | undefined =>
  collectionOf(entry, SetValue);

export const sortedSetOf = (entry: ReadonlyEntry | undefined): SortedSet | undefined =>
  collectionOf(entry, SortedSet);

/**
 * Returns the string at `key`, or '' if the key is missing or has another type. Work estimates use
 * this function because they must not throw.
 */
export function stringOrEmpty(keyspace: Keyspace, key: string): StringValue {
  const value = keyspace.find(key)?.value;
  return isString(value) ? value : '';
}

/** Estimates the work of replying with the string whose key is the first argument. */
export function estimateStringReply(keyspace: Keyspace, args: Args, work: Work): void {
  work.addString(keyspace.find(args.text(0))?.value);
}

/** Estimates the work of replying with the whole hash or set whose key is the first argument. */
export function estimateAllItems(keyspace: Keyspace, args: Args, work: Work): void {
  work.addAllItems(keyspace.find(args.text(0)));
}

export function requireInteger(text: string): Integer {
  const value = parseInteger(text);
  if (value === undefined) throw new CommandError(notAnInteger);
  return value;
}

export function checkRoomForKeys(keyspace: Keyspace, newKeys: number): void {
  if (keyspace.size + newKeys > stateLimits.keysMax) throw new LimitError(tooManyKeys);
}

/** Redis refuses longer strings too, and a script or transaction then continues. */
const redisStringBytesMax = 512 * 1024 * 1024;

export function checkStringLimit(length: number): void {
  if (length > redisStringBytesMax) throw new CommandError(stringTooLong);
  if (length > stateLimits.stringBytesMax) throw new LimitError(stringTooLong);
}

export function checkItemLimit(itemCount: number): void {
  if (itemCount > stateLimits.itemsMax) throw new LimitError(tooManyItems);
}
