/** The part of a log's in-memory state that writing, recovery and segment reclamation depend on. */
import type { Slot, StoreId } from '@rsl/core/protocol';
import type { ByteView } from '@rsl/storage';
import type { EncodedGroup, StoredGroupHeader } from '../format/record.ts';
import type { Segment } from './segment.ts';

export abstract class SegmentCatalog {
  /** In sequence order, without gaps. The last one is the active segment. */
  readonly segments: Segment[] = [];
  nextGroupNumber = 1;
  /** The store ID for new segments. */
  store: StoreId;

  constructor(store: StoreId) {
    this.store = store;
  }

  /** The value to write into group headers. */
  abstract get firstSlot(): Slot;

  get current(): Segment {
    return this.segments.at(-1) as Segment;
  }

  get bytesUsed(): number {
    return this.segments.reduce((bytes, segment) => bytes + segment.size, 0);
  }

  /** A segment that was written under an earlier store ID takes no more appends. */
  isFormerIncarnation(segment: Segment): boolean {
    return segment.header.store !== this.store;
  }

  /** Makes `segment` the active segment. */
  add(segment: Segment): void {
    this.segments.push(segment);
  }

  /** Switches to a new store ID. The next append starts a new segment. */
  beginIncarnation(store: StoreId): void {
    this.store = store;
  }

  /** Returns the sequence number of the oldest segment with live slot values. */
  abstract oldestNeededSegment(): number;

  /** Builds a new segment's first group, which repeats the state that outlives older segments. */
  abstract buildCarryOver(): EncodedGroup;

  /** Builds a group of at most one block with pending truncations, to add to the next write. */
  abstract buildTruncationGroup(): EncodedGroup | undefined;

  /** True if a truncation remains unrecorded after a group with this `firstSlot` is durable. */
  abstract hasPendingTruncation(firstSlot: Slot): boolean;

  /** Applies the durable group at offset `at` of `memory`. Returns false if it is malformed. */
  abstract applyGroup(
    segment: Segment,
    memory: ByteView,
    at: number,
    header: StoredGroupHeader,
    lost?: ReadonlySet<number>,
  ): boolean;
}
