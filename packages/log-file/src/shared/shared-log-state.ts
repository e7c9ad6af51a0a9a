/**
 * What memory knows of a log that many replica groups share: one index for each of them, built by
 * one pass over the log when it is opened, and kept up by every write that is durable.
 */
import type { LogRecord, Slot } from '@rsl/core/protocol';
import type { ByteView } from '@rsl/storage';
import { SegmentCatalog } from '../read/segment-catalog.ts';
import { ballotOf } from '../read/log-state.ts';
import {
  ballotAt,
  decodeRecord,
  forEachRecord,
  type EncodedGroup,
  type FileRecord,
  buildAppendGroup,
  isSlotRecord,
  leaseKind,
  type StoredGroupHeader,
  type StoredRecord,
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

/** New first slots that one group says: they fit in a block. */
const newsMax = 120;

export class SharedLogState extends SegmentCatalog {
  /** Of a group's header: each owner has its own. */
  readonly firstSlot: Slot = 1;
  readonly owners = new Map<number, Owner>();
  readonly live = new LiveBytes();
  /** Segments with lost values that nobody has noted elsewhere yet (S3). */
  readonly segmentsWithLostValues = new Set<number>();
  /** What the newest segment begins with. */
  carryOverBytes = 0;
  /** Whose first slot is not durable yet. */
  readonly #unsaid = new Set<Owner>();

  ownerOf(group: string): Owner | undefined {
    for (const owner of this.owners.values()) if (owner.group === group) return owner;
    return undefined;
  }

  get nextOwnerNumber(): number {
    return Math.max(0, ...this.owners.keys()) + 1;
  }

  /** It is there as long as something in it counts. */
  segmentAt(sequence: number): Segment {
    const [oldest] = this.segments;
    return this.segments[sequence - (oldest as Segment).sequence] as Segment;
  }

  truncate(owner: Owner, before: Slot): void {
    owner.requestedFirstSlot = before;
    this.#unsaid.add(owner);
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
    if (this.#unsaid.size === 0) return undefined;
    const owners = [...this.#unsaid].slice(0, newsMax);
    const records = owners.map((owner): FileRecord => {
      return { kind: 'first-slot', slot: owner.requestedFirstSlot };
    });
    return buildAppendGroup(
      records,
      owners.map(({ number }) => number),
    );
  }

  hasPendingTruncation(): boolean {
    return this.#unsaid.size > 0;
  }

  applyGroup(
    segment: Segment,
    memory: ByteView,
    at: number,
    header: StoredGroupHeader,
    lost?: ReadonlySet<number>,
  ): boolean {
    // Later segments repeat what the ones before them have said already.
    const isRepeated = header.isCarryOver && segment !== this.segments[0];
    const sound =
      isRepeated ||
      forEachRecord(memory, at, header, (record) => {
        const isLost = lost?.has(record.at) ?? false;
        return this.#take(segment, record, memory, at, header, isLost);
      });
    if (header.isCarryOver) this.carryOverBytes = header.length;
    this.nextGroupNumber = header.number + 1;
    segment.end = header.offset + header.length;
    return sound;
  }

  #take(
    segment: Segment,
    record: StoredRecord,
    memory: ByteView,
    at: number,
    header: StoredGroupHeader,
    isLost: boolean,
  ): boolean {
    const { kind, slot, copied } = record;
    if (kind === ownerKind) return this.#takeOwner(segment, record, memory, header);
    const owner = this.owners.get(record.owner);
    if (owner === undefined) return false;
    if (kind <= leaseKind && !header.isCarryOver && !copied) {
      owner.applyAppend({ segment: segment.sequence, offset: header.offset }, header.number);
    }
    if (isSlotRecord(record)) {
      const ballot = ballotOf(record, memory);
      if (isLost) this.#lose(segment, owner, slot, ballot, copied);
      else {
        const { length, checksum } = record;
        const offset = header.offset + record.valueAt - at;
        const { sequence } = segment;
        owner.applyValue({ slot, ballot, segment: sequence, offset, length, checksum, copied });
      }
    } else if (kind === firstSlotKind) {
      owner.applyTruncation(slot);
      if (owner.firstSlot >= owner.requestedFirstSlot) this.#unsaid.delete(owner);
    } else if (kind === lostVoteKind) {
      this.#lose(segment, owner, slot, ballotAt(memory.view, record.at), true);
    } else if (kind === lostDecidedKind) this.#lose(segment, owner, slot, undefined, true);
    else return takeControl(owner, decodeRecord(memory, record));
    return true;
  }

  #takeOwner(
    { sequence }: Segment,
    { owner: number, valueAt, length }: StoredRecord,
    memory: ByteView,
    { offset }: StoredGroupHeader,
  ): boolean {
    const entry = decodeOwner(memory.bytes.subarray(valueAt, valueAt + length));
    if (entry === undefined) return false;
    const known = this.owners.get(number);
    if (known !== undefined) {
      if (known.group !== entry.group || known.replica !== entry.replica) return false;
      known.applyEntry(entry, { segment: sequence, offset });
    } else this.owners.set(number, new Owner(number, entry, this.live));
    return true;
  }

  #lose(
    { sequence }: Segment,
    owner: Owner,
    slot: Slot,
    ballot: ReturnType<typeof ballotOf>,
    copied: boolean,
  ): void {
    owner.applyLostValue(slot, ballot, copied);
    this.segmentsWithLostValues.add(sequence);
  }
}

function takeControl(owner: Owner, record: LogRecord | undefined): boolean {
  if (record !== undefined) owner.retained.apply(record);
  return record !== undefined;
}
