/** The simulated disk behind `memoryLog`, with hooks for injecting faults. */
import type { Ballot, RslError, Slot } from '@rsl/core';
import {
  compareBallots,
  higherBallot,
  type LogInfo,
  type LogRecord,
  sameBallot,
  type StoredValue,
  type VoteBounds,
  zeroBallot,
} from '@rsl/core/protocol';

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
 * partial writes; the real log stores have their own tests for those.
 */
export class MemoryDisk {
  /** The log's random ID. Undefined until the disk is first opened. */
  store: string | undefined;
  firstSlot: Slot = 1;
  lastSlot: Slot = 0;
  /** Durable records, in append order. */
  records: LogRecord[] = [];
  readonly values = new Map<Slot, StoredValue>();
  /** Maps each slot whose value is corrupt to the ballot of the slot's vote. */
  readonly damaged = new Map<Slot, Ballot>();
  readonly #damagedDecisions = new Set<Slot>();
  /** Set if the newest records were lost. See `LogInfo.lostTail`. */
  lostTail: VoteBounds | undefined;
  /** The highest slot and ballot of any vote under the current store ID. Survives `loseTail`. */
  #voteBounds = { through: 0, ballot: zeroBallot };
  /** The total size of `values`, which the store reports as its disk usage. */
  bytes = 0;
  /** See `LogInfo.position`. Advances with each non-empty append and each change of store ID. */
  position = 0;
  /** The duration of the longest lease recorded in the log. */
  leaseMs = 0;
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
  /**
   * True after a failed write. Later appends never persist, even if `crash` is told to keep them.
   */
  hasFailed = false;
  /** Test hook: when a write of several appends fails, this many of them still reach the disk. */
  appendsKeptOnFailure = 0;
  /** Test hook: makes reads of a slot fail with RSL_LOG_CORRUPT. */
  isUnreadable: (slot: Slot) => boolean = () => false;
  /** Test hook: called for each record as it becomes durable. */
  onPersisted: (record: LogRecord) => void = () => {};
  /** Test hook: called just before the slots below `before` are deleted. */
  onTruncate: (before: Slot) => void = () => {};

