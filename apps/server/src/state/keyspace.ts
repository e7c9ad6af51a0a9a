/**
 * All keys and their values, with expiry and with point-in-time *views* for saving snapshots.
 * Entries are changed in place, except that an entry shared with an open view is copied first.
 *
 * Opening a view starts a new *generation*. Each view and entry records the generation in which it
 * was created, so a view can share only entries of earlier generations.
 */
import { requires } from '@rsl/contracts';
import { MalformedError } from '../encoding.ts';
import { Entry, type ReadonlyEntry, type Value } from './entry.ts';
import { EntryTable } from './entry-table.ts';
import { ExpiryHeap } from './expiry-heap.ts';
import { KeyIndex } from './key-index.ts';
import { KeyspaceView } from './keyspace-view.ts';
import { MemoryLimits } from './memory-limits.ts';
import { PubSubState } from './pubsub/pubsub-state.ts';
import { ReplicatedRandom } from './random.ts';
import { ScriptState } from './scripts/script-state.ts';
import { stateLimits } from './state-limits.ts';
import { RemovedKeys, rememberedKeysMin } from './watch/removed-keys.ts';
import { workLimits, WorkMeter } from './work.ts';

/** Each slot removes at most this many expired keys. Lookups ignore expired keys that remain. */
const expiredPerSlotMax = 10_000;

/** The classes of Redis's keyspace notifications. */
export type EventClass =
  | 'generic'
  | 'string'
  | 'list'
  | 'set'
  | 'hash'
  | 'zset'
  | 'expired'
  | 'new';

/** Receives events about keys on which local clients may be blocked. Must not change any key. */
export interface KeyObserver {
  readonly hasWaiters: boolean;
  /** A collection was created or changed. */
  onChanged(key: string): void;
  /** A blocking command from any server has popped from the key. */
  onServed(key: string): void;
  /**
   * A client that has been blocked on the key since `sinceSlot` asks to be served before clients
   * that blocked later.
   */
  onClaimed(key: string, sinceSlot: number): void;
  /** A snapshot has replaced all keys. */
  onLoaded(): void;
}

export class Keyspace {
  readonly pubsub = new PubSubState();
  readonly scripts = new ScriptState();
  readonly random = new ReplicatedRandom();
  readonly removedKeys = new RemovedKeys();
  readonly expiries = new ExpiryHeap();
  /** The application version that the group runs, as of the last executed batch. */
  groupVersion = 1;
  /**
   * The clock for expiry: replicated time, which comes from the timestamps in the log, plus
   * `timeOffsetMs`. It never decreases, even if an operator sets replicated time back.
   */
  timeMs = 0;
  /** How far the expiry clock is ahead of replicated time. See `resetTime`. */
  timeOffsetMs = 0;
  changes = 0; // The number of changes to the keyspace so far.
  /** An upper estimate of the heap usage of all entries. It is the same on all replicas. */
  usedBytes = 0;
  memoryLimits = new MemoryLimits();
  /** Measures the recent work of replicated commands, to rate-limit them. It drains over time. */
  readonly workMeter = new WorkMeter();
  keyObserver: KeyObserver | undefined;
  readonly #index = new KeyIndex();
  readonly #table = new EntryTable();
  readonly #views = new Set<KeyspaceView>();
  #viewsOpened = 0;
  /** The generation of the newest open view, or 0 if no view is open. */
  #openViewGeneration = 0;

  get size(): number {
    return this.#table.size;
  }

  get isFull(): boolean {
    return this.#table.size >= stateLimits.keysMax;
  }

  /** Returns undefined if the key does not exist or has expired. */
  find(key: string): ReadonlyEntry | undefined {
    return this.#find(key);
  }

  /** Returns the entry at an index below `size`, or undefined if it has expired. */
  entryAt(index: number): ReadonlyEntry | undefined {
    const entry = this.#table.at(index);
    return this.#isExpired(entry) ? undefined : entry;
  }

