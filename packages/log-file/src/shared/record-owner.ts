/**
 * The in-memory state of one replica in a log that several replicas share. (An unshared log uses
 * `LogState`.) The replica is the *owner* of its records.
 *
 * Peers recognize an acceptor by its *store ID*. A replica that changes its store ID becomes a new
 * acceptor, and discards its promise and its undecided votes.
 */
import { requires } from '@rsl/contracts';
import type { Ballot, LogRecord, ReplicaId, Slot, StoreId } from '@rsl/core/protocol';
import { sameBallot } from '@rsl/core/protocol';
import { type SlotIndexEntry, MetadataRecords, LostValues, SlotIndex } from '@rsl/storage';
import { VoteTracker } from '@rsl/storage';
import { recordHeaderBytes } from '../format/record.ts';
import type { LiveBytes } from './live-bytes.ts';
import { isBefore, type LogLocation, AppendLocations } from './append-locations.ts';
import type { OwnerEntry } from '../format/shared-record.ts';

/** The space that a value and its record header take in the log. */
export const recordBytesOf = ({ length }: { readonly length: number }): number =>
  recordHeaderBytes + length;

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
  /** The durable truncation point, which lags behind `requestedFirstSlot`. */
  firstSlot: Slot;
  requestedFirstSlot: Slot;
  readonly metadata = new MetadataRecords();
  /** Tracks lost (corrupt) values. A slot counts as damaged until its lost value is replaced. */
  readonly lost = new LostValues();
  readonly votes = new VoteTracker();
  /**
   * True if the end of the log was lost, and recovery restored `metadata` from a separate copy.
   * That copy may be newer than the surviving appends, so it must be replayed last.
   */
  hasRestoredMetadata = false;
  readonly index = new SlotIndex();
  readonly appendLocations = new AppendLocations();
  /** Votes from an earlier store ID stay valid up to this slot, because those slots are decided. */
  oldVotesValidThrough: Slot = 0;
  /**
   * The number of the segment file that holds the replica's first append. It is Infinity if the
   * replica has never appended, and 0 if the segment is unknown.
   */
  #firstSegment: number;
  /** The space that the values in `index` take in the log. */
  liveBytes = 0;
  /** The appends that are not yet durable, oldest first. */
  readonly pendingAppends: (readonly LogRecord[])[] = [];
  /** True while a change of store ID is being written. */
  isChangingStoreId = false;
  readonly #bytesBySegment: LiveBytes;
  /** Records before this location were written under an earlier store ID. */
  #storeIdChangedAt: LogLocation = { segment: 0, offset: 0 };
  #lastVoteSlot: Slot = 0;
  #lastDecidedSlot: Slot = 0;

  constructor(id: number, entry: OwnerEntry, bytesBySegment: LiveBytes) {
    this.id = id;
    this.group = entry.group;
    this.replica = entry.replica;
    this.store = entry.store;
    this.copied = entry.copied;
    this.position = entry.position;
    this.firstSlot = entry.firstSlot;
    this.requestedFirstSlot = entry.firstSlot;
    this.#firstSegment = entry.position === 0 ? Number.POSITIVE_INFINITY : 0;
    this.#bytesBySegment = bytesBySegment;
  }

  /** The contents of an `owner` record, which describes this replica in the log. */
  get entry(): OwnerEntry {
    const { group, replica, store, firstSlot, position, copied } = this;
    return { group, replica, store, firstSlot, position, copied };
  }

  get lastSlot(): Slot {
    const highestSlot = Math.max(this.#lastVoteSlot, this.#lastDecidedSlot);
    return highestSlot >= this.requestedFirstSlot ? highestSlot : 0;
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
    return slot >= this.firstSlot && this.lost.isDamaged(slot);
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
      this.#discardAcceptorState();
    }
    this.copied = copied;
    this.position = Math.max(this.position, position);
    this.applyTruncation(firstSlot);
  }

  applyValue(value: SlotIndexEntry): void {
    const { slot, ballot, relocated } = value;
    this.lost.markIntact(slot, ballot);
    this.#trackSlotAndBallot(slot, ballot, relocated);
    if (slot < this.firstSlot) return;
    const previous = this.index.find(slot);
    requires(
      () => !relocated || mayRelocateOver(previous?.ballot, ballot) || previous === undefined,
      'file-10: compaction copies only the current value of a slot',
    );
    // A vote never replaces a decided value, which has no ballot.
    if (previous !== undefined && previous.ballot === undefined && ballot !== undefined) return;
    if (previous !== undefined) this.#subtractBytes(previous);
    this.index.put(value);
    this.liveBytes += recordBytesOf(value);
    this.#bytesBySegment.add(value.segment, recordBytesOf(value));
  }

  /** Records a corrupt value. The slot counts as damaged unless `index` holds an intact value. */
  applyLostValue(slot: Slot, ballot: Ballot | undefined, relocated: boolean): void {
    this.#trackSlotAndBallot(slot, ballot, relocated);
    this.lost.markLost(slot, ballot);
    const indexed = this.index.find(slot);
    if (indexed !== undefined) this.lost.markIntact(slot, indexed.ballot);
  }

  /** Like `applyLostValue`, for a value that became corrupt after the log was opened. */
  markLost(slot: Slot, ballot: Ballot | undefined, { segment, offset }: LogLocation): void {
    this.lost.markLost(slot, ballot);
    const indexed = this.index.find(slot);
    if (indexed === undefined || (indexed.segment === segment && indexed.offset === offset)) return;
    // The index points to a different record for this slot, not to the corrupt one.
    this.lost.markIntact(slot, indexed.ballot);
  }

  /** Applies a durable truncation. */
  applyTruncation(before: Slot): void {
    if (before <= this.firstSlot) return;
    this.firstSlot = before;
    this.requestedFirstSlot = Math.max(this.requestedFirstSlot, before);
    this.index.dropBefore(before, (value) => this.#subtractBytes(value));
  }

  #subtractBytes(value: SlotIndexEntry): void {
    this.liveBytes -= recordBytesOf(value);
    this.#bytesBySegment.subtract(value.segment, recordBytesOf(value));
  }

  /**
   * Updates the highest slots and the promised ballot. A vote relocated by compaction does not
   * raise the promise. Either the original vote already raised it, or that vote was cast under an
   * earlier store ID and is no longer binding.
   */
  #trackSlotAndBallot(slot: Slot, ballot: Ballot | undefined, relocated: boolean): void {
    if (ballot === undefined) this.#lastDecidedSlot = Math.max(this.#lastDecidedSlot, slot);
    else {
      this.votes.addVote(slot, ballot);
      this.#lastVoteSlot = Math.max(this.#lastVoteSlot, slot);
      if (!relocated) this.metadata.raisePromise(ballot);
    }
  }

  /** On a change of store ID, discards the promise and the votes not known to be decided. */
  #discardAcceptorState(): void {
    this.oldVotesValidThrough = this.metadata.decidedThrough;
    this.#lastVoteSlot = Math.min(this.#lastVoteSlot, this.oldVotesValidThrough);
    this.votes.clear();
    this.metadata.clearPromise();
    this.lost.dropVotesAbove(this.oldVotesValidThrough);
    this.index.dropVotesAbove(this.oldVotesValidThrough, (value) => this.#subtractBytes(value));
  }
}

const isValue = (record: LogRecord): record is Extract<LogRecord, { kind: 'vote' | 'decided' }> =>
  record.kind === 'vote' || record.kind === 'decided';

/**
 * True if compaction may copy a value with ballot `next` over one with ballot `previous`. A vote
 * may replace only a vote of the same ballot. A decided value (no ballot) may replace anything.
 */
const mayRelocateOver = (previous: Ballot | undefined, next: Ballot | undefined): boolean =>
  next === undefined || (previous !== undefined && sameBallot(previous, next));
