/**
 * Read-only inspection of a snapshot directory.
 *
 * ```ts
 * import { inspectSnapshots } from '@rsl/snapshot/inspect';
 *
 * const { damage, snapshots } = await inspectSnapshots('data/1/snapshots', { verify: true });
 * ```
 *
 * @module @rsl/snapshot/inspect
 */
export { checkSnapshotFormats } from './check-format.ts';
export { inspectSnapshots } from './inspect-snapshots.ts';
export type {
  InspectedDownload,
  InspectedSnapshot,
  InspectSnapshotsOptions,
  SnapshotsReport,
} from './report.ts';
