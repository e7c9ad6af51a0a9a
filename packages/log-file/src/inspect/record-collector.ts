/** Decodes append groups for inspection, and feeds each record into its owner's summary. */
import type { LogRecord, Slot, StoreId } from '@rsl/core/protocol';
import type { ByteView, DamageList } from '@rsl/storage';
import type { StoreIdentity } from '../format/directory.ts';
import { ballotOf } from '../read/log-state.ts';
import {
  ballotAt,
  decodeRecord,
  forEachRecord,
  isSlotRecord,
  leaseKind,
  type StoredGroupHeader,
  type StoredRecord,
} from '../format/record.ts';
import type { Segment } from '../read/segment.ts';
import {
  decodeOwner,
  firstSlotKind,
  lostDecidedKind,
  lostVoteKind,
  type OwnerEntry,
  ownerKind,
  sharedIdentity,
  type SharedRecord,
} from '../format/shared-record.ts';
import { StoreSummary, type LostSlots } from './store-summary.ts';
import type { InspectedGroup, InspectedRecord, InspectedStore } from './report.ts';

/** Empty on the first pass. */
export type LostSlotsByOwner = ReadonlyMap<number, LostSlots>;

const noLostSlots: LostSlots = new Set();

/** The owner number of every record in a single replica's log. */
const soleOwner = 0;

export class RecordCollector {
  readonly #damage: DamageList;
  readonly #lostSlots: LostSlotsByOwner;
  readonly #owners = new Map<number, StoreSummary>();
  readonly #identity: StoreIdentity | undefined;
  /** As recorded by the last group. */
  oldestNeededSegment = 1;

  constructor(
    identity: StoreIdentity | undefined,
    damage: DamageList,
    lostSlots: LostSlotsByOwner,
  ) {
    this.#identity = identity;
    this.#damage = damage;
    this.#lostSlots = lostSlots;
  }

