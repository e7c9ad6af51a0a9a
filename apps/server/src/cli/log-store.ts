/** Selects the replica's log store: files under `--data`, or a file on persistent memory. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Factory } from '@rsl/core';
import type { LogStore } from '@rsl/core/protocol';
import type { FileLogOptions } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import type { StartSettings } from './start-settings.ts';

/** Returns the `log` option of `startNode`. */
export function createLogOption(settings: StartSettings): FileLogOptions | Factory<LogStore> {
  // With `moved`, the operator confirms that the log was moved here and no other copy will be used.
  const { log: nvmPath, logBytes: bytes, moved } = settings;
  return nvmPath === undefined ? { moved } : nvmLog(nvmPath, { bytes, moved });
}

/**
 * Whether the replica already has a log. The directory of a file log may be an empty mount point,
 * so this looks for the `identity` file in it.
 */
export const hasLog = ({ data, log: nvmPath }: Pick<StartSettings, 'data' | 'log'>): boolean =>
  existsSync(nvmPath ?? join(data, 'log', 'identity'));
