/**
 * Detects whether writes made with `sync: 'none'` may have been lost. Unsynced writes survive a
 * process crash but not a power failure, and a replica that forgets a vote can undo a decision.
 *
 * Before the first write, the log creates a flag file with the ID of the current boot. The file is
 * deleted once the log has been synced. If it still exists after a reboot, the log fails to open.
 */
import fs from 'node:fs';
import path from 'node:path';
import { RslError } from '@rsl/core';
import {
  flushMethod,
  isCurrentBoot,
  readBootId,
  removeFileSync,
  syncDirectory,
  syncFile,
  unknownBootId,
} from '@rsl/platform';
import { isWrittenByLog, replaceFile } from '../format/directory.ts';
import { createFileSystem, isDescriptorShortage } from '../format/file-system.ts';
import type { ResolvedOptions } from '../options.ts';

const unsyncedFlagFile = (directory: string): string => path.join(directory, 'unsynced');

/** True if the machine may have rebooted while the log was unsynced, or if a sync failed. */
export function mayHaveLostWrites(directory: string): boolean {
  const bootId = readFlag(directory);
  return bootId !== undefined && !isCurrentBoot(bootId);
}

/** Sets or clears the flag according to `sync`. Call with the directory locked, before log I/O. */
export async function prepareUnsyncedFlag(
  directory: string,
  { sync }: ResolvedOptions,
): Promise<void> {
  if (mayHaveLostWrites(directory)) throw lostWritesError(directory);
  const isFlagged = readFlag(directory) !== undefined;
  if (sync === 'none') return isFlagged ? undefined : writeFlag(directory, readBootId());
  if (isFlagged) return syncAndClearUnsyncedFlag(directory);
  // Without O_DSYNC, flush every file, because the previous process may have been killed between a
  // write and its flush. Recovery would read that write from the page cache, and rely on it.
  if (flushMethod() !== 'O_DSYNC') await syncAllFiles(directory);
}

/** Syncs every file, and only then deletes the flag. No writes may be in progress. */
export async function syncAndClearUnsyncedFlag(directory: string): Promise<void> {
  if (readFlag(directory) === undefined) return;
  try {
    await syncAllFiles(directory);
  } catch (error) {
    // After a failed fsync, the disk's contents are unknown even if a retry succeeds.
    if (!isDescriptorShortage(error)) markWritesLost(directory);
    throw error;
  }
  removeFileSync(unsyncedFlagFile(directory));
  await syncDirectory(directory);
}

function readFlag(directory: string): string | undefined {
  try {
    return fs.readFileSync(unsyncedFlagFile(directory), 'utf8').trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

function writeFlag(directory: string, bootId: string): void {
  replaceFile(createFileSystem('durable'), unsyncedFlagFile(directory), Buffer.from(`${bootId}\n`));
}

function markWritesLost(directory: string): void {
  writeFlag(directory, unknownBootId);
}

async function syncAllFiles(directory: string): Promise<void> {
  const entries = await fs.promises.readdir(directory, { withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile() && isWrittenByLog(entry.name));
  for (const { name } of files) await syncFile(path.join(directory, name));
  await syncDirectory(directory);
}

function lostWritesError(directory: string): RslError {
  const problem = `${directory} was not synced before a reboot, so promises and votes may be lost`;
  const advice =
    'keep the data directory. If a majority of the voters runs without this member, start it ' +
    'with a new one, and `renew` it. Otherwise use `rsl recover`; see docs/guide/backup.md';
  return new RslError('RSL_LOG_UNSYNCED', `${problem}; ${advice}`);
}
