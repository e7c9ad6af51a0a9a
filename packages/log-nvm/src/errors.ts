/** The errors of a log on persistent memory. A *commit* makes pending appends durable. */
import { CorruptionError, RslError } from '@rsl/core';
import { newerFormatError } from '@rsl/core/protocol';
import { layout } from './layout.ts';
import type { NativeLog, NativeStatus } from './native-log.ts';

/** This error is fatal: the log stops instead of retrying the commit. */
export function commitFailedError(path: string, status: NativeStatus): RslError {
  const problems: Partial<Record<NativeStatus, string>> = {
    truncated: 'the file was deleted or truncated while in use',
    failed: 'the device failed to persist a commit',
  };
  const problem = problems[status] ?? `a commit was rejected (${status})`;
  // On a copy-on-write volume, an overwrite needs space, and so fails if the disk is full.
  const advice =
    'the log has stopped; free up space if the disk is full, else repair it; then restart';
  return new RslError('RSL_STORAGE_FAILED', `${path}: ${problem}; ${advice}`);
}

/** This error is not fatal: no part of the append was stored, and later appends may succeed. */
export function logFullError(path: string, bytes: number): RslError {
  const advice = 'save a snapshot, or stop the replica and enlarge the log with growNvmLog';
  return new RslError('RSL_STORAGE_FULL', `${path}: no space for ${bytes} bytes; ${advice}`);
}

export function metadataAreaFullError(path: string, bytesMax: number): RslError {
  const problem = `the membership and other per-member metadata exceed ${bytesMax} bytes`;
  return new RslError('RSL_STORAGE_FULL', `${path}: ${problem}; use fewer members`);
}

export function appendLimitError(path: string, bytesMax: number): RslError {
  const problem = `more than ${bytesMax} bytes are waiting to be written`;
  const advice = 'restart, and keep fewer appends in flight';
  return new RslError('RSL_STORAGE_FAILED', `${path}: ${problem}; ${advice}`);
}

/** Opens `log`. Throws RSL_INCOMPATIBLE, and changes nothing, if it has a newer format. */
export function openOrThrow(path: string, log: NativeLog): void {
  const status = log.open();
  if (status === 'ok') return;
  if (status !== 'newer') throw openFailedError(path, status);
  const { formatVersion } = log.readState();
  throw newerFormatError(path, 'NVM log format', formatVersion, layout.formatVersion);
}

export function openFailedError(path: string, status: NativeStatus): RslError {
  if (status === 'failed') return commitFailedError(path, status);
  const problems: Partial<Record<NativeStatus, string>> = {
    noLog:
      'not an @rsl/log-nvm file, or both of its superblocks are corrupt or unreadable; if ' +
      'another program owns the file, pass the path of a new one',
    truncated: 'the file is shorter than its superblock specifies',
    corrupt: "the log's superblocks or headers are corrupt or unreadable",
  };
  return new CorruptionError(path, 0, problems[status] ?? status);
}

export function unsafeShutdownError(path: string, modules: readonly string[]): RslError {
  const problem = `an unsafe shutdown of the memory (${modules.join(', ')}) may have lost votes`;
  const advice =
    'the group has no majority without this member, so keep the log and use `rsl recover`; see ' +
    'docs/guide/backup.md';
  return new RslError('RSL_LOG_UNSYNCED', `${path}: ${problem}; ${advice}`);
}

export const noPersistentMemoryError = (path: string, reason: string): RslError =>
  new RslError(
    'RSL_DEVICE_UNAVAILABLE',
    `${path}: the file is not on persistent memory (${reason}); ` +
      'mount ext4 or xfs with -o dax on a pmem device, or unset requirePmem',
  );

/** Wraps a system error from opening the log in an RslError. Other errors pass through. */
export function toStorageError(path: string, cause: unknown): unknown {
  const { errno } = cause as NodeJS.ErrnoException;
  if (errno === undefined) return cause;
  // Node reports negative errno values, and the addon positive ones.
  const errorNumber = Math.abs(errno);
  if (errorNumber === errnoNoSpace || errorNumber === errnoQuotaExceeded) {
    const text = `${path}: not enough disk space for the log; free up space, or lower \`bytes\``;
    return new RslError('RSL_STORAGE_FULL', text, { cause });
  }
  const isLocked = errorNumber === errnoWouldBlock;
  const advice = isLocked
    ? 'the log is already open; stop the process that uses it, or give each replica its own file'
    : "check the device, and the file's path, owner and mode";
  const code = isLocked ? 'RSL_STORAGE_LOCKED' : 'RSL_STORAGE_UNUSABLE';
  return new RslError(code, `${path}: ${advice} (${(cause as Error).message})`, { cause });
}

/** Linux errno values. `flock` fails with EWOULDBLOCK if the lock is held. */
const errnoWouldBlock = 11;
const errnoNoSpace = 28;
const errnoQuotaExceeded = 122;