  /**
   * Returns the key's version for WATCH: the value of `changes` when the key last changed. For a
   * missing key, returns the current value of `changes`.
   */
  versionOf(key: string): number {
    return this.#find(key)?.version ?? this.changes;
  }

  /**
   * Returns whether the key has changed since `versionOf` returned `version`. The result can be a
   * false positive for a key that was missing all along, because `removedKeys` remembers only a
   * limited number of keys.
   */
  hasChangedSince(key: string, version: number): boolean {
    const entry = this.#index.get(key);
    if (entry !== undefined && !this.#isExpired(entry)) return entry.version !== version;
    // The key is missing now, so it has changed only if it was removed after WATCH. Suppose that
    // its last version was 7. A WATCH before the removal got a `version` of at most 7. A WATCH
    // after the removal got at least 8, because the removal incremented `changes`.
    const lastVersion = entry?.version ?? this.removedKeys.versionMaxOf(key);
    return lastVersion > 0 && lastVersion >= version;
  }

  /** Returns an entry that may be changed: `current`, or a copy of it if an open view shares it. */
  makeWritable(current: ReadonlyEntry): Entry {
    const entry = current as Entry;
    if (entry.generation >= this.#openViewGeneration) return entry;
    return this.#replace(entry, entry.cloneForWriting(this.#viewsOpened));
  }

  /**
   * Creates the key, or replaces its value and keeps its expiry. `value` must be a string, or an
   * empty list, hash, set or sorted set.
   */
  put(key: string, value: Value): Entry {
    const current = this.#index.get(key);
    if (current !== undefined && !this.#isExpired(current)) {
      const entry =
        current.generation >= this.#openViewGeneration
          ? current
          : this.#replace(current, current.withValue(value, this.#viewsOpened));
      entry.value = value;
      entry.fragmentCount = 0;
      entry.itemTextBytes = 0;
      this.markChanged(entry);
      return entry;
    }
    if (current !== undefined) this.#expire(current);
    this.pubsub.notify(/* eventClass */ 'new', /* event */ 'new', key);
    const entry = new Entry(key, value, this.#viewsOpened);
    this.#add(entry);
    this.markChanged(entry);
    return entry;
  }

  /**
   * Stores the value of `source` under `key`. `source` must not belong to the keyspace or to a
   * view. An existing key keeps its place in the table, so that a scan does not miss it.
   */
  adopt(key: string, source: Entry, expireAtMs: number): void {
    const entry = this.put(key, '');
    entry.value = source.value;
    entry.fragmentCount = source.fragmentCount;
    entry.itemTextBytes = source.itemTextBytes;
    this.expiries.setExpiry(entry, expireAtMs);
    this.markChanged(entry);
  }

  /** Like `adopt`, but emits the `new` event even if the key exists, as Redis does. */
  adoptAsNewKey(key: string, source: Entry, expireAtMs: number): void {
    if (this.find(key) !== undefined) this.pubsub.notify('new', 'new', key);
    this.adopt(key, source, expireAtMs);
  }

  /** Updates the version and memory usage of an entry. Call it after every change to the entry. */
  markChanged(entry: Entry): void {
    entry.version = ++this.changes;
    this.updateUsedBytes(entry);
    if (typeof entry.value !== 'string') this.keyObserver?.onChanged(entry.key);
  }

  /** Emits a keyspace notification. The events and their order must be the same as in Redis. */
  notify(eventClass: EventClass, event: string, key: string): void {
    this.pubsub.notify(eventClass, event, key);
  }

  /** Brings `usedBytes` up to date with the entry's value. */
  updateUsedBytes(entry: Entry): void {
    const bytes = entry.estimatedBytes;
    this.usedBytes += bytes - entry.countedBytes;
    entry.countedBytes = bytes;
  }

  remove(current: ReadonlyEntry): void {
    requires(
      () => this.#index.get(current.key) === current,
      'keyspace-1: only the current entry of a key is removed, never an older one held by a view',
    );
    this.removedKeys.add(current.key, current.version);
    this.#index.delete(current.key);
    this.#table.remove(current as Entry);
    this.expiries.remove(current as Entry);
    this.usedBytes -= (current as Entry).countedBytes;
    this.changes++;
  }

  clear(): void {
    // Record the removals for WATCH. If there are more keys than `removedKeys` is sure to remember,
    // record only that any key may have been removed.
    if (this.size > rememberedKeysMin) this.removedKeys.assumeAllRemovedUpTo(this.changes);
    else {
      for (let i = 0; i < this.size; i++) {
        const { key, version } = this.#table.at(i);
        this.removedKeys.add(key, version);
      }
    }
    this.#index.clear();
    this.#table.clear();
    this.expiries.clear();
    this.usedBytes = 0;
    this.changes++;
  }

  /**
   * The replicated time at which the next key expires. If expired keys still await removal, this is
   * one millisecond from now.
   */
  get nextExpiryMs(): number | undefined {
    const first = this.expiries.first;
    return first && Math.max(first.expireAtMs, this.timeMs + 1) - this.timeOffsetMs;
  }

  /**
   * Lets the expiry clock continue from its current value after replicated time has been set back.
   * Only the clock's offset is adjusted, so every key keeps its time to live without being updated.
   */
  resetTime(previousTimeMs: number, replicatedTimeMs: number): void {
    this.timeMs = Math.max(this.timeMs, previousTimeMs + this.timeOffsetMs);
    this.timeOffsetMs = this.timeMs - replicatedTimeMs;
  }

  /** Starts a slot: advances the expiry clock, and removes expired keys. */
  advanceTime(replicatedTimeMs: number): void {
    const previousMs = this.timeMs;
    this.timeMs = Math.max(this.timeMs, replicatedTimeMs + this.timeOffsetMs);
    const elapsedMs = this.timeMs - previousMs;
    const { cheapStepsPerMs, stepsPerMs, stepsPerSlot } = workLimits;
    this.workMeter.drain(
      stepsPerSlot + elapsedMs * stepsPerMs,
      stepsPerSlot + elapsedMs * cheapStepsPerMs,
    );
    this.scripts.beginSlot(elapsedMs);
    this.pubsub.counts.beginSlot(this.timeMs);
    for (let removed = 0; removed < expiredPerSlotMax; removed++) {
      const first = this.expiries.first;
      if (first === undefined || !this.#isExpired(first)) return;
      this.#expire(first);
      // Removal hashes the key, so count each KiB of a long key as one more removal.
      removed += Math.floor(first.key.length / 1_024);
    }
  }

  /** Adds an entry from a snapshot. Entries must be restored in their saved order. */
  restore(entry: Entry, expireAtMs: number): void {
    if (this.#index.get(entry.key) !== undefined) {
      throw new MalformedError('duplicate key in snapshot');
    }
    this.#add(entry);
    this.updateUsedBytes(entry);
    this.expiries.setExpiry(entry, expireAtMs);
  }

  /** Opens a view of the current state. The view can be iterated once, and must then be closed. */
  openView(): KeyspaceView {
    this.#openViewGeneration = ++this.#viewsOpened;
    const view = new KeyspaceView(this, this.#table.freeze(), this.#openViewGeneration, () => {
      this.#views.delete(view);
      this.#openViewGeneration = Math.max(
        0,
        ...[...this.#views].map(({ generation }) => generation),
      );
    });
    this.#views.add(view);
    return view;
  }

  #expire(entry: Entry): void {
    this.remove(entry);
    this.pubsub.notify('expired', 'expired', entry.key);
  }

  #add(entry: Entry): void {
    this.#index.add(entry);
    this.#table.add(entry);
  }

  #find(key: string): Entry | undefined {
    const entry = this.#index.get(key);
    return entry === undefined || this.#isExpired(entry) ? undefined : entry;
  }

  #replace(entry: Entry, replacement: Entry): Entry {
    this.#index.replace(replacement);
    this.#table.replace(entry, replacement);
    this.expiries.replace(entry, replacement);
    return replacement;
  }

  #isExpired(entry: Entry): boolean {
    return entry.expireAtMs !== 0 && entry.expireAtMs <= this.timeMs;
  }
}
