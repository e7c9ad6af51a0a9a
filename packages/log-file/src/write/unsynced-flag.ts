/**
 * What a log that is not synced owes to its group. A process may die: what it wrote is the
 * system's. But when the machine loses power, votes may be gone that were counted, and a replica
 * that forgets a vote can undo what a majority has decided (P1). So before anything is written a
 * mark says under which start of the machine; whoever opens the log under another one is refused.
 */
import fs from 'node:fs';
import path from 'node:path';
import { StorageError } from '@rsl/core';
import { draftFile } from '../format/directory.ts';
import { runTask, createFileSystem } from '../format/file-system.ts';
import type { ResolvedOptions } from '../options.ts';

export const unsyncedFlagFile = (directory: string): string => path.join(directory, 'unsynced');

const noStart = 'unknown';

/** This start of the machine. Systems that do not say have none that is ever the same again. */
function startOfMachine(): string {
  try {
    return fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return noStart;
  }
}

/** It was not synced when the machine stopped, or nobody knows what a failed sync has left. */
export function mayHaveLostWrites(directory: string): boolean {
  const mark = markIn(directory);
  return mark !== undefined && (mark === noStart || mark !== startOfMachine());
}

/** Before anything of the log is read or written, by whoever has it. */
export async function prepareUnsyncedFlag(
  directory: string,
  { sync }: ResolvedOptions,
): Promise<void> {
  if (mayHaveLostWrites(directory)) throw forgotten(directory);
  if (sync !== 'none') await syncAndClearUnsyncedFlag(directory);
  else if (markIn(directory) === undefined) writeMark(directory, startOfMachine());
}

/** When nothing is written any more: all of it becomes durable, and only then the mark goes. */
export async function syncAndClearUnsyncedFlag(directory: string): Promise<void> {
  if (markIn(directory) === undefined) return;
  try {
    const entries = await fs.promises.readdir(directory, { withFileTypes: true });
    const files = entries.filter((entry) => entry.isFile());
    for (const { name } of files) await synced(path.join(directory, name));
    await synced(directory);
  } catch (error) {
    // After a sync that failed nobody knows what is on the medium, and the next one does not say.
    writeMark(directory, noStart);
    throw error;
  }
  fs.rmSync(unsyncedFlagFile(directory));
  await synced(directory);
}

function markIn(directory: string): string | undefined {
  try {
    return fs.readFileSync(unsyncedFlagFile(directory), 'utf8').trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

function writeMark(directory: string, start: string): void {
  const files = createFileSystem('durable');
  const draft = draftFile(directory, 0);
  runTask(files, { kind: 'write', file: draft, bytes: Buffer.from(`${start}\n`) });
  runTask(files, { kind: 'rename', from: draft, to: unsyncedFlagFile(directory) });
}

async function synced(file: string): Promise<void> {
  const handle = await fs.promises.open(file, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

function forgotten(directory: string): StorageError {
  const what = `${directory} was written without syncing, and the machine has started anew since`;
  const why = 'what this replica promised and voted for may be forgotten';
  const advice = 'start it with an empty directory, and renew it as a member whose disk was lost';
  return new StorageError('RSL_LOG_UNSYNCED', `${what}: ${why}; ${advice}`);
}
