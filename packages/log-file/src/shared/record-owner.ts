/**
 * The in-memory state of one replica in a log that several replicas share. (An unshared log uses
 * `LogState`.) The replica is the *owner* of its records.
 *
 * Peers recognize an acceptor by its *store ID*. A replica that changes its store ID becomes a new
 * acceptor, and discards its promise and its undecided votes.
 */
import { requires } from '@rsl/contracts';
import type { Ballot, ReplicaId, Slot, StoreId } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { sameBallot } from '@rsl/core/protocol';
import { AcceptorState, SlotIndex, type SlotIndexEntry } from '@rsl/storage';
import { recordHeaderBytes } from '../format/record.ts';
import type { LiveBytes } from './live-bytes.ts';
import { isBefore, type LogLocation, AppendLocations } from './append-locations.ts';
import type { OwnerEntry } from '../format/shared-record.ts';

/** The space that a value and its record header take in the log. */
export const recordBytesOf = ({ length }: { readonly length: number }): number =>
  recordHeaderBytes + length;

/** Identifies a record by the location of its header. Empty values can share an offset. */
export const recordKeyOf = (segment: number, headerOffset: number): string =>
  `${segment} ${headerOffset}`;

export class RecordOwner {
  /** The owner ID, which is stored in the header of each of this replica's records. */
  readonly id: number;
  readonly group: string;
  readonly replica: ReplicaId;
  store: StoreId;
  /** True if the log's files were copied or restored since the replica got its store ID. */
  copied: boolean;
  /**
   * The sequence number of the write that holds the replica's last append. If it ever decreases,
   * the log was replaced by an older copy.
   */
  position: number;
  readonly acceptor = new AcceptorState();
  /** The durable truncation point, which lags behind `acceptor.firstSlot`. */
  durableFirstSlot: Slot;
  /**
   * True if the end of the log was lost, and recovery restored the metadata from a separate copy.
   * That copy may be newer than the surviving appends, so it must be replayed last.
   */
  hasRestoredMetadata = false;
  readonly index = new SlotIndex();
  /** The `outcomes` records that are still needed, by `recordKeyOf`, in log order. */
  readonly outcomes = new Map<string, SlotIndexEntry>();
  readonly appendLocations = new AppendLocations();
  /**
   * The number of the segment file that holds the replica's first append. It is Infinity if the
   * replica has never appended, and 0 if the segment is unknown.
   */
  #firstSegment: number;
  /** The space that the records in `index` and `outcomes` take in the log. */
  liveBytes = 0;
  /** The appends that are not yet durable, oldest first. */
  readonly pendingAppends: (readonly LogRecord[])[] = [];
  /** True while a change of store ID is being written. */
  isChangingStoreId = false;
  /** True once its deletion is queued, unless that write fails. No record may follow it. */
  isDeleted = false;
  readonly #bytesBySegment: LiveBytes;
  /** Records before this location were written under an earlier store ID. */
  #storeIdChangedAt: LogLocation = { segment: 0, offset: 0 };

  constructor(id: number, entry: OwnerEntry, bytesBySegment: LiveBytes) {
    this.id = id;
    this.group = entry.group;
    this.replica = entry.replica;
    this.store = entry.store;
    this.copied = entry.copied;
    this.position = entry.position;
    this.durableFirstSlot = entry.firstSlot;
    this.acceptor.truncate(entry.firstSlot);
    this.#firstSegment = entry.position === 0 ? Number.POSITIVE_INFINITY : 0;
    this.#bytesBySegment = bytesBySegment;
  }

  /** The contents of an `owner` record, which describes this replica in the log. */
  get entry(): OwnerEntry {
    const { group, replica, store, durableFirstSlot: firstSlot, position, copied } = this;
    return { group, replica, store, firstSlot, position, copied };
  }

  /** True if some of the replica's appends were in segments numbered below `segment`. */
  hasAppendsBefore(segment: number): boolean {
    return this.#firstSegment < segment;
  }

  /** Records a new append by the replica. Not called when the log itself rewrites a record. */
  applyAppend({ segment, offset }: LogLocation, position: number): void {
    this.position = position;
    this.#firstSegment = Math.min(this.#firstSegment, segment);
    this.appendLocations.push(segment, offset);
  }

