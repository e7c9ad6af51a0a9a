/** Gives the offline commands one interface to a file log and to a log on persistent memory. */
import { constants, existsSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { lockLog } from '@rsl/log-file';
import { checkLogOwner, inspectLog, openDecidedLog, openSurvivorLog } from '@rsl/log-file/inspect';
import { type LockedNvmLog, lockNvmLog } from '@rsl/log-nvm';
import {
  checkAccess,
  checkHostDirectory,
  groupDirectoryOf,
  readLocation,
  writeGroupDirectory,
} from '@rsl/node/internal';
import { findExistingFile, type RestoredBackup } from '@rsl/snapshot/offline';

/** A locked log of either kind. `withLockedLog` gives a file log the methods of `LockedNvmLog`. */
export type LockedLog = LockedNvmLog;
export type LogReader = Omit<LockedLog, 'abandon' | 'release'>;

export interface LogPath {
  readonly kind: 'file' | 'nvm';
  readonly path: string;
}

/**
 * Returns the log that the node in `data` last used. `log` may name another only if that one is
 * gone, because an outdated copy lacks acknowledged commands.
 */
export function logPathOf({ data, log }: { data: string; log?: string | undefined }): LogPath {
  for (const directory of [data, log ?? join(data, 'log')])
    checkAccess(directory, constants.R_OK, data);
  const recorded = resolve(data, readLocation(data) ?? 'log');
  const path = log ?? recorded;
  if (!existsSync(path) && path !== resolve(data, 'log'))
    throw new InvalidOptionError('--log', `the log ${path} does not exist; pass its current path`);
  if (log !== undefined && existsSync(recorded) && realpathSync(recorded) !== realpathSync(log))
    throw new InvalidOptionError('--log', `the node last used ${recorded}, not ${log}; omit --log`);
  const isFileLog = statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? true;
  return { kind: isFileLog ? 'file' : 'nvm', path };
}

export const isHostDirectory = (data: string): boolean => existsSync(join(data, 'groups'));

/**
 * Checks that `data` has room for a new group, and returns a function that stores its snapshot.
 * Pass `hostedGroup` only for a host.
 */
export async function prepareTarget(option: string, data: string, hostedGroup: string | undefined) {
  if (hostedGroup !== undefined) checkHostDirectory(data);
  const directory = hostedGroup === undefined ? data : groupDirectoryOf(data, hostedGroup);
  const isTaken =
    hostedGroup === undefined
      ? (await findExistingFile(data, (name) => name === 'snapshots')) !== undefined
      : existsSync(directory) || existsSync(`${directory}.deleting`);
  const advice = hostedGroup === undefined ? 'use an empty directory' : 'use another group name';
  if (isTaken) throw new InvalidOptionError(option, `${directory} is not empty; ${advice}`);
  return (write: (snapshots: string) => Promise<RestoredBackup>): Promise<RestoredBackup> =>
    hostedGroup === undefined
      ? write(join(data, 'snapshots'))
      : writeGroupDirectory(directory, write);
}

/** Returns the directory of a group's snapshots and code, which a node or a host has used. */
export function sourceFilesOf({
  data,
  group,
}: {
  data: string;
  group?: string | undefined;
}): string {
  if (!isHostDirectory(data)) return data;
  if (group !== undefined) return groupDirectoryOf(data, group);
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
