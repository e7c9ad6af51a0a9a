/** Locks a stopped replica's log for offline operations, such as disaster recovery. */
import fs from 'node:fs';
import { InvalidOptionError } from '@rsl/core';
import { jsRuntime } from '@rsl/core/protocol';
import { checkFilesAccess } from '@rsl/storage/data-files';
import { lockDirectory } from '@rsl/storage/directory-lock';
import { checkLogFormat } from '../format/check-format.ts';
import {
  encodeIdentity,
  identityFile,
  parseIdentity,
  replaceFile,
  type StoreIdentity,
  toStorageError,
} from '../format/directory.ts';
import { createFileSystem } from '../format/file-system.ts';
import { sharedIdentity } from '../format/shared-record.ts';
import type { Successor } from '@rsl/storage/inspect';

/** A locked log. No replica can open the log until the lock is released. */
export interface LockedLog {
  /**
   * Permanently marks the log as replaced by `successor`, a new group. Opening the log then fails
   * with `RSL_WRONG_STORE`. The records are unchanged and can still be inspected. Throws
   * `RSL_INVALID_OPTION` for a log that groups share.
   */
  abandon(successor: Successor): void;
  /** Releases the lock. */
  release(): Promise<void>;
}

/**
 * Prevents replicas from opening the log in `directory`. Rejects with `RSL_STORAGE_LOCKED` if the
 * log is in use, `RSL_STORAGE_UNUSABLE` if it is not writable, `RSL_INCOMPATIBLE` if it has a newer
 * format, or `RSL_INVALID_OPTION` if the directory holds no log.
 */
export async function lockLog(directory: string): Promise<LockedLog> {
  jsRuntime.checkCanSyncFiles();
  checkFilesAccess(directory, (name) => /^(identity|lock\.\d+)$/.test(name));
  if (!fs.existsSync(identityFile(directory))) throw noLogError(directory);
  checkLogFormat(directory);
  const lock = await lockDirectory(directory).catch((error: unknown) => {
    throw toStorageError(directory, error);
  });
  try {
    const identity = readIdentity(directory);
    return {
      abandon: ({ digest, slot, where }) => {
        if (identity.group === sharedIdentity.group && identity.replica === sharedIdentity.self) {
          const problem = `${directory} is a shared log; one group cannot abandon it`;
          throw new InvalidOptionError('directory', problem);
        }
        replaceIdentity(directory, { ...identity, successor: { slot, digest, where } });
      },
      release: () => lock.release(),
    };
  } catch (error) {
    await lock.release();
    throw error;
  }
}

function readIdentity(directory: string): StoreIdentity {
  const identity = parseIdentity(fs.readFileSync(identityFile(directory), 'utf8'));
  if (identity === undefined) throw noLogError(directory);
  return identity;
}

const noLogError = (directory: string): InvalidOptionError =>
  new InvalidOptionError('directory', `no readable log in ${directory}; pass the log's directory`);

function replaceIdentity(directory: string, identity: StoreIdentity): void {
  try {
    replaceFile(createFileSystem('durable'), identityFile(directory), encodeIdentity(identity));
  } catch (error) {
    throw toStorageError(directory, error);
  }
}