  /** Inferred from the records if there is no identity. */
  get isShared(): boolean {
    if (this.#identity === undefined) return [...this.#owners.keys()].some((n) => n !== soleOwner);
    return isSharedIdentity(this.#identity);
  }

  /** In a single replica's log, a segment with a new store ID starts a new incarnation. */
  beginSegment({ header: { store } }: Segment): void {
    const existing = this.#owners.get(soleOwner);
    if (existing !== undefined) existing.renew(store);
    else if (this.#identity !== undefined && !this.isShared)
      this.#addSoleOwner(this.#identity, store);
  }

  /** Applies a renewal that no segment reflects yet. Call after the last segment. */
  finish(): void {
    if (this.#identity !== undefined) this.#owners.get(soleOwner)?.renew(this.#identity.store);
  }

  applyGroup(
    segment: Segment,
    memory: ByteView,
    at: number,
    header: StoredGroupHeader,
    lost: ReadonlySet<number>,
  ): InspectedGroup {
    const { file } = segment;
    const records: InspectedRecord[] = [];
    this.oldestNeededSegment = header.oldestNeededSegment;
    forEachRecord(memory, at, header, (stored) => {
      const offset = header.offset + stored.at - at;
      const isLost = lost.has(stored.at);
      if (isLost) {
        const problem = `the value of slot ${stored.slot} fails its checksum`;
        this.#damage.add(file, header.offset + stored.valueAt - at, problem);
      }
      const record = this.#applyRecord(segment, stored, memory, header, isLost);
      const summary = this.#owners.get(stored.owner);
      if (record === undefined || summary === undefined) {
        this.#damage.add(file, offset, 'malformed record');
      } else records.push({ record, group: summary.group, offset, copied: stored.copied });
      return true;
    });
    this.#applyHeader(header);
    return { file, offset: header.offset, number: header.number, records };
  }

  toReports(): InspectedStore[] {
    return [...this.#owners.values()].map((summary) => summary.toReport());
  }

  lostSlotsByOwner(): Map<number, ReadonlySet<Slot>> {
    const all = [...this.#owners].map(
      ([owner, { lostSlots }]) => [owner, new Set(lostSlots)] as const,
    );
    return new Map(all.filter(([, slots]) => slots.size > 0));
  }

  #createSummary(owner: number, entry: OwnerEntry): StoreSummary {
    return new StoreSummary(entry, this.#lostSlots.get(owner) ?? noLostSlots);
  }

  /** Sync markers and carry-over groups add no new records, as in `LogState`. */
  #applyHeader({ isCarryOver, count, firstSlot, number }: StoredGroupHeader): void {
    const summary = this.#owners.get(soleOwner);
    if (summary === undefined) return;
    summary.applyTruncation(firstSlot);
    if (isCarryOver) summary.position = Math.max(summary.position, number - 1);
    else if (count > 0) summary.position = number;
  }

  /** Returns undefined if the record is malformed or its owner is unknown. */
  #applyRecord(
    segment: Segment,
    stored: StoredRecord,
    memory: ByteView,
    header: StoredGroupHeader,
    isLost: boolean,
  ): InspectedRecord['record'] | undefined {
    if (stored.kind === ownerKind) return this.#applyOwnerRecord(stored, memory);
    if (this.#identity === undefined && this.#owners.size === 0 && stored.owner === soleOwner) {
      // Only the identity file names the group and the replica.
      this.#addSoleOwner({ group: '', replica: 0 }, segment.header.store);
    }
    const summary = this.#owners.get(stored.owner);
    if (summary === undefined) return undefined;
    if (stored.kind <= leaseKind && !header.isCarryOver && !stored.copied) {
      summary.position = header.number;
    }
    if (isSlotRecord(stored)) return applySlotRecord(summary, stored, memory, isLost);
    if (stored.kind > leaseKind) {
      return stored.owner === soleOwner ? undefined : applySharedRecord(summary, stored, memory);
    }
    const record = decodeRecord(memory, stored) as ControlRecord | undefined;
    if (record !== undefined) summary.applyControlRecord(record);
    return record;
  }

  #applyOwnerRecord(
    { owner: number, valueAt, length }: StoredRecord,
    memory: ByteView,
  ): SharedRecord | undefined {
    const entry = decodeOwner(memory.bytes.subarray(valueAt, valueAt + length));
    if (entry === undefined || number === soleOwner) return undefined;
    const existing = this.#owners.get(number);
    if (existing === undefined) this.#owners.set(number, this.#createSummary(number, entry));
    else if (existing.group !== entry.group || existing.replica !== entry.replica) return undefined;
    else existing.applyEntry(entry);
    return { kind: 'owner', owner: entry };
  }

  #addSoleOwner(
    { group, replica }: Pick<StoreIdentity, 'group' | 'replica'>,
    store: StoreId,
  ): void {
    const entry = { group, replica, store, firstSlot: 1, position: 0, copied: false };
    this.#owners.set(soleOwner, this.#createSummary(soleOwner, entry));
  }
}

type ControlRecord = Exclude<LogRecord, { kind: 'vote' | 'decided' }>;

export const isSharedIdentity = ({ group, replica }: StoreIdentity): boolean =>
  group === sharedIdentity.group && replica === sharedIdentity.self;

function applySlotRecord(
  summary: StoreSummary,
  stored: StoredRecord,
  memory: ByteView,
  isLost: boolean,
): InspectedRecord['record'] {
  const { slot, valueAt, length: bytes, checksum } = stored;
  const ballot = ballotOf(stored, memory);
  summary.applyValue(slot, ballot, stored.copied, isLost);
  const value = isLost ? undefined : memory.bytes.subarray(valueAt, valueAt + bytes);
  return { kind: ballot === undefined ? 'decided' : 'vote', slot, ballot, bytes, checksum, value };
}

function applySharedRecord(
  summary: StoreSummary,
  { at, kind, slot }: StoredRecord,
  memory: ByteView,
): SharedRecord | undefined {
  switch (kind) {
    case firstSlotKind:
      summary.applyTruncation(slot);
      return { kind: 'first-slot', slot };
    case lostVoteKind: {
      const ballot = ballotAt(memory.view, at);
      summary.applyLostValue(slot, ballot);
      return { kind: 'lost-vote', slot, ballot };
    }
    case lostDecidedKind:
      summary.applyLostValue(slot, undefined);
      return { kind: 'lost-decided', slot };
    default:
      return undefined;
  }
}
