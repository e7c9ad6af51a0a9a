/** Rebuilds the state at a given slot from a stopped replica's snapshots and log. */
import {
  InvalidOptionError,
  type Logger,
  LogTruncatedError,
  type Membership,
  RslError,
  type Slot,
  type StateMachine,
} from '@rsl/core';
import { checkInteger, checkOptionNames, OfflineState, type OptionNames } from '@rsl/core/internal';
import {
  type DecidedLog,
  emptyMembership,
  sameInitialState,
  type SnapshotMeta,
} from '@rsl/core/protocol';
import { isEmptyState } from '../empty-state.ts';
import { checkPath, toError } from '../errors.ts';
import { inspectSnapshots } from '../inspect/inspect-snapshots.ts';
import { checkLayoutIsKnown, imageLayout } from '../image-layout.ts';
import { streamContent } from '../stream-content.ts';
import {
  writeInitialState,
  type RestoreTarget,
  type RestoredBackup,
} from './write-initial-state.ts';
import { type OfflineProgress, progressReporter } from './offline-progress.ts';
import { openSnapshotFile } from './open-snapshot-file.ts';
import { writeSnapshot } from './write-snapshot.ts';

/** Options for `replay`. */
export interface ReplayOptions {
  /** A new state machine that has executed nothing. It holds the replayed state afterwards. */
  readonly stateMachine: StateMachine;
  /** The result of `openDecidedLog(directory)` from `@rsl/log-file/inspect`. */
  readonly log: DecidedLog;
  /** The replica's snapshot directory. Without it, the log must still contain slot 1. */
  readonly snapshots?: string;
  /** The last slot to execute. Defaults to the last slot known to be decided. */
  readonly through?: Slot;
  /** Slots not to execute, in addition to those that the log marks as skipped by an operator. */
  readonly skip?: readonly Slot[];
  /** An empty or nonexistent directory in which to save a snapshot of the result. */
  readonly to?: string;
  /** Receives a warning for each snapshot that is skipped. */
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
  /** The snapshot that the replay started from, if any. */
  readonly baseSnapshot: SnapshotMeta | undefined;
  /** The snapshot written to `to`, and the path of its file. */
  readonly saved: { readonly meta: SnapshotMeta; readonly location: string } | undefined;
  /**
   * Writes the replayed state as the initial snapshot of a new group, like `restoreBackup`. The
   * state machine must not have been modified since the replay.
   */
  writeInitialState(this: void, target: RestoreTarget): Promise<RestoredBackup>;
}

const optionNames: OptionNames<ReplayOptions> = {
  stateMachine: true,
  log: true,
  snapshots: true,
  through: true,
  skip: true,
  to: true,
  logger: true,
  onProgress: true,
};

/**
 * Loads the newest valid snapshot at or before slot `through`, then executes the log up to that
 * slot. Does not contact other replicas, and modifies neither the log nor the snapshots.
 *
 * Rejects with RSL_INVALID_OPTION if `through` is not known to be decided, RSL_LOG_TRUNCATED if
 * slots are missing between the snapshot and the log, RSL_WRONG_STORE if the snapshots belong to
 * another group, RSL_WRONG_STATE if the state machine has a state on disk, or RSL_INCOMPATIBLE if
 * the library or the state machine is too old for the state.
 * Errors from the log, the snapshots and the state machine are passed on.
 */
export async function replay(options: ReplayOptions): Promise<ReplayResult> {
  checkOptionNames(options, optionNames);
  const { log, skip = [], stateMachine, to } = options;
  if (typeof log?.read !== 'function')
    throw new InvalidOptionError('log', 'expected the result of openDecidedLog(directory)');
  if (typeof stateMachine?.execute !== 'function')
    throw new InvalidOptionError(
      'stateMachine',
      'expected a state machine, as in machine.create()',
    );
  if (!Array.isArray(skip)) throw new InvalidOptionError('skip', 'expected an array of slots');
  const files = await listSnapshots(options);
  const through = options.through ?? Math.max(log.decidedThrough, files[0]?.meta.slot ?? 0);
  validateLastSlot(through, log, files);
  const offline = await OfflineState.open(
    stateMachine,
    log.name,
    new Set([...log.skippedSlots, ...skip]),
  );
  const baseSnapshot = await loadNewestSnapshot(offline, files, through, options);
  const next = offline.state.executedThrough + 1;
  const advice = `pass a snapshot of a slot from ${log.firstSlot - 1} to ${through}`;
  if (next < log.firstSlot && next <= through) {
    throw new LogTruncatedError(next, log.firstSlot, through < log.firstSlot ? undefined : advice);
  }
  const onExecuted = progressReporter(options, 'executing', through - next + 1);
  if (next <= through) {
    await log.read(next, through, (slot, value) => {
      offline.execute(slot, value);
      onExecuted(slot - next + 1);
    });
  }
  const { executedThrough: slot, timeMs } = offline.state;
  const saved = to === undefined ? undefined : await saveState(offline, to, baseSnapshot, options);
  const onWritten = progressReporter(options, 'writing');
  const image = () => offline.state.save();
  const state = { from: log.group, slot, isInitial: false, image, onWritten };
  return {
    slot,
    timeMs,
    baseSnapshot,
    saved,
    async writeInitialState(target) {
      checkOptionNames(target, { to: true, group: true, slot: true });
      return writeInitialState(target, state);
    },
  };
}

