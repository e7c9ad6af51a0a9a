/** Selects a node's log and snapshot store: by default, files under `dataDir`. */
import { join, resolve } from 'node:path';
import { describeValue, hasMethod, isRecord, withOptionPrefix } from '@rsl/client/internal';
import { type Factory, InvalidOptionError } from '@rsl/core';
import type { LogStore, SnapshotStore } from '@rsl/core/protocol';
import { type FileLogOptions, fileLog } from '@rsl/log-file';
import { type FileSnapshotsOptions, fileSnapshots, type Snapshots, snapshots } from '@rsl/snapshot';
import { checkSnapshotFormats } from '@rsl/snapshot/inspect';
import type { NodeOptions, NodeSnapshotOptions } from '../api.ts';
import { checkAddressFormat } from '../membership/own-address.ts';

export interface Storage {
  readonly log: Factory<LogStore>;
  readonly snapshots: Snapshots;
}

/** Selects the log and the snapshot store, without opening them. Throws RSL_INVALID_OPTION. */
export function resolveStorage(options: NodeOptions): Storage {
  return { log: resolveLog(options), snapshots: resolveSnapshots(options) };
}

/**
 * Rejects with RSL_INCOMPATIBLE if a later RSL version has written to `dataDir`. Call it before
 * opening the log, which checks only its own format, and then writes to its files.
 */
export async function checkDataFormats(dataDir: string): Promise<void> {
  checkAddressFormat(dataDir);
  await checkSnapshotFormats(directoryOf({ dataDir }, 'snapshots'));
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
