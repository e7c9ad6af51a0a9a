/**
 * The system calls that modify a log directory. All writes go through this interface, so that tests
 * can record them and construct every disk state that a crash could leave.
 */
import fs from 'node:fs';
import path from 'node:path';
import { statFileId } from '@rsl/storage/file-id';
import {
  dsyncFlag,
  flushMethod,
  freeBytesOf,
  removeFileSync,
  retryIfOpenSync,
  syncDirectorySync,
} from '@rsl/platform';
import { headerWithFileId } from './header-file-id.ts';

export interface FileSystem {
  /** Opens a file for writing. A write returns once it is durable, unless durability is 'none'. */
  open(this: void, file: string, mode: 'create' | 'existing'): number;
  /** With `flush: 'later'`, the write need not be durable until a later one to the file is. */
  write(this: void, fd: number, bytes: Uint8Array, position: number, flush?: 'now' | 'later'): void;
  close(this: void, fd: number): void;
  rename(this: void, from: string, to: string): void;
  remove(this: void, file: string): void;
  /** Makes creations, renames and deletions in `directory` durable. */
  syncDirectory(this: void, directory: string): void;
}

/** True if a file could not be opened because the process or the system has too many open. */
export function isDescriptorShortage(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException | undefined)?.code;
  return code === 'EMFILE' || code === 'ENFILE';
}

export type Durability = 'durable' | 'none';

/**
 * Returns the real file system. It uses O_DSYNC where that is enough, and otherwise flushes after
 * each write. Either way, a failure to sync is reported by the affected write.
 */
export function createFileSystem(durability: Durability): FileSystem {
  const { O_RDWR, O_CREAT, O_EXCL } = fs.constants;
  const syncFlag = durability === 'durable' && flushMethod() === 'O_DSYNC' ? dsyncFlag : 0;
  const needsFlush = durability === 'durable' && syncFlag === 0;
  return {
    open(file, mode) {
      const flags = O_RDWR | syncFlag | (mode === 'create' ? O_CREAT | O_EXCL : 0);
      return fs.openSync(file, flags, 0o600);
    },
    write(fd, bytes, position, flush = 'now') {
      writeFully(fd, bytes, position);
      if (needsFlush && flush === 'now') fs.fdatasyncSync(fd);
    },
    close: (fd) => fs.closeSync(fd),
    rename: (from, to) => retryIfOpenSync(() => fs.renameSync(from, to)),
    remove: removeFileSync,
    syncDirectory: durability === 'none' ? () => {} : syncDirectorySync,
  };
}

/** Describes how a log writes, for its status: for example `O_DSYNC, writer thread`. */
export const describeSync = (sync: 'thread' | 'none'): string =>
  sync === 'none' ? 'not synced' : `${flushMethod()}, writer thread`;

/** Writes all of `bytes`, continuing after a short write. */
function writeFully(fd: number, bytes: Uint8Array, position: number): void {
  for (let offset = 0; offset < bytes.length;) {
    const written = fs.writeSync(fd, bytes, offset, bytes.length - offset, position + offset);
    if (written === 0) throw Object.assign(new Error('write returned 0 bytes'), { code: 'EIO' });
    offset += written;
  }
}

export const zeroFillStepBytes = 256 * 1024;
/** A flush takes milliseconds on macOS, so a new file is flushed only after this many bytes. */
const preallocationFlushBytes = 16 * zeroFillStepBytes;
let zeros: Uint8Array | undefined;

/** The zeros are durable after the last step, and after every `flushBytes` before that. */
export function* zeroFillSteps(
  files: FileSystem,
  fd: number,
  from: number,
  to: number,
  flushBytes: number = zeroFillStepBytes,
): Generator<void> {
  zeros ??= new Uint8Array(zeroFillStepBytes);
  for (let offset = from; offset < to; offset += zeroFillStepBytes) {
    const end = Math.min(to, offset + zeroFillStepBytes);
    const flush = end === to || (end - from) % flushBytes === 0 ? 'now' : 'later';
    files.write(fd, zeros.subarray(0, end - offset), offset, flush);
    yield;
  }
}