interface SnapshotFile {
  readonly file: string;
  readonly meta: SnapshotMeta;
}

/** Lists the snapshots, newest first. Throws if one does not belong to the log's group. */
async function listSnapshots({ log, snapshots }: ReplayOptions): Promise<readonly SnapshotFile[]> {
  if (snapshots === undefined) return [];
  checkPath('snapshots', snapshots);
  const report = await inspectSnapshots(snapshots);
  const files = report.snapshots.flatMap(({ file, group, meta }) =>
    meta === undefined || isEmptyState(meta) ? [] : [{ file, group, meta }],
  );
  for (const { file, group, meta } of files) {
    if (group === log.name && belongsToGroup(log, meta)) continue;
    const problem = `${file} belongs to a different group than the log in ${log.location}`;
    throw new RslError('RSL_WRONG_STORE', `${problem}; both must come from the same replica`);
  }
  return files;
}

/**
 * Returns true if the snapshot belongs to the log's group. A snapshot that was restored from a
 * backup has no membership, so it is compared with the initial state that the log records.
 */
const belongsToGroup = ({ group, membership }: DecidedLog, meta: SnapshotMeta): boolean =>
  meta.membership.number === emptyMembership.number
    ? sameInitialState(membership?.initialState, meta)
    : meta.membership.group === group;

function validateLastSlot(through: Slot, log: DecidedLog, files: readonly SnapshotFile[]): void {
  checkInteger('through', through, 0, Number.MAX_SAFE_INTEGER);
  const lastDecided = Math.max(log.decidedThrough, ...files.map(({ meta }) => meta.slot));
  if (through <= lastDecided) return;
  const problem = `${log.location} has decided slots only through ${lastDecided}`;
  throw new InvalidOptionError('through', `${problem}; another member may have later slots`);
}

async function loadNewestSnapshot(
  { state }: OfflineState,
  files: readonly SnapshotFile[],
  through: Slot,
  options: ReplayOptions,
): Promise<SnapshotMeta | undefined> {
  const { logger } = options;
  for (const { file, meta } of files) {
    if (meta.slot > through || meta.slot <= state.executedThrough) continue;
    checkLayoutIsKnown(meta);
    if (meta.layout !== imageLayout) {
      logger?.warn({ file, layout: meta.layout }, 'skipping a snapshot with an unsupported layout');
      continue;
    }
    const { reader } = await openSnapshotFile(file);
    try {
      await reader.verify(progressReporter(options, 'verifying', meta.bytes));
      await state.load(
        meta.slot,
        streamContent(reader, progressReporter(options, 'loading', meta.bytes)),
      );
      return meta;
    } catch (cause) {
      const error = toError(cause) as Error & { readonly code?: string };
      if (error.code !== 'RSL_SNAPSHOT_CORRUPT') throw error;
      logger?.warn({ err: error, file }, 'snapshot is corrupt; trying an older one');
    } finally {
      await reader.close();
    }
  }
  return undefined;
}

async function saveState(
  { state }: OfflineState,
  directory: string,
  baseSnapshot: SnapshotMeta | undefined,
  options: ReplayOptions,
): Promise<ReplayResult['saved']> {
  const { log } = options;
  const slot = state.executedThrough;
  const membership = membershipAfter(slot, baseSnapshot, log);
  const descriptor = { slot, membership, layout: imageLayout };
  return writeSnapshot({
    directory,
    group: log.name,
    descriptor,
    image: () => state.save(),
    onWritten: progressReporter(options, 'writing'),
  });
}

/** Returns the membership that applies to `slot + 1`, which a snapshot of `slot` must store. */
function membershipAfter(slot: Slot, base: SnapshotMeta | undefined, log: DecidedLog): Membership {
  const membership = [log.membership, base?.membership].find(
    (candidate) => candidate !== undefined && candidate.firstSlot <= slot + 1,
  );
  if (membership !== undefined) return membership;
  throw new InvalidOptionError('to', `${log.location} has no membership for slot ${slot + 1}`);
}
