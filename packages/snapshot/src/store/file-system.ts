/**
 * The system calls that the snapshot store makes. They are behind an interface so that tests can
 * simulate I/O errors, a full disk, and the loss of unsynced data in a crash.
 */
import fs from 'node:fs/promises';
import path from 'node:path';
import { ancestorsOf } from '@rsl/storage';
import { type DirectoryLock, lockDirectory } from '@rsl/storage/directory-lock';
import { freeBytesOf, ignoreUnsyncable, retryIfOpen, syncDirectory } from '@rsl/platform';

export interface OpenFile {
  /** Writes all parts consecutively, starting at `position`. */
  write(parts: readonly Uint8Array[], position: number): Promise<void>;
  /** Reads into `parts` from `position`. Returns the byte count, which is short only at EOF. */
  read(parts: readonly Uint8Array[], position: number): Promise<number>;
  length(): Promise<number>;
  linkCount(): Promise<number>;
  truncate(length: number): Promise<void>;
  /** Makes the data and the file length durable. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

export interface FileSystem {
  /** Mode `create` fails if the file exists; `write` and `read` fail if it does not. */
  open(file: string, mode: 'create' | 'write' | 'read'): Promise<OpenFile>;
  /** Replaces `to` if it exists. */
  rename(from: string, to: string): Promise<void>;
  /** Deletes the file. A missing file is not an error. */
  remove(file: string): Promise<void>;
  list(directory: string): Promise<readonly string[]>;
  /** Makes the creations, renames and deletions in the directory durable. */
  syncDirectory(directory: string): Promise<void>;
  /** Creates the directory and any missing parents. Makes them durable even if they existed. */
  makeDirectory(directory: string): Promise<void>;
  /** The bytes that this process may still use on the directory's file system. */
  freeSpace(directory: string): Promise<number>;
  /** The device number of the directory's file system. */
  volumeOf(directory: string): Promise<string>;
  /** Takes an exclusive lock across processes, or rejects with RSL_STORAGE_LOCKED. */
  lock(directory: string): Promise<DirectoryLock>;
}

/** Reads `bytesMax` bytes at `position`. Returns fewer only at the end of the file. */
export async function readBytesAt(
  file: OpenFile,
  position: number,
  bytesMax: number,
): Promise<Uint8Array> {
  const bytes = new Uint8Array(bytesMax);
  return bytes.subarray(0, await file.read([bytes], position));
}

const flagsByMode = { create: 'wx+', write: 'r+', read: 'r' } as const;

export const nodeFileSystem: FileSystem = {
  open: async (file, mode) => new NodeFile(await fs.open(file, flagsByMode[mode], 0o600)),
  rename: (from, to) => retryIfOpen(() => fs.rename(from, to)),
  remove: (file) => retryIfOpen(() => fs.rm(file, { force: true })),
  list: (directory) => fs.readdir(directory),
  lock: (directory) => lockDirectory(directory),
  freeSpace: async (directory) => freeBytesOf(await fs.statfs(directory)),
  volumeOf: async (directory) => String((await fs.stat(directory, { bigint: true })).dev),
  syncDirectory,
  async makeDirectory(directory) {
    const missing: string[] = [];
    for (let dir = path.resolve(directory); !(await exists(dir)); dir = path.dirname(dir)) {
      missing.unshift(dir);
    }
    for (const dir of missing) await fs.mkdir(dir, { mode: 0o700, recursive: true });
    for (const ancestor of ancestorsOf(directory))
      await nodeFileSystem.syncDirectory(ancestor).catch(ignoreUnsyncable);
  },
};

async function exists(directory: string): Promise<boolean> {
  try {
    await fs.stat(directory);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}

class NodeFile implements OpenFile {
  readonly #handle: fs.FileHandle;

  constructor(handle: fs.FileHandle) {
    this.#handle = handle;
  }

  async write(parts: readonly Uint8Array[], position: number): Promise<void> {
    let offset = position;
    for (const part of parts) {
      // A short write is not an error. If a full disk caused it, the next write reports that.
      for (let bytesDone = 0; bytesDone < part.length;) {
        const remaining = part.length - bytesDone;
        const { bytesWritten } = await this.#handle.write(part, bytesDone, remaining, offset);
        if (bytesWritten === 0) throw Object.assign(new Error('nothing was written'), ioErrorCode);
        bytesDone += bytesWritten;
        offset += bytesWritten;
      }
    }
  }

  async read(parts: readonly Uint8Array[], position: number): Promise<number> {
    let bytesDone = 0;
    for (let rest = skipBytes(parts, 0); rest.length > 0; rest = skipBytes(parts, bytesDone)) {
      const { bytesRead } = await this.#handle.readv(rest, position + bytesDone);
      if (bytesRead === 0) break;
      bytesDone += bytesRead;
    }
    return bytesDone;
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
    return this.#handle.close();
  }
}

/** Returns `parts` with the first `bytes` bytes of their concatenation removed. */
export function skipBytes(parts: readonly Uint8Array[], bytes: number): Uint8Array[] {
  const remaining: Uint8Array[] = [];
  let toSkip = bytes;
  for (const part of parts) {
    if (toSkip < part.length) remaining.push(toSkip === 0 ? part : part.subarray(toSkip));
    toSkip = Math.max(0, toSkip - part.length);
  }
  return remaining;
}

const ioErrorCode = { code: 'EIO' };
