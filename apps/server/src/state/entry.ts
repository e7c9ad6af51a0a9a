/** A keyspace entry, and the types of value that it can hold. */
import type { LargeHash, LargeSet } from './large-collections.ts';
import { List } from './list.ts';

export type HashValue = Map<string, string> | LargeHash;
export type SetValue = Set<string> | LargeSet;

/** Strings are latin1, one character per byte. */
export type Value = string | List | HashValue | SetValue;

export type ReadonlyList = Pick<List, 'at' | 'length'>;
export type ReadonlyHashValue = Pick<HashValue, 'get' | 'size'> & Iterable<[string, string]>;
export type ReadonlySetValue = Pick<SetValue, 'has' | 'size'> & Iterable<string>;

/** An entry that a snapshot save may be reading. To modify it, call `Keyspace.makeWritable`. */
export interface ReadonlyEntry {
  readonly key: string;
  readonly value: string | ReadonlyList | ReadonlyHashValue | ReadonlySetValue;
  readonly version: number;
  readonly expireAtMs: number;
}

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
  /** The number of saves begun before this object was created. Only later saves can read it. */
  readonly generation: number;

  constructor(key: string, value: Value, generation: number) {
    this.key = key;
    this.value = value;
    this.generation = generation;
  }

  /** The copy shares a large hash or set with the original: those do their own copy-on-write. */
  copy(generation: number): Entry {
    return this.withValue(copyValue(this.value), generation);
  }

  withValue(value: Value, generation: number): Entry {
    const copy = new Entry(this.key, value, generation);
    copy.version = this.version;
    copy.expireAtMs = this.expireAtMs;
    copy.heapIndex = this.heapIndex;
    copy.tableIndex = this.tableIndex;
    copy.fragmentCount = this.fragmentCount;
    return copy;
  }
}

function copyValue(value: Value): Value {
  if (value instanceof List) return value.copy();
  if (value instanceof Map) return new Map(value);
  return value instanceof Set ? new Set(value) : value;
}
