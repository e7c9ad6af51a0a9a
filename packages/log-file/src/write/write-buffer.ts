/** Memory that append groups are gathered in, and that the writer writes from. */
import { requires } from '@rsl/contracts';
import type { RslError, Slot } from '@rsl/core';
import { allocateAlignedBuffer } from '@rsl/storage/direct-io';
import { type ByteView, byteViewOf, roundUp } from '@rsl/storage';
import {
  blockBytes,
  type EncodedGroup,
  encodeGroup,
  type GroupHeader,
  readGroupHeader,
  type StoredGroupHeader,
  sealGroup,
} from '../format/record.ts';
import type { Segment } from '../read/segment.ts';

export type AppendCallback = (error?: RslError) => void;

/** One write: consecutive groups of one segment, from `start` on. */
export class WriteBuffer {
  readonly index: 0 | 1;
  sharedBuffer: SharedArrayBuffer;
  memory: ByteView;
  segment: Segment;
  /** Offset in the segment. */
  start: number;
  usedBytes = 0;
  /** To be called when this write is durable. */
  callbacks: AppendCallback[] = [];
  /** Bytes that count as waiting. */
  waitingBytes = 0;
  /** Something besides marks: a later group has to say that it was synced. */
  needsSyncMarker = false;
  /** Of the last group. */
  oldestNeededSegment = 0;
  firstSlot: Slot = 1;
  #lastGroup = -1;

  constructor(buffer: 0 | 1, bytes: number, segment: Segment) {
    this.index = buffer;
    this.sharedBuffer = allocateAlignedBuffer(bytes);
    this.memory = byteViewOf(new Uint8Array(this.sharedBuffer, 0, this.size));
    this.segment = segment;
    this.start = segment.end;
  }

  get size(): number {
    return this.sharedBuffer.byteLength;
  }

  /** The next write, after one that ends at `start`. */
  reset(segment: Segment, start: number): void {
    requires(() => start % blockBytes === 0, 'file-5 a buffer begins at a block');
    this.segment = segment;
    this.start = start;
    this.usedBytes = 0;
    this.callbacks = [];
    this.waitingBytes = 0;
    this.needsSyncMarker = false;
    this.#lastGroup = -1;
  }

  /** Room in the segment, but for what is reserved at its end, and here. */
  fits(bytes: number, reservedBytes = 0): boolean {
    const end = roundUp(this.usedBytes + bytes, blockBytes);
    if (end > this.size || this.start + end > this.segment.size - reservedBytes) return false;
    // Only a group by itself may be longer than what recovery erases behind a torn write: its
    // header is the only one, and in front.
    return this.usedBytes === 0 || end <= this.segment.header.writeBytesMax;
  }

  grow(bytes: number): void {
    requires(() => this.usedBytes === 0, 'file-6 a buffer is replaced while it is empty');
    this.sharedBuffer = allocateAlignedBuffer(roundUp(bytes, blockBytes));
    this.memory = byteViewOf(new Uint8Array(this.sharedBuffer, 0, this.size));
  }

  add(
    group: EncodedGroup,
    head: Omit<GroupHeader, 'offset' | 'syncedSegment' | 'syncedOffset'>,
  ): void {
    requires(() => this.fits(group.bytes), 'file-7 a group is staged where it fits');
    this.#sealLast(this.usedBytes);
    encodeGroup(this.memory, this.usedBytes, group, {
      ...head,
      offset: this.start + this.usedBytes,
      // One write at a time: what is in front of this one is synced when it begins.
      syncedSegment: this.segment.sequence,
      syncedOffset: this.start,
    });
    this.#lastGroup = this.usedBytes;
    this.usedBytes += group.bytes;
    this.oldestNeededSegment = head.oldestNeededSegment;
    this.firstSlot = head.firstSlot;
    // Older segments may go because of what is carried on.
    this.needsSyncMarker ||= group.records.length > 0 || head.isCarryOver;
  }

  /** Whole blocks, the last group being made longer to fill them. */
  seal(): number {
    const length = roundUp(this.usedBytes, blockBytes);
    this.memory.bytes.fill(0, this.usedBytes, length);
    this.#sealLast(length);
    return length;
  }

  #sealLast(end: number): void {
    if (this.#lastGroup < 0) return;
    sealGroup(this.memory, this.#lastGroup, end - this.#lastGroup, this.segment.seed);
  }

  /** The groups of a sealed write, as they can be read back. */
  *groups(): Generator<{ readonly at: number; readonly header: StoredGroupHeader }> {
    for (let at = 0; at < this.usedBytes; ) {
      const { seed } = this.segment;
      const header = readGroupHeader(this.memory, at, this.start + at, seed) as StoredGroupHeader;
      yield { at, header };
      at += header.length;
    }
  }
}
