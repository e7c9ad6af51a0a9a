/**
 * Detects whether one call changed the state, by comparing the state's objects with shallow copies
 * made before the call. The call works on the real state, so it behaves as usual. If a collection
 * is too large to copy, only its size is recorded. For a large map, the entries that the call gets
 * or sets are recorded too.
 */
import { types } from 'node:util';
import { SnapshotMap } from '../values/snapshot-map.ts';
import {
  entriesOf,
  entryPathOf,
  isBinary,
  isMap,
  isObject,
  pathOf,
  type Place,
} from '../object-contents.ts';
import { type Patch, withPatches } from './patch.ts';

/** A shallow copy of one object. Its `Place` says where in the state the object is. */
interface Copy extends Place {
  readonly size: number | undefined;
  readonly isExtensible: boolean;
  /** Alternating keys and values. Undefined if the object was too large to copy. */
  entries: unknown[] | undefined;
}

/** An entry of a large map, as it was before the call first used it. */
interface UsedEntry {
  readonly map: Copy;
  readonly key: unknown;
  readonly value: unknown;
}

type Method = (this: object, key: unknown, value?: unknown) => unknown;

const usedEntriesMax = 64;
const entriesPerUsedValueMax = 256;
const smallObjectEntriesMax = 128;
const bytesPerEntry = 64; // This many bytes of binary data count as one entry.

/** The last known property count of each large object. Counting on every call would be too slow. */
const propertyCounts = new WeakMap<object, number>();

export class StateWatch {
  copiedEntryCount = 0;
  readonly #copies: Copy[] = [];
  readonly #seen = new Set<object>();
  readonly #largeMaps = new WeakMap<object, Copy>();
  readonly #usedEntries: UsedEntry[] = [];
  #hasLargeMaps = false;
  /** True during `#onUse`, so that its own calls of the patched `get` are ignored. */
  #isRecording = false;

  constructor(state: object, entriesMax: number) {
    this.#copyFrom(state, undefined, undefined, entriesMax);
  }

  /**
   * Copies `root` and the objects reachable from it, up to `entriesMax` entries. The order is
   * breadth first, so that one large subtree does not use up the limit before its siblings are
   * copied.
   */
  #copyFrom(root: unknown, parent: Place | undefined, key: unknown, entriesMax: number): void {
    const countMax = this.copiedEntryCount + entriesMax;
    let next = this.#copies.length;
    this.#add(root, parent, key);
    for (; next < this.#copies.length; next += 1) {
      const copy = this.#copies[next] as Copy;
      const { object } = copy;
      const estimatedSize = copy.size ?? propertyCounts.get(object) ?? 1;
      if (this.copiedEntryCount + estimatedSize > countMax) {
        if (isMap(object)) this.#largeMaps.set(object, copy);
        this.#hasLargeMaps ||= isMap(object);
        continue;
      }
      const size = copy.size ?? Math.max(1, Object.keys(object).length);
      if (copy.size === undefined && size > smallObjectEntriesMax) propertyCounts.set(object, size);
      // Counting is work too, so an object that turns out to be too large uses up the limit.
      this.copiedEntryCount += size;
      if (size > entriesMax) continue;
      const entries = (copy.entries = entriesOf(object));
      for (let i = 0; i < entries.length; i += 1) this.#add(entries[i], copy, keyAt(entries, i));
    }
  }

  #add(object: unknown, parent: Place | undefined, key: unknown): void {
    if (!isObject(object) || this.#seen.has(object)) return;
    this.#seen.add(object);
    const [size, isExtensible] = [sizeOf(object), Object.isExtensible(object)];
    this.#copies.push({ object, parent, key, size, isExtensible, entries: undefined });
  }

  /** The objects of the state that the watch has reached. */
  get places(): readonly Place[] {
    return this.#copies;
  }

  /** Runs `call`, with `get` and `set` patched to record the entries it uses in large maps. */
  run<T>(call: () => T): T {
    if (!this.#hasLargeMaps) return call();
    const onUse = (map: object, key: unknown): void => this.#onUse(map, key);
    const patches = [Map.prototype, SnapshotMap.prototype].flatMap((prototype) =>
      ['get', 'set'].map((name): Patch => {
        const original = Reflect.get(prototype, name) as Method;
        const observed: Method = function (key, value) {
          onUse(this, key);
          return original.call(this, key, value);
        };
        return [prototype, name, observed];
      }),
    );
    return withPatches(patches, call);
  }

  #onUse(object: object, key: unknown): void {
    const map = this.#largeMaps.get(object);
    if (map === undefined || this.#isRecording) return;
    if (this.#usedEntries.length >= usedEntriesMax) return;
    this.#isRecording = true;
    try {
      const value = (object as Map<unknown, unknown>).get(key);
      this.#usedEntries.push({ map, key, value });
      this.#copyFrom(value, map, key, entriesPerUsedValueMax);
    } finally {
      this.#isRecording = false;
    }
  }

  /** Returns the path of a value that has changed since the watch was created, if there is one. */
  findChange(): string | undefined {
    for (const { map, key, value } of this.#usedEntries) {
      const current = (map.object as Map<unknown, unknown>).get(key);
      if (!Object.is(current, value)) return entryPathOf(map, key);
    }
    for (const copy of this.#copies) {
      const path = copy.entries === undefined ? undefined : changedEntryOf(copy, copy.entries);
      if (path !== undefined) return path;
      if (sizeOf(copy.object) !== copy.size) return pathOf(copy);
      if (Object.isExtensible(copy.object) !== copy.isExtensible) return pathOf(copy);
    }
    return undefined;
  }
}

/** In a list of alternating keys and values, returns the key of the pair that contains item `i`. */
const keyAt = (entries: readonly unknown[], i: number): unknown => entries[i - (i % 2)];

function changedEntryOf(place: Place, before: readonly unknown[]): string | undefined {
  const after = entriesOf(place.object);
  const longer = after.length > before.length ? after : before;
  const i = longer.findIndex(
    (_, at) => at >= before.length || at >= after.length || !Object.is(before[at], after[at]),
  );
  return i < 0 ? undefined : entryPathOf(place, keyAt(longer, i));
}

/** The number of entries, if it is known without listing them. */
function sizeOf(object: object): number | undefined {
  if (Array.isArray(object)) return object.length;
  if (Object.getPrototypeOf(object) === Object.prototype) return undefined;
  if (isMap(object) || types.isSet(object)) return object.size;
  return isBinary(object) ? Math.ceil(object.byteLength / bytesPerEntry) : undefined;
}
