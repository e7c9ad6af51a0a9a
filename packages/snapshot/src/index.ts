/**
 * Snapshots of replicated state: saving, file storage, verification, and transfer between replicas.
 *
 * @module @rsl/snapshot
 */
export { type CopySnapshotOptions, copySnapshot } from './store/copy-snapshot.ts';
export { fileSnapshots } from './store/file-snapshot-store.ts';
export { defaultSnapshotsOptions } from './options.ts';
export type { SnapshotsOptions } from './service/save-options.ts';
export type { SnapshotMessage, SnapshotOperation, SnapshotProgress } from './service/progress.ts';
export type { SavedSnapshot } from './service/snapshot-saver.ts';
export type { FileSnapshotsOptions } from './store/store-options.ts';
export { type Snapshots, snapshots } from './snapshots.ts';
