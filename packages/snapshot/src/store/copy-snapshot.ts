import { FrameError, silentLogger, StorageError } from '@rsl/core';
import { emptyMembership, type SnapshotMeta } from '@rsl/core/protocol';
import { FileSnapshotStore } from './file-snapshot-store.ts';
import { nodeFileSystem } from './file-system.ts';
import { resolveStoreOptions } from './store-options.ts';

/** What is copied, from where and to where. */
export interface CopySnapshotOptions {
  /** Where it goes: a directory of snapshots, made if it is not there; no running replica's. */
  readonly directory: string;
  /** The group's name, as the replica has it. */
  readonly group: string;
  readonly meta: SnapshotMeta;
  /** At least one byte of its content from `offset` on: from `Snapshots.open`, for example. */
  readonly read: (offset: number) => Promise<Uint8Array>;
  /** So many bytes are there by now, of `meta.bytes`. */
  readonly onBytes?: (bytes: number) => void;
}

/**
 * Copies a snapshot out of a running replica, from wherever its bytes can be read, and resolves
 * with the path of the file once it is durable and its digest is the one of `meta`. What an earlier
 * try has left is gone on with. Memory holds one piece at a time.
 *
 * RSL_SNAPSHOT_CORRUPT: what was read is not that snapshot. RSL_STORAGE_LOCKED: a replica uses the
 * directory. RSL_WRONG_STORE: another group's snapshots are in it. RSL_STORAGE_FULL,
 * RSL_STORAGE_FAILED: the medium.
 */
export async function copySnapshot(copy: CopySnapshotOptions): Promise<string> {
  const { directory, group, meta } = copy;
  const options = resolveStoreOptions(directory, {});
  const context = { group, logger: silentLogger };
  const store = await FileSnapshotStore.open(directory, options, context, nodeFileSystem);
  try {
    const there = await store.list();
    for (const other of there) mustGoTogether(directory, other, meta);
    if (!there.some(({ digest }) => digest === meta.digest)) await fill(store, copy);
    return store.locationOf(meta);
  } finally {
    await store.close();
  }
}

/**
 * A group that was formed anew, after a disaster for example, may have the name of the old one, and
 * fewer slots: whoever restores the newest of both would restore the old one.
 */
function mustGoTogether(
  directory: string,
  there: SnapshotMeta,
  { membership }: SnapshotMeta,
): void {
  const [before, now] = [there.membership, membership];
  // What a group was formed on is of no group itself.
  const isNamed = Math.min(before.number, now.number) > emptyMembership.number;
  if (!isNamed || before.group === now.group) return;
  const what = `${directory} has snapshots of group ${before.group}, and this is of ${now.group}`;
  throw new StorageError('RSL_WRONG_STORE', `${what}; give each group its own directory`);
}

async function fill(store: FileSnapshotStore, copy: CopySnapshotOptions): Promise<void> {
  const { meta, onBytes, read } = copy;
  const writer = await store.copy(meta);
  try {
    while (writer.bytes < meta.bytes) {
      const piece = await read(writer.bytes);
      if (piece.length === 0 || writer.bytes + piece.length > meta.bytes) {
        throw new FrameError(`${piece.length} bytes at ${writer.bytes} of ${meta.bytes} are wrong`);
      }
      await writer.write(piece);
      onBytes?.(writer.bytes);
    }
    await writer.commit();
  } catch (error) {
    await writer.suspend();
    throw error;
  }
}
