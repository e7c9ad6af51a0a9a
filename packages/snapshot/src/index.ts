/**
 * Snapshots of replicated state: saved, kept in files, verified, given to other replicas and
 * fetched from them.
 *
 * @module @rsl/snapshot
 */
export { type CopySnapshotOptions, copySnapshot } from './store/copy-snapshot.ts';
export { fileSnapshots } from './store/file-snapshots.ts';
export { defaultSaveOptions, type SaveOptions } from './service/save-options.ts';
export type { SnapshotProgress } from './service/progress.ts';
export type { SavedSnapshot } from './service/snapshot-saver.ts';
export {
  defaultProtocolOptions,
  type SnapshotProtocolOptions,
} from './protocol/protocol-options.ts';
export type { FileSnapshotsOptions } from './store/store-options.ts';
export { type FrozenMap, SnapshotMap } from './snapshot-map.ts';
export {
  remoteSnapshots,
  type Snapshots,
  type SnapshotsOptions,
  snapshots,
} from './snapshots.ts';
