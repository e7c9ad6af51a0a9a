/**
 * Looks for data from before the first released version, where only a load or a replay would find
 * it. By then, the log and the snapshot store would have deleted the drafts that a crash has left.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { isRslError } from '@rsl/core';
import { releaseSwitchedToBy } from '@rsl/core/internal';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { checkLoadable } from './check-loadable.ts';

/**
 * Rejects with RSL_INCOMPATIBLE if the data of a machine from `defineMachine` is too old. This
 * reads all data, so it is skipped if there is no draft, or if a copy of a release shows the
 * format. Ignores all other problems.
 */
export async function checkNotOlderData(dataDir: string): Promise<void> {
  const [log, snapshots] = [join(dataDir, 'log'), join(dataDir, 'snapshots')];
  if (hasFile(join(dataDir, 'releases'), /^[0-9a-f]{16}\.json$/)) return;
  if (![log, snapshots].some((directory) => hasFile(directory, /^draft-/))) return;
  await checkLoadable({ backup: snapshots }).catch(throwIfIncompatible);
  await decodeSwitches(log).catch(throwIfIncompatible);
}

async function decodeSwitches(directory: string): Promise<void> {
  const log = await openDecidedLog(directory);
  await log.read(log.firstSlot, log.decidedThrough, (_, value) => void releaseSwitchedToBy(value));
}

function hasFile(directory: string, pattern: RegExp): boolean {
  try {
    return fs.readdirSync(directory).some((name) => pattern.test(name));
  } catch {
    return false;
  }
}

function throwIfIncompatible(error: unknown): void {
  if (isRslError(error, 'RSL_INCOMPATIBLE')) throw error;
}
