/**
 * The in-memory state of a log shared by several replicas, called owners. The log is a series of
 * segment files. Each write group (the records of one atomic append) is applied once it is durable.
 *
 * The *end marker* is a separate record of how far the log is durable. If the log ends before that
 * point, the missing records are a *lost tail*.
 */
import type { Ballot, Slot } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import type { ByteView } from '@rsl/storage';
import { SegmentCatalog } from '../read/segment-catalog.ts';
import { ballotOf, valueLocationOf } from '../read/log-state.ts';
import { type EndMarker, endMarkerRecords, type RecordsByOwner } from '../format/end-marker.ts';
import type { WriteGroup, FileRecord, WriteGroupHeader, StoredRecord } from '../format/record.ts';
import {
  ballotAt,
  buildWriteGroup,
  decodeRecord,
  forEachRecord,
  isSlotRecord,
  isLogRecordKind,
  lostTailKind,
  lostTailRecords,
  outcomesKind,
  voteBoundsOf,
} from '../format/record.ts';
import type { Segment } from '../read/segment.ts';
import { LiveBytes } from './live-bytes.ts';
import { recordKeyOf, RecordOwner } from './record-owner.ts';
import {
  decodeOwner,
  firstSlotKind,
  lostDecidedKind,
  lostVoteKind,
  ownerDeletedKind,
  ownerKind,
} from '../format/shared-record.ts';

/** This many truncation (`first-slot`) records fit in one disk block. */
const truncationsPerWriteMax = 120;

export class SharedLogState extends SegmentCatalog {
  /** Required by the base class, but always 1, because each owner has its own truncation point. */
  readonly firstSlot: Slot = 1;
  readonly owners = new Map<number, RecordOwner>();
  readonly liveBytes = new LiveBytes();
  /** Segments with corrupt values. Each is kept until compaction has dealt with those values. */
  readonly segmentsWithCorruptValues = new Set<number>();
  /** The size of the newest carry-over: the metadata repeated at the start of each segment. */
  carryOverBytes = 0;
  /** The highest owner ID in any record read or written, including those of deleted owners. */
  highestOwnerId = 0;
  /** The owners whose latest truncation is not yet durable. */
  readonly #pendingTruncations = new Set<RecordOwner>();

  ownerOf(group: string): RecordOwner | undefined {
    for (const owner of this.owners.values()) if (owner.group === group) return owner;
    return undefined;
  }

  /**
   * Returns the segment numbered `sequence`, which must exist. A segment is never deleted while it
   * holds a needed value.
   */
  segmentAt(sequence: number): Segment {
    const [oldest] = this.segments;
    return this.segments[sequence - (oldest as Segment).sequence] as Segment;
  }

  truncate(owner: RecordOwner, before: Slot): void {
    owner.acceptor.truncate(before);
    this.#pendingTruncations.add(owner);
  }

  oldestNeededSegment(): number {
    for (const { sequence } of this.segments) {
      if (this.liveBytes.bytesIn(sequence) > 0 || this.segmentsWithCorruptValues.has(sequence))
        return sequence;
    }
    return this.current.sequence;
  }

  buildMetadataCarryOver(): WriteGroup {
    const records: FileRecord[] = [];
    const ownerIds: number[] = []; // One for each record.
    for (const owner of this.owners.values()) {
      records.push({ kind: 'owner', owner: owner.entry }, ...owner.acceptor.metadata.records());
      records.push(...lostTailRecords(owner.acceptor.lostTail));
      while (ownerIds.length < records.length) ownerIds.push(owner.id);
    }
    const writeGroup = buildWriteGroup(records, ownerIds);
    this.carryOverBytes = writeGroup.bytes;
    return writeGroup;
  }

  buildEndMarker(): EndMarker {
    const records = new Map<number, FileRecord[]>();
    for (const { id, entry, acceptor } of this.owners.values())
      records.set(id, [{ kind: 'owner', owner: entry }, ...endMarkerRecords(acceptor)]);
    const { store, position, firstSlot } = this;
    // Make recovery from a lost tail fail if any segment is missing. For example, compaction copies
    // values from segment 3 to the tail, and deletes segment 3. If the tail is then lost, so are
    // those values.
    return { store, position, firstSlot, oldestNeededSegment: 0, records };
  }

  /** Returns the records that restore each owner's metadata after a lost tail. */
  recordsAfterLostTail(marker: EndMarker): RecordsByOwner {
    const records = new Map<number, FileRecord[]>();
    for (const [id, restored] of marker.records) {
      const owner = this.owners.get(id);
      // The marker has no `decided-through` record, so take it from the surviving log.
      const surviving = owner?.acceptor.metadata
        .records()
        .filter(({ kind }) => kind === 'decided-through');
      const [first] = restored;
      // An owner whose log position still matches the marker has lost no records. Omit the marker's
      // `lost-tail` record for that owner, or the owner would act as if it had lost votes.
      const isIntact =
        first?.kind === 'owner' &&
        first.owner.position === owner?.position &&
        first.owner.store === owner.store;
      records.set(id, [
        ...restored.filter(({ kind }) => !isIntact || kind !== 'lost-tail'),
        // If the owner lost a tail on an earlier occasion, keep the record of that loss.
        ...lostTailRecords(isIntact ? owner.acceptor.lostTail : undefined),
        ...(surviving ?? []),
      ]);
    }
    // The marker is newer than the surviving log, so the lost tail deleted any owner that it lacks.
    for (const id of this.owners.keys())
      if (!records.has(id)) records.set(id, [{ kind: 'owner-deleted' }]);
    return records;
  }

