import type { Port, SnapshotStore } from '@rsl/core/protocol';
import { FileSnapshotStore } from './file-snapshot-store.ts';
import { nodeFileSystem } from './file-system.ts';
import { resolveStoreOptions, type FileSnapshotsOptions } from './store-options.ts';

/**
 * Snapshots in files in `directory`, which is made if it is not there, and locked while the store
 * is open: not the one of the log. Throws RSL_INVALID_OPTION.
 */
export function fileSnapshots(
  directory: string,
  options: FileSnapshotsOptions = {},
): Port<SnapshotStore> {
  const complete = resolveStoreOptions(directory, options);
  return {
    open: (context) => FileSnapshotStore.open(directory, complete, context, nodeFileSystem),
  };
}
