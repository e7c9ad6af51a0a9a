/** What memory knows of the log: built by recovery, kept up by every write that is durable. */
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

/** Segments whose slots memory knows the places of, besides being read: 24 bytes for each slot. */
export const cachedTablesMax = 4;

/** Of a log of one replica group. */
export class LogState extends SegmentCatalog {
  firstSlot: Slot = 1;
  /** Number of the last durable group that stores something (S2a). */
  position = 0;
  /** Up to here the votes of former lives are decided (P11); those above are nobody's any more. */
  formerThrough: Slot = 0;
  readonly lost = new LostValues();

  #voteMax: Slot = 0;
  #decidedMax: Slot = 0;
  readonly #kept = new RetainedRecords();

  /** Those with a table, the last used last. */
  readonly #tabled: Segment[] = [];

  /** Segments under another name of the store are of a former life (S2). */
  override add(segment: Segment): void {
    const before = this.segments.at(-1);
    if (before !== undefined && before.header.store !== segment.header.store) this.#endLife();
    super.add(segment);
    this.touch(segment);
  }

  /** Keeps the table of this segment and forgets the one that was not used for longest. */
  touch(segment: Segment): void {
    const at = this.#tabled.indexOf(segment);
    if (at >= 0) this.#tabled.splice(at, 1);
    this.#tabled.push(segment);
    if (this.#tabled.length <= cachedTablesMax) return;
    const idle = this.#tabled.findIndex((other) => other !== this.current);
    for (const other of this.#tabled.splice(idle, 1)) other.table = undefined;
  }

  get lastSlot(): Slot {
    const max = Math.max(this.#voteMax, this.#decidedMax);
    return max >= this.firstSlot ? max : 0;
  }

  /** The highest ballot promised or voted in, in this life. */
  get promise(): Ballot | undefined {
    return this.#kept.promise;
  }

  /** False for what a former life voted for and was not decided as far as that life knew. */
  isValueValid(segment: Segment, slot: Slot, ballot: Ballot | undefined): boolean {
    return ballot === undefined || slot <= this.formerThrough || !this.isFormerIncarnation(segment);
  }

  /** What is stored from now on is stored under this name, in a segment of its own. */
  override beginIncarnation(store: StoreId): void {
    if (this.current.header.store === store) return;
    this.store = store;
    this.#endLife();
  }

  /** Of what was stored so far only what is decided counts (S2). */
  #endLife(): void {
    this.formerThrough = this.#kept.decidedThrough;
    this.#voteMax = Math.min(this.#voteMax, this.formerThrough);
    this.#kept.clearPromise();
    this.lost.dropVotesAbove(this.formerThrough);
  }

  /** The oldest segment that holds something besides forgotten slots and what is carried on. */
  oldestNeededSegment(): number {
    const kept = this.segments.find((segment) => segment.maxSlot >= this.firstSlot);
    return Math.min(kept?.sequence ?? Number.POSITIVE_INFINITY, this.current.sequence);
  }

  buildCarryOver(): EncodedGroup {
    return buildAppendGroup(this.#kept.records());
  }

  /** Each group's header says the firstSlot. */
  buildTruncationGroup(): undefined {
    return undefined;
  }

  hasPendingTruncation(firstSlot: Slot): boolean {
    return firstSlot < this.firstSlot;
  }

  /** Takes in the group that is at `at` in `memory`; false if it is malformed. */
  applyGroup(
    segment: Segment,
    memory: ByteView,
    at: number,
    header: StoredGroupHeader,
    lost?: ReadonlySet<number>,
  ): boolean {
    const sound = forEachRecord(memory, at, header, (record) => {
      if (record.owner !== 0) return false;
      if (isSlotRecord(record)) {
        const isLost = lost?.has(record.at) ?? false;
        this.#takeValue(segment, valueLocationOf(record, memory, at, header), isLost);
        return true;
      }
      const decoded = decodeRecord(memory, record);
      if (decoded === undefined) return false;
      this.#kept.apply(decoded);
      return true;
    });
    this.nextGroupNumber = header.number + 1;
    this.#moveOn(header);
    this.firstSlot = Math.max(this.firstSlot, header.firstSlot);
    segment.end = header.offset + header.length;
    return sound;
  }

  /**
   * A mark stores nothing, and a carry only what was stored before: whoever opens a copy, and
   * writes no more than those, stands where it stood.
   */
  #moveOn({ number, count, isCarryOver }: StoredGroupHeader): void {
    if (isCarryOver) this.position = Math.max(this.position, number - 1);
    else if (count > 0) this.position = number;
  }

  /** Of a lost value the header is there: its slot is stored, and its ballot was voted in. */
  #takeValue(segment: Segment, value: ValueLocation, isLost: boolean): void {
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
      this.#kept.raisePromise(ballot);
    }
  }
}

/** Undefined for a learned value. */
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

/** Where the values of a group are that can be read. */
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
