/**
 * Snapshots of replicated state: saving, file storage, verification, and transfer between replicas.
 *
 * @module @rsl/snapshot
 */
export { type CopySnapshotOptions, copySnapshot } from './store/copy-snapshot.ts';
export { fileSnapshots } from './store/file-snapshot-store.ts';
export { defaultSaveOptions, type SaveOptions } from './service/save-options.ts';
export type { SnapshotMessage, SnapshotOperation, SnapshotProgress } from './service/progress.ts';
export type { SavedSnapshot } from './service/snapshot-saver.ts';
export {
  defaultProtocolOptions,
  type SnapshotProtocolOptions,
} from './protocol/protocol-options.ts';
export type { FileSnapshotsOptions } from './store/store-options.ts';
export {
  type Snapshots,
  type SnapshotsOptions,
  snapshots,
} from './snapshots.ts';
