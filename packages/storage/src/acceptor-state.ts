/**
 * What a log knows about its acceptor, apart from the values themselves: the promise and the other
 * metadata, the range of slots, and the values that are corrupt (*lost*). Every log store builds
 * this state by applying its durable records in order.
 *
 * Peers recognize an acceptor by its *store ID*. A log that gets a new store ID becomes a new
 * acceptor, which is not bound by the earlier promises and undecided votes.
 *
 * Wherever a method takes a slot and a `ballot`, an undefined ballot denotes a decided value.
 */
import type { Ballot, Slot } from '@rsl/core';
import type { LogRecord, VoteBounds } from '@rsl/core/protocol';
import { compareBallots, higherBallot, zeroBallot } from '@rsl/core/protocol';
import { LostValues } from './lost-values.ts';
import { MetadataRecords } from './metadata-records.ts';

/** Receives the records of a log during replay. */
export type LogRecordVisitor = (record: LogRecord) => void;

/** A vote, or a decided value if `ballot` is undefined. */
interface SlotValue {
  readonly ballot: Ballot | undefined;
}

/** True if a new value becomes its slot's current value. A vote never replaces a decided value. */
export const replacesValue = (previous: SlotValue | undefined, ballot: Ballot | undefined) =>
  ballot === undefined || previous === undefined || previous.ballot !== undefined;

export class AcceptorState {
  /** The first slot that is not truncated. */
  firstSlot: Slot = 1;
  /** Bounds on the votes that may be missing from the end of the log. See `LogInfo.lostTail`. */
  lostTail: VoteBounds | undefined;
  readonly metadata = new MetadataRecords();
  readonly lost = new LostValues();
  /** Votes from an earlier store ID stay valid up to this slot, because those slots are decided. */
  #oldVotesValidThrough: Slot = 0;
  #lastVoteSlot: Slot = 0;
  #lastDecidedSlot: Slot = 0;
  #voteSlotMax: Slot = 0;
  #voteBallotMax: Ballot = zeroBallot;

  /** See `LogInfo.lastSlot`. */
  get lastSlot(): Slot {
    const highestSlot = Math.max(this.#lastVoteSlot, this.#lastDecidedSlot);
    return highestSlot >= this.firstSlot ? highestSlot : 0;
  }

  /** See `LogInfo.damaged`. */
  get damaged(): ReadonlyMap<Slot, Ballot> {
    return this.lost.damagedSlots(this.firstSlot);
  }

  /** Upper bounds on all votes. If the end of the log is lost, they show what may be missing. */
  get voteBounds(): VoteBounds {
    return { through: this.#voteSlotMax, ballot: this.#voteBallotMax };
  }

  /**
   * Returns the metadata to save outside the log, for use if the end of the log is lost. Omits
   * `decided-through`. Suppose that slot 7 has a vote for A, followed by the decided value B. If
   * the log lost B, restoring "decided through slot 7" would make A look decided.
   */
  restorableRecords(): LogRecord[] {
    return this.metadata.records().filter(({ kind }) => kind !== 'decided-through');
  }

  /** True for a vote of an earlier store ID, unless its slot was decided when the ID changed. */
  isObsoleteVote(slot: Slot, ballot: Ballot | undefined, hasOldStoreId: boolean): boolean {
    return hasOldStoreId && ballot !== undefined && slot > this.#oldVotesValidThrough;
  }

  /** True if recovery must report the value: it is neither truncated nor an obsolete vote. */
  isRetained(slot: Slot, ballot: Ballot | undefined, hasOldStoreId: boolean): boolean {
    return slot >= this.firstSlot && !this.isObsoleteVote(slot, ballot, hasOldStoreId);
  }

  /**
   * Applies an intact value. A vote implies a promise, which must outlive the vote's record. Pass
   * false for `raisesPromise` if the vote may have been cast under an earlier store ID.
   */
  applyValue(slot: Slot, ballot: Ballot | undefined, raisesPromise = true): void {
    this.#applySlotAndBallot(slot, ballot, raisesPromise);
    this.lost.markIntact(slot, ballot);
  }

  /**
   * Like `applyValue`, for a corrupt value whose slot and ballot are known from its record header.
   * `intact` is the slot's current intact value, which may be able to replace the corrupt one.
   */
  applyLostValue(
    slot: Slot,
    ballot: Ballot | undefined,
    raisesPromise = true,
    intact?: SlotValue,
  ): void {
    this.#applySlotAndBallot(slot, ballot, raisesPromise);
    this.lost.markLost(slot, ballot);
    if (intact !== undefined) this.lost.markIntact(slot, intact.ballot);
  }

  /**
   * Records that votes within `bounds` may have been lost. Bounds never decrease along the log, so
   * only the latest are kept.
   */
  applyLostTail(bounds: VoteBounds): void {
    this.lostTail = bounds;
    this.#raiseVoteBounds(bounds.through, bounds.ballot);
  }

  truncate(before: Slot): void {
    this.firstSlot = Math.max(this.firstSlot, before);
  }

  /** Discards the promise and the votes above `decidedThrough`, as a new store ID requires. */
  applyStoreIdChange(decidedThrough: Slot = this.metadata.decidedThrough): void {
    this.#oldVotesValidThrough = decidedThrough;
    this.#lastVoteSlot = Math.min(this.#lastVoteSlot, decidedThrough);
    this.#voteSlotMax = 0;
    this.#voteBallotMax = zeroBallot;
    this.lostTail = undefined;
    this.metadata.clearPromise();
    this.lost.dropVotesAbove(decidedThrough);
  }

  /**
   * Wraps a visitor so that a replay always reports the promised ballot. A vote in ballot 7 also
   * promises ballot 7, but the vote's record may since have been truncated or corrupted. `finish`
   * emits a promise record, unless a ballot at least that high was replayed.
   */
  startReplay(target: LogRecordVisitor): { visit: LogRecordVisitor; finish: () => void } {
    let highest: Ballot | undefined;
    const isHigher = (ballot: Ballot) => !highest || compareBallots(ballot, highest) > 0;
    return {
      visit(record) {
        if (record.kind === 'promise' && isHigher(record.ballot)) highest = record.ballot;
        if (record.kind === 'vote' && isHigher(record.vote.ballot)) highest = record.vote.ballot;
        target(record);
      },
      finish: () => {
        const ballot = this.metadata.promise;
        if (ballot !== undefined && isHigher(ballot)) target({ kind: 'promise', ballot });
      },
    };
  }

  #applySlotAndBallot(slot: Slot, ballot: Ballot | undefined, raisesPromise: boolean): void {
    if (ballot === undefined) this.#lastDecidedSlot = Math.max(this.#lastDecidedSlot, slot);
    else {
      this.#lastVoteSlot = Math.max(this.#lastVoteSlot, slot);
      this.#raiseVoteBounds(slot, ballot);
      if (raisesPromise) this.metadata.raisePromise(ballot);
    }
  }

  #raiseVoteBounds(slot: Slot, ballot: Ballot): void {
    this.#voteSlotMax = Math.max(this.#voteSlotMax, slot);
    this.#voteBallotMax = higherBallot(this.#voteBallotMax, ballot);
  }
}
