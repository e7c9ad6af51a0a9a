/**
 * Lists a log's files (*segments*). A segment consists of *write groups*, each of which holds the
 * records of one atomic append. Subclasses add the in-memory state of a single replica's log, or of
 * a log that several replicas share.
 */
import type { Slot, StoreId } from '@rsl/core';
import type { ByteView } from '@rsl/storage';
import type { EndMarker, RecordsByOwner } from '../format/end-marker.ts';
import type { WriteGroup, WriteGroupHeader } from '../format/record.ts';
import type { Segment } from './segment.ts';

export abstract class SegmentCatalog {
  /** The segments in sequence order, without gaps. Appends go to the last one, `current`. */
  readonly segments: Segment[] = [];
  /** The number that the next write group will get. */
  nextGroupNumber = 1;
  /** The number of the last durable write group that added records. See `advancePosition`. */
  position = 0;
  /** The log's current store ID: a random ID that changes if the log is copied or rolled back. */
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

  /**
   * Updates `position`. Peers recognize a log restored from an old backup by its lower position. If
   * merely opening a log advanced the position, restarts could hide the restore. Empty write groups
   * therefore do not count, and neither does the *carry-over*: the write group that repeats
   * metadata in a new segment.
   */
  protected advancePosition(header: WriteGroupHeader): void {
    this.position = positionAfter(this.position, header);
  }

  /**
   * Builds the end marker, which records how far the log is durable. It also holds the metadata to
   * restore after a *lost tail*: the loss of durable records from the end of the log.
   */
  abstract buildEndMarker(): EndMarker;

  /** Returns the metadata records with which to start a new segment after a lost tail. */
  abstract recordsAfterLostTail(marker: EndMarker): RecordsByOwner;

  /** Returns the sequence number of the oldest segment whose records are still needed. */
  abstract oldestNeededSegment(): number;

  /** Builds a new segment's first write group, which repeats the metadata of older segments. */
  abstract buildMetadataCarryOver(): WriteGroup;

  /** Builds a write group that records pending truncations. It must fit in one disk block. */
  abstract buildTruncationWriteGroup(): WriteGroup | undefined;

  /**
   * True if a truncation is not on disk yet. `writtenFirstSlot` is the truncation point that the
   * last durable write recorded.
   */
  abstract hasPendingTruncation(writtenFirstSlot: Slot): boolean;

  /**
   * Applies the durable write group at `offset` in `memory`. `corruptOffsets` holds the offsets of
   * the records whose values are corrupt. Returns false if a record is malformed.
   */
  abstract applyWriteGroup(
    segment: Segment,
    memory: ByteView,
    offset: number,
    header: WriteGroupHeader,
    corruptOffsets?: ReadonlySet<number>,
  ): boolean;
}

/** Returns the log's position after the write group with this header. */
export function positionAfter(position: number, header: WriteGroupHeader): number {
  const { number, count, isCarryOver } = header;
  // A carry-over numbered 10 shows that the log reached 9, even if older segments were deleted.
  if (isCarryOver) return Math.max(position, number - 1);
  return count > 0 ? number : position;
}
