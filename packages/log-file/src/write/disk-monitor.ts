/** Polls in the background for free disk space, and checks that the active log file exists. */
import fs from 'node:fs';
import type { Clock } from '@rsl/core';
import { freeBytesOf } from '@rsl/platform';

const diskPollIntervalMs = 1_000;
/** The poll interval when space is low. Snapshots and deletions can change free space quickly. */
const urgentPollIntervalMs = 100;
/** The unit of `fs.Stats.blocks`. */
const statBlockBytes = 512;

export interface ActiveFile {
  readonly file: string;
  readonly inode: number;
}

export interface DiskMonitorOptions {
  readonly directory: string;
  readonly clock: Clock;
  /** Returns the file that the log is currently appending to. */
  activeFile(this: void): ActiveFile;
  /**
   * Returns the files that are being preallocated for the log. A poll counts their space as free,
   * or else it would be deducted twice: `deductFromFreeBytes` deducts it once they are complete.
   */
  tempFiles(this: void): readonly string[];
  onPolled(this: void): void;
  /** Called if the active file was deleted or replaced, so that further appends would be lost. */
  onFileMissing(this: void, cause: NodeJS.ErrnoException): void;
}

export class DiskMonitor {
  readonly #options: DiskMonitorOptions;
  #freeBytes: number;
  #polledAtMs: number;
  #isPolling = false;
  /** Allocations that `#freeBytes` does not reflect yet. */
  #bytesToDeduct = 0;
  /** Counts calls to `deductFromFreeBytes` and `measureNow`, which invalidate a running poll. */
  #updateCount = 0;
  #closed = false;
  /** How many more files the volume can hold, as of the last poll. */
  freeInodes: number;

  constructor(options: DiskMonitorOptions) {
    this.#options = options;
    this.#polledAtMs = options.clock.nowMs();
    const stats = fs.statfsSync(options.directory);
    this.#freeBytes = freeBytesOf(stats);
    this.freeInodes = freeInodesOf(stats);
  }

  get freeBytes(): number {
    return Math.max(0, this.#freeBytes - this.#bytesToDeduct);
  }

  /**
   * Deducts `bytes` from the free space until the next poll. For a deletion, `bytes` is negative.
   */
  deductFromFreeBytes(bytes: number): void {
    this.#updateCount += 1;
    this.#bytesToDeduct += bytes;
    const filesAdded = Math.sign(bytes);
    this.freeInodes = Math.max(0, this.freeInodes - filesAdded);
  }

  /** Measures the free space synchronously. `tempFiles` count as used space here. */
  measureNow(): void {
    try {
      const stats = fs.statfsSync(this.#options.directory);
      this.#freeBytes = freeBytesOf(stats);
      this.freeInodes = freeInodesOf(stats);
      this.#bytesToDeduct = 0;
      this.#updateCount += 1;
    } catch {
      // Keep the previous values. The next poll or write reports any problem with the directory.
    }
  }

  pollIfDue(isSpaceLow = false): void {
    const intervalMs = isSpaceLow ? urgentPollIntervalMs : diskPollIntervalMs;
    if (this.#options.clock.nowMs() - this.#polledAtMs >= intervalMs) this.poll();
  }

  poll(): void {
    if (this.#isPolling || this.#closed) return;
    this.#isPolling = true;
    this.#polledAtMs = this.#options.clock.nowMs();
    void this.#refresh().finally(() => {
      this.#isPolling = false;
      if (!this.#closed) this.#options.onPolled();
    });
  }

  async #refresh(): Promise<void> {
    const updateCountBefore = this.#updateCount;
    try {
      const tempFiles = this.#options.tempFiles();
      // Temp files count as free space. Measure them before calling statfs. In the opposite order,
      // space that they take between the two calls would be counted as free twice.
      const tempBytes = tempFiles.length === 0 ? 0 : await allocatedBytesOf(tempFiles);
      const stats = await fs.promises.statfs(this.#options.directory);
      const freeBytes = freeBytesOf(stats);
      this.freeInodes = freeInodesOf(stats);
      // Do not add `tempBytes` if a failed preallocation has deleted its temp file meanwhile,
      // because statfs may already count that space as free.
      const tempFilesExist = tempFiles.every((file) => this.#options.tempFiles().includes(file));
      // Discard the result if an allocation completed meanwhile: statfs may or may not include it.
      if (this.#updateCount === updateCountBefore) {
        this.#freeBytes = freeBytes + (tempFilesExist ? tempBytes : 0);
        this.#bytesToDeduct = 0;
      }
    } catch {
      // `#checkActiveFile` detects a missing directory. The next write reports any other problem.
    }
    await this.#checkActiveFile();
  }

  async #checkActiveFile(): Promise<void> {
    const { activeFile, onFileMissing } = this.#options;
    const { file, inode } = activeFile();
    let problem: Error | undefined;
    try {
      const { ino } = await fs.promises.stat(file);
      if (ino !== inode) problem = new Error('replaced by another file');
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ENOENT' || code === 'ENOTDIR') problem = error as Error;
    }
    if (problem === undefined) return;
    // Ignore the problem if the log switched files during the `stat`, because the log itself may
    // have removed the old file.
    const isStillActive = activeFile().file === file;
    if (isStillActive && !this.#closed) onFileMissing(problem);
  }

  close(): void {
    this.#closed = true;
  }
}

/** Returns the disk space that the files occupy. A missing file counts as 0. */
async function allocatedBytesOf(files: readonly string[]): Promise<number> {
  const all = await Promise.all(files.map((file) => fs.promises.stat(file).catch(() => undefined)));
  return all.reduce(
    (sum, stat) => sum + Math.min(statBlockBytes * (stat?.blocks ?? 0), stat?.size ?? 0),
    0,
  );
}

const freeInodesOf = ({ files, ffree }: fs.StatsFs): number => (files === 0 ? Infinity : ffree);
