/**
 * All keys and their values, with expiry and with point-in-time *views* for saving snapshots.
 * Entries are changed in place, except that an entry shared with an open view is copied first.
 *
 * Opening a view starts a new *generation*. Each view and entry records the generation in which it
 * was created, so a view can share only entries of earlier generations.
 *
 * A script or transaction runs inside `atomically`, which records its changes in an undo log.
 */
import { requires } from '@rsl/contracts';
import { MalformedError } from '../encoding.ts';
import { SortedSet } from './collections/sorted-set.ts';
import { Entry, type ReadonlyEntry, type Value } from './entry.ts';
import { EntryTable } from './entry-table.ts';
import { ExpiryHeap } from './expiry-heap.ts';
import { KeyIndex } from './key-index.ts';
import { KeyspaceView } from './keyspace-view.ts';
import { MemoryLimits } from './memory-limits.ts';
import { memoryModel } from './memory-model.ts';
import { PubSubState } from './pubsub/pubsub-state.ts';
import { ReplicatedRandom } from './random.ts';
import { ScriptState } from './scripts/script-state.ts';
import { stateLimits } from './state-limits.ts';
import { Stream } from './streams/stream.ts';
import { UndoLog } from './undo-log.ts';
import { WaiterRegistry } from './waiter-registry.ts';
import { RemovedKeys, rememberedKeysMin } from './watch/removed-keys.ts';
import { backgroundStepsOf, workLimits, WorkMeter } from './work.ts';

/** The cost of removing an expired key. Lookups ignore the expired keys that a slot leaves. */
const stepsPerExpiry = 20;

/** The classes of Redis's keyspace notifications. */
export type EventClass =
  'generic' | 'string' | 'list' | 'set' | 'hash' | 'zset' | 'stream' | 'expired' | 'new';

