/**
 * Collects several *write groups* into one write to a segment (a log file). A write group holds the
 * records of one atomic append.
 */
import { requires } from '@rsl/contracts';
import type { RslError, Slot } from '@rsl/core';
import { realTimers } from '@rsl/core/protocol';
import { type ByteView, byteViewOf, roundUp } from '@rsl/storage';
import type { WriteGroup, WriteGroupFields, WriteGroupHeader } from '../format/record.ts';
import {
  blockBytes,
  encodeWriteGroup,
  readWriteGroupHeader,
  sealWriteGroup,
} from '../format/record.ts';
import type { Segment } from '../read/segment.ts';

export type AppendCallback = (error?: RslError) => void;

/** Padding is copied from here, because `fill` is slow on shared memory. */
const zeroBlock = new Uint8Array(blockBytes);

export class WriteBuffer {
  /** Which of the log's two write buffers this is. */
  readonly index: 0 | 1;
  sharedBuffer: SharedArrayBuffer;
  memory: ByteView;
  segment: Segment;
  /** The offset in `segment` at which the write starts. */
  start: number;
  usedBytes = 0;
  callbacks: AppendCallback[] = [];
  /** This buffer's share of `Appender.waitingBytes`, the bytes appended but not yet durable. */
  waitingBytes = 0;
  /**
   * True if this write holds data. A later write must then record that the data was synced, so that
   * recovery can tell corruption from a torn write. If no append follows, the log makes an empty
   * write for this purpose, called a *sync marker*.
   */
  needsSyncMarker = false;
  /** `oldestNeededSegment` and `firstSlot` are copied from the last write group's header. */
  oldestNeededSegment = 0;
  firstSlot: Slot = 1;
  #lastGroupOffset = -1;

  constructor(index: 0 | 1, bytes: number, segment: Segment) {
    this.index = index;
    this.sharedBuffer = new SharedArrayBuffer(bytes);
    this.memory = byteViewOf(new Uint8Array(this.sharedBuffer));
    this.segment = segment;
    this.start = segment.end;
  }

  get size(): number {
    return this.memory.bytes.length;
  }

  reset(segment: Segment, start: number): void {
    requires(() => start % blockBytes === 0, 'file-5: a write starts on a block boundary');
    this.segment = segment;
    this.start = start;
    this.usedBytes = 0;
    this.callbacks = [];
    this.waitingBytes = 0;
    this.needsSyncMarker = false;
    this.#lastGroupOffset = -1;
  }

  /**
   * True if `bytes` more fit in both the buffer and the segment, without using the segment's last
   * `reservedBytes`.
   */
  fits(bytes: number, reservedBytes = 0): boolean {
    const end = roundUp(this.usedBytes + bytes, blockBytes);
    if (end > this.size || this.start + end > this.segment.size - reservedBytes) return false;
    // After a crash, recovery erases `writeBytesMax` bytes past the last valid write group. Limit
    // the write to that size, so that no group header of a torn write survives. A write with a
    // single group may be longer, because its only header is at the start.
    return this.usedBytes === 0 || end <= this.segment.header.writeBytesMax;
  }

  grow(bytes: number): void {
    requires(() => this.usedBytes === 0, 'file-6: only an empty buffer grows');
    this.sharedBuffer = new SharedArrayBuffer(roundUp(bytes, blockBytes));
    this.memory = byteViewOf(new Uint8Array(this.sharedBuffer));
  }

  add(
    writeGroup: WriteGroup,
    fields: Omit<WriteGroupFields, 'offset' | 'syncedSegment' | 'syncedOffset'>,
  ): void {
    requires(() => this.fits(writeGroup.bytes), 'file-7: an added group fits the buffer');
    this.#sealLastGroup(this.usedBytes);
    encodeWriteGroup(this.memory, this.usedBytes, writeGroup, {
      number: fields.number,
      firstSlot: fields.firstSlot,
      oldestNeededSegment: fields.oldestNeededSegment,
      isCarryOver: fields.isCarryOver,
      offset: this.start + this.usedBytes,
      // Writes run one at a time, so everything before `start` is synced when this one begins.
      syncedSegment: this.segment.sequence,
      syncedOffset: this.start,
    });
    this.#lastGroupOffset = this.usedBytes;
    this.usedBytes += writeGroup.bytes;
    this.oldestNeededSegment = fields.oldestNeededSegment;
    this.firstSlot = fields.firstSlot;
    // A carry-over repeats the log's metadata at the start of a new segment. It needs a sync marker
    // like other data, because it becomes the only copy once older segments are deleted.
    this.needsSyncMarker ||= writeGroup.records.length > 0 || fields.isCarryOver;
  }

  /** Pads the last write group to a block boundary, and returns the length of the write. */
  seal(): number {
    const length = roundUp(this.usedBytes, blockBytes);
    this.memory.bytes.set(zeroBlock.subarray(0, length - this.usedBytes), this.usedBytes);
    this.#sealLastGroup(length);
    return length;
  }

  /** Zeroes the first block, so that a buffer that is not in use can serve for a probe. */
  zeroFirstBlock(): void {
    this.memory.bytes.set(zeroBlock);
  }

  #sealLastGroup(end: number): void {
    if (this.#lastGroupOffset < 0) return;
    sealWriteGroup(
      this.memory,
      this.#lastGroupOffset,
      end - this.#lastGroupOffset,
      this.segment.checksumSeed,
    );
  }

  /** Parses the write groups in the buffer, as recovery would. Call `seal` first. */
  *writeGroups(): Generator<{ readonly at: number; readonly header: WriteGroupHeader }> {
    for (let at = 0; at < this.usedBytes;) {
      const { checksumSeed } = this.segment;
      const header = readWriteGroupHeader(
        this.memory,
        at,
        this.start + at,
        checksumSeed,
      ) as WriteGroupHeader;
      yield { at, header };
      at += header.length;
    }
  }
}

/** Calls `done`. Rethrows any exception asynchronously, so that the other callbacks still run. */
export function runCallback(done: AppendCallback, error?: RslError): void {
  try {
    done(error);
  } catch (thrown) {
    realTimers.queueMicrotask(() => {
      throw thrown;
    });
  }
}
