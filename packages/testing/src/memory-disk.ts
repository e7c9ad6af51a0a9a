/** The simulated disk behind `memoryLog`, with hooks for injecting faults. */
import type { Ballot, RslError, Slot } from '@rsl/core';
import type { LogInfo, LogRecord, StoredValue, VoteBounds } from '@rsl/core/protocol';
import { sameBallot } from '@rsl/core/protocol';
import { AcceptorState, replacesValue } from '@rsl/storage/acceptor-state';

/** Truncation deletes the superseded records of these kinds, which would otherwise pile up. */
const compactedKinds = new Set<LogRecord['kind']>([
  'decided-through',
  'divergence',
  'skipped-slots',
  'start',
  'store-versions',
]);

/** An append that is not durable yet. */
export interface PendingAppend {
  readonly records: readonly LogRecord[];
  /** Called once the records are durable, or with an error. */
  readonly done: (error?: RslError) => void;
}

/**
 * The persistent state of an in-memory log, which outlives each `LogStore` opened on it. To restart
 * a replica, reuse its disk; to lose unsynced writes, call `crash()` first.
 *
 * Appends are atomic and ordered, so a crash retains a prefix of them. This disk does not model
 * partial writes; the real log stores have their own tests for those. It derives the acceptor's
 * state from its records with the same code as they do.
 */
export class MemoryDisk {
  /** The log's random ID. Undefined until the disk is first opened. */
  store: string | undefined;
  /** Names the replica and group that first opened the disk. No other may open it. */
  owner: string | undefined;
  /** Durable records, in append order. */
  records: LogRecord[] = [];
  readonly values = new Map<Slot, StoredValue>();
  #acceptor = new AcceptorState();
  /** The headers of the records whose values are corrupt. These records are not in `records`. */
  #corrupt: Omit<StoredValue, 'value'>[] = [];
  /** The total size of `values`, which the store reports as its disk usage. */
  bytes = 0;
  /** See `LogInfo.position`. Advances with each non-empty append and each change of store ID. */
  position = 0;
  /** Test hook: the free space that the store reports. */
  bytesFree: number = Number.MAX_SAFE_INTEGER;
  /** Test hook: the space for values. An append that exceeds it fails with RSL_STORAGE_FULL. */
  capacityBytes = Infinity;
  /** Test hook: while true, non-empty appends fail with RSL_STORAGE_FULL. */
  isFull = false;
  /** Test hook: whether the store reports that its files were copied or restored from a backup. */
  copyStatus: LogInfo['copyStatus'] = 'original';
  isOpen = false;
  pending: PendingAppend[] = [];
  /**
   * Incremented on each close and crash, so that a `LogStore` opened earlier can no longer write.
   */
  generation = 0;
  /** Test hook: the next write fails with this error. */
  failure: RslError | undefined;
  /** Test hook: makes reads of a slot fail with RSL_LOG_CORRUPT. */
  isUnreadable: (slot: Slot) => boolean = () => false;
  /** Test hook: called just before the slots below `before` are deleted. */
  onTruncate: (before: Slot) => void = () => {};

  get firstSlot(): Slot {
    return this.#acceptor.firstSlot;
  }

  get lastSlot(): Slot {
    return this.#acceptor.lastSlot;
  }

  /** Maps each slot whose value is corrupt to the ballot of the slot's vote. */
  get damaged(): ReadonlyMap<Slot, Ballot> {
    return this.#acceptor.damaged;
  }

  /** Set if the newest records were lost. See `LogInfo.lostTail`. */
  get lostTail(): VoteBounds | undefined {
    return this.#acceptor.lostTail;
  }

  /** The duration of the longest lease recorded in the log. */
  get leaseMs(): number {
    return this.#acceptor.metadata.leaseMs;
  }

  /** Simulates a process crash, which loses the pending appends. */
  crash(): void {
    this.pending = [];
    this.isOpen = false;
    this.generation += 1;
  }

  /** The total size of the values in pending appends. */
  get pendingBytes(): number {
    return this.pending.reduce((bytes, { records }) => bytes + valueBytesOf(records), 0);
  }

  /** Makes the records of one append durable. */
  persist(records: readonly LogRecord[]): void {
    if (records.length > 0) this.position += 1;
    for (const record of records) {
      this.records.push(record);
      this.#applyRecord(record);
      if (isValueRecord(record)) this.#put(record);
    }
  }

  /** See `LogStore.recover`. */
  recover(visit: (record: LogRecord) => void): void {
    this.#rebuildAcceptor();
    const replay = this.#acceptor.startReplay(visit);
    for (const record of this.records)
      if (!endsWithSlot(record) || record.slot >= this.firstSlot) replay.visit(record);
    replay.finish();
  }

  /** See `LogStore.truncate`. */
  truncate(before: Slot): void {
    this.onTruncate(before);
    this.#acceptor.truncate(before);
    // Do not count up to `before`, which may be trillions of slots ahead in a restored group.
    for (const slot of this.values.keys()) if (slot < before) this.#deleteValue(slot);
    this.#corrupt = this.#corrupt.filter(({ slot }) => slot >= before);
    // The replay adds a promise record if the vote with the highest ballot is deleted.
    const metadata = this.#acceptor.metadata.records();
    const retained: LogRecord[] = [];
    const replay = this.#acceptor.startReplay((record) => retained.push(record));
    for (const record of this.records) {
      const isRetained = endsWithSlot(record)
        ? record.slot >= this.firstSlot
        : !compactedKinds.has(record.kind) || metadata.includes(record);
      if (isRetained) replay.visit(record);
    }
    replay.finish();
    this.records = retained;
  }

