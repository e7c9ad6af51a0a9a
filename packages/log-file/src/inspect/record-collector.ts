/**
 * Decodes write groups (the records of one atomic append) for `inspectLog`, and builds a summary
 * for each owner: a replica with records in the log. A *shared* log has several owners.
 */
import type { Slot, StoreId } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import type { ByteView, DamageList } from '@rsl/storage';
import type { StoreIdentity } from '../format/directory.ts';
import { ballotOf, soleOwnerId } from '../read/log-state.ts';
import {
  ballotAt,
  decodeRecord,
  forEachRecord,
  isSlotRecord,
  isLogRecordKind,
  lostTailKind,
  outcomesKind,
  voteBoundsOf,
  type WriteGroupHeader,
  type StoredRecord,
} from '../format/record.ts';
import { positionAfter } from '../read/segment-catalog.ts';
import type { Segment } from '../read/segment.ts';
import {
  decodeOwner,
  firstSlotKind,
  lostDecidedKind,
  lostVoteKind,
  type OwnerEntry,
  ownerDeletedKind,
  ownerKind,
  sharedIdentity,
  type SharedRecord,
} from '../format/shared-record.ts';
import { StoreSummary, type LostSlots } from '@rsl/storage/inspect';
import type { InspectedWriteGroup, InspectedRecord, InspectedStore } from '@rsl/storage/inspect';

/** For each owner ID, the slots whose values an earlier scan found to be corrupt. */
export type LostSlotsByOwner = ReadonlyMap<number, LostSlots>;

const noLostSlots: LostSlots = new Set();

export class RecordCollector {
  readonly #damage: DamageList;
  readonly #lostSlots: LostSlotsByOwner;
  readonly #summaries = new Map<number, StoreSummary>();
  /** From the log's identity file: its group, replica and store ID. Undefined if unreadable. */
  readonly #identity: StoreIdentity | undefined;
  /** The number of the oldest segment file still needed, according to the last write group read. */
  oldestNeededSegment = 1;
  /** The number of the last write group that added records to the log. */
  position = 0;

  constructor(
    identity: StoreIdentity | undefined,
    damage: DamageList,
    lostSlots: LostSlotsByOwner,
  ) {
    this.#identity = identity;
    this.#damage = damage;
    this.#lostSlots = lostSlots;
  }

