/**
 * The in-memory state of the NVM log's ring buffer, built by recovery and updated on commit.
 *
 * The log has a random *store ID*, which identifies the replica as an acceptor. Changing the ID
 * discards the promise and the undecided votes.
 */
import { requires } from '@rsl/contracts';
import type { Slot, StoreId } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import type { ByteView, SlotIndexEntry } from '@rsl/storage';
import { AcceptorState, byteViewOf, SlotIndex } from '@rsl/storage';
import type { NvmIdentity } from './identity.ts';
import type { MetadataArea } from './metadata-area.ts';
import type { CommittedState, NativeLog } from './native-log.ts';
import { ballotOf, isSlotRecord, readRecord, type RecordHeader } from './record.ts';
import { packRecords, writePackedRecords } from './record.ts';
import { corruptRecordError, scanRing } from './scan.ts';

const twoPow32 = 2 ** 32;
/** Space is reclaimed in spans, each of which covers about 1/64 of the ring. */
const spansPerRing = 64;

/** Consecutive records that are reclaimed together. */
interface Span {
  readonly position: number; // The byte position of the first record.
  /** The highest slot with a value or an `outcomes` record in this span, or 0. */
  maxSlot: Slot;
  /** The log's metadata, such as the promise, as it was at the start of this span. */
  metadata: readonly LogRecord[];
}

/** A possible head (start) of the log, and the log's metadata as of that position. */
export type RingHead = Pick<Span, 'position' | 'metadata'>;

export class RingState {
  identity: NvmIdentity;
  /** The durable records lie between the byte positions `head` and `tail`. */
  head: number;
  tail: number;
  readonly ringBytes: number;
  readonly acceptor = new AcceptorState();

  readonly #index = new SlotIndex();
  #spans: Span[] = [];

  /** Starts from the saved metadata records. The caller then applies the records in the ring. */
  constructor(identity: NvmIdentity, range: CommittedState, metadata: readonly LogRecord[]) {
    this.identity = identity;
    this.head = range.head;
    this.tail = range.tail;
    this.ringBytes = range.ringBytes;
    this.acceptor.truncate(range.firstSlot);
    this.acceptor.applyStoreIdChange(identity.decidedAtIdChange);
    if (identity.lostTail !== undefined) this.acceptor.applyLostTail(identity.lostTail);
    for (const record of metadata) this.acceptor.metadata.apply(record);
  }

  get firstSlot(): Slot {
    return this.acceptor.firstSlot;
  }

  /** True if the record at `position` was written under an earlier store ID. */
  hasOldStoreId(position: number): boolean {
    return position < this.identity.positionAtIdChange;
  }

  /** Updates the state with one record from the ring. Returns false if the record is malformed. */
  applyRecord(memory: ByteView, header: RecordHeader, position: number): boolean {
    const span = this.#getOrStartSpan(position);
    if (isSlotRecord(header)) {
      this.#applyValue(span, memory, header, position);
      return true;
    }
    const record = header.isValueCorrupt ? undefined : readRecord(memory, header);
    if (record === undefined) return false;
    if (record.kind === 'outcomes') span.maxSlot = Math.max(span.maxSlot, record.slot);
    // A promise made under an earlier store ID is not binding.
    if (record.kind !== 'promise' || !this.hasOldStoreId(position))
      this.acceptor.metadata.apply(record);
    return true;
  }

  #applyValue(span: Span, memory: ByteView, header: RecordHeader, position: number): void {
    const { slot, length, checksum, isValueCorrupt } = header;
    const ballot = ballotOf(memory, header);
    const hasOldStoreId = this.hasOldStoreId(position);
    if (this.acceptor.isObsoleteVote(slot, ballot, hasOldStoreId)) return;
    span.maxSlot = Math.max(span.maxSlot, slot);
    const raisesPromise = !hasOldStoreId;
    if (isValueCorrupt)
      return this.acceptor.applyLostValue(slot, ballot, raisesPromise, this.#index.find(slot));
    this.acceptor.applyValue(slot, ballot, raisesPromise);
    if (slot < this.firstSlot) return;
    // The index has 32-bit fields, so split the position across `segment` and `offset`.
    const segment = Math.floor(position / twoPow32);
    this.#index.put({ slot, ballot, segment, offset: position % twoPow32, length, checksum });
  }

