/** Copies a snapshot into a backup directory. */
import { isRslError, RslError, silentLogger } from '@rsl/core';
import {
  checkOptionNames,
  emptyMembership,
  frameError,
  type OptionNames,
  type SnapshotMeta,
} from '@rsl/core/protocol';
import { checkFilesAccess } from '@rsl/storage/data-files';
import { isCommittedFileName } from './file-names.ts';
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
  /** Stops the copy, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

const optionNames: OptionNames<CopySnapshotOptions> = {
  directory: true,
  group: true,
  meta: true,
  read: true,
  onBytes: true,
  signal: true,
};

/**
 * Copies a snapshot, one `read` at a time, and resolves once the file is durable and matches its
 * digest. To back up a node in this process, call `RslNode.backup` instead.
 *
 * If the directory has an intact snapshot of the same slot, that snapshot is the result. The other
 * files are left alone. A copy that a crash or a broken connection has interrupted is resumed.
 *
 * Rejects with RSL_SNAPSHOT_CORRUPT if the bytes do not match `meta`, RSL_STORAGE_LOCKED if a
 * replica or another copy is using the directory, RSL_WRONG_STORE if the directory has another
 * group's snapshots, and RSL_STORAGE_FULL or RSL_STORAGE_FAILED on disk errors.
 */
export async function copySnapshot(
  options: CopySnapshotOptions,
): Promise<{ readonly meta: SnapshotMeta; readonly location: string }> {
  checkOptionNames(options, optionNames);
  const { directory, group, meta, signal } = options;
  const storeOptions = resolveStoreOptions(directory, {});
  const context = { group, logger: silentLogger, isBackup: true };
  checkFilesAccess(directory, (name) => isCommittedFileName(name) || /^lock\.\d+$/.test(name));
  const store = await FileSnapshotStore.open(directory, storeOptions, context, nodeFileSystem);
  try {
    const snapshots = await store.list();
    for (const other of snapshots) checkSameGroup(directory, other, meta);
    const location = store.locationOf(meta);
    const existing = snapshots.find(({ slot }) => slot === meta.slot);
    if (existing !== undefined && (await isIntact(store, existing, signal)))
      return { meta: existing, location };
    await copyContent(store, options);
    return { meta, location };
  } finally {
    await store.close();
  }
}

async function isIntact(
  store: FileSnapshotStore,
  meta: SnapshotMeta,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const reader = await store.open(meta);
  try {
    await reader.verify(() => signal?.throwIfAborted());
    return true;
  } catch (error) {
    if (isRslError(error, 'RSL_SNAPSHOT_CORRUPT')) return false;
    throw error;
  } finally {
    await reader.close();
  }
}

// Throws if the snapshots come from different groups. Compares group IDs, because a new group may
// reuse an old group's name. If both shared a directory, the old group's snapshot could have the
// highest slot, and would then be restored by mistake.
function checkSameGroup(directory: string, existing: SnapshotMeta, incoming: SnapshotMeta): void {
  const [a, b] = [existing.membership, incoming.membership];
  // A snapshot written by `restoreBackup` has an empty membership, and so no group ID to compare.
  const isEitherEmpty = a.number <= emptyMembership.number || b.number <= emptyMembership.number;
  const hidesIncoming = existing.slot >= incoming.slot && existing.digest !== incoming.digest;
  if (isEitherEmpty ? !hidesIncoming : a.group === b.group) return;
  const problem = isEitherEmpty
    ? `${directory} has another group's snapshot of slot ${existing.slot}`
    : `${directory} has snapshots of group ${a.group}, not ${b.group}`;
  throw new RslError('RSL_WRONG_STORE', `${problem}; give each group its own directory`);
}

async function copyContent(store: FileSnapshotStore, options: CopySnapshotOptions): Promise<void> {
  const { meta, onBytes, read, signal } = options;
  const writer = await store.copy(meta);
  try {
    while (writer.bytes < meta.bytes) {
      signal?.throwIfAborted();
      const chunk = await read(writer.bytes);
      if (chunk.length === 0 || writer.bytes + chunk.length > meta.bytes) {
        const range = `${chunk.length} bytes at offset ${writer.bytes} of ${meta.bytes}`;
        throw frameError(`invalid read result: ${range}`);
      }
      await writer.write(chunk);
      onBytes?.(writer.bytes);
    }
    signal?.throwIfAborted();
    await writer.commit();
  } catch (error) {
    // Keep the partial file only after an error of the caller's own `read`, such as a lost
    // connection. After any other error, nothing suggests that the same copy will be repeated.
    const isLost = isRslError(error, 'RSL_UNREACHABLE') || isRslError(error, 'RSL_OUTCOME_UNKNOWN');
    const isResumable = (isLost || !isRslError(error)) && signal?.aborted !== true;
    await (isResumable ? writer.suspend() : writer.abort()).catch(() => {});
    throw error;
  }
}
