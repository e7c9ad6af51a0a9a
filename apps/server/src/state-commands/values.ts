import type {
  ReadonlyEntry,
  HashValue,
  SetValue,
  ReadonlyHashValue,
  ReadonlyList,
  ReadonlySetValue,
} from '../state/entry.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { LargeHash, LargeSet, smallItemsMax } from '../state/large-collections.ts';
import { List } from '../state/list.ts';
import { tooManyItems, tooManyKeys, notAnInteger, wrongType } from '../state/error-messages.ts';
import { type Integer, parseInteger } from '../state/integers.ts';
import { stateLimits } from '../state/state-limits.ts';
import { CommandError } from './command.ts';

/** The string of a key; undefined if there is none. Refuses another type; so do the others. */
export function stringOf(found: ReadonlyEntry | undefined): string | undefined {
  if (found === undefined) return undefined;
  if (typeof found.value !== 'string') throw new CommandError(wrongType);
  return found.value;
}

export function listOf(found: ReadonlyEntry | undefined): ReadonlyList | undefined {
  if (found === undefined) return undefined;
  if (!(found.value instanceof List)) throw new CommandError(wrongType);
  return found.value;
}

export function hashOf(found: ReadonlyEntry | undefined): ReadonlyHashValue | undefined {
  const value = found?.value;
  if (value === undefined || value instanceof Map || value instanceof LargeHash) return value;
  throw new CommandError(wrongType);
}

export function setOf(found: ReadonlyEntry | undefined): ReadonlySetValue | undefined {
  const value = found?.value;
  if (value === undefined || value instanceof Set || value instanceof LargeSet) return value;
  throw new CommandError(wrongType);
}

/** To be called whenever a hash has more fields than before. */
export const upgradeHashIfLarge = (hash: HashValue): HashValue =>
  hash instanceof Map && hash.size > smallItemsMax ? new LargeHash(hash) : hash;

/** To be called whenever a set has more members than before. */
export const upgradeSetIfLarge = (members: SetValue): SetValue =>
  members instanceof Set && members.size > smallItemsMax ? new LargeSet(members) : members;

export function requireInteger(text: string): Integer {
  const value = parseInteger(text);
  if (value === undefined) throw new CommandError(notAnInteger);
  return value;
}

/** Refuses new keys when the keyspace is full. */
export function checkKeyLimit(keyspace: Keyspace, keys: number): void {
  if (keyspace.size + keys > stateLimits.keysMax) throw new CommandError(tooManyKeys);
}

export function checkItemLimit(items: number): void {
  if (items > stateLimits.itemsMax) throw new CommandError(tooManyItems);
}
