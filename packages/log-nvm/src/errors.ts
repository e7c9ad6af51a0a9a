/** What goes wrong with a log on persistent memory, in words that say what to do. */
import { CorruptionError, DeviceUnavailableError, type RslError, StorageError } from '@rsl/core';
import type { NativeStatus } from './native-log.ts';

const whatNow = 'nothing more is written; repair the medium, then start again';

/** Nothing is written from now on (S4). */
export function commitFailedError(path: string, outcome: NativeStatus): RslError {
  const what: Partial<Record<NativeStatus, string>> = {
    truncated: 'the file was removed or cut off while it was in use, or a part of it is gone',
    failed: 'the medium has not taken a commit',
  };
  const said = what[outcome] ?? `a commit was refused (${outcome})`;
  return new StorageError('RSL_STORAGE_FAILED', `${path}: ${said}; ${whatNow}`);
}

/** Nothing of the append was stored, and the log goes on (S5). */
export function logFullError(path: string, bytes: number): RslError {
  const advice = 'truncate the log, or let it grow';
  return new StorageError('RSL_STORAGE_FULL', `${path}: no room for ${bytes} bytes; ${advice}`);
}

export function retainedAreaFullError(path: string, bytesMax: number): RslError {
  const what = `members and what is known of their stores take more than ${bytesMax} bytes`;
  return new StorageError('RSL_STORAGE_FULL', `${path}: ${what}; name fewer of them`);
}

export function appendLimitError(path: string, bytesMax: number): RslError {
  const what = `more than ${bytesMax} bytes wait to be written`;
  const advice = 'append less at a time; then start again';
  return new StorageError('RSL_STORAGE_FAILED', `${path}: ${what}; ${advice}`);
}

/** What an opening found instead of a log. */
export function openFailedError(path: string, outcome: NativeStatus): RslError {
  const what: Partial<Record<NativeStatus, string>> = {
    noLog: 'this is no log of @rsl/log-nvm, or none of this version',
    truncated: 'the file is shorter than its log',
    corrupt: 'what says where the log begins and ends is damaged',
    failed: 'the medium does not take what opening has to write',
  };
  return new CorruptionError(path, 0, what[outcome] ?? outcome);
}

export const noPersistentMemoryError = (path: string, refusal: string): RslError =>
  new DeviceUnavailableError(
    `${path}: the file system maps no persistent memory here (${refusal}); ` +
      'mount ext4 or xfs with -o dax on a pmem device, or leave requirePmem out',
  );

/** A call of the system that failed while opening. */
export function toStorageError(path: string, cause: unknown): unknown {
  const { errno } = cause as NodeJS.ErrnoException;
  if (errno === undefined) return cause;
  // Node's are negative.
  const reason = Math.abs(errno);
  if (reason === noSpace || reason === noQuota) {
    const what = `${path}: no room on the medium for a log of this size; make room, or take less`;
    return new StorageError('RSL_STORAGE_FULL', what, { cause });
  }
  const isLocked = reason === wouldBlock;
  const advice = isLocked
    ? 'another opening has it; stop that process, or use another file'
    : 'check the path, its owner, its mode and the medium';
  const code = isLocked ? 'RSL_STORAGE_LOCKED' : 'RSL_STORAGE_UNUSABLE';
  return new StorageError(code, `${path}: ${advice} (${(cause as Error).message})`, { cause });
}

/** EWOULDBLOCK: what `flock` says of a lock that somebody has. */
const wouldBlock = 11;
const noSpace = 28;
const noQuota = 122;
