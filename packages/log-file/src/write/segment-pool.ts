/**
 * Manages *spares*: preallocated or recycled files that are ready to become log segments. Because
 * space is allocated up front, a full disk is detected before any part of an append is written.
 * Preallocation also keeps other programs from using the *reserve*, the space that the log sets
 * aside for the writes of an election.
 *
 * Snapshots may be stored on the same volume. The space requested for them is the *headroom*. The
 * pool leaves the headroom unallocated, and deletes spares if necessary to restore it.
 */
import type { Logger } from '@rsl/core';
import { realTimers } from '@rsl/core/protocol';
import { isOutOfSpace } from '@rsl/storage';
import { tempFile, spareFile } from '../format/directory.ts';
import type { Segment } from '../read/segment.ts';
import { encodeSegmentHeader, type SegmentHeader } from '../format/segment-header.ts';
import { blockBytes } from '../format/record.ts';
import type { DiskMonitor } from './disk-monitor.ts';
import { segmentBytesFor, smallestSegmentBytes } from '../format/segment-size.ts';
import type { IoCallback, Writer } from './writer.ts';

/**
 * Returns the maximum number of spares to keep: as many as fit in a quarter of `storeBytesMax`, but
 * from 2 to 8. Truncation releases many segments at once, and each file that is recycled avoids
 * zero-filling a new one.
 */
const sparesMax = ({ segmentBytes, storeBytesMax }: SegmentPoolOptions): number =>
  Math.max(2, Math.min(8, Math.floor(storeBytesMax / (4 * segmentBytes))));

/**
 * The volume is low on space if it has room for fewer than this many new segments. The pool then
 * deletes unneeded files immediately.
 */
const lowSpaceSegments = 8;
/**
 * The space that the log needs to record a truncation. The pool deletes its last spare only if the
 * active segment has this much space left.
 */
const truncationBytes = 4 * blockBytes;
const noHeadroom = 0;

export interface Spare {
  readonly file: string;
  readonly bytes: number;
}

export interface SegmentPoolOptions {
  readonly directory: string;
  /** The maximum size of a regular segment. Segments are smaller when disk space is low. */
  readonly segmentBytes: number;
  readonly storeBytesMax: number;
  /** The replica's `logReserveBytes`. */
  readonly reserveBytes: number;
  readonly logger: Logger;
  readonly spares: readonly Spare[];
  readonly disk: Pick<
    DiskMonitor,
    'freeBytes' | 'freeInodes' | 'measureNow' | 'deductFromFreeBytes'
  >;
  /** Returns the total size of the segments in use. */
  bytesInSegments(this: void): number;
  /** Returns the space left in the active segment after all pending appends. May be negative. */
  segmentFreeBytes(this: void): number;
  /** Like `segmentFreeBytes`, but ignores the queued appends. */
  segmentUnwrittenBytes(this: void): number;
}

/** Receives either an error or a spare. */
export type AcquireCallback = (error: NodeJS.ErrnoException | undefined, spare?: Spare) => void;

export class SegmentPool {
  readonly #options: SegmentPoolOptions;
  readonly #writer: Writer;
  readonly #spares: Spare[];
  readonly #tempFiles = new Set<string>();
  readonly #segmentBytesMin: number;
  #nextFileNumber: number;
  #isPreallocating = false;
  #isDeletingSpare = false;
  #allocatingBytes = 0;
  /** The size of the files that are changing between spare and segment, and count as neither. */
  #renamingBytes = 0;
  /** An `acquire` call that is waiting for the preallocation or recycling in progress. */
  #waitingAcquire: (() => void) | undefined;
  #hasWarned = false;
  /** True if the last preallocation failed. The file system may still report free space. */
  #hasAllocationFailed = false;
  #headroomBytes = 0;
  /** While set, only the needed spares are kept. See `releaseExtraSpares`. */
  #releasesThrough: number | undefined;

  constructor(options: SegmentPoolOptions, writer: Writer) {
    this.#options = options;
    this.#writer = writer;
    this.#spares = [...options.spares];
    this.#segmentBytesMin = smallestSegmentBytes(options.segmentBytes);
    const numbers = this.#spares.map(({ file }) => Number(/[0-9]+$/.exec(file)?.[0] ?? 0));
    this.#nextFileNumber = Math.max(0, ...numbers) + 1;
  }

