/**
 * Frees the space of deleted log files gradually, like RocksDB's DeleteScheduler. A snapshot makes
 * many files obsolete, and freeing them all at once can stall a file system that trims freed blocks
 * (the `discard` mount option).
 *
 * Each file is unlinked while it is open, and then truncated in steps. If the process crashes, the
 * kernel frees the rest.
 */
import fs from 'node:fs';
import path from 'node:path';
import { canDeleteOpenFiles } from '@rsl/platform';

/** Each step frees `deleteStepBytes`, then pauses for `deleteStepMs`: about 60 MiB per second. */
export const deleteStepBytes = 1024 * 1024;
export const deleteStepMs = 16;
/** Once this many files are pending, further files are deleted without throttling. */
export const pendingDeletesMax = 64;
/** Below this fraction of free disk space, throttling is disabled. */
const freeSpaceRatioMin = 0.1;

interface PendingDelete {
  readonly fd: number;
  readonly directory: string;
  bytes: number;
}

export class ThrottledDeleter {
  readonly #pending: PendingDelete[] = [];
  readonly #nowMs: () => number;
  #dueMs = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /**
   * Calls `remove` to unlink `file`, and queues the file's space to be freed. `remove` must unlink
   * durably, or the shrunken file could reappear after a crash.
   */
  deleteFile(file: string, remove: () => void): void {
    const canThrottle = canDeleteOpenFiles() && this.#pending.length < pendingDeletesMax;
    const fd = canThrottle ? tryOpen(file) : undefined;
    if (fd === undefined) return remove();
    let isPending = false;
    try {
      remove();
      const { nlink, size } = fs.fstatSync(fd);
      // A file with another hard link may be a backup, and must not be truncated.
      isPending = nlink === 0 && size > deleteStepBytes;
      if (isPending) this.#pending.push({ fd, directory: path.dirname(file), bytes: size });
    } finally {
      if (!isPending) closeQuietly(fd);
    }
  }

  /** Runs a step if one is due. Returns the milliseconds until the next, or Infinity if idle. */
  runDueStep(): number {
    const [oldest] = this.#pending;
    if (oldest === undefined) return Infinity;
    const waitMs = this.#dueMs - this.#nowMs();
    if (waitMs > 0) return waitMs;
    this.freeNow(isLowOnSpace(oldest.directory) ? Infinity : deleteStepBytes);
    // Start the pause when the step ends. Otherwise steps would run back to back on a slow disk.
    this.#dueMs = this.#nowMs() + deleteStepMs;
    return this.#pending.length > 0 ? deleteStepMs : Infinity;
  }

  /** Frees `bytes` of the pending files without throttling, oldest file first. */
  freeNow(bytes: number): void {
    for (let remaining = bytes; remaining > 0;) {
      const [oldest] = this.#pending;
      if (oldest === undefined) return;
      if (oldest.bytes > remaining && tryTruncateTo(oldest, oldest.bytes - remaining)) return;
      this.#pending.shift();
      closeQuietly(oldest.fd);
      remaining -= oldest.bytes;
    }
  }
}

function isLowOnSpace(directory: string): boolean {
  try {
    const { bavail, blocks } = fs.statfsSync(directory);
    return bavail < freeSpaceRatioMin * blocks;
  } catch {
    return true;
  }
}

function tryOpen(file: string): number | undefined {
  try {
    return fs.openSync(file, 'r+');
  } catch {
    return undefined;
  }
}

function tryTruncateTo(pending: PendingDelete, bytes: number): boolean {
  try {
    fs.ftruncateSync(pending.fd, bytes);
    pending.bytes = bytes;
    return true;
  } catch {
    return false;
  }
}

function closeQuietly(fd: number): void {
  try {
    fs.closeSync(fd);
  } catch {
    // Safe to ignore: the file is obsolete. If the disk is failing, the next append will report it.
  }
}
