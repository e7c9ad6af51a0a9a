/**
 * Offline tools for the snapshots and log of a stopped replica. They replay the log, check an
 * upgrade, read or restore a backup, and create or rewrite the snapshot that starts a new group.
 *
 * ```ts
 * import { openDecidedLog } from '@rsl/log-file/inspect';
 * import { replay } from '@rsl/snapshot/offline';
 *
 * const log = await openDecidedLog('data/1/log');
 * const snapshots = 'data/1/snapshots';
 * const { slot } = await replay({ log, snapshots, stateMachine, through: 4_711 });
 * ```
 *
 * @module @rsl/snapshot/offline
 */
export {
  type ContentChange,
  createSnapshot,
  type CreateSnapshotOptions,
  type EditedState,
  type NewContent,
  rewriteSnapshot,
  type RewriteSnapshotOptions,
  type StateBytes,
} from './create-snapshot.ts';
export { findExistingFile } from '../store/find-existing-file.ts';
export type { OfflineProgress } from './offline-progress.ts';
export { type BackupContent, readBackup, type ReadBackupOptions } from './read-backup.ts';
export { replay, type ReplayResult, type ReplayOptions } from './replay.ts';
export { openReplay, type OpenReplayOptions, Replayer } from './replayer.ts';
export type { RestoreTarget, RestoredBackup } from './write-initial-state.ts';
export { type RestoreBackupOptions, restoreBackup } from './restore-backup.ts';
