/** Rebuilds a stopped node's state from its snapshots and log, without modifying its files. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { InvalidOptionError, type StateMachine } from '@rsl/core';
import { type Machine, withReleases } from '@rsl/node';
import { loadStoredMachine } from '@rsl/releases/internal';
import {
  type ReplayOptions as LibraryOptions,
  type ReplayResult,
  replay,
} from '@rsl/snapshot/offline';
import { isHostDirectory, logPathOf, sourceFilesOf, withLogReader } from '../common/offline-log.ts';
import { printJson, stderrLogger } from '../common/output.ts';
import { showLogProgress, showOfflineProgress, withProgress } from '../common/progress.ts';
import { withScratchFolder } from './scratch-folder.ts';
import { importSqliteStore } from './sqlite-store.ts';

/** Creates the state machine of a program that always runs the same one, such as `rsl-server`. */
export type BuiltInMachine = () => {
  readonly stateMachine: StateMachine;
  /** Decodes a saved state without keeping it, because a tool may have less heap than a replica. */
  readonly checker?: Pick<StateMachine, 'load' | 'version'>;
  /** Returns counts that describe the state, such as `{ keys: 12 }`. */
  readonly describe?: () => Readonly<Record<string, number>>;
};

/** The options that `replay` and `recover` share. */
export interface SourceOptions {
  readonly data: string;
  readonly group?: string;
  /** The log's path, if it is no longer where `data` records it. */
  readonly log?: string;
  /** Slots not to execute, in addition to those that the log marks as skipped by an operator. */
  readonly skipSlot: readonly number[];
  /** The slot of an RSL_REPLAY_MISMATCH to accept. */
  readonly acceptMismatchAt?: number;
  /** The path of a module that exports the machine. */
  readonly machine?: string;
  readonly store?: 'sqlite';
  readonly builtIn?: BuiltInMachine | undefined;
}

export interface ReplayOptions extends SourceOptions {
  /** The last slot to execute. Defaults to the last slot known to be decided. */
  readonly through?: number;
  /** A backup, or a directory of backups, to start from instead of the node's snapshots. */
  readonly backup?: string;
  /** If set, a snapshot of the resulting state is written to this directory. */
  readonly to?: string;
}

export type Replayed = ReplayResult & { readonly counts: Readonly<Record<string, number>> };

export function runReplay(options: ReplayOptions): Promise<void> {
  const { through, to } = options;
  return withLogReader(logPathOf(options), async (reader) => {
    const log = await withProgress(() => reader.openDecidedLog(logOptionsOf(options)));
    const limits = { ...(through !== undefined && { through }), ...(to !== undefined && { to }) };
    const print = ({
      baseSnapshot,
      counts,
      migrationSlot,
      saved,
      slot,
      switchSlot,
      timeMs,
    }: Replayed): void => {
      const savedFields = saved && { digest: saved.meta.digest, location: saved.location };
      const time = new Date(timeMs).toISOString();
      printJson({
        slot,
        time,
        ...counts,
        from: baseSnapshot?.slot ?? 0,
        switchSlot,
        migrationSlot,
        ...savedFields,
      });
    };
    await withProgress(() => replayLog(options, { log, ...limits }, print));
  });
}

/** Only a host's log needs a group. A `group` from a shared config file must not reject others. */
export const logOptionsOf = ({ data, group }: SourceOptions) => ({
  onProgress: showLogProgress,
  ...(group !== undefined && isHostDirectory(data) && { group }),
});

/** Executes the log, and calls `use` while the state machine is still open. */
export async function replayLog(
  source: SourceOptions & Pick<ReplayOptions, 'backup'>,
  options: Pick<LibraryOptions, 'log' | 'through' | 'to'>,
  use: (replayed: Replayed) => unknown,
): Promise<void> {
  const { acceptMismatchAt, builtIn, skipSlot: skip } = source;
  const snapshots = join(sourceFilesOf(source), 'snapshots');
  // A replay needs an empty store, so each one gets a new directory.
  const fallbacks = [...(options.to === undefined ? [] : [dirname(options.to)]), source.data];
  await withScratchFolder(fallbacks, async (getScratch) => {
    const { describe, stateMachine } = builtIn?.() ?? (await loadMachine(source, getScratch));
    await replay({
      ...options,
      stateMachine,
      skip,
      logger: stderrLogger,
      onProgress: showOfflineProgress,
      beforeClose: (result) => use({ ...result, counts: describe?.() ?? {} }),
      ...(acceptMismatchAt !== undefined && { acceptMismatchAt }),
      ...(existsSync(snapshots) && { snapshots }),
      ...(source.backup !== undefined && { snapshots: source.backup }),
    });
  });
}

type CreateStore = (directory: string) => unknown;

async function loadMachine(
  source: SourceOptions,
  getScratch: () => string,
): Promise<ReturnType<BuiltInMachine>> {
  const [path, directory] = [source.machine, sourceFilesOf(source)];
  const sqlite: CreateStore | undefined = source.store && (await importSqliteStore('--store'));
  const instantiate = (machine: Machine, create = sqlite) => ({
    stateMachine: createInstance(machine, create && (() => create(getScratch()))),
  });
  if (path === undefined) {
    const stored = await loadStoredMachine(directory);
    if (stored !== undefined) return instantiate(stored);
    const advice = 'For the data of the Redis server, run this subcommand with rsl-server instead';
    const reason = `required, because ${directory} has no copy of the machine's code. ${advice}`;
    throw new InvalidOptionError('--machine', reason);
  }
  const exports: Record<string, unknown> = await import(pathToFileURL(resolve(path)).href);
  const has = (value: unknown, method: string): boolean =>
    typeof Reflect.get(Object(value), method) === 'function';
  const found = [...new Set(Object.values(exports))].filter(
    (value) => typeof value === 'object' && (has(value, 'create') || has(value, 'execute')),
  );
  if (found.length !== 1)
    throw new InvalidOptionError('--machine', `${path} exports ${found.length} machines, not 1`);
  if (has(found[0], 'execute')) return { stateMachine: found[0] as StateMachine };
  const machine = await withReleases(found[0] as Machine, directory);
  return instantiate(machine, exports['store'] as CreateStore | undefined);
}

function createInstance(machine: Machine, store: unknown): StateMachine {
  try {
    return machine.create(store === undefined ? {} : { store: store as () => unknown });
  } catch (error) {
    if (!(error instanceof InvalidOptionError) || error.option !== 'store') throw error;
    const advice =
      'pass --store sqlite, or a module that exports the machine and `store(directory)`';
    throw new InvalidOptionError('--machine', `${error.message}; ${advice}`);
  }
}
