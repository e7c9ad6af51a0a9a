/**
 * The in-memory state of a single replica's log, whose files are called segments. Recovery builds
 * the state. It is then updated whenever a write group (the records of one atomic append) becomes
 * durable. The *store ID* is the log's random identity. A log that gets a new store ID becomes a
 * new acceptor.
 */
import type { Ballot, Slot, StoreId } from '@rsl/core';
import { AcceptorState, type ByteView, type ValueLocation } from '@rsl/storage';
import { type EndMarker, endMarkerRecords, type RecordsByOwner } from '../format/end-marker.ts';
import { SegmentCatalog } from './segment-catalog.ts';
import {
  ballotAt,
  decodeRecord,
  forEachRecord,
  type WriteGroup,
  buildWriteGroup,
  isSlotRecord,
  lostTailKind,
  lostTailRecords,
  outcomesKind,
  voteBoundsOf,
  type WriteGroupHeader,
  type StoredRecord,
  voteKind,
} from '../format/record.ts';
import type { Segment } from './segment.ts';

/** The `ownerId` of every record, unless several replicas share the log. */
export const soleOwnerId = 0;

/** How many segments keep their slot table (an index of 28 bytes per slot) in memory. */
const cachedTablesMax = 4;

export class LogState extends SegmentCatalog {
  readonly acceptor = new AcceptorState();
  /** The segments whose slot table is in memory, least recently used first. */
  readonly #cachedSegments: Segment[] = [];

  /**
   * Adds a segment. If its store ID differs from the previous segment's, discards the promise and
   * the undecided votes.
   */
  override add(segment: Segment): void {
    const previous = this.segments.at(-1);
    if (previous !== undefined && previous.header.store !== segment.header.store)
      this.acceptor.applyStoreIdChange();
    super.add(segment);
    this.acceptor.truncate((segment.header.discardedThrough ?? 0) + 1);
    this.markRecentlyUsed(segment);
  }

