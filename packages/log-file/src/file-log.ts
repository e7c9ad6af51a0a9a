/** The factory for a single replica's file log, passed to a replica as its `log` option. */
import { resolve } from 'node:path';
import type { Factory } from '@rsl/core';
import { coreModuleUrl, type LogStore, resolveWorkerModule } from '@rsl/core/protocol';
import { FileLogStore } from './file-log-store.ts';
import { checkElectionReserveFits, resolveOptions, type FileLogOptions } from './options.ts';

/** The argument of `remoteFileLog`. It is plain data, so it can be sent to a worker thread. */
export interface FileLogArguments {
  readonly directory: string;
  readonly options: FileLogOptions;
}

/**
 * Returns a factory for a log stored in `directory`. Throws `RSL_INVALID_OPTION` for bad options.
 * Opening the log creates the directory if needed, and can fail with `RSL_STORAGE_LOCKED` (the
 * directory is in use), `RSL_WRONG_STORE` (it belongs to another replica) or `RSL_LOG_CORRUPT`.
 */
export function fileLog(directory: string, options: FileLogOptions = {}): Factory<LogStore> {
  const resolved = resolveOptions(directory, options);
  return {
    coreModuleUrl,
    open: async (context) => {
      checkElectionReserveFits(context.limits, resolved);
      return FileLogStore.open(directory, resolved, context);
    },
    location: resolve(directory),
    remote: {
      module: resolveWorkerModule('./remote.js', import.meta.url).href,
      name: 'remoteFileLog',
      options: { directory, options: { ...options } } satisfies FileLogArguments,
    },
  };
}

/** Recreates the result of `fileLog` on a worker thread; see `Factory.remote`. */
export const remoteFileLog = ({ directory, options }: FileLogArguments): Factory<LogStore> =>
  fileLog(directory, options);
