/**
 * Manages *spares*: preallocated or recycled files that are ready to become log segments. Because
 * space is allocated up front, a full disk is detected before any part of an append is written.
 */
import type { Logger } from '@rsl/core';
import { tempFile, spareFile } from '../format/directory.ts';
import type { Segment } from '../read/segment.ts';
import { encodeSegmentHeader, type SegmentHeader } from '../format/segment-header.ts';
import type { IoCallback, Writer } from './writer.ts';

/**
 * One spare is enough to make progress, but more are useful: truncation releases many segments at
 * once, and each recycled file saves zero-filling a new one. Spares are limited to leave most of
 * `storeBytesMax` free, because an append larger than a segment needs a new, larger file.
 */
const sparesMax = ({ segmentBytes, storeBytesMax }: SegmentPoolOptions): number =>
  Math.max(2, Math.min(8, Math.floor(storeBytesMax / (4 * segmentBytes))));

export interface SegmentPoolOptions {
  readonly directory: string;
  readonly segmentBytes: number;
  readonly storeBytesMax: number;
  /** Whether zero-filling bypasses the page cache. */
  readonly isDirect: boolean;
  readonly logger: Logger;
  readonly spares: readonly string[];
  /** Returns the total size of the segments in use. */
  bytesInSegments(this: void): number;
  onAllocated(this: void, bytes: number): void;
}

/** Receives either an error or the path of a spare. */
export type AcquireCallback = (error: NodeJS.ErrnoException | undefined, spare?: string) => void;

export class SegmentPool {
  readonly #options: SegmentPoolOptions;
  readonly #writer: Writer;
  readonly #spares: string[];
  readonly #tempFiles = new Set<string>();
  #nextFileNumber: number;
  #isPreallocating = false;
  #allocatingBytes = 0;
  /** An `acquire` call that is waiting for the preallocation in progress. */
  #waiter: IoCallback | undefined;
  #hasWarned = false;
  #hasAllocationFailed = false;

  constructor(options: SegmentPoolOptions, writer: Writer) {
    this.#options = options;
    this.#writer = writer;
    this.#spares = [...options.spares];
    const numbers = this.#spares.map((file) => Number(/[0-9]+$/.exec(file)?.[0] ?? 0));
    this.#nextFileNumber = Math.max(0, ...numbers) + 1;
  }

  get bytesUsed(): number {
    return this.#spares.length * this.#options.segmentBytes;
  }

  /** The files being preallocated. */
  get tempFiles(): readonly string[] {
    return [...this.#tempFiles];
  }

  get hasSpare(): boolean {
    return this.#spares.length > 0;
  }

  /** True if the last preallocation failed, even if the file system still reports free space. */
  get hasAllocationFailed(): boolean {
    return this.#hasAllocationFailed;
  }

  /** The part of `storeBytesMax` that segments and spares do not use. */
  get remainingQuotaBytes(): number {
    const { storeBytesMax, bytesInSegments } = this.#options;
    return Math.max(0, storeBytesMax - bytesInSegments() - this.bytesUsed);
  }

  /** Starts preallocating a spare, unless one already exists or is being preallocated. */
  preallocate(): void {
    if (this.hasSpare || this.#isPreallocating) return;
    this.#isPreallocating = true;
    const { logger, directory, segmentBytes } = this.#options;
    this.#allocate(segmentBytes, (error, file) => {
      this.#isPreallocating = false;
      if (file !== undefined) this.#spares.push(file);
      else if (!this.#hasWarned)
        logger.warn({ err: error, directory }, 'failed to preallocate a segment');
      this.#hasWarned = this.#hasAllocationFailed = file === undefined;
      const waiter = this.#waiter;
      this.#waiter = undefined;
      waiter?.(error);
    });
  }

  /** Passes `done` a spare of size `bytes`, allocating one if necessary. */
  acquire(bytes: number, done: AcquireCallback): void {
    if (bytes !== this.#options.segmentBytes) {
      this.#allocate(bytes, done);
      return;
    }
    // Take the most recently written spare, which is the most likely to be in the page cache.
    const spare = this.#spares.pop();
    if (spare !== undefined) {
      done(undefined, spare);
      return;
    }
    this.#waiter = (error) => {
      if (error !== undefined && !this.hasSpare) done(error);
      else this.acquire(bytes, done);
    };
    this.preallocate();
  }

  /** Durably turns a spare into the segment `file`. */
  activate(spare: string, file: string, header: SegmentHeader, done: IoCallback): void {
    const block = encodeSegmentHeader(header);
    this.#writer.run({ kind: 'activate', spare, file, header: block }, done);
  }

  /** Durably removes a segment from the log, by recycling or deleting its file. */
  retire(segment: Segment, done: IoCallback): void {
    const { directory, segmentBytes } = this.#options;
    const recycle = segment.size === segmentBytes && this.#spares.length < sparesMax(this.#options);
    const spare = recycle ? spareFile(directory, this.#nextFileNumber++) : undefined;
    this.#writer.run({ kind: 'retire', file: segment.file, spare }, (error) => {
      if (error === undefined && spare !== undefined) this.#spares.push(spare);
      // Space was freed. Reset the flag now: no preallocation would reset it while a spare exists.
      this.#hasAllocationFailed = false;
      done(error);
    });
  }

  #allocate(bytes: number, done: AcquireCallback): void {
    if (bytes > this.remainingQuotaBytes - this.#allocatingBytes) {
      const message = `${bytes} more bytes exceed storeBytesMax (${this.#options.storeBytesMax})`;
      queueMicrotask(() => done(Object.assign(new Error(message), { code: 'ENOSPC' })));
      return;
    }
    const fileNumber = this.#nextFileNumber++;
    const { directory, isDirect } = this.#options;
    const file = spareFile(directory, fileNumber);
    const temp = tempFile(directory, fileNumber);
    this.#allocatingBytes += bytes;
    this.#tempFiles.add(temp);
    this.#writer.run({ kind: 'preallocate', temp, file, bytes, isDirect }, (error) => {
      this.#allocatingBytes -= bytes;
      this.#tempFiles.delete(temp);
      if (error === undefined) this.#options.onAllocated(bytes);
      done(error, error === undefined ? file : undefined);
    });
  }
}
