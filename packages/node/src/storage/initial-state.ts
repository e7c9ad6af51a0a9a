/** Prepares the data directory of a node that starts a new group with a given state. */
import { join, relative } from 'node:path';
import { defaultGroup } from '@rsl/client/internal';
import { InvalidOptionError } from '@rsl/core';
import { checkPath, jsRuntime } from '@rsl/core/protocol';
import * as offline from '@rsl/snapshot/offline';
import { checkNoLaterSlots } from './check-backup.ts';
import { checkLoadable } from './check-loadable.ts';

/** The node that receives the state. */
export interface NewNode extends Pick<offline.RestoreTarget, 'slot'> {
  /** The node's `dataDir`. It may hold only what the same call has written before. */
  readonly dataDir: string;
  /** The name of the new group. Defaults to `default`. */
  readonly group?: string;
}

/**
 * A snapshot file, or a directory of snapshots, in which case the newest is used. A node's own
 * directory is refused with RSL_INVALID_OPTION if that node's log may have later commands.
 */
export type BackupSource = Pick<offline.RestoreBackupOptions, 'backup'>;

/**
 * Writes a snapshot of your own data to `dataDir`, as the initial state of a new group. All initial
 * members need the same snapshot, so create it once, and pass its `location` to `restoreBackup` for
 * the other members. See `createSnapshot` in @rsl/snapshot/offline for the options and errors.
 */
export async function createSnapshot<S>(
  options: NewNode & offline.NewContent<S>,
): Promise<offline.RestoredBackup> {
  const { dataDir: _, ...rest } = { ...options };
  return offline.createSnapshot({ ...rest, ...(await targetOf({ ...options })) });
}

/**
 * Fills `dataDir` with a verified copy of a snapshot, from which a new group starts. Rejects with
 * RSL_LOAD_FAILED, and writes nothing, if a state from `defineMachine` cannot be decoded.
 */
export async function restoreBackup(
  options: NewNode & BackupSource,
): Promise<offline.RestoredBackup> {
  const { dataDir: _, ...rest } = { ...options };
  await checkNoLaterSlots(rest.backup);
  const target = await targetOf({ ...options });
  await checkLoadable({ backup: rest.backup });
  return offline.restoreBackup({ ...rest, ...target });
}

/** Like `restoreBackup`, but applies `edit` or `transform` to the copied state. */
export async function rewriteSnapshot<S>(
  options: NewNode & BackupSource & offline.ContentChange<S>,
): Promise<offline.RestoredBackup> {
  const { dataDir: _, ...rest } = { ...options };
  await checkNoLaterSlots(rest.backup);
  return offline.rewriteSnapshot({ ...rest, ...(await targetOf({ ...options })) });
}

async function targetOf({
  dataDir,
  group = defaultGroup,
}: NewNode): Promise<offline.RestoreTarget> {
  checkPath('dataDir', dataDir);
  jsRuntime.checkVersion();
  jsRuntime.checkCanSyncFiles();
  // Writing the snapshot checks the content of `snapshots`.
  const existingFile = await offline.findExistingFile(dataDir, (name) => name === 'snapshots');
  if (existingFile === undefined) return { to: join(dataDir, 'snapshots'), group };
  throw new InvalidOptionError(
    'dataDir',
    `${dataDir} already contains ${relative(dataDir, existingFile)}; use a new directory`,
  );
}