export class Keyspace {
  readonly undoLog = new UndoLog();
  readonly pubsub = new PubSubState(this.undoLog);
  readonly scripts = new ScriptState(this.undoLog, () => this.memoryLimits);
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
  readonly waiters = new WaiterRegistry((key) => this.#find(key)?.value);
  readonly #index = new KeyIndex();
  readonly #table = new EntryTable();
  readonly #views = new Set<KeyspaceView>();
  #viewsOpened = 0;
  /** The generation of the newest open view, or 0 if no view is open. */
  #openViewGeneration = 0;
  /** The value of `changes` when the current script or transaction began. */
  #changesAtBegin = 0;
  #bytesMaxWithUndoLog = Infinity;
  /** The entries that the current script or transaction has changed without a new version. */
  readonly #unwatchedChanges = new Set<Entry>();

  get size(): number {
    return this.#table.size;
  }

  /** All that counts towards the memory limit: entries, blocked commands, pub/sub and scripts. */
  get totalBytes(): number {
    return this.usedBytes + this.waiters.bytes + this.pubsub.counts.weight + this.scripts.bytes;
  }

  get isFull(): boolean {
    return this.#table.size >= stateLimits.keysMax;
  }

  /** Whether the current script or transaction has changed a key. */
  get hasUncommittedChanges(): boolean {
    return this.changes > this.#changesAtBegin;
  }

  /**
   * Whether the current script or transaction keeps too much old data alive. Deleting a key only
   * moves its bytes from the keyspace to the undo log, so the limit applies to their sum.
   */
  get isUndoLogFull(): boolean {
    return this.usedBytes + this.undoLog.retainedBytes > this.#bytesMaxWithUndoLog;
  }

  /**
   * Runs a script or transaction. If `run` throws, undoes everything except the charges to the work
   * meters. Subscribers learn of the changes only once `run` has returned.
   */
  atomically(run: () => void): void {
    const { changes, memoryLimits, scripts, undoLog, usedBytes } = this;
    this.#changesAtBegin = changes;
    // The keys can exceed the hard limit if that limit has been lowered.
    this.#bytesMaxWithUndoLog =
      Math.max(usedBytes, memoryLimits.hardLimitBytes) + memoryLimits.undoLogBytes;
    undoLog.begin();
    scripts.allowance.begin();
    try {
      run();
      undoLog.commit();
    } catch (error) {
      if (undoLog.isRecording) {
        undoLog.rollBack();
        this.changes = changes;
        this.usedBytes = usedBytes;
      }
      throw error;
    } finally {
      // Clearing allocates, even if there is nothing to clear.
      if (this.#unwatchedChanges.size > 0) this.#unwatchedChanges.clear();
    }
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
    const entry = this.#copyIfShared(current as Entry);
    if (this.undoLog.isRecording && this.#isUnchanged(entry)) this.#recordEntry(entry, entry);
    return entry;
  }

  /**
   * Creates the key, or replaces its value and keeps its expiry. `value` must be a string, a
   * stream, or an empty list, hash, set or sorted set.
   */
  put(key: string, value: Value): Entry {
    const current = this.#index.get(key);
    if (current !== undefined && !this.#isExpired(current)) {
      const entry =
        current.generation >= this.#openViewGeneration
          ? current
          : this.#replace(current, current.withValue(value, this.#viewsOpened));
      if (this.undoLog.isRecording) this.#recordNewValue(entry, current);
      entry.value = value;
      entry.itemTextBytes = 0;
      this.markChanged(entry);
      return entry;
    }
    if (current !== undefined) this.#expire(current);
    this.pubsub.notify(/* eventClass */ 'new', /* event */ 'new', key);
    const entry = new Entry(key, value, this.#viewsOpened);
    this.#add(entry);
    if (this.undoLog.isRecording) this.undoLog.record(this.#delete.bind(this, entry));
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
    entry.itemTextBytes = source.itemTextBytes;
    const isRenamed = source.countedBytes > 0;
    if (isRenamed) {
      // The undo log holds `source`. Count its value again only once this key lets go of it.
      entry.undoLog = this.undoLog;
      this.undoLog.retainedBytes -= source.countedBytes - source.key.length;
    }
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
    this.waiters.onKeyChanged(entry.key);
    if (entry.value instanceof Stream) this.waiters.listener?.onStreamChanged(entry.key);
  }

  /** Like `markChanged`, for a change that WATCH ignores and that wakes no blocked command. */
  markChangedUnwatched(entry: Entry): void {
    this.changes++;
    this.updateUsedBytes(entry);
    if (this.undoLog.isRecording) this.#unwatchedChanges.add(entry);
    this.waiters.onKeyChanged(entry.key, /* mayWake */ false);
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
    const entry = current as Entry;
    if (this.undoLog.isRecording) this.#recordRemoval(entry);
    else this.removedKeys.add(entry.key, entry.version);
    this.#delete(entry);
    this.usedBytes -= entry.countedBytes;
    this.changes++;
    this.waiters.onKeyChanged(entry.key);
  }

  clear(): void {
    const { changes, removedKeys, size, undoLog } = this;
    // Record the removals for WATCH. If there are more keys than `removedKeys` is sure to remember,
    // record only that any key may have been removed.
    if (size > rememberedKeysMin)
      undoLog.afterCommit(() => removedKeys.assumeAllRemovedUpTo(changes));
    else {
      // Visit the keys only at the commit, so that a transaction that is undone stays cheap.
      const shards = this.#table.freeze();
      undoLog.afterCommit(() => {
        for (const shard of shards)
          for (const { key, version } of shard) removedKeys.add(key, version);
      });
    }
    const undos = [this.#index.clear(), this.#table.clear(), this.expiries.clear()];
    if (undoLog.isRecording) {
      for (const undo of undos) undoLog.record(undo);
      undoLog.retainedBytes += this.usedBytes;
    }
    this.usedBytes = 0;
    this.changes++;
    this.waiters.onCleared();
  }

  /** The replicated time of the earliest expiry. It is past while expired keys await removal. */
  get nextExpiryMs(): number | undefined {
    const first = this.expiries.first;
    return first && first.expireAtMs - this.timeOffsetMs;
  }

  /**
   * Lets the expiry clock continue from its current value after replicated time has been set back.
   * Only the clock's offset is adjusted, so every key keeps its time to live without being updated.
   */
  resetTime(previousTimeMs: number, replicatedTimeMs: number): void {
    this.timeMs = Math.max(this.timeMs, previousTimeMs + this.timeOffsetMs);
    this.timeOffsetMs = this.timeMs - replicatedTimeMs;
  }

  /** Starts a slot of `slotBytes`: advances the expiry clock, and removes what has expired. */
  beginSlot(replicatedTimeMs: number, memoryBytesMax: number, slotBytes: number): void {
    if (memoryBytesMax !== this.memoryLimits.bytesMax)
      this.memoryLimits = new MemoryLimits(memoryBytesMax);
    const previousMs = this.timeMs;
    this.timeMs = Math.max(this.timeMs, replicatedTimeMs + this.timeOffsetMs);
    const elapsedMs = this.timeMs - previousMs;
    const { cheapStepsPerMs, stepsPerMs, stepsPerSlot } = workLimits;
    this.workMeter.drain(
      stepsPerSlot + elapsedMs * stepsPerMs,
      stepsPerSlot + elapsedMs * cheapStepsPerMs,
    );
    const backgroundSteps = backgroundStepsOf(elapsedMs, slotBytes);
    this.scripts.beginSlot(elapsedMs);
    if (this.totalBytes > memoryBytesMax) this.scripts.tryFree(this.totalBytes - memoryBytesMax);
    this.pubsub.counts.beginSlot(this.timeMs, backgroundSteps);
    this.waiters.beginSlot(this.timeMs, backgroundSteps);
    for (let stepsLeft = backgroundSteps; stepsLeft > 0;) {
      const first = this.expiries.first;
      if (first === undefined || !this.#isExpired(first)) return;
      this.#expire(first);
      // Removal hashes the key, so count each KiB of a long key as one more removal.
      stepsLeft -= stepsPerExpiry * (1 + Math.floor(first.key.length / 1_024));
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

  #delete(entry: Entry): void {
    this.#index.delete(entry.key);
    this.#table.remove(entry);
    this.expiries.remove(entry);
  }

  /** The copy has the same contents, so a rollback keeps it. */
  #copyIfShared(entry: Entry): Entry {
    if (entry.generation >= this.#openViewGeneration) return entry;
    return this.#replace(entry, entry.cloneForWriting(this.#viewsOpened));
  }

  /** Whether the current script or transaction has neither created nor changed the entry. */
  #isUnchanged(entry: Entry): boolean {
    return entry.version <= this.#changesAtBegin && !this.#unwatchedChanges.has(entry);
  }

  /**
   * Makes a rollback give `entry` the value and metadata that `original` has now. One such record
   * covers all later changes to the entry, except for changes to the items of its value.
   */
  #recordEntry(entry: Entry, original: Entry): void {
    const { value } = original;
    const saved = original.withValue(value, original.generation);
    if (value instanceof SortedSet) this.undoLog.record(value.undoOfTreeChanges());
    this.undoLog.record(() => {
      entry.revertTo(saved);
      this.expiries.setExpiry(entry, saved.expireAtMs);
    }, memoryModel.keyBytes);
    entry.undoLog = this.undoLog;
  }

  /** Prepares to replace the value of `current`. `entry` is `current` or its writable copy. */
  #recordNewValue(entry: Entry, current: Entry): void {
    if (this.#isUnchanged(current)) this.#recordEntry(entry, current);
    if (entry.undoLog !== undefined) this.undoLog.retainedBytes += current.countedBytes;
    entry.undoLog = undefined;
  }

  #recordRemoval(entry: Entry): void {
    // WATCH reads `removedKeys` only before a transaction begins, so this change can wait.
    this.undoLog.afterCommit(() => this.removedKeys.add(entry.key, entry.version));
    this.undoLog.record(() => {
      this.#index.add(entry);
      this.#table.undoRemove(entry);
      this.expiries.setExpiry(entry, entry.expireAtMs);
    }, entry.countedBytes);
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
