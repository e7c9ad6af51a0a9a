/** Lets the offline tools (inspect, replay and recover) read the NVM log of a stopped replica. */
import fs from 'node:fs';
import { InvalidOptionError, type ReplicaId, RslError } from '@rsl/core';
import type { DecidedLog } from '@rsl/core/protocol';
import type { DecidedLogOptions, InspectLogOptions, LogReport } from '@rsl/storage/inspect';
import type { Successor, SurvivorLog, SurvivorLogOptions } from '@rsl/storage/inspect';
import { readDecidedLog, readSurvivorLog } from '@rsl/storage/inspect';
import { inspectRing } from './inspect-ring.ts';
import { readMetadataArea, writeMetadataArea } from './metadata-area.ts';
import { openExistingLog } from './offline.ts';
import { checkIdentity } from './open-log.ts';

/** A locked log. The methods that read it mirror the functions of @rsl/log-file/inspect. */
export interface LockedNvmLog {
  /** Reports the stored state and any damage. Offsets are positions in the ring buffer. */
  inspectLog(options?: InspectLogOptions): Promise<LogReport>;
  /** Opens the decided slots for `replay`. They can be read until the lock is released. */
  openDecidedLog(options?: DecidedLogOptions): Promise<DecidedLog>;
  /**
   * Opens the log for disaster recovery. Votes that directly follow the decided slots are treated
   * as decided too. This is safe only if the group has permanently lost its majority.
   */
  openSurvivorLog(options?: SurvivorLogOptions): Promise<SurvivorLog>;
  /** Throws RSL_WRONG_STORE if the log has a different owner, or `abandon` was called on it. */
  checkLogOwner(owner: { readonly group: string; readonly self: ReplicaId }): void;
  /** Permanently marks the log as replaced by a new group, so that no replica can open it. */
  abandon(successor: Successor): void;
  /** Releases the lock. */
  release(): Promise<void>;
}

/**
 * Locks the log in the file `path`, so that it can be read without changing its records. Opening
 * the file may repair its internal bookkeeping. Rejects with RSL_INVALID_OPTION if there is no such
 * file, RSL_STORAGE_LOCKED if a replica has it open, RSL_LOG_CORRUPT if its superblocks or headers
 * are corrupt, and RSL_INCOMPATIBLE if it has a newer format.
 */
export async function lockNvmLog(path: string): Promise<LockedNvmLog> {
  if (!fs.existsSync(path))
    throw new InvalidOptionError('path', `no log at ${path}; pass the log's file`);
  const native = openExistingLog(path);
  let isReleased = false;
  const lockedLog = () => {
    if (isReleased)
      throw new RslError('RSL_CLOSED', `the lock of ${path} was released; lock the log again`);
    return native;
  };
  const inspect = async (options: InspectLogOptions = {}) =>
    inspectRing(path, lockedLog(), options);
  return {
    inspectLog: inspect,
    openDecidedLog: (options = {}) => readDecidedLog({ location: path, inspect }, options),
    openSurvivorLog: (options = {}) => readSurvivorLog({ location: path, inspect }, options),
    checkLogOwner: (owner) =>
      checkIdentity(path, readMetadataArea(lockedLog(), path).identity, owner),
    abandon(successor) {
      const { identity, records } = readMetadataArea(lockedLog(), path);
      const area = { identity: { ...identity, successor }, records };
      writeMetadataArea(lockedLog(), path, area, lockedLog().readState());
    },
    release: async () => {
      if (!isReleased) native.close();
      isReleased = true;
    },
  };
}