  /** Switches to a new store ID, and deletes all promises and all votes in undecided slots. */
  changeStoreId(store: string): void {
    this.#acceptor.applyStoreIdChange();
    const isObsolete = ({ slot, ballot }: Omit<StoredValue, 'value'>): boolean =>
      this.#acceptor.isObsoleteVote(slot, ballot, /* hasOldStoreId */ true);
    this.records = this.records.filter((record) =>
      isValueRecord(record) ? !isObsolete(storedValueOf(record)) : record.kind !== 'promise',
    );
    this.#corrupt = this.#corrupt.filter((header) => !isObsolete(header));
    for (const stored of this.values.values())
      if (isObsolete(stored)) this.#deleteValue(stored.slot);
    this.store = store;
    this.position += 1;
    this.copyStatus = 'original';
  }

  /** Corrupts a slot's value, or returns false if it has none. Call it while the log is closed. */
  damage(slot: Slot): boolean {
    const stored = this.values.get(slot);
    if (stored === undefined) return false;
    const { ballot } = stored;
    const holdsValue = (record: LogRecord): boolean =>
      ballot === undefined
        ? record.kind === 'decided' && record.slot === slot
        : record.kind === 'vote' && record.slot === slot && sameBallot(record.vote.ballot, ballot);
    this.records = this.records.filter((record) => !holdsValue(record));
    this.#corrupt.push({ slot, ballot });
    this.#rebuildSlots(new Set([slot]));
    return true;
  }

  /**
   * Simulates the loss of the last `count` records. Only `vote`, `decided`, `decided-through` and
   * `outcomes` records are lost, because a real store has a second copy of the others. A value also
   * survives if a remaining `decided-through` record covers its slot. Call this while the log is
   * closed.
   */
  loseTail(count: number): void {
    const { voteBounds } = this.#acceptor;
    const tail = this.records.splice(Math.max(0, this.records.length - count));
    this.#rebuildAcceptor();
    const { decidedThrough } = this.#acceptor.metadata;
    const slots = new Set<Slot>();
    for (const record of tail) {
      if (isValueRecord(record) && record.slot > decidedThrough) slots.add(record.slot);
      else if (record.kind !== 'decided-through' && record.kind !== 'outcomes')
        this.records.push(record);
    }
    this.records.push({ kind: 'promise', ballot: voteBounds.ballot });
    this.#acceptor.applyLostTail(voteBounds);
    this.#rebuildSlots(slots);
  }

  /** Returns a point-in-time copy, which a store cannot distinguish from the original. */
  copy(): MemoryDisk {
    const copy = new MemoryDisk();
    copy.owner = this.owner;
    copy.store = this.store;
    copy.records = [...this.records];
    copy.#corrupt = [...this.#corrupt];
    copy.#rebuildAcceptor(this.#acceptor);
    for (const [slot, value] of this.values) copy.values.set(slot, value);
    copy.bytes = this.bytes;
    copy.position = this.position;
    copy.isUnreadable = this.isUnreadable;
    copy.onTruncate = this.onTruncate;
    return copy;
  }

  /** Derives the acceptor's state from the records, as a real log does when it is opened. */
  #rebuildAcceptor({ firstSlot, lostTail } = this.#acceptor): void {
    this.#acceptor = new AcceptorState();
    this.#acceptor.truncate(firstSlot);
    if (lostTail !== undefined) this.#acceptor.applyLostTail(lostTail);
    // Apply the corrupt values first, so that any intact record can replace them.
    for (const { slot, ballot } of this.#corrupt) this.#acceptor.applyLostValue(slot, ballot);
    for (const record of this.records) this.#applyRecord(record);
  }

  /** After a fault, restores the values of `slots` from the records that survive. */
  #rebuildSlots(slots: ReadonlySet<Slot>): void {
    this.#rebuildAcceptor();
    for (const slot of slots) this.#deleteValue(slot);
    for (const record of this.records)
      if (isValueRecord(record) && slots.has(record.slot)) this.#put(record);
  }

  #applyRecord(record: LogRecord): void {
    if (isValueRecord(record)) this.#acceptor.applyValue(record.slot, ballotOf(record));
    else this.#acceptor.metadata.apply(record);
  }

  #put(record: ValueRecord): void {
    const stored = storedValueOf(record);
    const { slot, ballot, value } = stored;
    if (slot < this.firstSlot || this.#acceptor.lost.isDamaged(slot)) return;
    const previous = this.values.get(slot);
    if (!replacesValue(previous, ballot)) return;
    this.values.set(slot, stored);
    this.bytes += value.bytes.length - (previous?.value.bytes.length ?? 0);
  }

  #deleteValue(slot: Slot): void {
    this.bytes -= this.values.get(slot)?.value.bytes.length ?? 0;
    this.values.delete(slot);
  }
}

/** The total size of the values in `records`. */
export function valueBytesOf(records: readonly LogRecord[]): number {
  let bytes = 0;
  for (const record of records) {
    if (record.kind === 'vote') bytes += record.vote.value.bytes.length;
    else if (record.kind === 'decided') bytes += record.value.bytes.length;
  }
  return bytes;
}

const isValueRecord = (record: LogRecord) => record.kind === 'vote' || record.kind === 'decided';

/** True for the records that are deleted when their slot is truncated. */
const endsWithSlot = (record: LogRecord) => isValueRecord(record) || record.kind === 'outcomes';

type ValueRecord = Extract<LogRecord, { kind: 'vote' | 'decided' }>;

const ballotOf = (record: ValueRecord) => (record.kind === 'vote' ? record.vote.ballot : undefined);

const storedValueOf = (record: ValueRecord): StoredValue => ({
  slot: record.slot,
  ballot: ballotOf(record),
  value: record.kind === 'vote' ? record.vote.value : record.value,
});