  hadOldStoreIdAt(location: LogLocation): boolean {
    return isBefore(location, this.#storeIdChangedAt);
  }

  isDamaged(slot: Slot): boolean {
    return slot >= this.durableFirstSlot && this.acceptor.lost.isDamaged(slot);
  }

  /** True while an append with a value for this slot is not yet durable. */
  hasPendingValue(slot: Slot): boolean {
    return this.pendingAppends.some((records) =>
      records.some((r) => isValue(r) && r.slot === slot),
    );
  }

  /** Applies an `owner` record, which may change the store ID. */
  applyEntry({ store, copied, position, firstSlot }: OwnerEntry, location: LogLocation): void {
    if (store !== this.store) {
      this.store = store;
      this.#storeIdChangedAt = location;
      this.acceptor.applyStoreIdChange();
      const { decidedThrough } = this.acceptor.metadata;
      this.index.dropVotesAbove(decidedThrough, (value) => this.#subtractBytes(value));
    }
    this.copied = copied;
    this.position = Math.max(this.position, position);
    this.applyTruncation(firstSlot);
  }

  /**
   * Applies an intact value. A vote relocated by compaction does not raise the promise. Either the
   * original vote already raised it, or that vote was cast under an earlier store ID.
   */
  applyValue(value: SlotIndexEntry): void {
    const { slot, ballot, relocated } = value;
    this.acceptor.applyValue(slot, ballot, /* raisesPromise */ !relocated);
    if (slot < this.durableFirstSlot) return;
    requires(
      () => !relocated || mayRelocateOver(this.index.find(slot), ballot),
      'file-10: compaction copies only the current value of a slot',
    );
    this.#addBytes(value);
    const unneeded = this.index.put(value);
    if (unneeded !== undefined) this.#subtractBytes(unneeded);
  }

  applyOutcomes(key: string, entry: SlotIndexEntry): void {
    if (entry.slot < this.durableFirstSlot) return;
    this.outcomes.set(key, entry);
    this.#addBytes(entry);
  }

  /** Frees the space of an `outcomes` record that is truncated, corrupt or durably copied. */
  releaseOutcomes(key: string): void {
    const entry = this.outcomes.get(key);
    if (entry !== undefined) this.#subtractBytes(entry);
    this.outcomes.delete(key);
  }

  /** Records a corrupt value. The slot counts as damaged unless `index` holds an intact value. */
  applyLostValue(slot: Slot, ballot: Ballot | undefined, relocated: boolean): void {
    const intact = this.index.find(slot);
    this.acceptor.applyLostValue(slot, ballot, /* raisesPromise */ !relocated, intact);
  }

  /**
   * Records a corrupt value that a replay found. Ignores a value that is not the indexed one: it
   * was either superseded, or already known to be corrupt when the log was opened.
   */
  markLost(slot: Slot, ballot: Ballot | undefined, { segment, offset }: LogLocation): void {
    const indexed = this.index.find(slot);
    if (indexed?.segment === segment && indexed.offset === offset)
      this.acceptor.lost.markLost(slot, ballot);
  }

  /** Applies a durable truncation. */
  applyTruncation(before: Slot): void {
    if (before <= this.durableFirstSlot) return;
    this.durableFirstSlot = before;
    this.acceptor.truncate(before);
    this.index.dropBefore(before, (value) => this.#subtractBytes(value));
    for (const [key, { slot }] of this.outcomes) if (slot < before) this.releaseOutcomes(key);
  }

  /** Applies a durable deletion, which frees the space of all records. */
  applyDeletion(): void {
    this.isDeleted = true;
    for (const value of this.index.values()) this.#subtractBytes(value);
    for (const key of this.outcomes.keys()) this.releaseOutcomes(key);
  }

  #addBytes(value: SlotIndexEntry): void {
    this.liveBytes += recordBytesOf(value);
    this.#bytesBySegment.add(value.segment, recordBytesOf(value));
  }

  #subtractBytes(value: SlotIndexEntry): void {
    this.liveBytes -= recordBytesOf(value);
    this.#bytesBySegment.subtract(value.segment, recordBytesOf(value));
  }
}

const isValue = (record: LogRecord): record is Extract<LogRecord, { kind: 'vote' | 'decided' }> =>
  record.kind === 'vote' || record.kind === 'decided';

/**
 * True if compaction may copy a value with ballot `next` over `previous`. A vote may replace only a
 * vote of the same ballot. A decided value (no ballot) may replace anything.
 */
const mayRelocateOver = (previous: SlotIndexEntry | undefined, next: Ballot | undefined): boolean =>
  !previous || !next || (previous.ballot !== undefined && sameBallot(previous.ballot, next));
