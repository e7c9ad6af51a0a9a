/** The factory for a log on non-volatile memory, passed to a replica as its `log` option. */
import { type Stats, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { checkIsLinux } from '@rsl/addon';
import { type Factory, InvalidOptionError, RslError } from '@rsl/core';
import { coreModuleUrl, type LogStore, resolveWorkerModule } from '@rsl/core/protocol';
import { findNonlocalStorage } from '@rsl/platform';
import { NvmLogStore } from './nvm-log-store.ts';
import { resolveOptions, type NvmLogOptions } from './options.ts';

/** The argument of `remoteNvmLog`. It can be structured-cloned. */
export interface NvmLogArguments {
  readonly path: string;
  readonly options: NvmLogOptions;
}

/**
 * Returns a factory for a log in the file `path`, whose directory must exist. Throws
 * `RSL_INVALID_OPTION` if an argument is invalid. The factory's `open` creates the file if
 * necessary, and can reject with `RSL_STORAGE_LOCKED`, `RSL_WRONG_STORE`, `RSL_LOG_CORRUPT`,
 * `RSL_LOG_UNSYNCED`, `RSL_INCOMPATIBLE` or `RSL_DEVICE_UNAVAILABLE`.
 */
export function nvmLog(path: string, options: NvmLogOptions = {}): Factory<LogStore> {
  const resolved = resolveOptions(path, options);
  if (statOf(path)?.isDirectory() === true) {
    const reason = `${path} is a directory; name a file in it, such as ${join(path, 'rsl.log')}`;
    throw new InvalidOptionError('path', reason);
  }
  return {
    coreModuleUrl, // Lets the replica detect that `@rsl/core` is installed twice.
    async open(context) {
      checkIsLinux('@rsl/log-nvm'); // Before a large file is created.
      if (!resolved.allowMemoryStorage) checkNotInMemory(path);
      return NvmLogStore.open(path, resolved, context);
    },
    location: resolve(path),
    remote: {
      module: resolveWorkerModule('./remote.js', import.meta.url).href,
      name: 'remoteNvmLog',
      options: { path, options: { ...options } } satisfies NvmLogArguments,
    },
  };
}

/** Recreates the result of `nvmLog` on a worker thread; see `Factory.remote`. */
export const remoteNvmLog = ({ path, options }: NvmLogArguments): Factory<LogStore> =>
  nvmLog(path, options);

function checkNotInMemory(path: string): void {
  if (findNonlocalStorage(path) !== 'memory') return;
  throw new RslError(
    'RSL_DEVICE_UNAVAILABLE',
    `${path} is in ordinary memory, so a reboot erases it; put it on persistent memory or a ` +
      'disk, and check that the device is mounted. If the data may be lost, pass ' +
      'allowMemoryStorage: true to nvmLog',
  );
}

/** Like `statSync`, but returns undefined on any error. Opening the log reports real problems. */
function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}
