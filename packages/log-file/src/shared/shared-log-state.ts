/** The in-memory state of a shared log, built by one recovery pass and updated on each write. */
import type { Ballot, LogRecord, Slot } from '@rsl/core/protocol';
import type { ByteView } from '@rsl/storage';
import { SegmentCatalog } from '../read/segment-catalog.ts';
import { ballotOf } from '../read/log-state.ts';
import type {
  EncodedGroup,
  FileRecord,
  StoredGroupHeader,
  StoredRecord,
} from '../format/record.ts';
import {
  ballotAt,
  buildAppendGroup,
  decodeRecord,
  forEachRecord,
  isSlotRecord,
  leaseKind,
} from '../format/record.ts';
import type { Segment } from '../read/segment.ts';
import { LiveBytes } from './live-bytes.ts';
import { Owner } from './owner.ts';
import {
  decodeOwner,
  firstSlotKind,
  lostDecidedKind,
  lostVoteKind,
  ownerKind,
} from '../format/shared-record.ts';

/** This many first-slot records fit in one block. */
const truncationsPerGroupMax = 120;

export class SharedLogState extends SegmentCatalog {
  /** Always 1 in group headers, because each owner has its own first slot. */
  readonly firstSlot: Slot = 1;
  readonly owners = new Map<number, Owner>();
  readonly live = new LiveBytes();
  /** Segments whose lost values have not been recorded in a newer segment yet. */
  readonly segmentsWithLostValues = new Set<number>();
  /** The size of the newest carry-over group. */
  carryOverBytes = 0;
  /** The owners whose latest truncation is not yet durable. */
  readonly #pendingTruncations = new Set<Owner>();

  ownerOf(group: string): Owner | undefined {
    for (const owner of this.owners.values()) if (owner.group === group) return owner;
    return undefined;
  }

  get nextOwnerNumber(): number {
    return Math.max(0, ...this.owners.keys()) + 1;
  }

  /** The segment must exist, which holds as long as it has live values. */
  segmentAt(sequence: number): Segment {
    const [oldest] = this.segments;
    return this.segments[sequence - (oldest as Segment).sequence] as Segment;
  }

  truncate(owner: Owner, before: Slot): void {
    owner.requestedFirstSlot = before;
    this.#pendingTruncations.add(owner);
  }

  oldestNeededSegment(): number {
    for (const { sequence } of this.segments) {
      if (this.live.bytesIn(sequence) > 0 || this.segmentsWithLostValues.has(sequence))
        return sequence;
    }
    return this.current.sequence;
  }

  buildCarryOver(): EncodedGroup {
    const records: FileRecord[] = [];
    const owners: number[] = [];
    for (const owner of this.owners.values()) {
      records.push({ kind: 'owner', owner: owner.entry }, ...owner.retained.records());
      while (owners.length < records.length) owners.push(owner.number);
    }
    const group = buildAppendGroup(records, owners);
    this.carryOverBytes = group.bytes;
    return group;
  }

  buildTruncationGroup(): EncodedGroup | undefined {
    if (this.#pendingTruncations.size === 0) return undefined;
    const owners = [...this.#pendingTruncations].slice(0, truncationsPerGroupMax);
    const records = owners.map(
      ({ requestedFirstSlot: slot }): FileRecord => ({ kind: 'first-slot', slot }),
    );
    const numbers = owners.map(({ number }) => number);
    return buildAppendGroup(records, numbers);
  }

  hasPendingTruncation(): boolean {
    return this.#pendingTruncations.size > 0;
  }

  applyGroup(
    segment: Segment,
    memory: ByteView,
    at: number,
    header: StoredGroupHeader,
    lost?: ReadonlySet<number>,
  ): boolean {
    // The carry-over of a later segment only repeats records that were already applied.
    const isRepeated = header.isCarryOver && segment !== this.segments[0];
    const isValid =
      isRepeated ||
      forEachRecord(memory, at, header, (record) => {
        const isLost = lost?.has(record.at) ?? false;
        return this.#applyRecord(segment, record, memory, at, header, isLost);
      });
    if (header.isCarryOver) this.carryOverBytes = header.length;
    this.nextGroupNumber = header.number + 1;
    segment.end = header.offset + header.length;
    return isValid;
  }

  #applyRecord(
    segment: Segment,
    record: StoredRecord,
    memory: ByteView,
    at: number,
    header: StoredGroupHeader,
    isLost: boolean,
  ): boolean {
    const { kind, slot, copied } = record;
    if (kind === ownerKind) return this.#applyOwnerRecord(segment, record, memory, header);
    const owner = this.owners.get(record.owner);
    if (owner === undefined) return false;
    if (kind <= leaseKind && !header.isCarryOver && !copied) {
      owner.applyAppend({ segment: segment.sequence, offset: header.offset }, header.number);
    }
    if (isSlotRecord(record)) {
      const ballot = ballotOf(record, memory);
      if (isLost) this.#applyLostValue(segment, owner, slot, ballot, copied);
      else {
        const { length, checksum } = record;
        const offset = header.offset + record.valueAt - at;
        const { sequence } = segment;
        owner.applyValue({ slot, ballot, segment: sequence, offset, length, checksum, copied });
      }
    } else if (kind === firstSlotKind) {
      owner.applyTruncation(slot);
      if (owner.firstSlot >= owner.requestedFirstSlot) this.#pendingTruncations.delete(owner);
    } else if (kind === lostVoteKind) {
      this.#applyLostValue(segment, owner, slot, ballotAt(memory.view, record.at), true);
    } else if (kind === lostDecidedKind)
      this.#applyLostValue(segment, owner, slot, undefined, true);
    else return applyControlRecord(owner, decodeRecord(memory, record));
    return true;
  }

  #applyOwnerRecord(
    { sequence }: Segment,
    { owner: number, valueAt, length }: StoredRecord,
    memory: ByteView,
    { offset }: StoredGroupHeader,
  ): boolean {
    const entry = decodeOwner(memory.bytes.subarray(valueAt, valueAt + length));
    if (entry === undefined) return false;
    const existing = this.owners.get(number);
    if (existing !== undefined) {
      if (existing.group !== entry.group || existing.replica !== entry.replica) return false;
      existing.applyEntry(entry, { segment: sequence, offset });
    } else this.owners.set(number, new Owner(number, entry, this.live));
    return true;
  }

  #applyLostValue(
    { sequence }: Segment,
    owner: Owner,
    slot: Slot,
    ballot: Ballot | undefined,
    copied: boolean,
  ): void {
    owner.applyLostValue(slot, ballot, copied);
    this.segmentsWithLostValues.add(sequence);
  }
}

function applyControlRecord(owner: Owner, record: LogRecord | undefined): boolean {
  if (record !== undefined) owner.retained.apply(record);
  return record !== undefined;
}
