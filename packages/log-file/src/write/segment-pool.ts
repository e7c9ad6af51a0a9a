/**
 * Files that are ready to become the next segment: prepared ahead, or recycled. Whoever needs a
 * segment and finds none ready learns before anything is written whether there is room (S5).
 */
import type { Logger } from '@rsl/core';
import { draftFile, spareFile } from '../format/directory.ts';
import type { Segment } from '../read/segment.ts';
import { encodeSegmentHeader, type SegmentHeader } from '../format/segment-header.ts';
import type { IoCallback, Writer } from './writer.ts';

/**
 * One is enough to go on. Each one more saves writing a whole segment of zeros, beside all that is
 * appended meanwhile: under load a snapshot lets several segments go at once, and the log needs as
 * many again before the next one does. Where the user has set a limit most of it is for what is
 * appended: a large value needs a file of its own.
 */
const sparesMax = ({ segmentBytes, storeBytesMax }: SegmentPoolOptions): number =>
  Math.max(2, Math.min(8, Math.floor(storeBytesMax / (4 * segmentBytes))));

export interface SegmentPoolOptions {
  readonly directory: string;
  readonly segmentBytes: number;
  readonly storeBytesMax: number;
  /** Zeros go past the page cache. */
  readonly isDirect: boolean;
  readonly logger: Logger;
  /** Files that are there already. */
  readonly spares: readonly string[];
  /** Of the segments in use. */
  segmentsBytes(this: void): number;
  /** So much of the medium was allocated. */
  onAllocated(this: void, bytes: number): void;
}

/** With a file, or with the reason why there is none. */
export type ReserveCallback = (error: NodeJS.ErrnoException | undefined, spare?: string) => void;

export class SegmentPool {
  readonly #options: SegmentPoolOptions;
  readonly #writer: Writer;
  readonly #spares: string[];
  readonly #drafts = new Set<string>();
  #nextFile: number;
  #preparing = false;
  #preparingBytes = 0;
  /** Somebody waits for the one being prepared. */
  #waiting: IoCallback | undefined;
  #warned = false;
  #isRefused = false;

  constructor(options: SegmentPoolOptions, writer: Writer) {
    this.#options = options;
    this.#writer = writer;
    this.#spares = [...options.spares];
    const numbers = this.#spares.map((file) => Number(/[0-9]+$/.exec(file)?.[0] ?? 0));
    this.#nextFile = Math.max(0, ...numbers) + 1;
  }

  get bytesUsed(): number {
    return this.#spares.length * this.#options.segmentBytes;
  }

  /** Files that are being made. */
  get drafts(): readonly string[] {
    return [...this.#drafts];
  }

  get hasSpare(): boolean {
    return this.#spares.length > 0;
  }

  /** The last file that was asked for could not be had, whatever the medium says of its room. */
  get hasAllocationFailed(): boolean {
    return this.#isRefused;
  }

  /** What the user's limit leaves for files that are not there yet. */
  get remainingQuotaBytes(): number {
    const { storeBytesMax, segmentsBytes } = this.#options;
    return Math.max(0, storeBytesMax - segmentsBytes() - this.bytesUsed);
  }

  /** Sees to it that the next segment is there before it is needed. */
  preallocate(): void {
    if (this.hasSpare || this.#preparing) return;
    this.#preparing = true;
    const { logger, directory, segmentBytes } = this.#options;
    this.#prepare(segmentBytes, (error, file) => {
      this.#preparing = false;
      if (file !== undefined) this.#spares.push(file);
      else if (!this.#warned) {
        logger.warn({ err: error, directory }, 'the next segment could not be prepared');
      }
      this.#warned = this.#isRefused = file === undefined;
      const waiting = this.#waiting;
      this.#waiting = undefined;
      waiting?.(error);
    });
  }

  /** A file of this size, which is the caller's when `reserved` runs. */
  reserve(bytes: number, reserved: ReserveCallback): void {
    if (bytes !== this.#options.segmentBytes) {
      this.#prepare(bytes, reserved);
      return;
    }
    // The one that was written last: more of it is in the page cache.
    const spare = this.#spares.pop();
    if (spare !== undefined) {
      reserved(undefined, spare);
      return;
    }
    this.#waiting = (error) => {
      if (error !== undefined && !this.hasSpare) reserved(error);
      else this.reserve(bytes, reserved);
    };
    this.preallocate();
  }

  /** Durable under its name, with its header, when `finished` runs. */
  activate(spare: string, file: string, header: SegmentHeader, finished: IoCallback): void {
    this.#writer.run(
      { kind: 'activate', spare, file, header: encodeSegmentHeader(header) },
      finished,
    );
  }

  /** Durably gone from the log when `finished` runs. */
  retire(segment: Segment, finished: IoCallback): void {
    const { directory, segmentBytes } = this.#options;
    const recycle = segment.size === segmentBytes && this.#spares.length < sparesMax(this.#options);
    const spare = recycle ? spareFile(directory, this.#nextFile++) : undefined;
    this.#writer.run({ kind: 'retire', file: segment.file, spare }, (error) => {
      if (error === undefined && spare !== undefined) this.#spares.push(spare);
      // There is more room than when it was refused; and nobody asks while there is a spare.
      this.#isRefused = false;
      finished(error);
    });
  }

  #prepare(bytes: number, prepared: ReserveCallback): void {
    if (bytes > this.remainingQuotaBytes - this.#preparingBytes) {
      const what = `another ${bytes} bytes exceed storeBytesMax, ${this.#options.storeBytesMax}`;
      queueMicrotask(() => prepared(Object.assign(new Error(what), { code: 'ENOSPC' })));
      return;
    }
    const n = this.#nextFile++;
    const { directory, isDirect } = this.#options;
    const file = spareFile(directory, n);
    const draft = draftFile(directory, n);
    this.#preparingBytes += bytes;
    this.#drafts.add(draft);
    this.#writer.run({ kind: 'prepare', draft, file, bytes, isDirect }, (error) => {
      this.#preparingBytes -= bytes;
      this.#drafts.delete(draft);
      if (error === undefined) this.#options.onAllocated(bytes);
      prepared(error, error === undefined ? file : undefined);
    });
  }
}
