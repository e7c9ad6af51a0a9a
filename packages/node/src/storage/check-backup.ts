/** Keeps a restore from taking a node's own snapshots for all of that node's data. */
import fs from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { openSurvivorLog } from '@rsl/log-file/inspect';
import { checkSnapshotFormats, inspectSnapshots } from '@rsl/snapshot/inspect';
import { readLocation } from './log-location.ts';

/**
 * Throws RSL_INVALID_OPTION if `backup` is the `snapshots` or `snapshots/diverged` directory of a
 * node that may have served later slots. Throws RSL_INCOMPATIBLE if its format is too new.
 * `remedy` names the command that would keep those slots.
 */
export async function checkNoLaterSlots(backup: unknown, remedy = '`rsl recover`'): Promise<void> {
  if (typeof backup !== 'string') return;
  const isDiverged = basename(resolve(backup)) === 'diverged';
  const snapshots = resolve(backup, isDiverged ? '..' : '.');
  if (basename(snapshots) !== 'snapshots' || !fs.existsSync(backup)) return;
  const parent = dirname(snapshots);
  const isHosted = basename(dirname(parent)) === 'groups' && readLocation(parent) === undefined;
  const data = isHosted ? resolve(parent, '../..') : parent;
  const location = readLocation(data);
  if (location === undefined) return;
  await checkSnapshotFormats(backup);
  const newest = (await inspectSnapshots(backup)).snapshots.find(({ meta }) => meta !== undefined);
  if (newest?.meta === undefined || newest.group === undefined || newest.meta.slot === 0) return;
  const { file, group, meta: snapshot } = newest;
  let problem: string;
  try {
    const log = await openSurvivorLog(resolve(data, location), { group, snapshot });
    if (log.decidedThrough <= snapshot.slot) return;
    // A diverged node serves nothing more. But the backup may be left from an earlier divergence.
    if (isDiverged && snapshot.slot > (log.divergence?.suspectAfter ?? Infinity)) return;
    problem = `goes on to slot ${log.decidedThrough}. To keep those commands, use ${remedy}`;
  } catch (error) {
    problem = `may have later commands, which ${remedy} would keep (${String(error)})`;
  }
  throw new InvalidOptionError(
    'backup',
    `the newest snapshot is of slot ${snapshot.slot}, but the log of ${data} ${problem}. To lose ` +
      `them, pass ${file} as the backup`,
  );
}
