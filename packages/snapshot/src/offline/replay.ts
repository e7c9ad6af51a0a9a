/** Rebuilds the state at a given slot from an archive, or from a stopped replica's files. */
import { InvalidOptionError, type ReleaseId, RslError, type Slot } from '@rsl/core';
import { checkOptionNames, type OptionNames, type SnapshotMeta } from '@rsl/core/protocol';
import { Archive } from '../archive/archive.ts';
import { imageLayout } from '../image-layout.ts';
import {
  writeInitialState,
  type RestoreTarget,
  type RestoredBackup,
} from './write-initial-state.ts';
import { progressReporter } from './offline-progress.ts';
import {
  openReplayOptionNames,
  type OpenReplayOptions,
  type Replayer,
  startReplay,
} from './replayer.ts';
import { withMachine } from './with-machine.ts';
import { writeSnapshot } from './write-snapshot.ts';

/** Options for `replay`. */
export interface ReplayOptions extends OpenReplayOptions {
  /** Runs after the last slot. It may be async. If it fails, nothing is written to `to`. */
  readonly beforeSave?: () => unknown;
  /** Runs after a successful replay, while the state machine is still open. It may be async. */
  readonly beforeClose?: (result: ReplayResult) => unknown;
  /** The last slot to execute. Defaults to the last slot known to be decided. */
  readonly through?: Slot;
  /** An empty or nonexistent directory in which to save a snapshot of the result. */
  readonly to?: string;
}

/** The result of `replay`. */
export interface ReplayResult {
  /** The last slot that the state machine's state reflects. */
  readonly slot: Slot;
  /** The replicated time (the clock that the state machine sees) at that slot. */
  readonly timeMs: number;
  /** How many of the executed slots had a record of their original outcomes, and matched it. */
  readonly verifiedSlots: number;
  /** How many of the executed slots were not compared with such a record. */
  readonly unverifiedSlots: number;
  /** The releases in which slots have executed. */
  readonly releases: readonly ReleaseId[];
  /** The slot of the latest switch of releases up to `slot`, if any, even if it failed. */
  readonly switchSlot: Slot | undefined;
  /** The slot of the latest migration up to `slot`, if any. */
  readonly migrationSlot: Slot | undefined;
  /** The snapshot that the replay started from, if any. */
  readonly baseSnapshot: SnapshotMeta | undefined;
  /** The snapshot written to `to`, and the path of its file. */
  readonly saved: { readonly meta: SnapshotMeta; readonly location: string } | undefined;
  /**
   * Writes the replayed state as the initial snapshot of a new group, like `restoreBackup`. The
   * state machine must not have been modified since the replay. If it has a `close` method, call
   * this function in `beforeClose`; a later call rejects with RSL_CLOSED.
   */
  writeInitialState(this: void, target: RestoreTarget): Promise<RestoredBackup>;
}

const optionNames: OptionNames<ReplayOptions> = {
  ...openReplayOptionNames,
  beforeSave: true,
  beforeClose: true,
  through: true,
  to: true,
};

/**
 * Loads the newest valid snapshot at or before slot `through`, then executes the log up to that
 * slot. Does not contact other replicas, and modifies neither the log nor the snapshots.
 *
 * Like a starting replica, it rejects with RSL_REPLAY_MISMATCH if a slot gives other results or
 * writes than the log has recorded. That includes an executed slot that `skip` lists, and a slot
 * that may have caused a divergence but cannot be verified.
 *
 * Rejects with RSL_INVALID_OPTION if `through` is not known to be decided, RSL_LOG_TRUNCATED if
 * slots are missing between the snapshot and the log, RSL_WRONG_STORE if the snapshots belong to
 * another group, RSL_WRONG_STATE if the state machine has a state on disk, or RSL_INCOMPATIBLE if
 * the library or the state machine is too old for the state.
 * Errors from the log, the snapshots and the state machine are passed on.
 */
export async function replay(options: ReplayOptions): Promise<ReplayResult> {
  let isClosed = false;
  return withMachine(options?.stateMachine, async () => {
    const result = await replayOnOpenMachine(options, () => isClosed);
    await options.beforeClose?.(result);
    isClosed = options.stateMachine.close !== undefined;
    return result;
  });
}

async function replayOnOpenMachine(
  options: ReplayOptions,
  isClosed: () => boolean,
): Promise<ReplayResult> {
  checkOptionNames(options, optionNames);
  for (const name of ['beforeSave', 'beforeClose'] as const)
    if (options[name] !== undefined && typeof options[name] !== 'function')
      throw new InvalidOptionError(name, 'expected a function');
  const { log, to } = options;
  if (options.through === undefined && log instanceof Archive) log.checkEnd();
  const { replayer, through } = await startReplay(options, options.through);
  await replayer.executeThrough(through);
  await options.beforeSave?.();
  const { baseSnapshot, offline, releases, slot, timeMs, unverifiedSlots } = replayer;
  const saved = to === undefined ? undefined : await saveState(replayer, to, options);
  const onWritten = progressReporter(options, 'writing');
  const image = () => offline.state.save();
  const state = { from: log.group, slot, isInitial: false, image, onWritten };
  return {
    slot,
    timeMs,
    verifiedSlots: offline.verifiedSlots,
    unverifiedSlots,
    releases,
    switchSlot: offline.state.switchSlot,
    migrationSlot: offline.state.migration?.slot,
    baseSnapshot,
    saved,
    async writeInitialState(target) {
      checkOptionNames(target, { to: true, group: true, slot: true });
      if (!isClosed()) return writeInitialState(target, state);
      const advice = 'call writeInitialState in the `beforeClose` option';
      throw new RslError('RSL_CLOSED', `replay has closed the state machine; ${advice}`);
    },
  };
}

async function saveState(
  // A snapshot stores the membership that applies to the slot after it.
  { membership, offline: { state }, slot }: Replayer,
  directory: string,
  options: ReplayOptions,
): Promise<ReplayResult['saved']> {
  const { log } = options;
  if (membership === undefined) {
    const problem = `${log.location} has no membership for slot ${slot + 1}`;
    throw new InvalidOptionError('to', `${problem}; use the data of another member`);
  }
  const descriptor = { slot, membership, layout: imageLayout };
  return writeSnapshot({
    directory,
    group: log.name,
    descriptor,
    image: () => state.save(),
    onWritten: progressReporter(options, 'writing'),
  });
}
