/** Selects the replica's log store: files under `--data`, or a file on persistent memory. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Factory, InvalidOptionError } from '@rsl/core';
import type { LogStore } from '@rsl/core/protocol';
import type { FileLogOptions } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { findNonlocalStorage } from '@rsl/platform';
import { isLoopback } from '@rsl/transport-tcp';
import type { StartSettings } from './start-settings.ts';

/** Returns the `log` option of `startNode`. */
export function createLogOption(settings: StartSettings): FileLogOptions | Factory<LogStore> {
  // With `moved`, the operator confirms that the log was moved here and no other copy will be used.
  const { allowMemoryStorage, log: nvmPath, logBytes: bytes, moved } = settings;
  return nvmPath === undefined ? { moved } : nvmLog(nvmPath, { allowMemoryStorage, bytes, moved });
}

/**
 * Whether the replica already has a log. The directory of a file log may be an empty mount point,
 * so this looks for the `identity` file in it.
 */
export const hasLog = ({ data, log: nvmPath }: Pick<StartSettings, 'data' | 'log'>): boolean =>
  existsSync(nvmPath ?? join(data, 'log', 'identity'));

/**
 * Throws RSL_INVALID_OPTION if files would be in memory without `--allow-memory-storage`. `--data`
 * may be there if every port is on loopback, because that suits tests.
 */
export function checkMemoryStorage(settings: StartSettings): void {
  const { admin, client, data, listen, listenRdma, listenRsl, log } = settings;
  if (settings.allowMemoryStorage) return;
  const check = (option: string, path: string): void => {
    if (findNonlocalStorage(path) !== 'memory') return;
    throw new InvalidOptionError(
      option,
      `${path} is in memory, so a reboot erases it. Put it on a disk, and check that the disk is ` +
        'mounted. If the data may be lost, pass --allow-memory-storage',
    );
  };
  if (log !== undefined) check('--log', log);
  const addresses = [admin, client, listen, listenRdma, listenRsl];
  if (addresses.every((address) => !address || isLoopback(address.host))) return;
  for (const name of ['.', 'log', 'snapshots']) check('--data', join(data, name));
}
