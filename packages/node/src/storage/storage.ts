/** Selects a node's log and snapshot store: by default, files under `dataDir`. */
import { join, resolve, isAbsolute } from 'node:path';
import { describeValue, hasMethod, isRecord, withOptionPrefix } from '@rsl/client/internal';
import { type Factory, InvalidOptionError } from '@rsl/core';
import type { LogStore, SnapshotStore } from '@rsl/core/protocol';
import { type FileLogOptions, fileLog } from '@rsl/log-file';
import { type FileSnapshotsOptions, fileSnapshots, type Snapshots, snapshots } from '@rsl/snapshot';
import { checkSnapshotFormats } from '@rsl/snapshot/inspect';
import type { NodeOptions, NodeSnapshotOptions } from '../api.ts';
import { checkAddressFormat } from '../membership/own-address.ts';
import {
  checkNodeAccess,
  checkNoForeignFiles,
  checkSnapshotDirectory,
  type Subdirectory,
} from './check-directory.ts';
import { checkNotOlderData } from './check-older-data.ts';

export interface Storage {
  readonly log: Factory<LogStore>;
  readonly snapshots: Snapshots;
}

/** Selects the log and the snapshot store, without opening them. Throws RSL_INVALID_OPTION. */
export function resolveStorage(options: NodeOptions): Storage {
  return { log: resolveLog(options), snapshots: resolveSnapshots(options) };
}

/**
 * Rejects if `dataDir` is not for this process, holds another program's files, or has a format of
 * another RSL version. Call it before opening the log, which checks only its own files, and then
 * writes to them.
 */
export async function checkDataDirectory(options: NodeOptions, dataDir: string): Promise<void> {
  const { log, machine, snapshots: given } = options;
  const isDefined = hasMethod(machine, 'create') && !hasMethod(machine, 'execute');
  const hasOwnStore =
    hasMethod(given, 'saveNow') || hasMethod((given as NodeSnapshotOptions)?.store, 'open');
  const used: Subdirectory[] = [];
  if (!hasMethod(log, 'open')) used.push('log');
  if (!hasOwnStore) used.push('snapshots');
  if (isDefined) used.push('releases');
  checkNodeAccess(dataDir, used);
  checkNoForeignFiles(dataDir, used);
  const chosen = given as Partial<Snapshots & NodeSnapshotOptions> | undefined;
  const location = chosen?.location ?? (chosen?.store as Partial<Factory<unknown>>)?.location;
  if (location !== undefined && isAbsolute(location)) checkSnapshotDirectory(location, dataDir);
  checkAddressFormat(dataDir);
  await checkSnapshotFormats(directoryOf({ dataDir }, 'snapshots'));
  if (isDefined) await checkNotOlderData(dataDir);
}

function directoryOf({ dataDir }: Pick<NodeOptions, 'dataDir'>, name: string): string {
  // An absolute path stays valid if the process changes its working directory.
  if (dataDir !== undefined) return resolve(join(dataDir, name));
  const reason = `is required to store this node's ${name}; give each node its own directory`;
  throw new InvalidOptionError('dataDir', reason);
}

function resolveLog(options: NodeOptions): Factory<LogStore> {
  const { log = {} } = options;
  if (hasMethod(log, 'open')) return log as Factory<LogStore>;
  const directory = directoryOf(options, 'log');
  return withOptionPrefix('log', () => fileLog(directory, log as FileLogOptions));
}

function resolveSnapshots(options: NodeOptions): Snapshots {
  const isSnapshotsInstance = hasMethod(options.snapshots, 'saveNow');
  if (isSnapshotsInstance) return options.snapshots as Snapshots;
  if (hasMethod(options.snapshots, 'open'))
    throw new InvalidOptionError('snapshots', 'this is a store; pass it as snapshots: { store }');
  const { store: storeOption = {}, ...snapshotOptions } = (options.snapshots ??
    {}) as NodeSnapshotOptions;
  const store = resolveStore(options, storeOption);
  return withOptionPrefix('snapshots', () => snapshots({ ...snapshotOptions, store }));
}

function resolveStore(options: NodeOptions, store: unknown): Factory<SnapshotStore> {
  if (hasMethod(store, 'open')) return store as Factory<SnapshotStore>;
  if (!isRecord(store))
    throw new InvalidOptionError(
      'snapshots.store',
      `expected an object, got ${describeValue(store)}`,
    );
  const directory = directoryOf(options, 'snapshots');
  return withOptionPrefix('snapshots.store', () =>
    fileSnapshots(directory, store as FileSnapshotsOptions),
  );
}
