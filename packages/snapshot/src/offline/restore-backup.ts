import { stat } from 'node:fs/promises';
import { InvalidOptionError } from '@rsl/core';
import type { SnapshotReader } from '@rsl/core/protocol';
import { imageLayout } from '../image-layout.ts';
import { inspectSnapshots } from '../inspect/inspect-snapshots.ts';
import { streamContent } from '../stream-content.ts';
import {
  writeInitialState,
  type RestoreTarget,
  type RestoredBackup,
} from './write-initial-state.ts';
import { openSnapshotFile } from './open-snapshot-file.ts';

/** From where, and for whom. */
export interface RestoreBackupOptions extends RestoreTarget {
  /** A snapshot's file, or a directory with snapshots: the newest one. */
  readonly backup: string;
}

/**
 * Puts a backup where a new replica, with an empty log, begins with it: the group that it forms
 * with others that were given the same has its first slot behind the backup's. Sessions and group
 * time come with it; ballots begin anew. Nothing is written unless all of the backup is verified.
 *
 * RSL_INVALID_OPTION if there is none, or something else is in the directory;
 * RSL_SNAPSHOT_CORRUPT: it is damaged; and the errors of writing a snapshot.
 */
export async function restoreBackup(given: RestoreBackupOptions): Promise<RestoredBackup> {
  const { reader } = await openSnapshotFile(await newestIn(given.backup));
  try {
    await check(reader);
    const { membership, slot } = reader.meta;
    return await writeInitialState(given, {
      from: membership.group,
      slot,
      image: () => streamContent(reader),
    });
  } finally {
    await reader.close();
  }
}

async function newestIn(backup: string): Promise<string> {
  const found = await stat(backup).catch(() => undefined);
  if (found === undefined) throw new InvalidOptionError('backup', `there is no ${backup}`);
  if (found.isFile()) return backup;
  const { snapshots } = await inspectSnapshots(backup);
  const newest = snapshots.find(({ meta }) => meta !== undefined);
  if (newest !== undefined) return newest.file;
  throw new InvalidOptionError('backup', `there is no whole snapshot in ${backup}`);
}

async function check(reader: SnapshotReader): Promise<void> {
  const { layout, slot } = reader.meta;
  if (layout !== imageLayout) {
    const what = `the snapshot of slot ${slot} has layout ${layout}, not ${imageLayout}`;
    throw new InvalidOptionError('backup', `${what}; restore it with the version that wrote it`);
  }
  await reader.verify();
}
