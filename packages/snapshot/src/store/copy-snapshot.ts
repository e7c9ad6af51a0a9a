/** Copies a snapshot into a backup directory. */
import { RslError, silentLogger } from '@rsl/core';
import { checkOptionNames, type OptionNames } from '@rsl/core/internal';
import { emptyMembership, frameError, type SnapshotMeta } from '@rsl/core/protocol';
import { FileSnapshotStore } from './file-snapshot-store.ts';
import { nodeFileSystem } from './file-system.ts';
import { resolveStoreOptions } from './store-options.ts';

/** Options for `copySnapshot`. */
export interface CopySnapshotOptions {
  /** The destination, created if needed. It must not be in use by a running replica. */
  readonly directory: string;
  /** The group name that the replica was started with. */
  readonly group: string;
  /** The metadata of the snapshot to copy. */
  readonly meta: SnapshotMeta;
  /** Returns one or more bytes of the snapshot, starting at `offset`. See `Snapshots.open`. */
  readonly read: (offset: number) => Promise<Uint8Array>;
  /** Called with the number of bytes copied so far, out of `meta.bytes`. */
  readonly onBytes?: (bytes: number) => void;
}

const optionNames: OptionNames<CopySnapshotOptions> = {
  directory: true,
  group: true,
  meta: true,
  read: true,
  onBytes: true,
};

/**
 * Copies a snapshot, one `read` at a time, and resolves with the new file's path once the file is
 * durable and matches `meta.digest`. If an earlier copy was interrupted, this call resumes it.
 *
 * Rejects with RSL_SNAPSHOT_CORRUPT if the bytes do not match `meta`, RSL_STORAGE_LOCKED if a
 * replica is using the directory, RSL_WRONG_STORE if the directory has another group's snapshots,
 * and RSL_STORAGE_FULL or RSL_STORAGE_FAILED on disk errors.
 */
export async function copySnapshot(options: CopySnapshotOptions): Promise<string> {
  checkOptionNames(options, optionNames);
  const { directory, group, meta } = options;
  const storeOptions = resolveStoreOptions(directory, {});
  const context = { group, logger: silentLogger };
  const store = await FileSnapshotStore.open(directory, storeOptions, context, nodeFileSystem);
  try {
    const snapshots = await store.list();
    for (const other of snapshots) checkSameGroup(directory, other, meta);
    if (!snapshots.some(({ digest }) => digest === meta.digest)) await copyContent(store, options);
    return store.locationOf(meta);
  } finally {
    await store.close();
  }
}

// Throws if the snapshots come from different groups. Compares group IDs, because a new group may
// reuse an old group's name. If both shared a directory, the old group's snapshot could have the
// highest slot, and would then be restored by mistake.
function checkSameGroup(directory: string, existing: SnapshotMeta, incoming: SnapshotMeta): void {
  const [a, b] = [existing.membership, incoming.membership];
  // A snapshot written by `restoreBackup` has an empty membership, and so no group ID to compare.
  const isEitherEmpty = a.number <= emptyMembership.number || b.number <= emptyMembership.number;
  if (isEitherEmpty || a.group === b.group) return;
  const problem = `${directory} has snapshots of group ${a.group}, not ${b.group}`;
  throw new RslError('RSL_WRONG_STORE', `${problem}; give each group its own directory`);
}

async function copyContent(store: FileSnapshotStore, options: CopySnapshotOptions): Promise<void> {
  const { meta, onBytes, read } = options;
  const writer = await store.copy(meta);
  try {
    while (writer.bytes < meta.bytes) {
      const chunk = await read(writer.bytes);
      if (chunk.length === 0 || writer.bytes + chunk.length > meta.bytes) {
        const range = `${chunk.length} bytes at offset ${writer.bytes} of ${meta.bytes}`;
        throw frameError(`invalid read result: ${range}`);
      }
      await writer.write(chunk);
      onBytes?.(writer.bytes);
    }
    await writer.commit();
  } catch (error) {
    await writer.suspend();
    throw error;
  }
}