  /** Simulates a process crash. Of the pending appends, only the first `appendsKept` persist. */
  crash(appendsKept = 0): void {
    const pending = this.pending;
    this.pending = [];
    const count = this.hasFailed ? 0 : appendsKept;
    for (const { records } of pending.slice(0, count)) this.persist(records);
    this.hasFailed = false;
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
      if (record.kind === 'lease') this.leaseMs = Math.max(this.leaseMs, record.leaseMs);
      if (record.kind === 'vote') this.#put(record.slot, record.vote.ballot, record.vote.value);
      else if (record.kind === 'decided') this.#put(record.slot, undefined, record.value);
      if (record.kind === 'vote') {
        const bounds = this.#voteBounds;
        bounds.through = Math.max(bounds.through, record.slot);
        bounds.ballot = higherBallot(bounds.ballot, record.vote.ballot);
      }
      this.onPersisted(record);
    }
  }

  /** See `LogStore.truncate`. */
  truncate(before: Slot): void {
    this.onTruncate(before);
    this.#retainPromise(before);
    // Do not count up to `before`, which may be trillions of slots ahead in a restored group.
    for (const slot of [...this.values.keys(), ...this.damaged.keys(), ...this.#damagedDecisions]) {
      if (slot >= before) continue;
      this.#deleteValue(slot);
      this.damaged.delete(slot);
      this.#damagedDecisions.delete(slot);
    }
    this.firstSlot = Math.max(this.firstSlot, before);
    if (this.lastSlot < this.firstSlot) this.lastSlot = 0;
    const decidedThrough = this.#decidedThrough();
    const latestVersions = this.records.findLast(({ kind }) => kind === 'store-versions');
    const latestSkips = this.records.findLast(({ kind }) => kind === 'skipped-slots');
    const latestDivergence = this.records.findLast(({ kind }) => kind === 'divergence');
    this.records = this.records.filter((record) => {
      if (record.kind === 'divergence') return record === latestDivergence;
      if (record.kind === 'skipped-slots') return record === latestSkips;
      if (record.kind === 'decided-through') return record.slot === decidedThrough;
      if (record.kind === 'store-versions') return record === latestVersions;
      return (record.kind !== 'vote' && record.kind !== 'decided') || record.slot >= this.firstSlot;
    });
  }

  #decidedThrough(): Slot {
    let decidedThrough = 0;
    for (const record of this.records) {
      if (record.kind === 'decided-through') decidedThrough = Math.max(decidedThrough, record.slot);
    }
    return decidedThrough;
  }

  /**
   * Writes a promise record if truncation would delete the vote with the highest ballot. A vote
   * implies a promise, which must not be lost.
   */
  #retainPromise(before: Slot): void {
    let highestTruncated = zeroBallot;
    let highestRetained = zeroBallot;
    for (const record of this.records) {
      if (record.kind === 'promise') highestRetained = higherBallot(highestRetained, record.ballot);
      else if (record.kind === 'vote') {
        if (record.slot < before)
          highestTruncated = higherBallot(highestTruncated, record.vote.ballot);
        else highestRetained = higherBallot(highestRetained, record.vote.ballot);
      }
    }
    for (const [slot, damagedBallot] of this.damaged) {
      if (slot < before) highestTruncated = higherBallot(highestTruncated, damagedBallot);
    }
    if (compareBallots(highestTruncated, highestRetained) > 0)
      this.records.push({ kind: 'promise', ballot: highestTruncated });
  }

  /** Switches to a new store ID, and deletes all promises and all votes in undecided slots. */
  changeStoreId(store: string): void {
    const decidedThrough = this.#decidedThrough();
    const isRetained = (record: LogRecord): boolean =>
      record.kind !== 'promise' && (record.kind !== 'vote' || record.slot <= decidedThrough);
    this.records = this.records.filter(isRetained);
    for (const [slot, { ballot }] of this.values) {
      if (ballot !== undefined && slot > decidedThrough) this.#deleteValue(slot);
    }
    for (const slot of this.damaged.keys()) if (slot > decidedThrough) this.damaged.delete(slot);
    this.lostTail = undefined;
    this.#voteBounds = { through: 0, ballot: zeroBallot };
    this.store = store;
    this.position += 1;
    this.copyStatus = 'original';
  }

  /** Corrupts a slot's value, or returns false if it has none. Call it while the log is closed. */
  damage(slot: Slot): boolean {
    const stored = this.values.get(slot);
    if (stored === undefined) return false;
    const { ballot } = stored;
    if (ballot === undefined) this.#damageDecision(slot);
    else this.#damageVote(slot, ballot);
    this.#deleteValue(slot);
    return true;
  }

  /**
   * Simulates the loss of the last `count` records. Only `vote`, `decided` and `decided-through`
   * records are lost, because a real store has a second copy of the others. A value also survives
   * if a remaining `decided-through` record covers its slot. Call this while the log is closed.
   */
  loseTail(count: number): void {
    const tail = this.records.splice(Math.max(0, this.records.length - count));
    const decidedThrough = this.#decidedThrough();
    const slots = new Set<Slot>();
    for (const record of tail) {
      if (isValueRecord(record) && record.slot > decidedThrough) slots.add(record.slot);
      else if (record.kind !== 'decided-through') this.records.push(record);
    }
    for (const slot of slots) this.#deleteValue(slot);
    // Rebuild those slots from any older records that survive.
    for (const record of this.records) {
      if (!isValueRecord(record) || !slots.has(record.slot)) continue;
      if (record.kind === 'vote') this.#put(record.slot, record.vote.ballot, record.vote.value);
      else this.#put(record.slot, undefined, record.value);
    }
    this.lastSlot = [...this.values.keys()].reduce((a, b) => Math.max(a, b), 0);
    this.lostTail = { ...this.#voteBounds };
    this.records.push({ kind: 'promise', ballot: this.lostTail.ballot });
  }

  /** Returns a point-in-time copy, which a store cannot distinguish from the original. */
  copy(): MemoryDisk {
    const copy = new MemoryDisk();
    copy.store = this.store;
    copy.firstSlot = this.firstSlot;
    copy.lastSlot = this.lastSlot;
    copy.records = [...this.records];
    for (const [slot, value] of this.values) copy.values.set(slot, value);
    for (const [slot, ballot] of this.damaged) copy.damaged.set(slot, ballot);
    for (const slot of this.#damagedDecisions) copy.#damagedDecisions.add(slot);
    copy.lostTail = this.lostTail;
    copy.#voteBounds = { ...this.#voteBounds };
    copy.bytes = this.bytes;
    copy.position = this.position;
    copy.leaseMs = this.leaseMs;
    copy.isUnreadable = this.isUnreadable;
    copy.onPersisted = this.onPersisted;
    copy.onTruncate = this.onTruncate;
    return copy;
  }

  /** Stores a vote's value or, if `ballot` is undefined, a decided value. */
  #put(slot: Slot, ballot: StoredValue['ballot'], value: StoredValue['value']): void {
    if (slot < this.firstSlot) return;
    const existing = this.values.get(slot);
    // A decided value takes precedence over any vote.
    if (ballot !== undefined && existing !== undefined && existing.ballot === undefined) return;
    if (!this.#canReplaceDamaged(slot, ballot)) return;
    this.damaged.delete(slot);
    this.#damagedDecisions.delete(slot);
    this.values.set(slot, { slot, ballot, value });
    this.lastSlot = Math.max(this.lastSlot, slot);
    this.bytes += value.bytes.length - (existing?.value.bytes.length ?? 0);
  }

  #deleteValue(slot: Slot): void {
    this.bytes -= this.values.get(slot)?.value.bytes.length ?? 0;
    this.values.delete(slot);
  }

  /**
   * Returns whether a value may be stored in `slot`, which may be damaged. A decided value (no
   * `ballot`) is always allowed. In a damaged slot, a vote may replace only a vote with the same or
   * a lower ballot.
   */
  #canReplaceDamaged(slot: Slot, ballot: Ballot | undefined): boolean {
    const damagedBallot = this.damaged.get(slot);
    if (damagedBallot === undefined || ballot === undefined) return true;
    return !this.#damagedDecisions.has(slot) && higherBallot(ballot, damagedBallot) === ballot;
  }

  #damageVote(slot: Slot, ballot: Ballot): void {
    this.records = this.records.filter(
      (r) => r.kind !== 'vote' || r.slot !== slot || !sameBallot(r.vote.ballot, ballot),
    );
    this.damaged.set(slot, ballot);
  }

  /** Drops a decided value, and marks the slot as damaged with the highest ballot of its votes. */
  #damageDecision(slot: Slot): void {
    this.records = this.records.filter((r) => r.kind !== 'decided' || r.slot !== slot);
    let highestVoteBallot = this.damaged.get(slot) ?? zeroBallot;
    for (const record of this.records) {
      if (record.kind === 'vote' && record.slot === slot) {
        highestVoteBallot = higherBallot(highestVoteBallot, record.vote.ballot);
      }
    }
    this.damaged.set(slot, highestVoteBallot);
    this.#damagedDecisions.add(slot);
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