  #getOrStartSpan(position: number): Span {
    const last = this.#spans.at(-1);
    if (last !== undefined && position - last.position < this.ringBytes / spansPerRing) return last;
    const span = { position, maxSlot: 0, metadata: this.acceptor.metadata.records() };
    this.#spans.push(span);
    return span;
  }

  /** Locates the slot's decided value, or else its newest vote. */
  find(slot: Slot): (SlotIndexEntry & { readonly position: number }) | undefined {
    const entry = this.#index.find(slot);
    return entry && { ...entry, position: entry.segment * twoPow32 + entry.offset };
  }

  truncate(firstSlot: Slot): void {
    this.acceptor.truncate(firstSlot);
    this.#index.dropBefore(firstSlot);
  }

  /** Returns how far the head can advance without discarding `firstSlot` or any later slot. */
  findHeadAfterTruncation(): RingHead {
    const firstNeededSpan = this.#spans.find(({ maxSlot }) => maxSlot >= this.firstSlot);
    return firstNeededSpan ?? { position: this.tail, metadata: this.acceptor.metadata.records() };
  }

  currentHead(): RingHead {
    const [first] = this.#spans;
    return { position: this.head, metadata: first?.metadata ?? this.acceptor.metadata.records() };
  }

  advanceHead(head: number): void {
    requires(
      () => this.#spans.every((span) => span.position >= head || span.maxSlot < this.firstSlot),
      'nvm-ring-1: the head passes only records of truncated slots',
      () => head > this.head,
    );
    // The metadata that replaces the freed records is known only at these positions.
    requires(
      () => head === this.tail || this.#spans.some(({ position }) => position === head),
      'nvm-ring-2: the head moves only to the start of a span, or to the tail',
      () => head !== this.head,
    );
    this.head = head;
    this.#spans = this.#spans.filter(({ position }) => position >= head);
  }

  /** Returns the identity record that must be written to change the store ID to `store`. */
  nextIdentity(store: StoreId, origin: NvmIdentity['origin']): NvmIdentity {
    const decidedAtIdChange = this.acceptor.metadata.decidedThrough;
    const identity = { ...this.identity, end: undefined, lostTail: undefined };
    return { ...identity, store, origin, positionAtIdChange: this.tail, decidedAtIdChange };
  }

  /**
   * True if nothing was appended since the last *end marker*: a saved copy of the tail position and
   * the metadata, used to repair a log that has lost its last records.
   */
  get isEndMarkerCurrent(): boolean {
    return this.tail === (this.identity.end?.position ?? 0);
  }

  /** Returns the identity record with an end marker for the current tail. */
  identityWithEndMarker(): NvmIdentity {
    const packed = packRecords(this.acceptor.restorableRecords());
    const bytes = new Uint8Array(packed.bytes);
    writePackedRecords(byteViewOf(bytes), 0, packed);
    const records = Buffer.from(bytes).toString('base64');
    const end = { position: this.tail, votes: this.acceptor.voteBounds, records };
    // Forget the gaps (ranges of lost records) that the head has passed.
    return { ...this.identity, end, gaps: this.identity.gaps?.filter(({ to }) => to > this.head) };
  }

  /**
   * Switches to a new store ID, and discards the promise and the undecided votes. Call once
   * `identity` is durable.
   */
  applyIdentity(identity: NvmIdentity): void {
    const { decidedAtIdChange } = identity;
    this.identity = identity;
    this.acceptor.applyStoreIdChange(decidedAtIdChange);
    for (const span of this.#spans) span.metadata = withoutPromise(span.metadata);
    this.#index.dropVotesAbove(decidedAtIdChange);
  }
}

/**
 * Builds the state from the records in `range`. Tolerates corrupt slot values, but throws on any
 * other damage.
 */
export function readRing(
  path: string,
  native: NativeLog,
  { identity, records }: MetadataArea,
  range: CommittedState = native.readState(),
): RingState {
  const state = new RingState(identity, range, records);
  scanRing(path, native, state, identity.gaps, (memory, stored, position) => {
    if (!state.applyRecord(memory, stored, position)) throw corruptRecordError(path, position);
  });
  return state;
}

export const withoutPromise = (records: readonly LogRecord[]): readonly LogRecord[] =>
  records.filter(({ kind }) => kind !== 'promise');
