/** Finds, verifies and reads a backup. */
import fs from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { InvalidOptionError, type Slot, SnapshotCorruptError } from '@rsl/core';
import { ImageReader } from '@rsl/core/internal';
import { checkOptionNames, checkPath, emptyMembership } from '@rsl/core/protocol';
import { isArchiveSnapshots } from '../archive/archive-index.ts';
import { isEmptyState } from '../empty-state.ts';
import { withStorageErrors } from '../errors.ts';
import { checkLayoutIsKnown } from '../image-layout.ts';
import { inspectSnapshots } from '../inspect/inspect-snapshots.ts';
import { isCommittedFileName } from '../store/file-names.ts';
import type { FileSnapshotReader } from '../store/snapshot-reader.ts';
import { streamContent } from '../stream-content.ts';
import { type OfflineProgress, progressReporter } from './offline-progress.ts';
import { openSnapshotFile } from '../store/open-snapshot-file.ts';

/** Options for `readBackup`. */
export interface ReadBackupOptions {
  /** A snapshot file, or a snapshot directory from which the newest snapshot is used. */
  readonly backup: string;
  /** Called for each chunk that is verified or read. It must not throw. */
  readonly onProgress?: (progress: OfflineProgress) => void;
}

/** A verified backup, which is valid until the function that receives it has finished. */
export interface BackupContent {
  /** The name of the group that saved it. */
  readonly group: string;
  /** The last slot that the state reflects. */
  readonly slot: Slot;
  /** The replicated time of that slot, in Unix milliseconds. */
  readonly timeMs: number;
  /** The application version with which the state was saved. */
  readonly version: number;
  /** The group's limit on its replicated memory. */
  readonly memoryBytesMax: number;
  /** True if the group ran a release, as it does with a machine from `defineMachine`. */
  readonly hasRelease: boolean;
  /** Streams the bytes that the state machine saved. Each call starts from the first byte. */
  readState(): AsyncIterable<Uint8Array>;
}

/**
 * Verifies a backup, and resolves with the result of `use`. Writes nothing. Rejects like
 * `restoreBackup` if the backup is missing, corrupt or ambiguous.
 */
export async function readBackup<T>(
  options: ReadBackupOptions,
  use: (content: BackupContent) => Promise<T>,
): Promise<T> {
  checkOptionNames(options, { backup: true, onProgress: true });
  const { group, reader } = await openVerifiedFile(options);
  const onProgress = progressReporter(options, 'loading', reader.meta.bytes);
  async function* readState(): AsyncGenerator<Uint8Array> {
    const image = new ImageReader(streamContent(reader, onProgress));
    await image.readHeader();
    yield* image.readBody();
  }
  try {
    const { settings, slot, timeMs } = await new ImageReader(streamContent(reader)).readHeader();
    const { applicationVersion: version, memoryBytesMax, release } = settings;
    // Slot 0 stands for a restore, which may have converted the state for another machine.
    const hasRelease = (release?.slot ?? 0) > 0;
    return await use({ group, slot, timeMs, version, memoryBytesMax, hasRelease, readState });
  } finally {
    await reader.close();
  }
}

export async function openVerifiedBackup(options: ReadBackupOptions): Promise<FileSnapshotReader> {
  return (await openVerifiedFile(options)).reader;
}

async function openVerifiedFile(options: ReadBackupOptions): ReturnType<typeof openSnapshotFile> {
  const { group, reader } = await openSnapshotFile(await findBackupFile(options.backup));
  try {
    checkLayoutIsKnown(reader.meta);
    if (isEmptyState(reader.meta))
      throw new InvalidOptionError('backup', `${options.backup} is of slot 0, and holds no data`);
    await reader.verify(progressReporter(options, 'verifying', reader.meta.bytes));
    return { group, reader };
  } catch (error) {
    await reader.close();
    throw error;
  }
}

/** Returns `backup` if it is a file, and otherwise the newest snapshot in that directory. */
async function findBackupFile(backup: string): Promise<string> {
  checkPath('backup', backup);
  const stats = await fs.stat(backup).catch((cause: NodeJS.ErrnoException) => {
    const problem = cause.code === 'ENOENT' ? 'does not exist' : `is unreadable: ${cause.message}`;
    throw new InvalidOptionError('backup', `${backup} ${problem}`, { cause });
  });
  return stats.isFile() ? backup : withStorageErrors(backup, () => findNewestFile(backup));
}

/** Throws if the choice of a snapshot could lose data without the operator knowing it. */
async function findNewestFile(directory: string): Promise<string> {
  checkNoArchive(directory);
  const { damage, snapshots } = await inspectSnapshots(directory);
  const newest = snapshots.find(({ meta }) => meta !== undefined && !isEmptyState(meta))?.file;
  if (newest === undefined)
    throw new InvalidOptionError('backup', `${directory} contains no complete snapshot`);
  // The names of snapshot files sort by slot.
  const newer = damage.find(({ file }) => file > newest && isCommittedFileName(basename(file)));
  if (newer !== undefined) {
    const advice = `to use an older state instead, pass ${newest} as the backup`;
    throw new SnapshotCorruptError(newer.file, newer.offset, `${newer.problem}; ${advice}`);
  }
  // An initial state belongs to no group. Its `membership.group` is the group that it came from.
  const groups = new Set(
    snapshots.flatMap(({ meta }) =>
      meta === undefined || meta.membership.number === emptyMembership.number
        ? []
        : [meta.membership.group],
    ),
  );
  if (groups.size <= 1) return newest;
  const problem = `${directory} has snapshots of several groups (${[...groups].join(', ')})`;
  throw new InvalidOptionError('backup', `${problem}; pass the path of one snapshot file`);
}

/** The newest snapshot of an archive may be a day older than its slots. */
function checkNoArchive(directory: string): void {
  const snapshots = [resolve(directory), resolve(directory, 'snapshots')].find(isArchiveSnapshots);
  if (snapshots === undefined) return;
  const archive = resolve(snapshots, '..');
  throw new InvalidOptionError(
    'backup',
    `${directory} belongs to an archive, whose snapshots lack its later slots. Make a backup ` +
      `first, with \`rsl replay --archive ${archive} --releases ${resolve(archive, 'releases')} ` +
      '--to BACKUP`. To lose those slots, pass the path of one snapshot file',
  );
}