  /** True if the log is shared. Inferred from the records if the identity file is unreadable. */
  get isShared(): boolean {
    if (this.#identity === undefined)
      return [...this.#summaries.keys()].some((ownerId) => ownerId !== soleOwnerId);
    return isSharedIdentity(this.#identity);
  }

  /** Copies the store ID from the segment's header to the summary, unless the log is shared. */
  beginSegment({ header: { store } }: Segment): void {
    const existing = this.#summaries.get(soleOwnerId);
    if (existing !== undefined) existing.applyStoreId(store);
    else if (this.#identity !== undefined && !this.isShared)
      this.#addSoleOwner(this.#identity, store);
  }

  /**
   * Copies the store ID from the identity file to the summary. Call after the last segment: if the
   * ID changed since the last append, only the identity file has the new one.
   */
  finish(): void {
    if (this.#identity !== undefined)
      this.#summaries.get(soleOwnerId)?.applyStoreId(this.#identity.store);
  }

  /**
   * Decodes a write group and updates the summaries. `corruptOffsets` holds the offsets in `memory`
   * of the records whose values fail their checksum.
   */
  applyWriteGroup(
    segment: Segment,
    memory: ByteView,
    groupAt: number,
    header: WriteGroupHeader,
    corruptOffsets: ReadonlySet<number>,
  ): InspectedWriteGroup {
    const { file } = segment;
    const records: InspectedRecord[] = [];
    this.oldestNeededSegment = header.oldestNeededSegment;
    this.position = positionAfter(this.position, header);
    forEachRecord(memory, groupAt, header, (stored) => {
      const offset = header.offset + stored.at - groupAt;
      const isCorrupt = corruptOffsets.has(stored.at);
      if (isCorrupt) {
        const problem = `the value of slot ${stored.slot} fails its checksum`;
        this.#damage.add(file, header.offset + stored.valueAt - groupAt, problem, stored.slot);
      }
      const record = this.#applyRecord(segment, stored, memory, header, isCorrupt);
      const summary = this.#summaries.get(stored.ownerId);
      if (stored.kind === ownerDeletedKind && stored.ownerId !== soleOwnerId) {
        // The repair of a lost tail can repeat a deletion whose owner has no other record left.
        if (summary === undefined) return true;
        this.#summaries.delete(stored.ownerId);
      }
      // A corrupt `outcomes` record is not damage: recovery drops it, and a crash can cause it.
      if (record === undefined && summary !== undefined && stored.kind === outcomesKind)
        return true;
      if (record === undefined || summary === undefined) {
        this.#damage.add(file, offset, 'malformed record');
      } else records.push({ record, group: summary.group, offset, copied: stored.relocated });
      return true; // Continue with the next record.
    });
    this.#applyHeader(header);
    return { file, offset: header.offset, number: header.number, records };
  }

  toReports(): InspectedStore[] {
    return [...this.#summaries.values()].map((summary) => summary.toReport());
  }

  lostSlotsByOwner(): Map<number, ReadonlySet<Slot>> {
    const all = [...this.#summaries].map(
      ([owner, { lostSlots }]) => [owner, new Set(lostSlots)] as const,
    );
    return new Map(all.filter(([, slots]) => slots.size > 0));
  }

  #createSummary(owner: number, entry: OwnerEntry): StoreSummary {
    return new StoreSummary(entry, this.#lostSlots.get(owner) ?? noLostSlots);
  }

  /** Updates the summary of an unshared log from a write group's header. */
  #applyHeader(header: WriteGroupHeader): void {
    const summary = this.#summaries.get(soleOwnerId);
    if (summary === undefined) return;
    summary.acceptor.truncate(header.firstSlot);
    summary.position = positionAfter(summary.position, header);
  }

  /**
   * Applies a record to its owner's summary and returns it decoded. Returns undefined if the record
   * is malformed or its owner is unknown.
   */
  #applyRecord(
    segment: Segment,
    stored: StoredRecord,
    memory: ByteView,
    header: WriteGroupHeader,
    isCorrupt: boolean,
  ): InspectedRecord['record'] | undefined {
    if (stored.kind === ownerKind) return this.#applyOwnerRecord(stored, memory);
    if (
      this.#identity === undefined &&
      this.#summaries.size === 0 &&
      stored.ownerId === soleOwnerId
    ) {
      // Without the identity file the group name and replica ID are unknown, so use placeholders.
      this.#addSoleOwner({ group: '', replica: 0 }, segment.header.store);
    }
    const summary = this.#summaries.get(stored.ownerId);
    if (summary === undefined) return undefined;
    const isCopyOfOlderRecord = header.isCarryOver || stored.relocated;
    if (isLogRecordKind(stored.kind) && !isCopyOfOlderRecord) {
      summary.position = header.number;
    }
    if (isSlotRecord(stored)) return applySlotRecord(summary, stored, memory, isCorrupt);
    if (stored.kind === lostTailKind) {
      const bounds = voteBoundsOf(memory, stored);
      summary.acceptor.applyLostTail(bounds);
      return { kind: 'lost-tail', ...bounds };
    }
    if (!isLogRecordKind(stored.kind)) {
      return stored.ownerId === soleOwnerId
        ? undefined
        : applySharedRecord(summary, stored, memory);
    }
    const record = decodeRecord(memory, stored) as MetadataRecord | undefined;
    if (record !== undefined) summary.acceptor.metadata.apply(record);
    return record;
  }

  #applyOwnerRecord(
    { ownerId, valueAt, length }: StoredRecord,
    memory: ByteView,
  ): SharedRecord | undefined {
    const entry = decodeOwner(memory.bytes.subarray(valueAt, valueAt + length));
    if (entry === undefined || ownerId === soleOwnerId) return undefined;
    const existing = this.#summaries.get(ownerId);
    if (existing === undefined) this.#summaries.set(ownerId, this.#createSummary(ownerId, entry));
    else if (existing.group !== entry.group || existing.replica !== entry.replica) return undefined;
    else existing.applyOwnerEntry(entry);
    return { kind: 'owner', owner: entry };
  }

  #addSoleOwner(
    { group, replica }: Pick<StoreIdentity, 'group' | 'replica'>,
    store: StoreId,
  ): void {
    const entry = { group, replica, store, firstSlot: 1, position: 0, copied: false };
    this.#summaries.set(soleOwnerId, this.#createSummary(soleOwnerId, entry));
  }
}

type MetadataRecord = Exclude<LogRecord, { kind: 'vote' | 'decided' }>;

export const isSharedIdentity = ({ group, replica }: StoreIdentity): boolean =>
  group === sharedIdentity.group && replica === sharedIdentity.self;

function applySlotRecord(
  summary: StoreSummary,
  stored: StoredRecord,
  memory: ByteView,
  isCorrupt: boolean,
): InspectedRecord['record'] {
  const { slot, valueAt, length: bytes, checksum } = stored;
  const ballot = ballotOf(stored, memory);
  summary.applyValue(slot, ballot, /* raisesPromise */ !stored.relocated, isCorrupt);
  const value = isCorrupt ? undefined : memory.bytes.subarray(valueAt, valueAt + bytes);
  return { kind: ballot === undefined ? 'decided' : 'vote', slot, ballot, bytes, checksum, value };
}

function applySharedRecord(
  summary: StoreSummary,
  { at, kind, slot }: StoredRecord,
  memory: ByteView,
): SharedRecord | undefined {
  switch (kind) {
    case ownerDeletedKind:
      return { kind: 'owner-deleted' };
    case firstSlotKind:
      summary.acceptor.truncate(slot);
      return { kind: 'first-slot', slot };
    case lostVoteKind: {
      const ballot = ballotAt(memory.view, at);
      summary.acceptor.applyLostValue(slot, ballot, /* raisesPromise */ false);
      return { kind: 'lost-vote', slot, ballot };
    }
    case lostDecidedKind:
      summary.acceptor.applyLostValue(slot, undefined);
      return { kind: 'lost-decided', slot };
    default:
      return undefined;
  }
}
