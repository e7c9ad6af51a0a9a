/**
 * The list of a log's segment files. The state classes of single-replica and shared logs extend it.
 * A log is written and read in write groups, each of which holds the records of one atomic append.
 */
import type { Slot, StoreId } from '@rsl/core/protocol';
import type { ByteView } from '@rsl/storage';
import type { WriteGroup, WriteGroupHeader } from '../format/record.ts';
import type { Segment } from './segment.ts';

export abstract class SegmentCatalog {
  /** The segments in sequence order, without gaps. Appends go to the last one, `current`. */
  readonly segments: Segment[] = [];
  nextGroupNumber = 1;
  /** The store ID for new segments. */
  store: StoreId;

  constructor(store: StoreId) {
    this.store = store;
  }

  /** The first slot that is not truncated. It is stored in the header of each write group. */
  abstract get firstSlot(): Slot;

  get current(): Segment {
    return this.segments.at(-1) as Segment;
  }

  get bytesUsed(): number {
    return this.segments.reduce((bytes, segment) => bytes + segment.size, 0);
  }

  /** True if `segment` was created under an earlier store ID, and so accepts no more appends. */
  hasOldStoreId(segment: Segment): boolean {
    return segment.header.store !== this.store;
  }

  add(segment: Segment): void {
    this.segments.push(segment);
  }

  /** Switches to a new store ID. The next append starts a new segment. */
  changeStoreId(store: StoreId): void {
    this.store = store;
  }

  /** Returns the sequence number of the oldest segment whose slot values are still needed. */
  abstract oldestNeededSegment(): number;

  /** Builds a new segment's first write group, which repeats the metadata of older segments. */
  abstract buildCarryOver(): WriteGroup;

  /** Builds a write group of at most one disk block that records the pending truncations. */
  abstract buildTruncations(): WriteGroup | undefined;

  /** True if a truncation is not yet on disk. `firstSlot` comes from the last durable header. */
  abstract hasPendingTruncation(firstSlot: Slot): boolean;

  /**
   * Applies the durable write group at offset `at` of `memory`. `lost` holds the offsets of the
   * records whose values are corrupt. Returns false if a record is malformed.
   */
  abstract applyWriteGroup(
    segment: Segment,
    memory: ByteView,
    at: number,
    header: WriteGroupHeader,
    lost?: ReadonlySet<number>,
  ): boolean;
}
