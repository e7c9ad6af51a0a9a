/** Rebuilds the state at a given slot from a stopped replica's snapshots and log. */
import {
  InvalidOptionError,
  type Logger,
  type Membership,
  RslError,
  type Slot,
  type StateMachine,
} from '@rsl/core';
import { decodeStopValue, membershipAfterStop, type OfflineState } from '@rsl/core/internal';
import {
  checkInteger,
  checkOptionNames,
  type DecidedLog,
  emptyMembership,
  type OptionNames,
  type SnapshotMeta,
  valueKindOf,
} from '@rsl/core/protocol';
import { imageLayout } from '../image-layout.ts';
import {
  writeInitialState,
  type RestoreTarget,
  type RestoredBackup,
} from './write-initial-state.ts';
import { type OfflineProgress, progressReporter } from './offline-progress.ts';
import {
  executeLog,
  listSnapshots,
  loadFirstUsable,
  openOfflineState,
  type SnapshotFile,
} from './replay-steps.ts';
import { withMachine } from './with-machine.ts';
import { writeSnapshot } from './write-snapshot.ts';

/** Options for `replay`. */
export interface ReplayOptions {
  /**
   * A new state machine that has executed nothing. It holds the replayed state afterwards. If it
   * has a `close` method, `replay` calls that method before it settles.
   */
  readonly stateMachine: StateMachine;
  /** Runs after a successful replay, while the state machine is still open. It may be async. */
  readonly beforeClose?: (result: ReplayResult) => unknown;
  /** The result of `openDecidedLog(directory)` from `@rsl/log-file/inspect`. */
  readonly log: DecidedLog;
  /**
   * The replica's snapshot directory, or a backup of its group: a file or a directory. Without it,
   * the log must still contain slot 1.
   */
  readonly snapshots?: string;
  /** The last slot to execute. Defaults to the last slot known to be decided. */
  readonly through?: Slot;
  /** Slots not to execute, in addition to those that the log marks as skipped by an operator. */
  readonly skip?: readonly Slot[];
  /**
   * The `slot` of an RSL_REPLAY_MISMATCH error to disregard, as a last resort. Later slots are not
   * verified either, and the state may contradict results that were acknowledged.
   */
  readonly acceptMismatchAt?: Slot;
  /** An empty or nonexistent directory in which to save a snapshot of the result. */
  readonly to?: string;
  /** Receives a warning for each snapshot that is skipped, and for an accepted mismatch. */
  readonly logger?: Logger;
  /** Called for each slot and snapshot chunk, also during `writeInitialState`. Must not throw. */
  readonly onProgress?: (progress: OfflineProgress) => void;
}

/** The result of `replay`. */
export interface ReplayResult {
  /** The last slot that the state machine's state reflects. */
  readonly slot: Slot;
  /** The replicated time (the clock that the state machine sees) at that slot. */
  readonly timeMs: number;
  /** How many of the executed slots had a record of their original outcomes, and matched it. */
  readonly verifiedSlots: number;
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
  stateMachine: true,
  beforeClose: true,
  log: true,
  snapshots: true,
  through: true,
  skip: true,
  acceptMismatchAt: true,
  to: true,
  logger: true,
  onProgress: true,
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
  if (options.beforeClose !== undefined && typeof options.beforeClose !== 'function')
    throw new InvalidOptionError('beforeClose', 'expected a function');
  const { log, skip = [], stateMachine, to } = options;
  if (typeof log?.read !== 'function')
    throw new InvalidOptionError('log', 'expected the result of openDecidedLog(directory)');
  if (typeof stateMachine?.execute !== 'function')
    throw new InvalidOptionError(
      'stateMachine',
      'expected a state machine, as in machine.create()',
    );
  if (!Array.isArray(skip)) throw new InvalidOptionError('skip', 'expected an array of slots');
  const files = await listSnapshots(options.snapshots, log);
  const through = options.through ?? Math.max(log.decidedThrough, files[0]?.meta.slot ?? 0);
  validateLastSlot(through, log, files);
  const offline = await openOfflineState(stateMachine, log, options);
  const candidates = files.filter(({ meta }) => meta.slot <= through);
  const baseSnapshot = await loadFirstUsable(offline, candidates, options);
  let membership = findStartingMembership(baseSnapshot, log);
  await executeLog(offline, log, through, options, (slot, value) => {
    if (valueKindOf(value) !== 'stop') return;
    const ending = findMembershipAt(slot, log, membership);
    membership = ending && membershipAfterStop(ending, slot, decodeStopValue(value));
  });
  const { executedThrough: slot, timeMs } = offline.state;
  const saved = to === undefined ? undefined : await saveState(offline, to, membership, options);
  const onWritten = progressReporter(options, 'writing');
  const image = () => offline.state.save();
  const state = { from: log.group, slot, isInitial: false, image, onWritten };
  return {
    slot,
    timeMs,
    verifiedSlots: offline.verifiedSlots,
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

function validateLastSlot(through: Slot, log: DecidedLog, files: readonly SnapshotFile[]): void {
  checkInteger('through', through, 0, Number.MAX_SAFE_INTEGER);
  const lastDecided = Math.max(log.decidedThrough, ...files.map(({ meta }) => meta.slot));
  if (through <= lastDecided) return;
  const problem = `${log.location} has decided slots only through ${lastDecided}`;
  throw new InvalidOptionError('through', `${problem}; another member may have later slots`);
}

async function saveState(
  { state }: OfflineState,
  directory: string,
  replayedMembership: Membership | undefined,
  options: ReplayOptions,
): Promise<ReplayResult['saved']> {
  const { log } = options;
  const slot = state.executedThrough;
  // A snapshot stores the membership that applies to the slot after it.
  const membership = findMembershipAt(slot + 1, log, replayedMembership);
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

/** Returns the membership at the start of a replay, if the snapshot or the log records it. */
function findStartingMembership(base: SnapshotMeta | undefined, log: DecidedLog) {
  // An initial state has the empty membership. A snapshot of a later slot must not inherit that,
  // because a restore would treat it as an initial state too, and use its slot numbers again.
  const isInitial = base?.membership.number === emptyMembership.number;
  return base === undefined || isInitial ? log.firstMembership : base.membership;
}

/**
 * Returns the membership that applies to `slot`, if it is known. The log's membership can be the
 * older one, because a replica records it only after it has reached a stop or stored a snapshot.
 */
function findMembershipAt(slot: Slot, log: DecidedLog, replayed: Membership | undefined) {
  const begun = [log.membership, replayed].flatMap((membership) =>
    membership !== undefined && membership.firstSlot <= slot ? [membership] : [],
  );
  return begun.sort((a, b) => b.number - a.number)[0];
}
