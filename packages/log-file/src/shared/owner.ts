/** The in-memory state of one replica in a shared log; the counterpart of LogState. */
import { requires } from '@rsl/contracts';
import type { Ballot, LogRecord, ReplicaId, Slot, StoreId } from '@rsl/core/protocol';
import { sameBallot } from '@rsl/core/protocol';
import { type SlotIndexEntry, RetainedRecords, LostValues, SlotIndex } from '@rsl/storage';
import { recordHeaderBytes } from '../format/record.ts';
import type { LiveBytes } from './live-bytes.ts';
import { isBefore, type LogLocation, AppendLocations } from './append-locations.ts';
import type { OwnerEntry } from '../format/shared-record.ts';

/** The space that a value and its record header take in the log. */
export const recordBytesOf = ({ length }: { readonly length: number }): number =>
  recordHeaderBytes + length;

export class Owner {
  /** Identifies the owner in record headers. */
  readonly number: number;
  readonly group: string;
  readonly replica: ReplicaId;
  store: StoreId;
  copied: boolean;
  position: number;
  /** The durable truncation point, which lags behind `requestedFirstSlot`. */
  firstSlot: Slot;
  requestedFirstSlot: Slot;
  readonly retained = new RetainedRecords();
  readonly lost = new LostValues();
  readonly index = new SlotIndex();
  readonly appendLocations = new AppendLocations();
  /** Votes of former incarnations are decided up to this slot, and discarded above it. */
  formerThrough: Slot = 0;
  /** The segment of the owner's first append; 0 if it was reclaimed before the log was opened. */
  #firstSegment: number;
  /** The stored size of the values in the index. */
  bytes = 0;
  /** The appends that are not yet durable, oldest first. */
  readonly pending: (readonly LogRecord[])[] = [];
  /** True until a renewal is durable. */
  isRenewing = false;

  readonly #live: LiveBytes;
  /** Records before this location belong to a former incarnation. */
  #incarnationStart: LogLocation = { segment: 0, offset: 0 };
  #voteMax: Slot = 0;
  #decidedMax: Slot = 0;

  constructor(number: number, entry: OwnerEntry, live: LiveBytes) {
    this.number = number;
    this.group = entry.group;
    this.replica = entry.replica;
    this.store = entry.store;
    this.copied = entry.copied;
    this.position = entry.position;
    this.firstSlot = entry.firstSlot;
    this.requestedFirstSlot = entry.firstSlot;
    this.#firstSegment = entry.position === 0 ? Number.POSITIVE_INFINITY : 0;
    this.#live = live;
  }

  /** The contents of an owner record for the current state. */
  get entry(): OwnerEntry {
    const { group, replica, store, firstSlot, position, copied } = this;
    return { group, replica, store, firstSlot, position, copied };
  }

  get lastSlot(): Slot {
    const max = Math.max(this.#voteMax, this.#decidedMax);
    return max >= this.requestedFirstSlot ? max : 0;
  }

  /** True if some of the owner's appends were in segments before `oldest`. */
  hasRecordsBefore(oldest: number): boolean {
    return this.#firstSegment < oldest;
  }

  /** Records an original append, as opposed to a copy or a carry-over. */
  applyAppend({ segment, offset }: LogLocation, number: number): void {
    this.position = number;
    this.#firstSegment = Math.min(this.#firstSegment, segment);
    this.appendLocations.push(segment, offset);
  }

  isFormerIncarnation(location: LogLocation): boolean {
    return isBefore(location, this.#incarnationStart);
  }

  isDamaged(slot: Slot): boolean {
    return slot >= this.firstSlot && this.lost.isDamaged(slot);
  }

  /** True while an append with a value for this slot is not yet durable. */
  isPending(slot: Slot): boolean {
    return this.pending.some((records) => records.some((r) => isValue(r) && r.slot === slot));
  }

  /** Applies an owner record. A different store ID starts a new incarnation. */
  applyEntry({ store, copied, position, firstSlot }: OwnerEntry, location: LogLocation): void {
    if (store !== this.store) {
      this.store = store;
      this.#incarnationStart = location;
      this.#endIncarnation();
    }
    this.copied = copied;
    this.position = Math.max(this.position, position);
    this.applyTruncation(firstSlot);
  }

  applyValue(value: SlotIndexEntry): void {
    const { slot, ballot, copied } = value;
    this.lost.markPresent(slot, ballot);
    this.#recordSlot(slot, ballot, copied);
    // The slot has already been truncated.
    if (slot < this.firstSlot) return;
    const previous = this.index.find(slot);
    requires(
      () => !copied || isSuperseded(previous?.ballot, ballot) || previous === undefined,
      'file-10 only the live value of a slot is copied forward',
    );
    if (previous !== undefined && previous.ballot === undefined && ballot !== undefined) return;
    if (previous !== undefined) this.#subtractBytes(previous);
    this.index.put(value);
    this.bytes += recordBytesOf(value);
    this.#live.add(value.segment, recordBytesOf(value));
  }

  /** Applies a record whose value is lost. The slot's indexed value may replace it. */
  applyLostValue(slot: Slot, ballot: Ballot | undefined, copied: boolean): void {
    this.#recordSlot(slot, ballot, copied);
    this.lost.markLost(slot, ballot);
    const indexed = this.index.find(slot);
    if (indexed !== undefined) this.lost.markPresent(slot, indexed.ballot);
  }

  /** Records the loss of a value that was intact when the log was opened. */
  markLost(slot: Slot, ballot: Ballot | undefined, { segment, offset }: LogLocation): void {
    this.lost.markLost(slot, ballot);
    const indexed = this.index.find(slot);
    if (indexed === undefined || (indexed.segment === segment && indexed.offset === offset)) return;
    this.lost.markPresent(slot, indexed.ballot);
  }

  /** Applies a durable truncation. */
  applyTruncation(before: Slot): void {
    if (before <= this.firstSlot) return;
    this.firstSlot = before;
    this.requestedFirstSlot = Math.max(this.requestedFirstSlot, before);
    this.index.dropBefore(before, (value) => this.#subtractBytes(value));
  }

  #subtractBytes(value: SlotIndexEntry): void {
    this.bytes -= recordBytesOf(value);
    this.#live.subtract(value.segment, recordBytesOf(value));
  }

  /** A copy does not raise the promise: the original did, or belongs to a former incarnation. */
  #recordSlot(slot: Slot, ballot: Ballot | undefined, copied: boolean): void {
    if (ballot === undefined) this.#decidedMax = Math.max(this.#decidedMax, slot);
    else {
      this.#voteMax = Math.max(this.#voteMax, slot);
      if (!copied) this.retained.raisePromise(ballot);
    }
  }

  /** Discards the promise and the undecided votes. */
  #endIncarnation(): void {
    this.formerThrough = this.retained.decidedThrough;
    this.#voteMax = Math.min(this.#voteMax, this.formerThrough);
    this.retained.clearPromise();
    this.lost.dropVotesAbove(this.formerThrough);
    this.index.dropVotesAbove(this.formerThrough, (value) => this.#subtractBytes(value));
  }
}

const isValue = (record: LogRecord): record is Extract<LogRecord, { kind: 'vote' | 'decided' }> =>
  record.kind === 'vote' || record.kind === 'decided';

/** A decided value supersedes any vote. A copied vote may only replace its own original. */
const isSuperseded = (before: Ballot | undefined, by: Ballot | undefined): boolean =>
  by === undefined || (before !== undefined && sameBallot(before, by));
