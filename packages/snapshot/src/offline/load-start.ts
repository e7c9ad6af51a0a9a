/** Chooses the snapshot from which a replay starts, and loads it. */
import fs from 'node:fs/promises';
import { resolve } from 'node:path';
import { InvalidOptionError, isRslError, type Logger, RslError, type Slot } from '@rsl/core';
import type { OfflineState } from '@rsl/core/internal';
import {
  checkPath,
  type DecidedLog,
  emptyMembership,
  sameInitialState,
  type SnapshotMeta,
} from '@rsl/core/protocol';
import { Archive, indexOf } from '../archive/archive.ts';
import { expiredError, isDamage } from '../archive/archive-errors.ts';
import {
  openArchivedSnapshot,
  readImageHeader,
  withSnapshot,
} from '../archive/archived-snapshots.ts';
import { isEmptyState } from '../empty-state.ts';
import { checkLayoutIsKnown } from '../image-layout.ts';
import { inspectSnapshots } from '../inspect/inspect-snapshots.ts';
import { committedPath } from '../store/file-names.ts';
import type { FileSnapshotReader } from '../store/snapshot-reader.ts';
import { streamContent } from '../stream-content.ts';
import { type OfflineProgress, progressReporter } from './offline-progress.ts';
import { openSnapshotFile } from '../store/open-snapshot-file.ts';

/** See the options of the same names in `ReplayOptions`. */
interface LoadOptions {
  readonly log: DecidedLog;
  readonly logger?: Logger;
  readonly onProgress?: (progress: OfflineProgress) => void;
}

export interface SnapshotFile {
  readonly file: string;
  readonly slot: Slot;
  readonly open: () => Promise<FileSnapshotReader>;
}

/** Lists the snapshots, newest first. Throws if one is too new, or not of the log's group. */
export async function listSnapshots(
  snapshots: string | undefined,
  log: DecidedLog,
): Promise<readonly SnapshotFile[]> {
  if (snapshots !== undefined) checkPath('snapshots', snapshots);
  if (log instanceof Archive) {
    const own = log.snapshotsDirectory;
    if (resolve(snapshots ?? own) === resolve(own)) {
      const open = (slot: Slot) => () => openArchivedSnapshot(indexOf(log), slot);
      const slots = log.snapshots.toReversed();
      return slots.map((slot) => ({ file: committedPath(own, slot), slot, open: open(slot) }));
    }
  }
  if (snapshots === undefined) return [];
  const files = (await readSnapshotsAt(snapshots)).flatMap(({ file, group, meta }) =>
    meta === undefined || isEmptyState(meta) ? [] : [{ file, group, meta }],
  );
  return files.map(({ file, group, meta }) => {
    checkLayoutIsKnown(meta);
    if (group === log.name && belongsToGroup(log, meta))
      return { file, slot: meta.slot, open: async () => (await openSnapshotFile(file)).reader };
    const problem = `${file} belongs to a different group than the log in ${log.location}`;
    throw new RslError('RSL_WRONG_STORE', `${problem}; both must come from the same replica`);
  });
}

async function readSnapshotsAt(path: string) {
  const stats = await fs.stat(path).catch(() => undefined); // `inspectSnapshots` reports the error.
  if (stats?.isFile() !== true) return (await inspectSnapshots(path)).snapshots;
  const { group, reader } = await openSnapshotFile(path);
  await reader.close();
  return [{ file: path, group, meta: reader.meta }];
}

/**
 * Returns true if the snapshot belongs to the log's group. A snapshot that was restored from a
 * backup has no membership, so it is compared with the initial state that the log records.
 */
const belongsToGroup = ({ group, membership }: DecidedLog, meta: SnapshotMeta): boolean =>
  meta.membership.number === emptyMembership.number
    ? sameInitialState(membership?.initialState, meta)
    : meta.membership.group === group;

/**
 * Loads the newest intact one of `files` up to slot `through`. Resolves with undefined if there is
 * none. An archive's damaged snapshot is passed over only if the archive's slots can rebuild it.
 */
export async function loadStart(
  { state }: OfflineState,
  files: readonly SnapshotFile[],
  through: Slot,
  options: LoadOptions,
): Promise<SnapshotMeta | undefined> {
  const { log, logger } = options;
  const archive = log instanceof Archive ? log : undefined;
  const candidates = files.filter(({ slot }) => slot <= through);
  if (archive !== undefined && candidates.length === 0 && through < archive.firstSlot - 1)
    throw expiredError(`slot ${through}`, archive.location, archive.firstSlot);
  for (const [i, { file, open, slot }] of candidates.entries()) {
    let reader: FileSnapshotReader | undefined;
    try {
      reader = await open();
      const { bytes } = reader.meta;
      await reader.verify(progressReporter(options, 'verifying', bytes));
      await state.load(slot, streamContent(reader, progressReporter(options, 'loading', bytes)));
      return reader.meta;
    } catch (error) {
      const canPassOver = archive
        ? isDamage(error) && archive.hasSlots((candidates[i + 1]?.slot ?? 0) + 1, slot)
        : isRslError(error, 'RSL_SNAPSHOT_CORRUPT');
      if (!canPassOver) throw error;
      logger?.warn({ err: error, file }, 'snapshot is corrupt; trying another one');
    } finally {
      await reader?.close();
    }
  }
  return undefined;
}

/**
 * Resolves with the earliest slot from which `log` leads up to `through` with no migration, as far
 * as the snapshots show, for a machine whose data has `version`.
 */
export async function findStartOfVersion(
  log: DecidedLog,
  files: readonly SnapshotFile[],
  { through, version }: { readonly through: Slot; readonly version: number },
): Promise<Slot> {
  const hasSlotsAfter = (slot: Slot, last: Slot): boolean =>
    log instanceof Archive ? log.hasSlots(slot + 1, last) : slot + 1 >= log.firstSlot;
  let start: Slot | undefined;
  let hasMigrated = false;
  for (const { open, slot } of files.filter((file) => file.slot <= through)) {
    if (start !== undefined && !hasSlotsAfter(slot, start)) return start;
    const { settings } = await withSnapshot(open(), readImageHeader);
    if (settings.applicationVersion !== version) {
      if (start !== undefined) return start;
      throw migrationError(slot, settings.applicationVersion, version);
    }
    [start, hasMigrated] = [slot, settings.release?.migration !== undefined];
  }
  return start !== undefined && (hasMigrated || !hasSlotsAfter(0, start)) ? start : 0;
}

export function migrationError(slot: Slot, dataVersion: number, codeVersion: number): RslError {
  return new InvalidOptionError(
    'machine',
    `at slot ${slot} the data has version ${dataVersion}, but the given code has version ` +
      `${codeVersion}, and a replay cannot force that code across a migration. Give code with ` +
      'the migrations of that time, or replay only slots between two migrations, from a snapshot ' +
      'that follows the first',
  );
}
