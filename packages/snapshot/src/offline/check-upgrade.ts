/** Tries the code of a new release on a replica's snapshots and log, without changing them. */
import {
  InvalidOptionError,
  type Logger,
  RslError,
  silentLogger,
  type Slot,
  type StateMachine,
} from '@rsl/core';
import { checkOptionNames, OfflineState, type OptionNames } from '@rsl/core/internal';
import type { DecidedLog } from '@rsl/core/protocol';
import type { OfflineProgress } from './offline-progress.ts';
import { openSnapshotFile } from './open-snapshot-file.ts';
import {
  executeLog,
  listSnapshots,
  loadFirstUsable,
  openOfflineState,
  type SnapshotFile,
} from './replay-steps.ts';
import { findBackupFile, verifyBackup } from './restore-backup.ts';
import { withMachine } from './with-machine.ts';

/** Options for `checkUpgrade`. */
export interface CheckUpgradeOptions {
  /** The result of `defineMachine`. This package does not depend on `@rsl/machine`. */
  readonly machine: {
    /** Creates a state machine with the initial state. */
    create(options: { checks: false }): StateMachine & {
      /** Maps each command to the last slot in which it ran, or to 0. */
      lastSlotsOfCommands(): ReadonlyMap<string, Slot>;
    };
  };
  /** The result of `openDecidedLog` from `@rsl/log-file/inspect`. Omit it to check a backup. */
  readonly log?: DecidedLog | undefined;
  /** The replica's snapshot directory. Without `log`, a backup: a snapshot file or a directory. */
  readonly snapshots?: string | undefined;
  /** Receives a warning for each snapshot that is skipped, and if a rehearsal is impossible. */
  readonly logger?: Logger;
  /** Called for each slot and snapshot chunk. Must not throw. */
  readonly onProgress?: (progress: OfflineProgress) => void;
}

/** A point at which the new code contradicts the data, or fails on it. */
export interface UpgradeProblem {
  /** The slot that was being executed or rehearsed, or the slot of the snapshot being loaded. */
  readonly slot: Slot;
  /** The code and the message of the error that a replica would fail with. */
  readonly code: RslError['code'];
  readonly message: string;
}

/** The result of `checkUpgrade`. The counts and `commands` end at the first `difference`. */
export interface UpgradeReport {
  /**
   * The first problem in all of the history that the data still has. Undefined if there is none,
   * which implies `canStart`.
   */
  readonly difference: UpgradeProblem | undefined;
  /**
   * True if a replica would start. It replays only the slots after its newest snapshot, so it may
   * start despite a `difference`. That is safe only if the code differs for older versions alone.
   */
  readonly canStart: boolean;
  /** Why a replica would not start. Undefined if `canStart` is true. */
  readonly refusal: UpgradeProblem | undefined;
  /** The first slot to replay: slot 1, or the one after the oldest usable snapshot. */
  readonly firstSlot: Slot;
  readonly replayedSlots: number;
  /** How many of the replayed slots had a record of their original outcomes, and matched it. */
  readonly verifiedSlots: number;
  /** The commands that the replay ran, and those that it did not, which may hide any change. */
  readonly commands: {
    readonly exercised: readonly string[];
    readonly unexercised: readonly string[];
  };
  /** The versions of the group and of the code. `from` is undefined if the replay fails. */
  readonly version: { readonly from: number | undefined; readonly to: number };
}

const optionNames: OptionNames<CheckUpgradeOptions> = {
  machine: true,
  log: true,
  snapshots: true,
  logger: true,
  onProgress: true,
};

/** The errors that the code is to blame for. Any other error means that the check itself failed. */
const problemCodes: ReadonlySet<string> = new Set([
  'RSL_INCOMPATIBLE',
  'RSL_LOAD_FAILED',
  'RSL_REPLAY_MISMATCH',
  'RSL_STATE_MACHINE_FAILED',
  'RSL_UPGRADE_FAILED',
]);

/**
 * Does with `machine` what a starting replica would: loads the newest snapshot, compares the code
 * with the group's manifest, verifies the replay of the log, and rehearses new migrations and hooks
 * on a copy of the state. The heap must have room for that copy. Then it verifies the older slots
 * too, from slot 1 or from the oldest snapshot that the log continues.
 *
 * A machine with `open` needs empty storage, which the check fills. It is therefore replayed only
 * once, from the newest snapshot, and its migrations are not rehearsed.
 *
 * A problem with the code is part of the report. The call rejects, with the errors of `replay`,
 * only if the data cannot be read.
 */