  /** Marks the segment's slot table as recently used, and evicts another if too many are cached. */
  markRecentlyUsed(segment: Segment): void {
    const index = this.#cachedSegments.indexOf(segment);
    if (index >= 0) this.#cachedSegments.splice(index, 1);
    this.#cachedSegments.push(segment);
    if (this.#cachedSegments.length <= cachedTablesMax) return;
    const victim = this.#cachedSegments.findIndex((other) => other !== this.current);
    for (const other of this.#cachedSegments.splice(victim, 1)) other.table = undefined;
  }

  get firstSlot(): Slot {
    return this.acceptor.firstSlot;
  }

  /** True for a vote in `segment` that a change of the store ID has discarded. */
  isObsoleteVote(segment: Segment, slot: Slot, ballot: Ballot | undefined): boolean {
    return this.acceptor.isObsoleteVote(slot, ballot, this.hasOldStoreId(segment));
  }

  override changeStoreId(store: StoreId): void {
    if (this.current.header.store === store) return;
    this.store = store;
    this.acceptor.applyStoreIdChange();
  }

  oldestNeededSegment(): number {
    const oldest = this.segments.find(
      (segment) => Math.max(segment.maxSlot, segment.maxOutcomesSlot) >= this.firstSlot,
    );
    return Math.min(oldest?.sequence ?? Number.POSITIVE_INFINITY, this.current.sequence);
  }

  /** Builds a new segment's first write group, which repeats the promise and other metadata. */
  buildMetadataCarryOver(): WriteGroup {
    const { metadata, lostTail } = this.acceptor;
    return buildWriteGroup([...metadata.records(), ...lostTailRecords(lostTail)]);
  }

  buildEndMarker(): EndMarker {
    const { store, position, firstSlot } = this;
    const records = new Map([[soleOwnerId, endMarkerRecords(this.acceptor)]]);
    return { store, position, firstSlot, oldestNeededSegment: this.oldestNeededSegment(), records };
  }

  /**
   * Returns the metadata records to write again after the end of the log was lost: those saved in
   * `marker` (which is stored outside the segments), plus the log's own `decided-through` record.
   */
  recordsAfterLostTail(marker: EndMarker): RecordsByOwner {
    // If the store ID has changed since the marker was written, drop the marker's promise and its
    // record of lost votes. They belong to the previous acceptor.
    const restored = (marker.records.get(soleOwnerId) ?? []).filter(
      ({ kind }) => marker.store === this.store || (kind !== 'promise' && kind !== 'lost-tail'),
    );
    const surviving = this.acceptor.metadata
      .records()
      .filter(({ kind }) => kind === 'decided-through');
    return new Map([[soleOwnerId, [...restored, ...surviving]]]);
  }

  /** A truncation needs no records of its own, as every write group header holds `firstSlot`. */
  buildTruncationWriteGroup(): undefined {
    return undefined;
  }

  hasPendingTruncation(writtenFirstSlot: Slot): boolean {
    return writtenFirstSlot < this.firstSlot;
  }

  applyWriteGroup(
    segment: Segment,
    memory: ByteView,
    groupAt: number,
    header: WriteGroupHeader,
    corruptOffsets?: ReadonlySet<number>,
  ): boolean {
    const isValid = forEachRecord(memory, groupAt, header, (record) => {
      if (record.ownerId !== soleOwnerId) return false;
      if (isSlotRecord(record)) {
        const isLost = corruptOffsets?.has(record.at) ?? false;
        this.#applyValue(segment, valueLocationOf(record, memory, groupAt, header), isLost);
        return true;
      }
      if (record.kind === outcomesKind) {
        segment.maxOutcomesSlot = Math.max(segment.maxOutcomesSlot, record.slot);
        return true;
      }
      if (record.kind === lostTailKind) {
        this.acceptor.applyLostTail(voteBoundsOf(memory, record));
        return true;
      }
      const decoded = decodeRecord(memory, record);
      if (decoded === undefined) return false;
      this.acceptor.metadata.apply(decoded);
      return true;
    });
    this.nextGroupNumber = header.number + 1;
    this.advancePosition(header);
    this.acceptor.truncate(header.firstSlot);
    segment.end = header.offset + header.length;
    return isValid;
  }

  /**
   * Records a vote or decided value. Its slot and ballot are recorded even if the value is corrupt
   * (`isLost`), because they come from the intact record header.
   */
  #applyValue(segment: Segment, value: ValueLocation, isLost: boolean): void {
    const { slot, ballot } = value;
    if (isLost) this.acceptor.applyLostValue(slot, ballot);
    else {
      this.acceptor.applyValue(slot, ballot);
      segment.table?.put(value);
    }
    if (slot < segment.minSlot) segment.minSlot = slot;
    if (slot > segment.maxSlot) segment.maxSlot = slot;
  }
}

/** Returns the ballot of a vote record, or undefined for a record of a decided value. */
export const ballotOf = ({ kind, at }: StoredRecord, { view }: ByteView): Ballot | undefined =>
  kind === voteKind ? ballotAt(view, at) : undefined;

export function valueLocationOf(
  record: StoredRecord,
  memory: ByteView,
  groupAt: number,
  header: WriteGroupHeader,
): ValueLocation {
  const { slot, valueAt, length, checksum } = record;
  const ballot = ballotOf(record, memory);
  return { slot, ballot, offset: valueAt - groupAt + header.offset, length, checksum };
}

/** Visits the location of each intact Paxos value in the write group at `groupAt` in `memory`. */
export function forEachValue(
  memory: ByteView,
  groupAt: number,
  header: WriteGroupHeader,
  corruptOffsets: ReadonlySet<number>,
  visit: (value: ValueLocation) => void,
): void {
  forEachRecord(memory, groupAt, header, (record) => {
    if (isSlotRecord(record) && !corruptOffsets.has(record.at))
      visit(valueLocationOf(record, memory, groupAt, header));
    return true;
  });
}
