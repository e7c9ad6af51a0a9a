/** The in-memory state of a single replica's log, built by recovery and updated on each write. */
import type { Ballot, Slot, StoreId } from '@rsl/core/protocol';
import { RetainedRecords, LostValues, type ByteView, type ValueLocation } from '@rsl/storage';
import { SegmentCatalog } from './segment-catalog.ts';
import {
  ballotAt,
  decodeRecord,
  forEachRecord,
  type EncodedGroup,
  buildAppendGroup,
  isSlotRecord,
  type StoredGroupHeader,
  type StoredRecord,
  voteKind,
} from '../format/record.ts';
import type { Segment } from './segment.ts';

/** How many segments keep their slot table in memory, at 24 bytes per slot. */
export const cachedTablesMax = 4;

export class LogState extends SegmentCatalog {
  firstSlot: Slot = 1;
  /** The number of the last durable group that holds new records. */
  position = 0;
  /** Votes of former incarnations are decided up to this slot, and discarded above it. */
  formerThrough: Slot = 0;
  readonly lost = new LostValues();

  #voteMax: Slot = 0;
  #decidedMax: Slot = 0;
  readonly #retained = new RetainedRecords();

  /** The segments with a cached table, least recently used first. */
  readonly #cached: Segment[] = [];

  /** A segment with a different store ID than its predecessor starts a new incarnation. */
  override add(segment: Segment): void {
    const previous = this.segments.at(-1);
    if (previous !== undefined && previous.header.store !== segment.header.store)
      this.#endIncarnation();
    super.add(segment);
    this.touch(segment);
  }

  /** Marks the segment's table as recently used, and evicts the least recently used table. */
  touch(segment: Segment): void {
    const at = this.#cached.indexOf(segment);
    if (at >= 0) this.#cached.splice(at, 1);
    this.#cached.push(segment);
    if (this.#cached.length <= cachedTablesMax) return;
    const victim = this.#cached.findIndex((other) => other !== this.current);
    for (const other of this.#cached.splice(victim, 1)) other.table = undefined;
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
  isValueValid(segment: Segment, slot: Slot, ballot: Ballot | undefined): boolean {
    return ballot === undefined || slot <= this.formerThrough || !this.isFormerIncarnation(segment);
  }

  override beginIncarnation(store: StoreId): void {
    if (this.current.header.store === store) return;
    this.store = store;
    this.#endIncarnation();
  }

  /** Discards the promise and the undecided votes. */
  #endIncarnation(): void {
    this.formerThrough = this.#retained.decidedThrough;
    this.#voteMax = Math.min(this.#voteMax, this.formerThrough);
    this.#retained.clearPromise();
    this.lost.dropVotesAbove(this.formerThrough);
  }

  oldestNeededSegment(): number {
    const oldest = this.segments.find((segment) => segment.maxSlot >= this.firstSlot);
    return Math.min(oldest?.sequence ?? Number.POSITIVE_INFINITY, this.current.sequence);
  }

  buildCarryOver(): EncodedGroup {
    return buildAppendGroup(this.#retained.records());
  }

  /** Not needed, because every group header carries `firstSlot`. */
  buildTruncationGroup(): undefined {
    return undefined;
  }

  hasPendingTruncation(firstSlot: Slot): boolean {
    return firstSlot < this.firstSlot;
  }

  applyGroup(
    segment: Segment,
    memory: ByteView,
    at: number,
    header: StoredGroupHeader,
    lost?: ReadonlySet<number>,
  ): boolean {
    const isValid = forEachRecord(memory, at, header, (record) => {
      if (record.owner !== 0) return false;
      if (isSlotRecord(record)) {
        const isLost = lost?.has(record.at) ?? false;
        this.#applyValue(segment, valueLocationOf(record, memory, at, header), isLost);
        return true;
      }
      const decoded = decodeRecord(memory, record);
      if (decoded === undefined) return false;
      this.#retained.apply(decoded);
      return true;
    });
    this.nextGroupNumber = header.number + 1;
    this.#advancePosition(header);
    this.firstSlot = Math.max(this.firstSlot, header.firstSlot);
    segment.end = header.offset + header.length;
    return isValid;
  }

  /**
   * Sync markers and carry-over groups add no new records and do not advance the position.
   * Otherwise a rolled-back copy could appear up to date just by being opened.
   */
  #advancePosition({ number, count, isCarryOver }: StoredGroupHeader): void {
    if (isCarryOver) this.position = Math.max(this.position, number - 1);
    else if (count > 0) this.position = number;
  }

  /** A lost value still counts towards the last slot and the promise, as its header is intact. */
  #applyValue(segment: Segment, value: ValueLocation, isLost: boolean): void {
    const { slot, ballot } = value;
    if (isLost) this.lost.markLost(slot, ballot);
    else {
      this.lost.markPresent(slot, ballot);
      segment.table?.add(value);
    }
    if (slot < segment.minSlot) segment.minSlot = slot;
    if (slot > segment.maxSlot) segment.maxSlot = slot;
    if (ballot === undefined) this.#decidedMax = Math.max(this.#decidedMax, slot);
    else {
      this.#voteMax = Math.max(this.#voteMax, slot);
      this.#retained.raisePromise(ballot);
    }
  }
}

/** Returns undefined for a decided value. */
export const ballotOf = ({ kind, at }: StoredRecord, { view }: ByteView): Ballot | undefined =>
  kind === voteKind ? ballotAt(view, at) : undefined;

export function valueLocationOf(
  record: StoredRecord,
  memory: ByteView,
  at: number,
  header: StoredGroupHeader,
): ValueLocation {
  const { slot, valueAt, length, checksum } = record;
  const ballot = ballotOf(record, memory);
  return { slot, ballot, offset: valueAt - at + header.offset, length, checksum };
}

/** Visits the locations of a group's intact slot values. */
export function forEachValue(
  memory: ByteView,
  at: number,
  header: StoredGroupHeader,
  lost: ReadonlySet<number>,
  visit: (value: ValueLocation) => void,
): void {
  forEachRecord(memory, at, header, (record) => {
    if (isSlotRecord(record) && !lost.has(record.at))
      visit(valueLocationOf(record, memory, at, header));
    return true;
  });
}
