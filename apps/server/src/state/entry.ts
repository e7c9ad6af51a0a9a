import type { LargeHash, LargeSet } from './large-collections.ts';
import { List } from './list.ts';

export type HashValue = Map<string, string> | LargeHash;
export type SetValue = Set<string> | LargeSet;

/** Texts are latin1 strings, one character for each byte. */
export type Value = string | List | HashValue | SetValue;

/** A value that is only looked at. */
export type ReadonlyList = Pick<List, 'at' | 'length'>;
export type ReadonlyHashValue = Pick<HashValue, 'get' | 'size'> & Iterable<[string, string]>;
export type ReadonlySetValue = Pick<SetValue, 'has' | 'size'> & Iterable<string>;

/**
 * What is under a key, to be looked at only: a view of the keyspace may have it, too.
 * `Keyspace.own` gives it to be changed.
 */
export interface ReadonlyEntry {
  readonly key: string;
  readonly value: string | ReadonlyList | ReadonlyHashValue | ReadonlySetValue;
  readonly version: number;
  readonly expireAtMs: number;
}

/** One key and what it holds. */
export class Entry implements ReadonlyEntry {
  readonly key: string;
  value: Value;
  /** Drawn anew from the keyspace's counter by each change: what WATCH compares. */
  version = 0;
  /** Group time at which the key is gone; 0 means never. */
  expireAtMs = 0;
  /** Where it stands in the heap of expiries; −1 if it does not expire. */
  heapIndex = -1;
  /** Where it stands in the table of all entries. */
  tableIndex = -1;
  /** Pieces that an appended text still consists of in memory; see APPEND. */
  fragmentCount = 0;
  /** Views of the keyspace that were opened before it was made: they do not have it. */
  readonly generation: number;

  constructor(key: string, value: Value, born: number) {
    this.key = key;
    this.value = value;
    this.generation = born;
  }

  /** The same once more, to be changed. A large hash or set is shared: it is frozen by itself. */
  copy(born: number): Entry {
    return this.withValue(copyOf(this.value), born);
  }

  withValue(value: Value, born: number): Entry {
    const copy = new Entry(this.key, value, born);
    copy.version = this.version;
    copy.expireAtMs = this.expireAtMs;
    copy.heapIndex = this.heapIndex;
    copy.tableIndex = this.tableIndex;
    copy.fragmentCount = this.fragmentCount;
    return copy;
  }
}

function copyOf(value: Value): Value {
  if (value instanceof List) return value.copy();
  if (value instanceof Map) return new Map(value);
  return value instanceof Set ? new Set(value) : value;
}
