/** Restores a backup as the state from which a new group starts. */
import fs from 'node:fs/promises';
import { basename } from 'node:path';
import { InvalidOptionError, SnapshotCorruptError } from '@rsl/core';
import { checkOptionNames, emptyMembership, jsRuntime, type OptionNames } from '@rsl/core/protocol';
import { isEmptyState } from '../empty-state.ts';
import { checkLayoutIsKnown } from '../image-layout.ts';
import { checkPath, withStorageErrors } from '../errors.ts';
import { inspectSnapshots } from '../inspect/inspect-snapshots.ts';
import { isCommittedFileName } from '../store/file-names.ts';
import type { FileSnapshotReader } from '../store/snapshot-reader.ts';
import { streamContent } from '../stream-content.ts';
import {
  writeInitialState,
  type RestoreTarget,
  type SourceState,
  type RestoredBackup,
} from './write-initial-state.ts';
import { type OfflineProgress, progressReporter } from './offline-progress.ts';
import { openSnapshotFile } from './open-snapshot-file.ts';

/** Options for `restoreBackup`. */
export interface RestoreBackupOptions extends RestoreTarget {
  /** A snapshot file, or a snapshot directory from which the newest snapshot is used. */
  readonly backup: string;
  /** Called for each chunk that is verified or written. It must not throw. */
  readonly onProgress?: (progress: OfflineProgress) => void;
}

const optionNames: OptionNames<RestoreBackupOptions> = {
  backup: true,
  to: true,
  group: true,
  slot: true,
  onProgress: true,
};

/**
 * Verifies a backup and writes it to the snapshot directory of a new replica with an empty log.
 * Replicas restored from the same backup can then create a group, whose log starts after
 * `slot`. The new group keeps the client sessions, the protocol and application versions, and
 * the state machine's clock (replicated time). Ballots start over.
 *
 * Rejects without writing anything if the backup is corrupt (RSL_SNAPSHOT_CORRUPT) or has a newer
 * format (RSL_INCOMPATIBLE), or if it is missing, holds snapshots of several groups, or the
 * directory `to` has other content (RSL_INVALID_OPTION). Also rejects on disk errors. A restore can
 * be repeated, whether it succeeded or was interrupted.
 */
export async function restoreBackup(options: RestoreBackupOptions): Promise<RestoredBackup> {
  checkOptionNames(options, optionNames);
  return restoreAndRewrite(options, /* changes */ {});
}

/** Like `restoreBackup`, but passes the state machine's data through `changes.body`, if given. */
export async function restoreAndRewrite(
  options: RestoreBackupOptions,
  changes: Pick<SourceState, 'body'>,
): Promise<RestoredBackup> {
  jsRuntime.checkCanSyncFiles();
  const { reader } = await openSnapshotFile(await findBackupFile(options.backup));
  try {
    await verifyBackup(reader, options);
    const { membership, slot } = reader.meta;
    const image = () =>
      streamContent(reader, progressReporter(options, 'writing', reader.meta.bytes));
    const isInitial = membership.number === emptyMembership.number;
    const state = { from: membership.group, slot, isInitial, image, ...changes };
    return await writeInitialState(options, state);
  } finally {
    await reader.close();
  }
}

/** Returns `backup` if it is a file, and otherwise the newest snapshot in that directory. */
async function findBackupFile(backup: string): Promise<string> {
  checkPath('backup', backup);
  const stats = await fs.stat(backup).catch((cause: NodeJS.ErrnoException) => {
    const problem = cause.code === 'ENOENT' ? 'does not exist' : `is unreadable: ${cause.message}`;
    throw new InvalidOptionError('backup', `${backup} ${problem}`, { cause });
  });
  return stats.isFile() ? backup : withStorageErrors(backup, () => findNewestFile(backup));
}

/** Throws if the choice of a snapshot could lose data without the operator knowing it. */
async function findNewestFile(directory: string): Promise<string> {
  const { damage, snapshots } = await inspectSnapshots(directory);
  const newest = snapshots.find(({ meta }) => meta !== undefined && !isEmptyState(meta))?.file;
  if (newest === undefined)
    throw new InvalidOptionError('backup', `${directory} contains no complete snapshot`);
  // The names of snapshot files sort by slot.
  const newer = damage.find(({ file }) => file > newest && isCommittedFileName(basename(file)));
  if (newer !== undefined) {
    const advice = `to restore an older state instead, pass ${newest} as the backup`;
    throw new SnapshotCorruptError(newer.file, newer.offset, `${newer.problem}; ${advice}`);
  }
  // An initial state belongs to no group. Its `membership.group` is the group that it came from.
  const groups = new Set(
    snapshots.flatMap(({ meta }) =>
      meta === undefined || meta.membership.number === emptyMembership.number
        ? []
        : [meta.membership.group],
    ),
  );
  if (groups.size <= 1) return newest;
  const problem = `${directory} has snapshots of several groups (${[...groups].join(', ')})`;
  throw new InvalidOptionError('backup', `${problem}; pass the path of one snapshot file`);
}

async function verifyBackup(
  reader: FileSnapshotReader,
  options: Pick<RestoreBackupOptions, 'backup' | 'onProgress'>,
): Promise<void> {
  checkLayoutIsKnown(reader.meta);
  if (isEmptyState(reader.meta))
    throw new InvalidOptionError('backup', `${options.backup} is of slot 0, and holds no data`);
  await reader.verify(progressReporter(options, 'verifying', reader.meta.bytes));
}
