/** Keeps `rsl restore` from taking a node's own snapshots for all of that node's data. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { InvalidOptionError, isRslError } from '@rsl/core';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { logPathOf, withLogReader } from '../common/offline-log.ts';

/** Throws RSL_INVALID_OPTION if `backup` is the snapshot directory of a log with later slots. */
export async function checkNoLaterSlots(backup: string): Promise<void> {
  if (basename(resolve(backup)) !== 'snapshots' || !existsSync(backup)) return;
  const parent = dirname(resolve(backup));
  const data = basename(dirname(parent)) === 'groups' ? resolve(parent, '../..') : parent;
  if (!['log', 'log-location'].some((name) => existsSync(join(data, name)))) return;
  const newest = (await inspectSnapshots(backup)).snapshots.find(({ meta }) => meta !== undefined);
  if (newest?.meta === undefined || newest.group === undefined) return;
  const { file, group, meta: snapshot } = newest;
  let problem: string;
  try {
    const { decidedThrough } = await withLogReader(logPathOf({ data }), (log) =>
      log.openSurvivorLog({ group, snapshot }),
    );
    if (decidedThrough <= snapshot.slot) return;
    problem = `goes on to slot ${decidedThrough}. To keep those commands, use \`rsl recover\``;
  } catch (error) {
    if (!isRslError(error)) throw error;
    problem = `may have later commands (${error.message})`;
  }
  throw new InvalidOptionError(
    'backup',
    `the newest snapshot is of slot ${snapshot.slot}, but the log of ${data} ${problem}. To lose ` +
      `them, pass ${file} as the backup`,
  );
}