  buildTruncationWriteGroup(): WriteGroup | undefined {
    if (this.#pendingTruncations.size === 0) return undefined;
    const owners = [...this.#pendingTruncations]
      .filter(({ isDeleted }) => !isDeleted)
      .slice(0, truncationsPerWriteMax);
    if (owners.length === 0) return undefined;
    const records = owners.map(
      ({ acceptor }): FileRecord => ({ kind: 'first-slot', slot: acceptor.firstSlot }),
    );
    const ids = owners.map(({ id }) => id);
    return buildWriteGroup(records, ids);
  }

  hasPendingTruncation(): boolean {
    return this.#pendingTruncations.size > 0;
  }

  /**
   * Applies the write group at offset `writeGroupAt` of `memory`. Returns false if a record is
   * invalid. `corruptOffsets` identifies the records whose values are corrupt.
   */
  applyWriteGroup(
    segment: Segment,
    memory: ByteView,
    writeGroupAt: number,
    header: WriteGroupHeader,
    corruptOffsets?: ReadonlySet<number>,
  ): boolean {
    // Only the oldest segment's carry-over is needed. Later ones repeat records already applied,
    // unless those records were in a lost tail.
    const isRedundant =
      header.isCarryOver && segment !== this.segments[0] && !segment.header.followsLostTail;
    const isValid =
      isRedundant ||
      forEachRecord(memory, writeGroupAt, header, (record) => {
        const isLost = corruptOffsets?.has(record.at) ?? false;
        return this.#applyRecord(segment, record, memory, writeGroupAt, header, isLost);
      });
    if (header.isCarryOver) this.carryOverBytes = header.length;
    this.advancePosition(header);
    this.nextGroupNumber = header.number + 1;
    segment.end = header.offset + header.length;
    return isValid;
  }

  #applyRecord(
    segment: Segment,
    record: StoredRecord,
    memory: ByteView,
    writeGroupAt: number,
    header: WriteGroupHeader,
    isLost: boolean,
  ): boolean {
    // A `relocated` record is a copy that compaction made, not a new append.
    const { kind, slot, relocated } = record;
    if (kind === ownerKind) return this.#applyOwnerRecord(segment, record, memory, header);
    if (kind === ownerDeletedKind) return this.#applyDeletion(record.ownerId);
    const owner = this.owners.get(record.ownerId);
    if (owner === undefined) return false;
    if (header.isCarryOver && segment.header.followsLostTail) owner.hasRestoredMetadata = true;
    if (isLogRecordKind(kind) && !header.isCarryOver && !relocated) {
      owner.applyAppend({ segment: segment.sequence, offset: header.offset }, header.number);
    }
    if (isSlotRecord(record)) {
      const ballot = ballotOf(record, memory);
      if (isLost) this.#applyLostValue(segment, owner, slot, ballot, relocated);
      else {
        const { length, checksum } = record;
        const offset = header.offset + record.valueAt - writeGroupAt;
        const { sequence } = segment;
        owner.applyValue({ slot, ballot, segment: sequence, offset, length, checksum, relocated });
      }
    } else if (kind === outcomesKind) {
      const key = recordKeyOf(segment.sequence, header.offset + record.at - writeGroupAt);
      const location = valueLocationOf(record, memory, writeGroupAt, header);
      owner.applyOutcomes(key, { ...location, segment: segment.sequence, relocated });
    } else if (kind === firstSlotKind) {
      owner.applyTruncation(slot);
      if (owner.durableFirstSlot >= owner.acceptor.firstSlot)
        this.#pendingTruncations.delete(owner);
    } else if (kind === lostTailKind) {
      owner.acceptor.applyLostTail(voteBoundsOf(memory, record));
    } else if (kind === lostVoteKind) {
      // Compaction writes this kind and the next in place of a corrupt record that it cannot copy.
      const ballot = ballotAt(memory.view, record.at);
      this.#applyLostValue(segment, owner, slot, ballot, /* relocated */ true);
    } else if (kind === lostDecidedKind)
      this.#applyLostValue(segment, owner, slot, undefined, /* relocated */ true);
    else return applyMetadataRecord(owner, decodeRecord(memory, record));
    return true;
  }

  #applyOwnerRecord(
    { sequence }: Segment,
    { ownerId, valueAt, length }: StoredRecord,
    memory: ByteView,
    { offset }: WriteGroupHeader,
  ): boolean {
    const entry = decodeOwner(memory.bytes.subarray(valueAt, valueAt + length));
    if (entry === undefined) return false;
    this.highestOwnerId = Math.max(this.highestOwnerId, ownerId);
    const existing = this.owners.get(ownerId);
    if (existing !== undefined) {
      if (existing.group !== entry.group || existing.replica !== entry.replica) return false;
      existing.applyEntry(entry, { segment: sequence, offset });
    } else this.owners.set(ownerId, new RecordOwner(ownerId, entry, this.liveBytes));
    return true;
  }

  /** The repair of a lost tail can repeat a deletion whose owner has no other record left. */
  #applyDeletion(ownerId: number): true {
    const owner = this.owners.get(ownerId);
    if (owner === undefined) return true;
    owner.applyDeletion();
    this.owners.delete(ownerId);
    this.#pendingTruncations.delete(owner);
    return true;
  }

  #applyLostValue(
    { sequence }: Segment,
    owner: RecordOwner,
    slot: Slot,
    ballot: Ballot | undefined,
    relocated: boolean,
  ): void {
    owner.applyLostValue(slot, ballot, relocated);
    this.segmentsWithCorruptValues.add(sequence);
  }
}

function applyMetadataRecord(owner: RecordOwner, record: LogRecord | undefined): boolean {
  if (record !== undefined) owner.acceptor.metadata.apply(record);
  return record !== undefined;
}
