/** Tries a new release on a node's data directory or on a backup, before it is deployed. */
import fs from 'node:fs';
import { join } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { checkGroup, checkOptionNames, type OptionNames } from '@rsl/core/internal';
import type { DecidedLog } from '@rsl/core/protocol';
import { openDecidedLog } from '@rsl/log-file/inspect';
import {
  type CheckUpgradeOptions as OfflineOptions,
  checkUpgrade as checkOffline,
  type UpgradeReport,
} from '@rsl/snapshot/offline';
import { describeValue } from './addresses.ts';
import { groupDirectoryOf } from './host/group-storage.ts';
import { defaultLocation, readLocation } from './log-location.ts';
import { checkAddressFormat } from './own-address.ts';

/** Options for `checkUpgrade`. Most programs need only `machine` and `dataDir`. */
export interface CheckUpgradeOptions extends Omit<OfflineOptions, 'snapshots'> {
  /**
   * A member's `dataDir` or a copy of it, or else a backup: a snapshot file, or a directory of
   * snapshots. `log` is needed only if the member keeps its log elsewhere.
   */
  readonly dataDir: string;
  /** The group to check, if `dataDir` belongs to a host from `startHost`. Otherwise omit it. */
  readonly group?: string;
}

const optionNames: OptionNames<CheckUpgradeOptions> = {
  machine: true,
  dataDir: true,
  group: true,
  log: true,
  logger: true,
  onProgress: true,
};

/**
 * Replays the data in `dataDir` with `machine`, the code of a new release. Reports the first
 * difference from what the group did originally, and whether a node would start. It only reads the
 * files, and starts no node. A backup has no log, so only the manifest is checked, and the new
 * migrations and hooks are rehearsed.
 *
 * Rejects with RSL_INVALID_OPTION if `dataDir` holds no data. See `checkUpgrade` in
 * `@rsl/snapshot/offline` for the details and the other errors.
 */
export async function checkUpgrade(options: CheckUpgradeOptions): Promise<UpgradeReport> {
  checkOptionNames(options, optionNames);
  const { dataDir, group, ...rest } = options;
  if (typeof dataDir !== 'string' || !fs.existsSync(dataDir)) {
    const reason = `expected an existing directory or backup, got ${describeValue(dataDir)}`;
    throw new InvalidOptionError('dataDir', reason);
  }
  if (group !== undefined) checkGroup(group);
  if (isHostDirectory(dataDir) !== (group !== undefined)) {
    const problem = group === undefined ? 'is required' : 'must be omitted';
    const owner = group === undefined ? 'belongs' : 'does not belong';
    throw new InvalidOptionError('group', `${problem}, because ${dataDir} ${owner} to a host`);
  }
  const groupDirectory = group === undefined ? dataDir : groupDirectoryOf(dataDir, group);
  checkAddressFormat(groupDirectory);
  const log = options.log ?? (await openLog(dataDir, group));
  const directory = join(groupDirectory, 'snapshots');
  const backup = log === undefined ? dataDir : undefined;
  return checkOffline({
    ...rest,
    log,
    snapshots: fs.existsSync(directory) ? directory : backup,
  });
}

const isHostDirectory = (dataDir: string): boolean =>
  fs.existsSync(join(dataDir, 'groups')) && !fs.existsSync(join(dataDir, 'snapshots'));

async function openLog(dataDir: string, group?: string): Promise<DecidedLog | undefined> {
  const location = readLocation(dataDir);
  if (location === undefined) return undefined;
  if (location === defaultLocation)
    return openDecidedLog(join(dataDir, location), group === undefined ? {} : { group });
  const advice = 'open a copy of it with openDecidedLog, and pass the result';
  throw new InvalidOptionError('log', `this node's log is in ${location}; ${advice}`);
}
