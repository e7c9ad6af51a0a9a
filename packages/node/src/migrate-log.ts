/** Moves the log of a stopped node to another store. */
import fs from 'node:fs';
import * as core from '@rsl/core';
import { checkInteger, jsRuntime } from '@rsl/core/internal';
import { describeValue } from './addresses.ts';
import type { NodeOptions } from './api.ts';
import { recordLogLocation } from './log-location.ts';
import { defaultGroup } from './options.ts';
import { checkDataFormats, resolveLog } from './storage.ts';

/**
 * Options for `migrateLog`. Pass the same `id`, `dataDir`, `group` and `limits` as to `startNode`.
 */
export interface MigrateLogOptions
  extends Pick<core.MigrateLogOptions, 'limits' | 'logger' | 'onProgress'> {
  readonly id: number;
  readonly dataDir: string;
  readonly group?: string;
  /** The node's current `log` option. Defaults to the file log in `dataDir`. */
  readonly from?: NodeOptions['log'];
  /** The node's new `log` option. Defaults to the file log in `dataDir`. */
  readonly to?: NodeOptions['log'];
}

/**
 * Moves the log of a stopped node to another store. Afterwards, start the node with `to` as its
 * `log` option. It votes as before, with no membership change. If the migration is interrupted,
 * call this function again. See `migrateLog` in @rsl/core for the guarantees and errors.
 */
export async function migrateLog(options: MigrateLogOptions): Promise<core.MigrationResult> {
  const { dataDir, from = {}, group = defaultGroup, id, to = {}, ...rest } = { ...options };
  jsRuntime.checkCanSyncFiles();
  if (typeof dataDir !== 'string' || !fs.existsSync(dataDir)) {
    const reason = `expected the node's existing directory, got ${describeValue(dataDir)}`;
    throw new core.InvalidOptionError('dataDir', reason);
  }
  checkInteger('id', id, 1, 65_535);
  const logs = {
    from: resolveLog({ dataDir, log: from }, 'from'),
    to: resolveLog({ dataDir, log: to }, 'to'),
  };
  await checkDataFormats(dataDir);
  const result = await core.migrateLog({ ...rest, ...logs, group, self: id, directory: dataDir });
  recordLogLocation(dataDir, logs.to);
  return result;
}
