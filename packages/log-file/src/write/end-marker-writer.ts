/**
 * Keeps the end marker (the record of how far the log is durable) up to date, by writing its two
 * copies alternately. Appends never wait for these writes. The marker is built from the log's
 * durable state, so it cannot be ahead of the log.
 */
import fs from 'node:fs';
import type { Clock, Logger, RslError, StoreId } from '@rsl/core';
import { isOutOfSpace, statFileId } from '@rsl/storage';
import { writeDurably } from '@rsl/platform';
import type { EndMarker, StoredEndMarker } from '../format/end-marker.ts';
import { encodeEndMarker, endMarkerFiles, newestEndMarker } from '../format/end-marker.ts';
import { type FileSystem, isDescriptorShortage } from '../format/file-system.ts';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import { fileOperationError } from './errors.ts';

const delayMsMin = 100;
/** Limits the write rate. The marker is large if hundreds of Paxos groups share the log. */
const bytesPerMsMax = 2_000;
/** Each copy is allocated in advance, so that it can be updated on a full disk. */
const preallocatedBytes = 32 * 1024;

export interface EndMarkerWriterContext {
  readonly directory: string;
  readonly catalog: SegmentCatalog;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  /** If true, the marker is written on Node's thread pool instead of blocking this thread. */
  readonly isAsync: boolean;
  onFailed(this: void, error: RslError): void;
}

/** Creates both copies of the marker of an empty log. The caller must sync the directory. */
export function createEndMarkers(directory: string, store: StoreId, files: FileSystem): void {
  const marker = { store, position: 0, firstSlot: 1, oldestNeededSegment: 1, records: new Map() };
  for (const file of endMarkerFiles(directory)) {
    files.remove(file);
    const fd = files.open(file, 'create');
    try {
      const bytes = new Uint8Array(preallocatedBytes);
      bytes.set(encodeEndMarker(marker, statFileId(fd)));
      files.write(fd, bytes, 0);
    } finally {
      files.close(fd);
    }
  }
}

/** Returns a marker's version. Within one log, equal versions imply equal contents. */
const versionOf = (marker: Omit<EndMarker, 'records'>): string =>
  `${marker.store} ${marker.position} ${marker.firstSlot} ${marker.oldestNeededSegment}`;

export class EndMarkerWriter {
  readonly #context: EndMarkerWriterContext;
  /** The version stored in each copy. Undefined forces that copy to be rewritten. */
  readonly #versions: (string | undefined)[];
  /** The copy to write next. The other copy is valid, and at least as new. */
  #nextCopy: number;
  /** The size of each copy's file, as far as this writer has made it grow. */
  readonly #fileBytes = new Map<string, number>();
  #delayMs = delayMsMin;
  #stopTimer: (() => void) | undefined;
  #writing: Promise<Error | undefined> | undefined;
  #isStopped = false;
  #hasWarned = false;
  /** True while a copy is being written on another thread. */
  isWriting = false;

  constructor(context: EndMarkerWriterContext, stored: readonly (StoredEndMarker | undefined)[]) {
    this.#context = context;
    // Force a rewrite of any marker file that is unusable or may have been copied from elsewhere.
    this.#versions = stored.map((file) =>
      file?.copyStatus === 'original' ? versionOf(file) : undefined,
    );
    this.#nextCopy = newestEndMarker(stored) === stored[0] ? 1 : 0;
  }

  /** Call this whenever the log's durable state may have changed. */
  schedule(): void {
    if (this.#stopTimer !== undefined || this.#writing !== undefined || this.#isStopped) return;
    if (this.#isCurrent()) return;
    this.#stopTimer = this.#context.clock.everyMs(this.#delayMs, () => void this.#startWrite());
  }

  /** Writes one copy even if both are up to date, or waits for the write that is in progress. */
  rewrite(): Promise<Error | undefined> {
    return this.#writing ?? this.#startWrite();
  }

  #startWrite(): Promise<Error | undefined> {
    this.#cancelTimer();
    this.#writing = this.#writeNextCopy().then((error) => {
      this.#writing = undefined;
      this.schedule();
      return error;
    });
    return this.#writing;
  }

  /** Waits for any write in progress. Then updates both copies if `shouldFlush` is set. */
  async close({ shouldFlush }: { readonly shouldFlush: boolean }): Promise<void> {
    this.#isStopped = true;
    this.#cancelTimer();
    await this.#writing;
    if (!shouldFlush) return;
    // Make one attempt per copy, so that a write that keeps failing cannot block the close.
    for (let attempt = 0; attempt < this.#versions.length; attempt += 1)
      if (!this.#isCurrent()) await this.#writeNextCopy();
  }

  /**
   * True if both copies are up to date. One is not enough: if that copy were lost, an idle log
   * would be left with an old marker.
   */
  #isCurrent(): boolean {
    const version = versionOf(this.#context.catalog.buildEndMarker());
    return this.#versions.every((stored) => stored === version);
  }

  #cancelTimer(): void {
    this.#stopTimer?.();
    this.#stopTimer = undefined;
  }

  /**
   * Writes one copy. If that fails, returns the error. The next call then writes the same copy
   * again, so that the only valid copy is never overwritten.
   */
  async #writeNextCopy(): Promise<Error | undefined> {
    const { directory, catalog, logger, onFailed } = this.#context;
    const copy = this.#nextCopy;
    const marker = catalog.buildEndMarker();
    this.#versions[copy] = undefined;
    try {
      await this.#write(endMarkerFiles(directory)[copy] as string, marker);
      this.#versions[copy] = versionOf(marker);
      this.#nextCopy = 1 - copy;
      this.#hasWarned = false;
      return undefined;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (!this.#hasWarned)
        logger.warn({ err: error, directory }, 'failed to write the end marker');
      this.#hasWarned = true;
      // Try again later if disk space or file descriptors have run out, or if a program on Windows
      // has the file open. Any other error is fatal.
      if (isOutOfSpace(error) || isDescriptorShortage(error) || code === 'EBUSY')
        return error as Error;
      this.#isStopped = true;
      onFailed(fileOperationError(directory, error as Error));
      return error as Error;
    }
  }

  async #write(file: string, marker: EndMarker): Promise<void> {
    const { directory, files, isAsync } = this.#context;
    const isMissing = !fs.existsSync(file);
    const fd = files.open(file, isMissing ? 'create' : 'existing');
    try {
      if (isMissing) files.syncDirectory(directory);
      const bytes = encodeEndMarker(marker, statFileId(fd));
      this.#delayMs = Math.max(delayMsMin, Math.ceil(bytes.length / bytesPerMsMax));
      // `writeDurably` writes at the file's offset, which is 0 because it was just opened.
      this.isWriting = isAsync;
      if (isAsync) await writeDurably(fd, bytes);
      else files.write(fd, bytes, 0);
      // The marker of a shared log shrinks when groups are deleted.
      const neededBytes = Math.max(preallocatedBytes, bytes.length);
      if (neededBytes < (this.#fileBytes.get(file) ?? 0)) fs.ftruncateSync(fd, neededBytes);
      this.#fileBytes.set(file, neededBytes);
    } finally {
      this.isWriting = false;
      files.close(fd);
    }
  }
}
