/** Opens the snapshots of an archive, and checks that each is the one that its name promises. */
import { isRslError, type Slot } from '@rsl/core';
import { ImageReader } from '@rsl/core/internal';
import { emptyMembership, sameInitialState } from '@rsl/core/protocol';
import { checkLayoutIsKnown } from '../image-layout.ts';
import { openSnapshotFile } from '../store/open-snapshot-file.ts';
import { committedPath } from '../store/file-names.ts';
import type { FileSnapshotReader } from '../store/snapshot-reader.ts';
import { streamContent } from '../stream-content.ts';
import { damageError, foreignFileError, isVanished } from './archive-errors.ts';
import type { ArchiveIndex } from './archive-index.ts';

/** The library's part of a snapshot, such as the clock and the settings. */
export type ImageHeader = Awaited<ReturnType<ImageReader['readHeader']>>;

export async function openArchivedSnapshot(
  index: ArchiveIndex,
  slot: Slot,
): Promise<FileSnapshotReader> {
  const file = committedPath(index.snapshotsDirectory, slot);
  const { reader } = await openSnapshotFile(file).catch((error: unknown) => {
    if (isVanished(error)) throw damageError(file, 'is missing');
    throw isRslError(error, 'RSL_INVALID_OPTION')
      ? damageError(file, 'is truncated or corrupt')
      : error;
  });
  try {
    const { meta } = reader;
    checkLayoutIsKnown(meta);
    const { group } = index.requireIdentity();
    // The snapshot that a restore wrote has no membership. The group's memberships name its digest.
    const isInitial = meta.membership.number === emptyMembership.number;
    const membership = isInitial ? index.lastHeader?.membership : undefined;
    const isOwn = isInitial
      ? membership === undefined || sameInitialState(membership.initialState, meta)
      : meta.membership.group === group;
    if (!isOwn) throw foreignFileError(file, meta.membership.group, group);
    if (meta.slot !== slot) throw damageError(file, `has the snapshot of slot ${meta.slot}`);
    return reader;
  } catch (error) {
    await reader.close();
    throw error;
  }
}

/** Calls `use`, and then closes the snapshot. */
export async function withSnapshot<T>(
  opening: Promise<FileSnapshotReader>,
  use: (reader: FileSnapshotReader) => Promise<T>,
): Promise<T> {
  const reader = await opening;
  try {
    return await use(reader);
  } finally {
    await reader.close();
  }
}

export const readImageHeader = (reader: FileSnapshotReader): Promise<ImageHeader> =>
  new ImageReader(streamContent(reader)).readHeader();

export const imageHeaderAt = (index: ArchiveIndex, slot: Slot): Promise<ImageHeader> =>
  withSnapshot(openArchivedSnapshot(index, slot), readImageHeader);

export const verifyArchivedSnapshot = (index: ArchiveIndex, slot: Slot): Promise<void> =>
  withSnapshot(openArchivedSnapshot(index, slot), (reader) => reader.verify());
