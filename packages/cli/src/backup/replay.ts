/** Rebuilds a state from an archive, or from a stopped node's files, and modifies neither. */
import { existsSync, mkdtempSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { InvalidOptionError, type StateMachine } from '@rsl/core';
import { type Archive, openArchive } from '@rsl/snapshot/archive';
import {
  type ReplayOptions as LibraryOptions,
  type OfflineProgress,
  type ReplayResult,
  replay,
} from '@rsl/snapshot/offline';
import { isHostDirectory, logPathOf, sourceFilesOf, withLogReader } from '../common/offline-log.ts';
import { printJson, printToStderr, programName, stderrLogger } from '../common/output.ts';
import {
  canShowProgress,
  showLogProgress,
  showOfflineProgress,
  withProgress,
} from '../common/progress.ts';
import { archiveCodeOf, explainMissingRelease } from './archive-code.ts';
import { explainForcedMismatch, withForcedCode } from './forced-code.ts';
import { type CodeSource, loadMachine, type MachineOptions } from './load-machine.ts';
import { withScratchFolder } from './scratch-folder.ts';
import { rethrowWrongId, withoutCalls, type WithoutOptions } from './without-calls.ts';

/** Creates the state machine of a program that always runs the same one, such as `rsl-server`. */
export type BuiltInMachine = () => {
  readonly stateMachine: StateMachine;
  /** Decodes a saved state without keeping it, because a tool may have less heap than a replica. */
  readonly checker?: Pick<StateMachine, 'load' | 'version'>;
  /** Returns counts that describe the state, such as `{ keys: 12 }`. */
  readonly describe?: () => Readonly<Record<string, number>>;
};

/** How `replay` and `recover` execute a log. */
interface ExecutionOptions extends MachineOptions, WithoutOptions {
  /** Slots not to execute, in addition to those that the log marks as skipped by an operator. */
  readonly skipSlot: readonly number[];
  /** The slot of an RSL_REPLAY_MISMATCH to accept. */
  readonly acceptMismatchAt?: number;
  readonly builtIn?: BuiltInMachine | undefined;
}

/** The options that `replay` and `recover` share. */
export interface SourceOptions extends ExecutionOptions {
  readonly data: string;
  readonly group?: string;
  /** The log's path, if it is no longer where `data` records it. */
  readonly log?: string;
}

/** Has either `data` or `archive`. */
export interface ReplayOptions extends Omit<SourceOptions, 'data'> {
  readonly data?: string;
  readonly archive?: string;
  /** The folder of the releases that the replay of an archive may run. */
  readonly releases?: string;
  /** The time of the last slot to execute, in Unix milliseconds. */
  readonly at?: number;
  /** The last slot to execute. Defaults to the last slot known to be decided. */
  readonly through?: number;
  /** No snapshot after this slot is used. */
  readonly startThrough?: number;
  /** A backup, or a directory of backups, to start from instead of the source's snapshots. */
  readonly backup?: string;
  /** If set, a snapshot of the resulting state is written to this directory. */
  readonly to?: string;
}

export type Replayed = ReplayResult & { readonly counts: Readonly<Record<string, number>> };

/** A log, with the files that go with it. */
interface Source {
  readonly log: LibraryOptions['log'];
  readonly snapshots: string | undefined;
  readonly code: CodeSource;
  /** Where a scratch folder can go if the system has no place for one. */
  readonly scratchParents: readonly string[];
}

type Range = Pick<LibraryOptions, 'startThrough' | 'through' | 'to'>;

const progressIntervalMs = 10_000;

export function runReplay(options: ReplayOptions): Promise<void> {
  const { backup, startThrough, to } = options;
  return withSource(options, (source, through) => {
    const range = {
      ...(startThrough !== undefined && { startThrough }),
      ...(through !== undefined && { through }),
      ...(to !== undefined && { to }),
    };
    const snapshots = backup ?? source.snapshots;
    return withProgress(() => execute({ ...source, snapshots }, options, range, printResult));
  });
}

/** Opens the node's log or the archive, and calls `use` with the last slot that is asked for. */
async function withSource(
  options: ReplayOptions,
  use: (source: Source, through: number | undefined) => Promise<void>,
): Promise<void> {
  const { archive, at, data = '', releases, through } = options;
  if (at !== undefined && through !== undefined)
    throw new InvalidOptionError('--at', 'pass either it or --through');
  if (archive === undefined) {
    if (at !== undefined) throw new InvalidOptionError('--at', 'needs --archive; use --through');
    const node = { ...options, data };
    return withLogReader(logPathOf(node), async (reader) => {
      const log = await withProgress(() => reader.openDecidedLog(logOptionsOf(node)));
      await use(nodeSourceOf(node, log), through);
    });
  }
  const log: Archive = await openArchive(archive);
  const code = archiveCodeOf(log, releases);
  const source = { log, snapshots: undefined, code, scratchParents: [] };
  await use(source, at === undefined ? through : await log.slotAt(at)).catch((error: unknown) => {
    throw explainMissingRelease(error, log, releases);
  });
}

function printResult(replayed: Replayed): void {
  const { baseSnapshot, counts, migrationSlot, saved, slot, switchSlot, timeMs } = replayed;
  printJson({
    slot,
    time: new Date(timeMs).toISOString(),
    ...counts,
    from: baseSnapshot?.slot ?? 0,
    unverifiedSlots: replayed.unverifiedSlots,
    switchSlot,
    migrationSlot,
    ...(saved && { digest: saved.meta.digest, location: saved.location }),
  });
}

/** Only a host's log needs a group. A `group` from a shared config file must not reject others. */
export const logOptionsOf = ({ data, group }: SourceOptions) => ({
  onProgress: showLogProgress,
  ...(group !== undefined && isHostDirectory(data) && { group }),
});

function nodeSourceOf(options: SourceOptions, log: Source['log']): Source {
  const directory = sourceFilesOf(options);
  const snapshots = join(directory, 'snapshots');
  const noCodeError = (): Error => {
    const advice = 'For the data of the Redis server, run this subcommand with rsl-server instead';
    const reason = `required, because ${directory} has no copy of the machine's code. ${advice}`;
    return new InvalidOptionError('--machine', reason);
  };
  return {
    log,
    snapshots: existsSync(snapshots) ? snapshots : undefined,
    code: { releases: join(directory, 'releases'), noCodeError },
    scratchParents: [options.data],
  };
}

/** Executes a node's whole log, and calls `use` while the state machine is still open. */
export const replayLog = (
  options: SourceOptions,
  { log }: Pick<LibraryOptions, 'log'>,
  use: (replayed: Replayed) => unknown,
): Promise<void> => execute(nodeSourceOf(options, log), options, /* range */ {}, use);

async function execute(
  { code, log, scratchParents, snapshots }: Source,
  options: ExecutionOptions,
  range: Range,
  use: (replayed: Replayed) => unknown,
): Promise<void> {
  const { acceptMismatchAt, builtIn, skipSlot: skip, useMachine = false } = options;
  // A replay needs an empty store, so each one gets a new directory.
  const fallbacks = [...(range.to === undefined ? [] : [dirname(range.to)]), ...scratchParents];
  await withScratchFolder(fallbacks, async (getScratch) => {
    const load = (from = code): Promise<StateMachine> => {
      let folder: string | undefined;
      return loadMachine(options, from, () => (folder ??= mkdtempSync(join(getScratch(), 'x'))));
    };
    const changes = options.without
      ? await withoutCalls(options, range, load)
      : useMachine
        ? await withForcedCode(await load({ ...code, releases: undefined }), load)
        : undefined;
    const { describe, stateMachine }: ReturnType<BuiltInMachine> = builtIn?.() ?? {
      stateMachine: changes?.stateMachine ?? (await load()),
    };
    await replay({
      ...range,
      ...changes,
      log,
      stateMachine,
      skip,
      logger: stderrLogger,
      onProgress: canShowProgress() ? showOfflineProgress : createProgressLines(),
      beforeClose(result) {
        const note = describeCode(options, result, stateMachine.releases?.own);
        if (note !== undefined) printToStderr(`${programName}: ${note}`);
        return use({ ...result, counts: describe?.() ?? {} });
      },
      ...(acceptMismatchAt !== undefined && { acceptMismatchAt }),
      ...(snapshots !== undefined && { snapshots }),
    }).catch((error: unknown) => rethrowWrongId(useMachine ? explainForcedMismatch(error) : error));
  });
}

/** Says which code has run, unless that is plainly the code that was asked for. */
function describeCode(options: MachineOptions, result: ReplayResult, own: string | undefined) {
  const { machine, useMachine } = options;
  const [from, { releases, slot }] = [result.baseSnapshot?.slot ?? 0, result];
  if (machine === undefined) return undefined;
  if (from === slot) {
    const reason = `because the state is a copy of the snapshot of slot ${slot}`;
    return `${machine} has executed no slot, ${reason}; see \`rsl replay --start-through\``;
  }
  if (useMachine === true) return `${machine} has executed the slots ${from + 1} to ${slot}`;
  const stored = releases.filter((id) => id !== own);
  if (stored.length === 0) return undefined;
  const extent = stored.length === releases.length ? 'the slots' : 'some slots';
  return (
    `${extent} ran the stored copy of release ${stored.join(' and ')}, as they did originally, ` +
    `and not ${machine}. To force that code, use \`rsl replay --use-machine\``
  );
}

/** Without a terminal, a long replay prints a line now and then. */
function createProgressLines(): (progress: OfflineProgress) => void {
  let printedAtMs = performance.now();
  return ({ done, kind, total }) => {
    if (performance.now() - printedAtMs < progressIntervalMs) return;
    printedAtMs = performance.now();
    const [what, unit] = kind === 'executing' ? ['log', 'slots'] : ['snapshot', 'bytes'];
    const amount = total === undefined ? done : `${done}/${total}`;
    printToStderr(`${programName}: ${kind} the ${what}: ${amount} ${unit}`);
  };
}
