/** What memory knows of the ring: built by one pass when it is opened, kept up by every commit. */
import type { Ballot, LogRecord, Slot, StoreId } from '@rsl/core/protocol';
import {
  type SlotIndexEntry,
  RetainedRecords,
  LostValues,
  type ByteView,
  SlotIndex,
} from '@rsl/storage';
import type { NvmIdentity } from './identity.ts';
import { ballotOf, isSlotRecord, readRecord, type RecordHeader } from './record.ts';

const two32 = 2 ** 32;
/** Room is given back in so many parts. */
const spansMax = 64;

/** Consecutive records that leave together. */
interface Span {
  readonly from: number;
  /** The highest slot that it has a value of; 0 if none. */
  maxSlot: Slot;
  /** What everything in front of it says that must outlive it. */
  retained: readonly LogRecord[];
}

/** Where the log may begin, and what has to be kept of what is in front. */
export type RingHead = Pick<Span, 'from' | 'retained'>;

export class RingState {
  identity: NvmIdentity;
  /** As they are on the medium. */
  head: number;
  tail: number;
  firstSlot: Slot;
  readonly ringBytes: number;
  readonly lost = new LostValues();

  readonly #index = new SlotIndex();
  readonly #kept = new RetainedRecords();
  #spans: Span[] = [];
  #voteMax: Slot = 0;
  #decidedMax: Slot = 0;

  /** `now` as the addon gives it. What was kept and then the ring are to be taken in. */
  constructor(identity: NvmIdentity, now: Float64Array, kept: readonly LogRecord[]) {
    this.identity = identity;
    [this.head = 0, this.tail = 0, this.firstSlot = 1, this.ringBytes = 0] = now;
    for (const record of kept) this.#kept.apply(record);
  }

  get lastSlot(): Slot {
    const max = Math.max(this.#voteMax, this.#decidedMax);
    return max >= this.firstSlot ? max : 0;
  }

  /** The highest ballot promised or voted in, in this life. */
  get promise(): Ballot | undefined {
    return this.#kept.promise;
  }

  /** False for what a former life voted for and was not decided as far as that life knew (S2). */
  isValueValid(position: number, slot: Slot, ballot: Ballot | undefined): boolean {
    const { lifeFrom, formerThrough } = this.identity;
    return ballot === undefined || position >= lifeFrom || slot <= formerThrough;
  }

  /** False if it is no record that can be. */
  applyRecord(memory: ByteView, stored: RecordHeader, position: number): boolean {
    const span = this.#spanAt(position);
    if (isSlotRecord(stored)) {
      this.#takeValue(span, memory, stored, position);
      return true;
    }
    const record = stored.isLost ? undefined : readRecord(memory, stored);
    if (record === undefined) return false;
    // Promises of a former life are nobody's any more.
    if (record.kind !== 'promise' || position >= this.identity.lifeFrom) this.#kept.apply(record);
    return true;
  }

  #takeValue(span: Span, memory: ByteView, stored: RecordHeader, position: number): void {
    const { slot, length, checksum, isLost } = stored;
    const ballot = ballotOf(memory, stored);
    if (!this.isValueValid(position, slot, ballot)) return;
    if (ballot === undefined) this.#decidedMax = Math.max(this.#decidedMax, slot);
    else {
      this.#voteMax = Math.max(this.#voteMax, slot);
      if (position >= this.identity.lifeFrom) this.#kept.raisePromise(ballot);
    }
    span.maxSlot = Math.max(span.maxSlot, slot);
    if (slot < this.firstSlot) return;
    if (isLost) {
      this.markLost(slot, ballot, position);
      return;
    }
    this.lost.markPresent(slot, ballot);
    const known = this.#index.find(slot);
    // A decided value wins over any vote (P11).
    if (known !== undefined && known.ballot === undefined && ballot !== undefined) return;
    const place = { segment: Math.floor(position / two32), offset: position % two32 };
    this.#index.put({ slot, ballot, ...place, length, checksum, copied: false });
  }

  /** What is there cannot be read; another value of the slot may do in its place (S3). */
  markLost(slot: Slot, ballot: Ballot | undefined, position: number): void {
    const known = this.find(slot);
    this.lost.markLost(slot, ballot);
    if (known !== undefined && known.position !== position)
      this.lost.markPresent(slot, known.ballot);
  }

  #spanAt(position: number): Span {
    const last = this.#spans.at(-1);
    if (last !== undefined && position - last.from < this.ringBytes / spansMax) return last;
    const span = { from: position, maxSlot: 0, retained: this.#kept.records() };
    this.#spans.push(span);
    return span;
  }

  /** Where the newest value of the slot is, or the decided one. */
  find(slot: Slot): (SlotIndexEntry & { readonly position: number }) | undefined {
    const found = this.#index.find(slot);
    return found && { ...found, position: found.segment * two32 + found.offset };
  }

  truncate(before: Slot): void {
    this.firstSlot = before;
    this.#index.dropBefore(before, () => {});
  }

  /** The oldest place that something stands behind which is not forgotten. */
  findCompactedHead(): RingHead {
    const needed = this.#spans.find(({ maxSlot }) => maxSlot >= this.firstSlot);
    return needed ?? { from: this.tail, retained: this.#kept.records() };
  }

  /** The same as it is now. */
  currentHead(): RingHead {
    const [first] = this.#spans;
    return { from: this.head, retained: first?.retained ?? this.#kept.records() };
  }

  /** What is in front of `head` is there no more. */
  advanceHead(head: number): void {
    this.head = head;
    this.#spans = this.#spans.filter(({ from }) => from >= head);
  }

  /** Of what was stored so far only what is decided counts (S2); the name of the next life. */
  nextIncarnation(store: StoreId, origin: NvmIdentity['origin']): NvmIdentity {
    const formerThrough = this.#kept.decidedThrough;
    return { ...this.identity, store, origin, lifeFrom: this.tail, formerThrough };
  }

  /** Once that is durable. */
  beginIncarnation(identity: NvmIdentity): void {
    const { formerThrough } = identity;
    this.identity = identity;
    this.#voteMax = Math.min(this.#voteMax, formerThrough);
    this.#kept.clearPromise();
    for (const span of this.#spans) span.retained = withoutPromise(span.retained);
    this.#index.dropVotesAbove(formerThrough, () => {});
    this.lost.dropVotesAbove(formerThrough);
  }
}

export const withoutPromise = (records: readonly LogRecord[]): readonly LogRecord[] =>
  records.filter(({ kind }) => kind !== 'promise');
