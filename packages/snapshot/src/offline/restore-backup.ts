/** Restores a backup as the state from which a new group starts. */
import { checkOptionNames, emptyMembership, jsRuntime, type OptionNames } from '@rsl/core/protocol';
import { streamContent } from '../stream-content.ts';
import {
  writeInitialState,
  type RestoreTarget,
  type SourceState,
  type RestoredBackup,
} from './write-initial-state.ts';
import { type OfflineProgress, progressReporter } from './offline-progress.ts';
import { openVerifiedBackup } from './read-backup.ts';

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
  const reader = await openVerifiedBackup(options);
  try {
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