  /** The total size of the spares. */
  get spareBytes(): number {
    return this.#spares.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /**
   * Equals `estimatedBytesFree`, unless the last preallocation failed. In that case, only space
   * that is already allocated is included.
   */
  get bytesFree(): number {
    if (!this.#hasAllocationFailed) return this.estimatedBytesFree;
    return Math.max(0, this.#options.segmentFreeBytes() + this.spareBytes);
  }

  /**
   * The unused preallocated space, plus the space that the disk and `storeBytesMax` still allow.
   */
  get estimatedBytesFree(): number {
    const { reserveBytes, segmentFreeBytes } = this.#options;
    const preallocatedBytes = segmentFreeBytes() + this.spareBytes;
    // Elections may use the headroom, but commands may not. The replica refuses commands when less
    // than the reserve is free. So if only headroom is left, report at most 75% of the reserve:
    // elections can still write, and commands are refused.
    const electionBytes = Math.min(
      preallocatedBytes + this.#allocatableBytes(noHeadroom),
      0.75 * reserveBytes,
    );
    return Math.max(
      0,
      electionBytes,
      preallocatedBytes + this.#allocatableBytes(this.#headroomBytes),
    );
  }

  /** The size of a new segment, if there is enough space. */
  get preferredSegmentBytes(): number {
    const { bytesInSegments, disk, segmentBytes } = this.#options;
    return segmentBytesFor(disk.freeBytes + bytesInSegments() + this.spareBytes, segmentBytes);
  }

  /** True if the volume has little space beyond the headroom. */
  get isVolumeLowOnSpace(): boolean {
    return (
      this.#volumeFreeBytes(this.#headroomBytes) < lowSpaceSegments * this.preferredSegmentBytes
    );
  }

  /** The files being preallocated. */
  get tempFiles(): readonly string[] {
    return [...this.#tempFiles];
  }

  get hasSpare(): boolean {
    return this.#spares.length > 0;
  }

  setHeadroom(bytes: number): void {
    const { disk } = this.#options;
    // The headroom often changes because a snapshot was written or deleted, so the last measurement
    // of the free space may be out of date.
    const isDecrease = bytes < this.#headroomBytes;
    const isLargeIncrease = !isDecrease && bytes - this.#headroomBytes > disk.freeBytes / 8;
    if (isLargeIncrease || (isDecrease && this.isVolumeLowOnSpace)) disk.measureNow();
    this.#headroomBytes = bytes;
  }

  /**
   * Returns the space of unneeded spares to the file system, and later that of the segments up to
   * number `through`. Call it after deleting data that is not expected to come back.
   */
  releaseExtraSpares(through: number): void {
    this.#releasesThrough = through;
    this.adjustSpares();
  }

  /** Deletes a spare, because on a copy-on-write volume its space is of no use to a write. */
  giveUpSpare(): void {
    if (this.hasSpare && !this.#isDeletingSpare) this.#deleteSpare(() => {});
  }

  get #keepsExtraSpares(): boolean {
    return this.#releasesThrough === undefined;
  }

  /** Starts to preallocate a spare if one is needed, or to delete a spare if space is low. */
  adjustSpares(): void {
    if (this.#isPreallocating || this.#isDeletingSpare) return;
    if (this.#shouldDeleteSpare()) return this.#deleteSpare(() => this.adjustSpares());
    if (!this.#needsSpare(this.spareBytes)) return;
    const bytes = this.#nextSpareBytes;
    if (bytes === 0 || bytes > this.#unclaimedQuotaBytes) return;
    this.#isPreallocating = true;
    const { logger, directory } = this.#options;
    this.#allocate(bytes, (error, spare) => {
      this.#isPreallocating = false;
      if (spare !== undefined) this.#spares.push(spare);
      else if (!this.#hasWarned)
        logger.warn({ err: error, directory }, 'failed to preallocate a segment');
      this.#hasWarned = this.#hasAllocationFailed = spare === undefined;
      if (this.#waitingAcquire !== undefined) this.#resumeAcquire();
      else if (spare !== undefined) this.adjustSpares();
    });
  }

  /** Passes `done` a spare of at least `bytesMin`, allocating one if necessary. */
  acquire(bytesMin: number, done: AcquireCallback): void {
    // Take the most recently written spare, which is the most likely to be in the page cache.
    const index = this.#spares.findLastIndex(({ bytes }) => bytes >= bytesMin);
    if (index >= 0) return done(undefined, this.#spares.splice(index, 1)[0]);
    const retry = (): void => this.acquire(bytesMin, done);
    const neededBytes = Math.max(bytesMin, this.#segmentBytesMin);
    const needsRecycledFile = this.#renamingBytes > 0 && neededBytes > this.#unclaimedQuotaBytes;
    if (this.#isPreallocating || needsRecycledFile) {
      this.#waitingAcquire = retry;
      return;
    }
    // Use the headroom if necessary, because the append may be part of an election.
    const allocatableBytes = () => this.#allocatableBytes(noHeadroom, this.#unclaimedQuotaBytes);
    const regularBytes = Math.min(this.preferredSegmentBytes, allocatableBytes());
    this.#allocate(Math.max(neededBytes, regularBytes), (error, spare) => {
      if (spare !== undefined) this.#hasAllocationFailed = false;
      // Every spare is too small for this append, but deleting spares may free enough space.
      const couldFit = bytesMin <= allocatableBytes() + this.spareBytes;
      // The queued appends will go to the new segment or be rejected, so they use no space here.
      const canDelete = this.#canDeleteSpare(this.#options.segmentUnwrittenBytes());
      if (isOutOfSpace(error) && couldFit && canDelete) this.#deleteSpare(retry);
      else done(error, spare);
    });
  }

  /** Durably turns a spare into the segment `file`. Call `endActivation` after a success. */
  activate(spare: string, file: string, header: SegmentHeader, done: IoCallback): void {
    const block = encodeSegmentHeader(header);
    this.#renamingBytes += header.size;
    this.#writer.run({ kind: 'activate', spare, file, header: block }, done);
  }

  /** Stops counting an activated file. Call this just before `bytesInSegments` includes it. */
  endActivation(header: SegmentHeader): void {
    this.#renamingBytes -= header.size;
  }

  /** Durably removes a segment from the log, by recycling or deleting its file. */
  retire(segment: Pick<Segment, 'file' | 'sequence' | 'size'>, done: IoCallback): void {
    const { file, sequence, size: bytes } = segment;
    if (sequence > (this.#releasesThrough ?? Infinity)) this.#releasesThrough = undefined;
    const { directory, disk } = this.#options;
    const isUrgent = this.isVolumeLowOnSpace;
    const shouldRecycle =
      isUrgent || !this.#keepsExtraSpares
        ? this.#needsSpare(this.spareBytes)
        : bytes >= this.preferredSegmentBytes && this.#spares.length < sparesMax(this.#options);
    const recycle = shouldRecycle && isValidSpareSize(bytes, this.#options.segmentBytes);
    const spare = recycle ? spareFile(directory, this.#nextFileNumber++) : undefined;
    const recycledBytes = spare === undefined ? 0 : bytes;
    this.#renamingBytes += recycledBytes;
    this.#writer.run({ kind: 'retire', file, spare, isUrgent }, (error) => {
      this.#renamingBytes -= recycledBytes;
      // If another program has deleted the file, there is nothing left to recycle.
      if (spare !== undefined && error?.code === 'ENOENT') {
        this.#resumeAcquire();
        return this.#writer.run({ kind: 'retire', file, spare: undefined, isUrgent }, done);
      }
      if (error === undefined && spare !== undefined) this.#spares.push({ file: spare, bytes });
      else if (error === undefined && isUrgent) disk.deductFromFreeBytes(-bytes);
      // Space was freed, so the next preallocation may succeed.
      this.#hasAllocationFailed = false;
      this.#resumeAcquire();
      if (spare !== undefined && !this.#keepsExtraSpares) this.adjustSpares();
      done(error);
    });
  }

  #resumeAcquire(): void {
    const retry = this.#waitingAcquire;
    this.#waitingAcquire = undefined;
    retry?.();
  }

  /**
   * True if another spare is needed. The spares should total 1.5 times the reserve. If segments are
   * smaller than the reserve, that could take many files, so one spare is enough.
   */
  #needsSpare(spareBytes: number): boolean {
    const { reserveBytes, segmentBytes } = this.#options;
    return spareBytes === 0 || (segmentBytes >= reserveBytes && spareBytes < 1.5 * reserveBytes);
  }

  /** The size of the next spare to preallocate, or 0 for none. */
  get #nextSpareBytes(): number {
    const { disk, reserveBytes, segmentBytes } = this.#options;
    const [oldest] = this.#spares;
    const snapshotNeedsLastInode = disk.freeInodes === 1 && this.#headroomBytes !== 0;
    if (!snapshotNeedsLastInode || oldest === undefined)
      return Math.min(this.preferredSegmentBytes, this.#allocatableBytes(this.#headroomBytes));
    // Use the last inode only to replace the oldest spare with a larger one. `adjustSpares` then
    // deletes the oldest spare, which frees an inode again.
    const wantedBytes = 1.5 * reserveBytes - (this.spareBytes - oldest.bytes);
    const freeBytes = Math.min(disk.freeBytes - this.#headroomBytes, this.#remainingQuotaBytes);
    const bytesMax = Math.min(wantedBytes, freeBytes, segmentBytes);
    const bytes = bytesMax - (bytesMax % this.#segmentBytesMin);
    return bytes > oldest.bytes ? bytes : 0;
  }

  #canDeleteSpare(segmentFreeBytes: number): boolean {
    if (this.#spares.length !== 1) return this.hasSpare;
    return segmentFreeBytes >= truncationBytes;
  }

  #shouldDeleteSpare(): boolean {
    const { disk, reserveBytes, segmentFreeBytes } = this.#options;
    const [spare] = this.#spares;
    if (spare === undefined) return false;
    const otherSpareBytes = this.spareBytes - spare.bytes;
    const isExtra = !this.#needsSpare(otherSpareBytes);
    if (!this.isVolumeLowOnSpace) return isExtra && !this.#keepsExtraSpares;
    if (!this.#canDeleteSpare(segmentFreeBytes())) return false;
    if (isExtra) return true;
    const bytesFreeForSnapshots = disk.freeInodes === 0 ? 0 : disk.freeBytes;
    if (bytesFreeForSnapshots >= this.#headroomBytes) return false;
    // Snapshots need the space. Delete the spare if half of the reserve remains for elections, or
    // if the spare is far larger than the reserve requires.
    return (
      segmentFreeBytes() + otherSpareBytes >= reserveBytes / 2 || spare.bytes >= 2 * reserveBytes
    );
  }

  /** Deletes the oldest spare. If that fails, the file is unused until the log is reopened. */
  #deleteSpare(done: () => void): void {
    const { file, bytes } = this.#spares.shift() as Spare;
    const { disk, logger } = this.#options;
    this.#isDeletingSpare = true;
    this.#writer.run({ kind: 'retire', file, spare: undefined, isUrgent: true }, (err) => {
      this.#isDeletingSpare = false;
      if (err === undefined) disk.deductFromFreeBytes(-bytes);
      else logger.warn({ err, file }, 'failed to delete a spare segment');
      done();
    });
  }

  /** The part of `storeBytesMax` that segments and spares do not use. */
  get #remainingQuotaBytes(): number {
    const { storeBytesMax, bytesInSegments } = this.#options;
    return Math.max(0, storeBytesMax - bytesInSegments() - this.spareBytes);
  }

  /** The remaining quota, less the files that are being allocated or renamed. */
  get #unclaimedQuotaBytes(): number {
    return Math.max(0, this.#remainingQuotaBytes - this.#allocatingBytes - this.#renamingBytes);
  }

  /**
   * Returns the volume's free space beyond `headroomBytes`, or 0 if no inode is available. If there
   * is headroom, the last inode is left for a snapshot.
   */
  #volumeFreeBytes(headroomBytes: number): number {
    const { freeBytes, freeInodes } = this.#options.disk;
    const snapshotInodes = headroomBytes > 0 ? 1 : 0;
    return freeInodes <= snapshotInodes ? 0 : Math.max(0, freeBytes - headroomBytes);
  }

  #allocatableBytes(headroomBytes: number, quotaBytes = this.#remainingQuotaBytes): number {
    const bytes = Math.min(this.#volumeFreeBytes(headroomBytes), quotaBytes);
    return bytes - (bytes % this.#segmentBytesMin);
  }

  #allocate(bytes: number, done: AcquireCallback): void {
    if (bytes > this.#unclaimedQuotaBytes) {
      const message = `${bytes} more bytes exceed storeBytesMax (${this.#options.storeBytesMax})`;
      realTimers.queueMicrotask(() => done(Object.assign(new Error(message), { code: 'ENOSPC' })));
      return;
    }
    const fileNumber = this.#nextFileNumber++;
    const { directory, disk } = this.#options;
    const file = spareFile(directory, fileNumber);
    const temp = tempFile(directory, fileNumber);
    this.#allocatingBytes += bytes;
    this.#tempFiles.add(temp);
    this.#writer.run({ kind: 'preallocate', temp, file, bytes }, (error) => {
      this.#allocatingBytes -= bytes;
      this.#tempFiles.delete(temp);
      if (error === undefined) disk.deductFromFreeBytes(bytes);
      done(error, error === undefined ? { file, bytes } : undefined);
    });
  }
}

/** True if `bytes` is a valid size for a spare. `segmentBytes` is the maximum segment size. */
export const isValidSpareSize = (bytes: number, segmentBytes: number): boolean =>
  bytes >= smallestSegmentBytes(segmentBytes) && bytes <= segmentBytes && bytes % blockBytes === 0;
