/** The file that is written to, and how the next one takes its place. */
import fs from 'node:fs';
import type { RslError } from '@rsl/core';
import type { Random } from '@rsl/core/protocol';
import { roundUp, unknownOrigin } from '@rsl/storage';
import { isDiskFullCode, segmentFile } from '../format/directory.ts';
import { fileOperationError, diskFullError } from './errors.ts';
import type { FileSystem } from '../format/file-system.ts';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import type { ActiveFile } from './disk-monitor.ts';
import { blockBytes, type EncodedGroup } from '../format/record.ts';
import { Segment } from '../read/segment.ts';
import type { SegmentHeader } from '../format/segment-header.ts';
import type { SegmentPool } from './segment-pool.ts';

export interface SegmentRotatorOptions {
  readonly directory: string;
  readonly segmentBytes: number;
  readonly writeBytesMax: number;
  /** Past the page cache. */
  readonly isDirect: boolean;
}

export interface SegmentRotatorContext {
  readonly state: SegmentCatalog;
  readonly files: FileSystem;
  readonly pool: SegmentPool;
  readonly random: Random;
}

/** One of them is called, later or at once. */
export interface RotationCallbacks {
  onRotated(this: void, segment: Segment, carried: EncodedGroup): void;
  /** Nothing has changed: there is no room (S5). */
  onRefused(this: void, error: RslError): void;
  onFailed(this: void, error: RslError): void;
}

export class SegmentRotator {
  readonly #options: SegmentRotatorOptions;
  readonly #parts: SegmentRotatorContext;
  #fd: number;
  #written: ActiveFile;

  constructor(options: SegmentRotatorOptions, parts: SegmentRotatorContext) {
    this.#options = options;
    this.#parts = parts;
    const { file } = parts.state.current;
    this.#fd = parts.files.open(file, 'existing', options.isDirect);
    this.#written = { file, inode: fs.fstatSync(this.#fd).ino };
  }

  get fd(): number {
    return this.#fd;
  }

  get activeFile(): ActiveFile {
    return this.#written;
  }

  /** Begins a segment that has room for what is carried on, for `bytes` and for `reservedBytes`. */
  rotate(bytes: number, reservedBytes: number, outcome: RotationCallbacks): void {
    const { state, pool, random } = this.#parts;
    const { directory, segmentBytes, writeBytesMax } = this.#options;
    const before = state.current;
    const carried = state.buildCarryOver();
    const needed = blockBytes + roundUp(carried.bytes, blockBytes) + roundUp(bytes, blockBytes);
    const header: SegmentHeader = {
      sequence: before.sequence + 1,
      store: state.store,
      salt: random.nextInt(2 ** 32),
      writeBytesMax,
      size: Math.max(segmentBytes, needed + reservedBytes),
      firstGroupNumber: state.nextGroupNumber,
      previousEnd: before.end,
      origin: unknownOrigin,
    };
    pool.reserve(header.size, (error, spare) => {
      if (spare !== undefined) this.#name(spare, header, carried, outcome);
      else if (isDiskFullCode(error?.code))
        outcome.onRefused(diskFullError(directory, asError(error)));
      else outcome.onFailed(fileOperationError(directory, asError(error)));
    });
  }

  #name(
    spare: string,
    header: SegmentHeader,
    carried: EncodedGroup,
    outcome: RotationCallbacks,
  ): void {
    const { files, pool } = this.#parts;
    const { directory, isDirect } = this.#options;
    const file = segmentFile(directory, header.sequence);
    pool.activate(spare, file, header, (error) => {
      if (error !== undefined) {
        outcome.onFailed(fileOperationError(directory, error));
        return;
      }
      try {
        const fd = files.open(file, 'existing', isDirect);
        files.close(this.#fd);
        this.#fd = fd;
        this.#written = { file, inode: fs.fstatSync(fd).ino };
      } catch (cause) {
        outcome.onFailed(fileOperationError(directory, cause as NodeJS.ErrnoException));
        return;
      }
      outcome.onRotated(new Segment(file, header), carried);
    });
  }

  close(): void {
    this.#parts.files.close(this.#fd);
  }
}

const asError = (error: NodeJS.ErrnoException | undefined): NodeJS.ErrnoException =>
  error ?? new Error('there is no file');
