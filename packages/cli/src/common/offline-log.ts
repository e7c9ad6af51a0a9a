/** Gives the offline commands one interface to a file log and to a log on persistent memory. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { lockLog } from '@rsl/log-file';
import { checkLogOwner, inspectLog, openDecidedLog, openSurvivorLog } from '@rsl/log-file/inspect';
import { type LockedNvmLog, lockNvmLog } from '@rsl/log-nvm';
import { groupDirectoryOf } from '@rsl/node/internal';

/** A locked log of either kind. `withLockedLog` gives a file log the methods of `LockedNvmLog`. */
export type LockedLog = LockedNvmLog;
export type LogReader = Omit<LockedLog, 'abandon' | 'release'>;

export interface LogPath {
  readonly kind: 'file' | 'nvm';
  readonly path: string;
}

/** Returns the location of the log, given the values of `--data` and `--log`. */
export const logPathOf = (flags: { data: string; log?: string | undefined }): LogPath =>
  flags.log === undefined
    ? { kind: 'file', path: join(flags.data, 'log') }
    : { kind: 'nvm', path: flags.log };

export const isHostDirectory = (data: string): boolean => existsSync(join(data, 'groups'));

/** Returns the directory of a group's snapshots and code. Pass `hostedGroup` only for a host. */
export const groupFilesOf = (data: string, hostedGroup: string | undefined): string =>
  hostedGroup === undefined ? data : groupDirectoryOf(data, hostedGroup);

/** Like `groupFilesOf`, for a directory that a node or a host has used. */
export function sourceFilesOf({
  data,
  group,
}: {
  data: string;
  group?: string | undefined;
}): string {
  if (!isHostDirectory(data)) return data;
  if (group !== undefined) return groupFilesOf(data, group);
  throw new InvalidOptionError('--group', `required, because ${data} belongs to a host`);
}

const fileLogReader = (directory: string): LogReader => ({
  inspectLog: (options) => inspectLog(directory, options),
  openDecidedLog: (options) => openDecidedLog(directory, options),
  openSurvivorLog: (options) => openSurvivorLog(directory, options),
  checkLogOwner: (owner) => checkLogOwner(directory, owner),
});

/**
 * Calls `use` with a reader for the log. A file log is read without a lock, even while a server is
 * using it. A log on persistent memory is locked first.
 */
export const withLogReader = <T>(log: LogPath, use: (log: LogReader) => Promise<T>): Promise<T> =>
  log.kind === 'file' ? use(fileLogReader(log.path)) : withLockedLog(log, use);

export async function withLockedLog<T>(
  { kind, path }: LogPath,
  use: (log: LockedLog) => Promise<T>,
): Promise<T> {
  const log =
    kind === 'nvm' ? await lockNvmLog(path) : { ...fileLogReader(path), ...(await lockLog(path)) };
  try {
    return await use(log);
  } finally {
    await log.release();
  }
}
