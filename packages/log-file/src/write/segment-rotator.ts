/** Holds the descriptor of the log file (*segment*) being written, and rotates to the next file. */
import fs from 'node:fs';
import type { Random, RslError } from '@rsl/core';
import { isOutOfSpace, roundUp, unknownFileId } from '@rsl/storage';
import { retryIfOpenSync } from '@rsl/platform';
import { segmentFile } from '../format/directory.ts';
import type { ShortageWaiter } from './shortage-waiter.ts';
import { fileOperationError, diskFullError } from './errors.ts';
import type { FileSystem } from '../format/file-system.ts';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import type { ActiveFile } from './disk-monitor.ts';
import { blockBytes, type WriteGroup } from '../format/record.ts';
import { Segment } from '../read/segment.ts';
import type { SegmentHeader } from '../format/segment-header.ts';
import type { SegmentPool } from './segment-pool.ts';
import type { Writer } from './writer.ts';

export interface SegmentRotatorOptions {
  readonly directory: string;
  readonly writeBytesMax: number;
}

export interface SegmentRotatorContext {
  readonly catalog: SegmentCatalog;
  readonly files: FileSystem;
  readonly pool: SegmentPool;
  readonly writer: Writer;
  readonly random: Random;
  readonly shortageWaiter: ShortageWaiter;
}

/** `rotate` calls exactly one of these callbacks, possibly synchronously. */
export interface RotationCallbacks {
  onRotated(this: void, segment: Segment, carryOver: WriteGroup): void;
  /** No new segment could be allocated. The log is unchanged, and remains usable. */
  onDiskFull(this: void, error: RslError): void;
  onFailed(this: void, error: RslError): void;
}

export class SegmentRotator {
  readonly #options: SegmentRotatorOptions;
  readonly #context: SegmentRotatorContext;
  #fd: number;
  #activeFile: ActiveFile;

  constructor(options: SegmentRotatorOptions, context: SegmentRotatorContext) {
    this.#options = options;
    this.#context = context;
    const { file } = context.catalog.current;
    this.#fd = context.files.open(file, 'existing');
    this.#activeFile = { file, inode: fs.fstatSync(this.#fd).ino };
    context.writer.setTarget(this.#activeFile);
  }

  get fd(): number {
    return this.#fd;
  }

  get activeFile(): ActiveFile {
    return this.#activeFile;
  }

  /**
   * Starts a segment with space for an append of `bytes`, a further `reservedBytes`, and the
   * *carry-over*, which is the metadata that the log repeats at the start of each segment.
   */
  rotate(bytes: number, reservedBytes: number, callbacks: RotationCallbacks): void {
    const { catalog, pool, random } = this.#context;
    const { directory, writeBytesMax } = this.#options;
    const previous = catalog.current;
    const carryOver = catalog.buildMetadataCarryOver();
    // The first block holds the segment header.
    const neededBytes =
      blockBytes + roundUp(carryOver.bytes, blockBytes) + roundUp(bytes, blockBytes);
    const header: Omit<SegmentHeader, 'size'> = {
      sequence: previous.sequence + 1,
      store: catalog.store,
      salt: random.nextInt(2 ** 32),
      writeBytesMax,
      firstWriteGroupNumber: catalog.nextGroupNumber,
      previousEnd: previous.end,
      fileId: unknownFileId,
    };
    pool.acquire(neededBytes + reservedBytes, (error, spare) => {
      if (spare !== undefined)
        return this.#activate(spare.file, { ...header, size: spare.bytes }, carryOver, callbacks);
      const cause: NodeJS.ErrnoException = error ?? new Error('no spare file is available');
      if (isOutOfSpace(cause)) callbacks.onDiskFull(diskFullError(directory, cause));
      else callbacks.onFailed(fileOperationError(directory, cause));
    });
  }

  /** Turns a preallocated spare file into the next segment, and directs writes to it. */
  #activate(
    spareFile: string,
    header: SegmentHeader,
    carryOver: WriteGroup,
    callbacks: RotationCallbacks,
  ): void {
    const { shortageWaiter, files, pool, writer } = this.#context;
    const { directory } = this.#options;
    const file = segmentFile(directory, header.sequence);
    const open = (): void => {
      try {
        const fd = retryIfOpenSync(() => files.open(file, 'existing'));
        files.close(this.#fd);
        this.#fd = fd;
        this.#activeFile = { file, inode: fs.fstatSync(fd).ino };
        writer.setTarget(this.#activeFile);
      } catch (cause) {
        if (shortageWaiter.retryLater(cause, open)) return;
        return callbacks.onFailed(fileOperationError(directory, cause as Error));
      }
      pool.endActivation(header);
      callbacks.onRotated(new Segment(file, header), carryOver);
    };
    pool.activate(spareFile, file, header, (error) =>
      error === undefined ? open() : callbacks.onFailed(fileOperationError(directory, error)),
    );
  }

  close(): void {
    this.#context.files.close(this.#fd);
  }
}