export async function checkUpgrade(options: CheckUpgradeOptions): Promise<UpgradeReport> {
  checkOptionNames(options, optionNames);
  const { log, machine, snapshots } = options;
  if (typeof machine?.create !== 'function')
    throw new InvalidOptionError('machine', 'expected the result of defineMachine({ … })');
  const files =
    log === undefined ? [await findBackup(options)] : await listSnapshots(snapshots, log);
  // The log of a group that started from a backup begins after the slot of that backup.
  const firstSlot = Math.max(log?.firstSlot ?? 0, (log?.membership?.initialState?.slot ?? 0) + 1);
  const newestFirst = files.filter(({ meta }) => meta.slot >= firstSlot - 1);
  const { isRepeatable, ...start } = await tryReplay(options, newestFirst, 'start');
  const oldestFirst = log?.firstSlot === 1 && firstSlot === 1 ? [] : newestFirst.toReversed();
  const hasOlderSlots = (oldestFirst[0]?.meta.slot ?? 0) + 1 < start.firstSlot;
  const history =
    hasOlderSlots && isRepeatable ? await tryReplay(options, oldestFirst, 'history') : start;
  return {
    difference: history.problem ?? start.problem,
    canStart: start.problem === undefined,
    refusal: start.problem,
    firstSlot: history.firstSlot,
    replayedSlots: history.replayedSlots,
    verifiedSlots: history.verifiedSlots,
    commands: history.commands,
    version: start.version,
  };
}

async function findBackup(options: CheckUpgradeOptions): Promise<SnapshotFile> {
  if (options.snapshots === undefined)
    throw new InvalidOptionError('snapshots', 'pass a log, a backup, or both');
  const file = await findBackupFile(options.snapshots);
  const { reader } = await openSnapshotFile(file);
  try {
    await verifyBackup(reader, { ...options, backup: file });
    return { file, meta: reader.meta };
  } finally {
    await reader.close();
  }
}

/** Replays the log on a new instance of the machine, from the first of `files` that is intact. */
function tryReplay(
  options: CheckUpgradeOptions,
  files: readonly SnapshotFile[],
  purpose: 'start' | 'history',
) {
  const instance = options.machine.create({ checks: false });
  return withMachine(instance, () => replayOn(instance, options, files, purpose));
}

async function replayOn(
  instance: ReturnType<CheckUpgradeOptions['machine']['create']>,
  options: CheckUpgradeOptions,
  files: readonly SnapshotFile[],
  purpose: 'start' | 'history',
) {
  const { log, logger = silentLogger } = options;
  const { release, version: to = 1 } = instance;
  const offline = await (log === undefined
    ? OfflineState.open(instance, 'backup')
    : openOfflineState(instance, log, options));
  const { state } = offline;
  let base = files[0]?.meta.slot ?? 0;
  let isLoaded = false;
  let from: number | undefined;
  let problem: UpgradeProblem | undefined;
  try {
    release?.manifestAt(to); // Runs the migrations on the initial state.
    base = (await loadFirstUsable(offline, files, options))?.slot ?? 0;
    isLoaded = true;
    if (log !== undefined) await executeLog(offline, log, log.decidedThrough, options);
    from = offline.settings.applicationVersion;
    const context = { slot: state.executedThrough, timeMs: state.timeMs, heap: undefined, logger };
    if (purpose === 'start') await release?.rehearseUpgrade(context);
  } catch (error) {
    if (!isProblem(error)) throw error;
    const slot = isLoaded ? state.executedThrough + 1 : base;
    problem = { slot, code: error.code, message: error.message };
  }
  const lastSlots = [...instance.lastSlotsOfCommands()];
  const exercised = lastSlots.flatMap(([name, slot]) => (slot > 0 ? name : []));
  const unexercised = lastSlots.flatMap(([name, slot]) => (slot > 0 ? [] : name));
  return {
    problem,
    firstSlot: base + 1,
    replayedSlots: isLoaded ? state.executedThrough - base : 0,
    verifiedSlots: offline.verifiedSlots,
    commands: { exercised, unexercised },
    version: { from, to },
    isRepeatable: instance.open === undefined,
  };
}

const isProblem = (error: unknown): error is RslError =>
  error instanceof InvalidOptionError
    ? error.option.startsWith('migrate')
    : error instanceof RslError && problemCodes.has(error.code);