/** Fills the file `temp` with zeros up to a size of `bytes`, then renames it to `file`. */
interface PreallocateTask {
  readonly kind: 'preallocate';
  readonly temp: string;
  readonly file: string;
  readonly bytes: number;
}

/** A file operation other than an append. */
export type FileTask = FileOperation & {
  /**
   * True if an earlier attempt ran out of file descriptors or disk space. That attempt may have
   * renamed the file already, without syncing the directory.
   */
  readonly isRetry?: boolean;
};

type FileOperation =
  | PreallocateTask
  /** Writes the segment header into `spare`, a preallocated file, and then renames it to `file`. */
  | {
      readonly kind: 'activate';
      readonly spare: string;
      readonly file: string;
      readonly header: Uint8Array;
    }
  /** Writes a small temporary file, which a later `rename` task moves into place. */
  | { readonly kind: 'write'; readonly file: string; readonly bytes: Uint8Array }
  /** Renames `from` to `to`, replacing any existing file, and syncs the directory. */
  | { readonly kind: 'rename'; readonly from: string; readonly to: string }
  /** Recycles an obsolete segment as `spare`, or deletes it if `spare` is undefined. */
  | {
      readonly kind: 'retire';
      readonly file: string;
      readonly spare: string | undefined;
      /** True if the space is needed now, in which case deletions are not throttled. */
      readonly isUrgent?: boolean;
    };

/** Runs a task in steps, so that the caller can append to the log between steps. */
export function* taskSteps(files: FileSystem, task: FileTask): Generator<void> {
  const wasAlreadyRenamed = (from: string, to: string): boolean =>
    task.isRetry === true && !fs.existsSync(from) && fs.existsSync(to);
  switch (task.kind) {
    case 'preallocate':
      yield* preallocate(files, task);
      return;
    case 'activate': {
      if (wasAlreadyRenamed(task.spare, task.file))
        return files.syncDirectory(path.dirname(task.file));
      const fd = retryIfOpenSync(() => files.open(task.spare, 'existing'));
      try {
        files.write(fd, headerWithFileId(task.header, statFileId(fd)), 0);
      } finally {
        files.close(fd);
      }
      files.rename(task.spare, task.file);
      files.syncDirectory(path.dirname(task.file));
      return;
    }
    case 'write':
      return writeNewFile(files, task.file, task.bytes);
    case 'rename':
      if (!wasAlreadyRenamed(task.from, task.to)) files.rename(task.from, task.to);
      files.syncDirectory(path.dirname(task.to));
      return;
    case 'retire':
      if (task.spare === undefined) files.remove(task.file);
      else if (!wasAlreadyRenamed(task.file, task.spare)) files.rename(task.file, task.spare);
      files.syncDirectory(path.dirname(task.file));
      return;
  }
}

function* preallocate(files: FileSystem, { bytes, temp, file }: PreallocateTask): Generator<void> {
  checkFreeSpace(path.dirname(file), bytes);
  files.remove(temp);
  const fd = files.open(temp, 'create');
  try {
    try {
      yield* zeroFillSteps(files, fd, 0, bytes, preallocationFlushBytes);
    } finally {
      files.close(fd);
    }
    // No directory sync is needed: the file holds no data until `activate`, which does sync.
    files.rename(temp, file);
  } catch (error) {
    // Release the space, because the disk may be full.
    files.remove(temp);
    throw error;
  }
}

/** Throws ENOSPC unless `bytes` are free, to avoid filling the disk with an incomplete file. */
function checkFreeSpace(directory: string, bytes: number): void {
  const freeBytes = freeBytesOf(fs.statfsSync(directory));
  if (freeBytes >= bytes) return;
  const message = `ENOSPC: need ${bytes} bytes, but only ${freeBytes} are free`;
  throw Object.assign(new Error(message), { code: 'ENOSPC' });
}

function writeNewFile(files: FileSystem, file: string, bytes: Uint8Array): void {
  files.remove(file);
  const fd = files.open(file, 'create');
  try {
    files.write(fd, bytes, 0);
  } catch (error) {
    files.remove(file);
    throw error;
  } finally {
    files.close(fd);
  }
}

export function runTask(files: FileSystem, task: FileTask): void {
  for (const _ of taskSteps(files, task));
}
