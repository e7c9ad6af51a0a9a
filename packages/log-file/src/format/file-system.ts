/**
 * The few system calls that change the directory. Everything that is written goes through here,
 * so that a test can record it and make the images that a crash may leave at every step.
 */
import fs from 'node:fs';
import path from 'node:path';
import { allocateAlignedBytes, directFlag } from '@rsl/storage/direct-io';
import { statOrigin } from '@rsl/storage/file-origin';
import { headerWithOrigin } from './header-origin.ts';

export interface FileSystem {
  /**
   * A file to write to; every write is durable when it returns (unless `sync` is 'none'). With
   * `isDirect` it goes past the page cache, and takes only whole blocks of aligned memory.
   */
  open(this: void, file: string, how: 'create' | 'existing', isDirect?: boolean): number;
  /** All of `bytes`, at `position`. */
  write(this: void, fd: number, bytes: Uint8Array, position: number): void;
  close(this: void, fd: number): void;
  rename(this: void, from: string, to: string): void;
  remove(this: void, file: string): void;
  /** Makes creations, renames and removals in `directory` durable. */
  syncDirectory(this: void, directory: string): void;
}

export type Durability = 'durable' | 'none';

/** O_DSYNC: one call writes and syncs, and an error is the error of this very write. */
export function createFileSystem(durability: Durability): FileSystem {
  const { O_RDWR, O_CREAT, O_EXCL, O_DSYNC } = fs.constants;
  const durable = durability === 'durable' ? O_DSYNC : 0;
  return {
    open(file, how, isDirect = false) {
      const flags = O_RDWR | durable | (how === 'create' ? O_CREAT | O_EXCL : 0);
      return fs.openSync(file, flags | (isDirect ? directFlag : 0), 0o600);
    },
    write: writeFully,
    close: (fd) => fs.closeSync(fd),
    rename: (from, to) => fs.renameSync(from, to),
    remove: (file) => fs.rmSync(file, { force: true }),
    syncDirectory(directory) {
      if (durability === 'none') return;
      const fd = fs.openSync(directory, fs.constants.O_RDONLY);
      try {
        fs.fsyncSync(fd);
      } finally {
        fs.closeSync(fd);
      }
    },
  };
}

/** A short write is no failure: the rest follows, and shows why if there is a reason. */
export function writeFully(fd: number, bytes: Uint8Array, position: number): void {
  for (let done = 0; done < bytes.length; ) {
    const written = fs.writeSync(fd, bytes, done, bytes.length - done, position + done);
    if (written === 0) throw Object.assign(new Error('nothing was written'), { code: 'EIO' });
    done += written;
  }
}

export const zeroFillStepBytes = 256 * 1024;
let zeros: Uint8Array | undefined;

/** Fills [from, to) with zeros, a step at a time. */
export function* zeroFillSteps(
  files: FileSystem,
  fd: number,
  from: number,
  to: number,
): Generator<void> {
  zeros ??= allocateAlignedBytes(zeroFillStepBytes);
  for (let at = from; at < to; at += zeroFillStepBytes) {
    files.write(fd, zeros.subarray(0, Math.min(zeroFillStepBytes, to - at)), at);
    yield;
  }
}

/** A file of `bytes` zeros, allocated on the medium; takes its name when it is complete. */
interface Prepare {
  readonly kind: 'prepare';
  readonly draft: string;
  readonly file: string;
  readonly bytes: number;
  readonly isDirect?: boolean;
}

/** What the writer does besides writing groups. */
export type FileTask =
  | Prepare
  /** The spare gets a header, and only then the name of a segment. */
  | {
      readonly kind: 'activate';
      readonly spare: string;
      readonly file: string;
      readonly header: Uint8Array;
    }
  /** A small file, whole; it is not there under its own name before it is renamed. */
  | { readonly kind: 'write'; readonly file: string; readonly bytes: Uint8Array }
  /** Durable, and in place of what had the name before. */
  | { readonly kind: 'rename'; readonly from: string; readonly to: string }
  /** A segment that is no longer needed becomes a spare, or goes. */
  | { readonly kind: 'retire'; readonly file: string; readonly spare: string | undefined };

/** Yields wherever a group may be written first. */
export function* taskSteps(files: FileSystem, task: FileTask): Generator<void> {
  switch (task.kind) {
    case 'prepare':
      yield* prepare(files, task);
      return;
    case 'activate': {
      const fd = files.open(task.spare, 'existing');
      try {
        files.write(fd, headerWithOrigin(task.header, statOrigin(fd)), 0);
      } finally {
        files.close(fd);
      }
      files.rename(task.spare, task.file);
      files.syncDirectory(path.dirname(task.file));
      return;
    }
    case 'write':
      return writeAnew(files, task.file, task.bytes);
    case 'rename':
      files.rename(task.from, task.to);
      files.syncDirectory(path.dirname(task.to));
      return;
    case 'retire':
      if (task.spare === undefined) files.remove(task.file);
      else files.rename(task.file, task.spare);
      files.syncDirectory(path.dirname(task.file));
      return;
  }
}

function* prepare(files: FileSystem, { bytes, draft, file, isDirect }: Prepare): Generator<void> {
  refuseIfFull(path.dirname(file), bytes);
  files.remove(draft);
  const fd = files.open(draft, 'create', isDirect);
  try {
    try {
      yield* zeroFillSteps(files, fd, 0, bytes);
    } finally {
      files.close(fd);
    }
    files.rename(draft, file);
  } catch (error) {
    // What was taken of a full medium is given back.
    files.remove(draft);
    throw error;
  }
}

/** Who sees beforehand that there is no room does not take the last of it from others. */
function refuseIfFull(directory: string, bytes: number): void {
  const { bavail, bsize, blocks } = fs.statfsSync(directory);
  // Some file systems do not say.
  if (blocks === 0 || bavail * bsize >= bytes) return;
  const message = `ENOSPC: ${bytes} bytes are needed, and ${bavail * bsize} are free`;
  throw Object.assign(new Error(message), { code: 'ENOSPC' });
}

function writeAnew(files: FileSystem, file: string, bytes: Uint8Array): void {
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
