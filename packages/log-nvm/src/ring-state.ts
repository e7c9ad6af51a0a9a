/** The in-memory state of the ring, built by one recovery pass and updated on each commit. */
import type { Ballot, LogRecord, Slot, StoreId } from '@rsl/core/protocol';
import type { ByteView, SlotIndexEntry } from '@rsl/storage';
import { LostValues, RetainedRecords, SlotIndex } from '@rsl/storage';
import type { NvmIdentity } from './identity.ts';
import type { CommittedState } from './native-log.ts';
import { ballotOf, isSlotRecord, readRecord, type RecordHeader } from './record.ts';

const two32 = 2 ** 32;
/** Space is reclaimed in units of 1/64 of the ring. */
const spansMax = 64;

/** Consecutive records that are reclaimed together. */
interface Span {
  readonly from: number;
  /** The highest slot with a value in this span, or 0. */
  maxSlot: Slot;
  /** The state to retain if everything before this span is reclaimed. */
  retained: readonly LogRecord[];
}

/** A possible head position, with the state to retain from the records before it. */
export type RingHead = Pick<Span, 'from' | 'retained'>;

export class RingState {
  identity: NvmIdentity;
  /** `head` and `tail` are the durable positions. */
  head: number;
  tail: number;
  firstSlot: Slot;
  readonly ringBytes: number;
  readonly lost = new LostValues();

  readonly #index = new SlotIndex();
  readonly #retained = new RetainedRecords();
  #spans: Span[] = [];
  #voteMax: Slot = 0;
  #decidedMax: Slot = 0;

  /** Starts from the retained area's records. The caller then applies the ring's records. */
  constructor(identity: NvmIdentity, state: CommittedState, retained: readonly LogRecord[]) {
    this.identity = identity;
    this.head = state.head;
    this.tail = state.tail;
    this.firstSlot = state.firstSlot;
    this.ringBytes = state.ringBytes;
    for (const record of retained) this.#retained.apply(record);
  }

  get lastSlot(): Slot {
    const max = Math.max(this.#voteMax, this.#decidedMax);
    return max >= this.firstSlot ? max : 0;
  }

  /** The highest ballot that this incarnation has promised or voted in. */
  get promise(): Ballot | undefined {
    return this.#retained.promise;
  }

  /** False for a former incarnation's vote that was not known to be decided. */
  isValueValid(position: number, slot: Slot, ballot: Ballot | undefined): boolean {
    const { lifeFrom, formerThrough } = this.identity;
    return ballot === undefined || position >= lifeFrom || slot <= formerThrough;
  }

  /** Returns false if the record is malformed. */
  applyRecord(memory: ByteView, stored: RecordHeader, position: number): boolean {
    const span = this.#spanAt(position);
    if (isSlotRecord(stored)) {
      this.#applyValue(span, memory, stored, position);
      return true;
    }
    const record = stored.isLost ? undefined : readRecord(memory, stored);
    if (record === undefined) return false;
    // A former incarnation's promises do not bind this one.
    if (record.kind !== 'promise' || position >= this.identity.lifeFrom)
      this.#retained.apply(record);
    return true;
  }

  #applyValue(span: Span, memory: ByteView, stored: RecordHeader, position: number): void {
    const { slot, length, checksum, isLost } = stored;
    const ballot = ballotOf(memory, stored);
    if (!this.isValueValid(position, slot, ballot)) return;
    if (ballot === undefined) this.#decidedMax = Math.max(this.#decidedMax, slot);
    else {
      this.#voteMax = Math.max(this.#voteMax, slot);
      if (position >= this.identity.lifeFrom) this.#retained.raisePromise(ballot);
    }
    span.maxSlot = Math.max(span.maxSlot, slot);
    if (slot < this.firstSlot) return;
    if (isLost) {
      this.markLost(slot, ballot, position);
      return;
    }
    this.lost.markPresent(slot, ballot);
    const indexed = this.#index.find(slot);
    // A decided value beats any vote.
    if (indexed !== undefined && indexed.ballot === undefined && ballot !== undefined) return;
    const location = { segment: Math.floor(position / two32), offset: position % two32 };
    this.#index.put({ slot, ballot, ...location, length, checksum, copied: false });
  }

  /** Records a lost value. An intact value of the slot at another position may replace it. */
  markLost(slot: Slot, ballot: Ballot | undefined, position: number): void {
    const indexed = this.find(slot);
    this.lost.markLost(slot, ballot);
    if (indexed !== undefined && indexed.position !== position)
      this.lost.markPresent(slot, indexed.ballot);
  }

  #spanAt(position: number): Span {
    const last = this.#spans.at(-1);
    if (last !== undefined && position - last.from < this.ringBytes / spansMax) return last;
    const span = { from: position, maxSlot: 0, retained: this.#retained.records() };
    this.#spans.push(span);
    return span;
  }

  /** Locates the slot's decided value, or else its newest vote. */
  find(slot: Slot): (SlotIndexEntry & { readonly position: number }) | undefined {
    const entry = this.#index.find(slot);
    return entry && { ...entry, position: entry.segment * two32 + entry.offset };
  }

  truncate(before: Slot): void {
    this.firstSlot = before;
    this.#index.dropBefore(before, () => {});
  }

  /** Returns the furthest head that keeps every slot from `firstSlot` on. */
  findCompactedHead(): RingHead {
    const needed = this.#spans.find(({ maxSlot }) => maxSlot >= this.firstSlot);
    return needed ?? { from: this.tail, retained: this.#retained.records() };
  }

  currentHead(): RingHead {
    const [first] = this.#spans;
    return { from: this.head, retained: first?.retained ?? this.#retained.records() };
  }

  advanceHead(head: number): void {
    this.head = head;
    this.#spans = this.#spans.filter(({ from }) => from >= head);
  }

  /** Returns the identity for a renewal, which discards the promise and the undecided votes. */
  nextIncarnation(store: StoreId, origin: NvmIdentity['origin']): NvmIdentity {
    const formerThrough = this.#retained.decidedThrough;
    return { ...this.identity, store, origin, lifeFrom: this.tail, formerThrough };
  }

  /** Call once the new identity is durable. */
  beginIncarnation(identity: NvmIdentity): void {
    const { formerThrough } = identity;
    this.identity = identity;
    this.#voteMax = Math.min(this.#voteMax, formerThrough);
    this.#retained.clearPromise();
    for (const span of this.#spans) span.retained = withoutPromise(span.retained);
    this.#index.dropVotesAbove(formerThrough, () => {});
    this.lost.dropVotesAbove(formerThrough);
  }
}

export const withoutPromise = (records: readonly LogRecord[]): readonly LogRecord[] =>
  records.filter(({ kind }) => kind !== 'promise');
