/**
 * Gives the room of removed segments back in steps. A snapshot lets many go at once, and a file
 * system that tells its disk of every block that is freed (`discard`) holds up every log on it for
 * as long as that takes. The idea is that of RocksDB's DeleteScheduler.
 *
 * A file is held open while its name goes, so nothing of it is left by a process that dies.
 */
import fs from 'node:fs';
import path from 'node:path';

/** About 60 MiB a second. */
export const freeStepBytes = 1024 * 1024;
export const freeStepMs = 16;
/** Any further one goes at once. */
export const pendingDeletesMax = 64;
/** With less of its medium free, room matters more than who waits: all goes at once. */
const freeShareMin = 0.1;

interface Held {
  readonly fd: number;
  readonly directory: string;
  bytes: number;
}

export class ThrottledDeleter {
  readonly #held: Held[] = [];
  readonly #nowMs: () => number;
  #dueMs = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** `remove` takes the name away, durably: a segment that is cut short must never come back. */
  deleteFile(file: string, remove: () => void): void {
    const fd = this.#held.length < pendingDeletesMax ? opened(file) : undefined;
    if (fd === undefined) return remove();
    let isHeld = false;
    try {
      remove();
      const { nlink, size } = fs.fstatSync(fd);
      // Under another name it is somebody's backup.
      isHeld = nlink === 0 && size > freeStepBytes;
      if (isHeld) this.#held.push({ fd, directory: path.dirname(file), bytes: size });
    } finally {
      if (!isHeld) closeQuietly(fd);
    }
  }

  /** Takes a step if one is due; says in how many ms the next one is, Infinity if there is none. */
  runDueStep(): number {
    const [oldest] = this.#held;
    if (oldest === undefined) return Infinity;
    const waitMs = this.#dueMs - this.#nowMs();
    if (waitMs > 0) return waitMs;
    this.freeNow(isShortOfRoom(oldest.directory) ? Infinity : freeStepBytes);
    // From its end: on a slow medium one step would follow the other.
    this.#dueMs = this.#nowMs() + freeStepMs;
    return this.#held.length > 0 ? freeStepMs : Infinity;
  }

  /** So many bytes at once, or all that there are. */
  freeNow(bytes: number): void {
    for (let left = bytes; left > 0; ) {
      const [oldest] = this.#held;
      if (oldest === undefined) return;
      if (oldest.bytes > left && cut(oldest, oldest.bytes - left)) return;
      this.#held.shift();
      closeQuietly(oldest.fd);
      left -= oldest.bytes;
    }
  }
}

function isShortOfRoom(directory: string): boolean {
  try {
    const { bavail, blocks } = fs.statfsSync(directory);
    return bavail < freeShareMin * blocks;
  } catch {
    return true;
  }
}

/** One that cannot be opened goes at once. */
function opened(file: string): number | undefined {
  try {
    return fs.openSync(file, 'r+');
  } catch {
    return undefined;
  }
}

/** One that cannot be cut goes at once. */
function cut(held: Held, bytes: number): boolean {
  try {
    fs.ftruncateSync(held.fd, bytes);
    held.bytes = bytes;
    return true;
  } catch {
    return false;
  }
}

function closeQuietly(fd: number): void {
  try {
    fs.closeSync(fd);
  } catch {
    // Nothing in it is needed; a medium that fails is for the next append to find out.
  }
}
