/**
 * The few system calls that a store makes. Everything goes through here, so that a test can play
 * the medium: fail, get full, and lose at a crash whatever was not made durable.
 */
import fs from 'node:fs/promises';
import path from 'node:path';
import { directFlag } from '@rsl/storage/direct-io';
import { type DirectoryLock, lockDirectory } from '@rsl/storage/directory-lock';
import { DirectFile, type WritableHandle } from './direct-file.ts';

export interface OpenFile {
  /** All of the parts, one after the other, from `position` on. */
  write(parts: readonly Uint8Array[], position: number): Promise<void>;
  /** Fills the parts from `position` on, and says how many bytes: fewer only at the file's end. */
  read(parts: readonly Uint8Array[], position: number): Promise<number>;
  length(): Promise<number>;
  /** How many names it has. */
  linkCount(): Promise<number>;
  truncate(length: number): Promise<void>;
  /** Makes what was written durable, its length too. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

export interface FileSystem {
  /**
   * `create` fails if it is there; `write` and `read` if it is not. With `isDirect` it is written
   * past the page cache where that can be done, by one `write` at a time.
   */
  open(file: string, how: 'create' | 'write' | 'read', isDirect?: boolean): Promise<OpenFile>;
  /** In place of what had the name before. */
  rename(from: string, to: string): Promise<void>;
  /** Nothing happens if it is not there. */
  remove(file: string): Promise<void>;
  list(directory: string): Promise<readonly string[]>;
  /** Makes creations, renames and removals in it durable. */
  syncDirectory(directory: string): Promise<void>;
  /** Makes it, durably, with those above it, if it is not there. */
  makeDirectory(directory: string): Promise<void>;
  /** Until it is released nobody else gets it, in no process: RSL_STORAGE_LOCKED (S7). */
  lock(directory: string): Promise<DirectoryLock>;
}

/** At most `bytesMax` bytes, fewer only at the end of the file. */
export async function readBytesAt(
  file: OpenFile,
  position: number,
  bytesMax: number,
): Promise<Uint8Array> {
  const bytes = new Uint8Array(bytesMax);
  return bytes.subarray(0, await file.read([bytes], position));
}

const flags = { create: 'wx+', write: 'r+', read: 'r' } as const;

export const nodeFileSystem: FileSystem = {
  async open(file, how, isDirect = false) {
    const handle = await fs.open(file, flags[how], 0o600);
    const direct = isDirect ? await openDirect(file) : undefined;
    return new SystemFile(handle, direct === undefined ? handle : new DirectFile(handle, direct));
  },
  rename: (from, to) => fs.rename(from, to),
  remove: (file) => fs.rm(file, { force: true }),
  list: (directory) => fs.readdir(directory),
  lock: (directory) => lockDirectory(directory),
  async syncDirectory(directory) {
    const handle = await fs.open(directory, 'r');
    try {
      await handle.sync();
    } finally {
      await handle.close();
    }
  },
  async makeDirectory(directory) {
    const missing: string[] = [];
    for (let at = path.resolve(directory); !(await isThere(at)); at = path.dirname(at)) {
      missing.unshift(at);
    }
    for (const one of missing) {
      await fs.mkdir(one, { mode: 0o700, recursive: true });
      await nodeFileSystem.syncDirectory(path.dirname(one));
    }
  },
};

/** Undefined if it cannot be, for whatever reason: it is written all the same. */
async function openDirect(file: string): Promise<fs.FileHandle | undefined> {
  if (directFlag === 0) return undefined;
  return fs.open(file, fs.constants.O_WRONLY | directFlag).catch(() => undefined);
}

async function isThere(directory: string): Promise<boolean> {
  try {
    await fs.stat(directory);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}

class SystemFile implements OpenFile {
  readonly #handle: fs.FileHandle;
  readonly #written: WritableHandle;

  constructor(handle: fs.FileHandle, written: WritableHandle) {
    this.#written = written;
    this.#handle = handle;
  }

  async write(parts: readonly Uint8Array[], position: number): Promise<void> {
    let at = position;
    for (const part of parts) {
      // A short write is no failure: the rest follows, and shows why if there is a reason.
      for (let done = 0; done < part.length; ) {
        const left = part.length - done;
        const { bytesWritten } = await this.#written.write(part, done, left, at);
        if (bytesWritten === 0) throw Object.assign(new Error('nothing was written'), eio);
        done += bytesWritten;
        at += bytesWritten;
      }
    }
  }

  async read(parts: readonly Uint8Array[], position: number): Promise<number> {
    let done = 0;
    for (let left = skipBytes(parts, 0); left.length > 0; left = skipBytes(parts, done)) {
      const { bytesRead } = await this.#handle.readv(left, position + done);
      if (bytesRead === 0) break;
      done += bytesRead;
    }
    return done;
  }

  async length(): Promise<number> {
    return (await this.#handle.stat()).size;
  }

  async linkCount(): Promise<number> {
    return (await this.#handle.stat()).nlink;
  }

  truncate(length: number): Promise<void> {
    return this.#handle.truncate(length);
  }

  sync(): Promise<void> {
    return this.#handle.sync();
  }

  close(): Promise<void> {
    return this.#written.close();
  }
}

/** What is left of the parts behind their first so many bytes. */
export function skipBytes(parts: readonly Uint8Array[], bytes: number): Uint8Array[] {
  const left: Uint8Array[] = [];
  let skipped = bytes;
  for (const part of parts) {
    if (skipped < part.length) left.push(skipped === 0 ? part : part.subarray(skipped));
    skipped = Math.max(0, skipped - part.length);
  }
  return left;
}

const eio = { code: 'EIO' };
