/**
 * What the medium says, asked now and then and never on the way of an append: how much room it has
 * (S5), and whether the file that is written to can still be found under its name.
 */
import fs from 'node:fs';
import type { Clock } from '@rsl/core';

export const diskPollIntervalMs = 1_000;

export interface ActiveFile {
  readonly file: string;
  readonly inode: number;
}

export interface DiskMonitorOptions {
  readonly directory: string;
  readonly clock: Clock;
  /** Which file is written to now. */
  activeFile(this: void): ActiveFile;
  /** Files that are being made: all of one is `taken` when it is whole, and nothing before. */
  drafts(this: void): readonly string[];
  /** After each answer. */
  onPolled(this: void): void;
  /** What is written would be found by nobody. */
  onFileMissing(this: void, cause: NodeJS.ErrnoException): void;
}

export class DiskMonitor {
  readonly #options: DiskMonitorOptions;
  #freeBytes: number;
  #askedAtMs: number;
  #asking = false;
  /** What was taken since the last question. */
  #takenBytes = 0;
  #closed = false;

  constructor(options: DiskMonitorOptions) {
    this.#options = options;
    this.#askedAtMs = options.clock.nowMs();
    this.#freeBytes = freeOf(fs.statfsSync(options.directory));
  }

  get freeBytes(): number {
    return Math.max(0, this.#freeBytes - this.#takenBytes);
  }

  /** So many bytes of it have been allocated, as the next answer will say. */
  recordAllocation(bytes: number): void {
    this.#takenBytes += bytes;
  }

  /** Asks again when the last answer is old. */
  pollIfDue(): void {
    if (this.#options.clock.nowMs() - this.#askedAtMs >= diskPollIntervalMs) this.poll();
  }

  poll(): void {
    if (this.#asking || this.#closed) return;
    this.#asking = true;
    this.#askedAtMs = this.#options.clock.nowMs();
    void this.#ask().finally(() => {
      this.#asking = false;
      if (!this.#closed) this.#options.onPolled();
    });
  }

  async #ask(): Promise<void> {
    const takenBytes = this.#takenBytes;
    try {
      const drafts = this.#options.drafts();
      // First, as they grow: so it is never more than what the answer lacks for them.
      const draftBytes = drafts.length === 0 ? 0 : await allocatedBytesOf(drafts);
      const freeBytes = freeOf(await fs.promises.statfs(this.#options.directory));
      // One that has failed meanwhile was removed.
      const areThere = drafts.every((draft) => this.#options.drafts().includes(draft));
      // What was allocated while the question was under way is in the answer, or is not.
      if (this.#takenBytes === takenBytes) {
        this.#freeBytes = freeBytes + (areThere ? draftBytes : 0);
        this.#takenBytes = 0;
      }
    } catch {
      // Whether the directory is there is asked next; anything else is for a write to find out.
    }
    await this.#lookForFile();
  }

  async #lookForFile(): Promise<void> {
    const { activeFile, onFileMissing } = this.#options;
    const { file, inode } = activeFile();
    let problem: Error | undefined;
    try {
      const { ino } = await fs.promises.stat(file);
      if (ino !== inode) problem = new Error('another file has its name');
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ENOENT' || code === 'ENOTDIR') problem = error as Error;
    }
    // One that is not written to any more may go.
    if (problem !== undefined && activeFile().file === file && !this.#closed)
      onFileMissing(problem);
  }

  close(): void {
    this.#closed = true;
  }
}

/** Nothing for one that is not there. */
async function allocatedBytesOf(files: readonly string[]): Promise<number> {
  const all = await Promise.all(files.map((file) => fs.promises.stat(file).catch(() => undefined)));
  return all.reduce((sum, one) => sum + Math.min(512 * (one?.blocks ?? 0), one?.size ?? 0), 0);
}

/** Some file systems do not say. */
const freeOf = ({ blocks, bavail, bsize }: fs.StatsFs): number =>
  blocks === 0 ? Number.MAX_SAFE_INTEGER : bavail * bsize;
