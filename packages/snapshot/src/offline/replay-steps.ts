/** The steps of an offline replay: listing snapshots, loading one, and executing the log. */
import fs from 'node:fs/promises';
import { type Logger, LogTruncatedError, RslError, type Slot, type StateMachine } from '@rsl/core';
import { OfflineState } from '@rsl/core/internal';
import {
  checkInteger,
  checkPath,
  type DecidedLog,
  emptyMembership,
  sameInitialState,
  type SnapshotMeta,
  type Value,
} from '@rsl/core/protocol';
import { isEmptyState } from '../empty-state.ts';
import { toError } from '../errors.ts';
import { checkLayoutIsKnown } from '../image-layout.ts';
import { inspectSnapshots } from '../inspect/inspect-snapshots.ts';
import { streamContent } from '../stream-content.ts';
import { type OfflineProgress, progressReporter } from './offline-progress.ts';
import { openSnapshotFile } from './open-snapshot-file.ts';

/** See the options of the same names in `ReplayOptions`. */
interface StepOptions {
  readonly skip?: readonly Slot[];
  readonly acceptMismatchAt?: Slot;
  readonly logger?: Logger;
  readonly onProgress?: (progress: OfflineProgress) => void;
}

export interface SnapshotFile {
  readonly file: string;
  readonly meta: SnapshotMeta;
}

/** Lists the snapshots, newest first. Throws if one is too new, or not of the log's group. */
export async function listSnapshots(
  snapshots: string | undefined,
  log: DecidedLog,
): Promise<readonly SnapshotFile[]> {
  if (snapshots === undefined) return [];
  checkPath('snapshots', snapshots);
  const files = (await readSnapshotsAt(snapshots)).flatMap(({ file, group, meta }) =>
    meta === undefined || isEmptyState(meta) ? [] : [{ file, group, meta }],
  );
  for (const { file, group, meta } of files) {
    checkLayoutIsKnown(meta);
    if (group === log.name && belongsToGroup(log, meta)) continue;
    const problem = `${file} belongs to a different group than the log in ${log.location}`;
    throw new RslError('RSL_WRONG_STORE', `${problem}; both must come from the same replica`);
  }
  return files;
}

async function readSnapshotsAt(path: string) {
  const stats = await fs.stat(path).catch(() => undefined); // `inspectSnapshots` reports the error.
  if (stats?.isFile() !== true) return (await inspectSnapshots(path)).snapshots;
  const { group, reader } = await openSnapshotFile(path);
  await reader.close();
  return [{ file: path, group, meta: reader.meta }];
}

/**
 * Returns true if the snapshot belongs to the log's group. A snapshot that was restored from a
 * backup has no membership, so it is compared with the initial state that the log records.
 */
const belongsToGroup = ({ group, membership }: DecidedLog, meta: SnapshotMeta): boolean =>
  meta.membership.number === emptyMembership.number
    ? sameInitialState(membership?.initialState, meta)
    : meta.membership.group === group;

/** Returns an empty state that verifies the slots of `log` as it executes them. */
export function openOfflineState(
  stateMachine: StateMachine,
  log: DecidedLog,
  { acceptMismatchAt, logger, skip = [] }: StepOptions,
): Promise<OfflineState> {
  checkInteger('acceptMismatchAt', acceptMismatchAt ?? 1, 1, Number.MAX_SAFE_INTEGER);
  return OfflineState.open(stateMachine, log.name, {
    skip: new Set([...log.skippedSlots, ...skip]),
    skippedOffline: skip.filter((slot) => !log.skippedSlots.includes(slot)),
    outcomes: log.outcomes,
    divergence: log.divergence,
    acceptMismatchAt,
    onMismatchAccepted: ({ code, slot }) =>
      logger?.warn({ code, slot }, 'accepting a replay that differs from the original execution'),
  });
}

/** Loads the first of `files` that is intact. Resolves with undefined if there is none. */
export async function loadFirstUsable(
  { state }: OfflineState,
  files: readonly SnapshotFile[],
  options: StepOptions,
): Promise<SnapshotMeta | undefined> {
  const { logger } = options;
  for (const { file, meta } of files) {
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
      logger?.warn({ err: error, file }, 'snapshot is corrupt; trying another one');
    } finally {
      await reader.close();
    }
  }
  return undefined;
}

/** Executes the slots that follow the loaded state, up to `through`, and visits each. */
export async function executeLog(
  offline: OfflineState,
  log: DecidedLog,
  through: Slot,
  options: StepOptions,
  visit?: (slot: Slot, value: Value) => void,
): Promise<void> {
  const next = offline.state.executedThrough + 1;
  if (next > through) return;
  if (next < log.firstSlot) {
    const advice = `pass a snapshot of a slot from ${log.firstSlot - 1} to ${through} (--backup)`;
    throw new LogTruncatedError(next, log.firstSlot, through < log.firstSlot ? undefined : advice);
  }
  const onExecuted = progressReporter(options, 'executing', through - next + 1);
  await log.read(next, through, (slot, value) => {
    offline.execute(slot, value);
    visit?.(slot, value);
    onExecuted(slot - next + 1);
  });
}
