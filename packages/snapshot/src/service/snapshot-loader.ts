/** Loads snapshots into the state machine, at startup and after fetching one from a peer. */
import {
  type Clock,
  isRslError,
  type Logger,
  LogTruncatedError,
  RslError,
  type Slot,
  SnapshotCorruptError,
} from '@rsl/core';
import {
  type SnapshotsServiceContext,
  emptyMembership,
  messageOf,
  type ReplicatedState,
  sameInitialState,
  type SnapshotMeta,
} from '@rsl/core/protocol';
import { emptyStateDescriptor, isEmptyState } from '../empty-state.ts';
import { toError, errorCodeOf } from '../errors.ts';
import { checkLayoutIsKnown } from '../image-layout.ts';
import { skippedSlotCount } from '../restored-slots.ts';
import { streamContent } from '../stream-content.ts';
import { paceChunks } from './pace-chunks.ts';
import { saveImage } from './save-image.ts';
import type { SnapshotCatalog } from './snapshot-catalog.ts';
import type { ProgressReporter } from './progress.ts';

export interface SnapshotLoaderContext {
  readonly catalog: SnapshotCatalog;
  readonly state: ReplicatedState;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly reporter: ProgressReporter;
}

/** The group that the log belongs to, and the backup that the group started from, if any. */
type LogIdentity = Pick<SnapshotsServiceContext, 'initialState' | 'group'>;

export type LoadResult =
  | { readonly kind: 'loaded'; readonly meta: SnapshotMeta }
  /** There is no usable snapshot, but the log starts at slot 1, so replaying it is enough. */
  | { readonly kind: 'none' }
  /** The state must come from a peer. */
  | { readonly kind: 'awaiting-snapshot' };

const missingLogAdvice =
  "check the log's path, and that its volume is mounted. If the log is lost, or to change the " +
  'log store, keep the snapshots, and start with an empty snapshot store, as in a new data ' +
  'directory. That needs a majority of the voters to run without this replica; see ' +
  'docs/guide/swapping-parts.md, or docs/guide/backup.md if there is no such majority';

export class SnapshotLoader {
  readonly #context: SnapshotLoaderContext;

  constructor(context: SnapshotLoaderContext) {
    this.#context = context;
  }

  /**
   * Loads the newest snapshot that passes verification. `firstSlot` is the log's first slot.
   * Rejects:
   * - With RSL_WRONG_STORE if a snapshot and the log belong to different groups.
   * - With RSL_WRONG_STATE if the snapshot would erase the last copy of a stored state.
   * - With RSL_INCOMPATIBLE if the snapshot needs newer software.
   * - With RSL_LOAD_FAILED if the state machine fails to load the snapshot.
   * - With RSL_STORAGE_FAILED if the state machine has an empty stored state, and fails to save it.
   * - With the last attempt's I/O error if no snapshot loads, and the log alone is not enough.
   */
  async loadNewest(firstSlot: Slot, log: LogIdentity): Promise<LoadResult> {
    const { catalog, logger, state } = this.#context;
    let lastError: Error | undefined;
    const candidates = await this.listChecked(log);
    if (state.storedState !== undefined && catalog.emptyState !== undefined) {
      // Also reset a state machine that reports slot 0. A crash may have interrupted its first
      // slot, or an earlier reset.
      if (log.group !== undefined) candidates.push(catalog.emptyState);
      // A log without a group cannot rebuild the stored state, which may be the last copy. Delete
      // the empty state, or it would still erase that copy once the replica is in a new group.
      else if (state.storedState === 'untrusted') await catalog.discardBefore({ slot: 1 });
    }
    for (const meta of candidates) {
      if (meta.slot < firstSlot - 1) break;
      if (log.group === undefined) this.#refuseToEraseLaterState(meta);
      try {
        await this.install(meta, 'verify');
        return isEmptyState(meta) ? { kind: 'none' } : { kind: 'loaded', meta };
      } catch (error) {
        if (isFatal(error)) throw error;
        lastError = toError(error);
        // If the log has no group yet, the snapshot is a restored backup. Do not quarantine it, or
        // the next start would silently begin with an empty state.
        if (log.group === undefined) throw lastError;
        const { slot } = meta;
        if (isCorrupt(error)) await catalog.quarantine(meta, lastError);
        else logger.error({ err: error, slot }, 'failed to load a snapshot; trying an older one');
      }
    }
    if (log.group === undefined) await this.#refuseQuarantinedBackup();
    if (firstSlot > 1 || state.storedState === 'untrusted')
      return this.#handleLostState(firstSlot, log, lastError);
    if (lastError !== undefined) logger.warn({}, 'no usable snapshot; replaying the whole log');
    if (state.storedState === 'empty') await this.#saveEmptyState();
    return { kind: 'none' };
  }

  /** Also checks the snapshots that will not be loaded, or a later save would delete them. */
  async listChecked(log: LogIdentity): Promise<SnapshotMeta[]> {
    const metas = [...checkSameGroup(await this.#context.catalog.refresh(), log)];
    metas.forEach(checkLayoutIsKnown);
    return metas;
  }

  /** A database that is left from the old group may be the last copy of its latest commands. */
  #refuseToEraseLaterState({ membership, slot }: SnapshotMeta): void {
    const { untrustedSlot } = this.#context.state;
    if (membership.number !== emptyMembership.number || untrustedSlot === undefined) return;
    if (untrustedSlot <= slot - skippedSlotCount) return;
    throw new RslError(
      'RSL_WRONG_STATE',
      `the state machine's stored state includes slot ${untrustedSlot}, which the restored ` +
        'backup lacks, and loading the backup would erase it. To go back to the backup, move ' +
        'away the files in which the state machine keeps its state, and start again',
    );
  }

  /** A store quarantines a file with a corrupt header or footer before this class can see it. */
  async #refuseQuarantinedBackup(): Promise<void> {
    const location = await this.#context.catalog.store.findQuarantined?.();
    if (location === undefined) return;
    const problem =
      'the log has no group, but a snapshot is quarantined. If this is a restored backup, it is ' +
      `corrupt: restore again, into a new data directory. Otherwise ${missingLogAdvice}`;
    throw new SnapshotCorruptError(location, 0, problem);
  }

  async #saveEmptyState(): Promise<void> {
    const { catalog, clock, state } = this.#context;
    try {
      await saveImage(catalog.store, emptyStateDescriptor, state.save(), {
        isAborted: () => false,
        onWritten: () => {},
        throttle: () => new Promise((resolve) => clock.defer(resolve)),
      });
    } catch (cause) {
      // The library's own errors, including contract violations, already have a code.
      if (String((cause as Partial<RslError> | undefined)?.code).startsWith('RSL_')) throw cause;
      const problem = `the state machine failed to save its empty state: ${messageOf(cause)}`;
      const advice = 'check its store and its `save`, and restart the replica';
      throw new RslError('RSL_STORAGE_FAILED', `${problem}; ${advice}`, { cause });
    }
  }

  #handleLostState(firstSlot: Slot, log: LogIdentity, lastError: Error | undefined): LoadResult {
    const { catalog, logger, reporter } = this.#context;
    const isPermanent = isCorrupt(lastError) || isRslError(lastError, 'RSL_FRAME_INVALID');
    if (lastError !== undefined && !isPermanent) throw lastError;
    // If the log is complete, only the state machine's stored state has to be replaced.
    if (firstSlot === 1) return { kind: 'awaiting-snapshot' };
    const error = stateLostError(firstSlot, catalog.snapshots[0]?.slot ?? 0, lastError);
    // A replica that has not joined a group has no peers to fetch the truncated slots from.
    if (log.group === undefined) throw error;
    const neededSlot = firstSlot - 1;
    const message = 'local state is lost; waiting for a snapshot from a peer';
    logger.warn({ err: error, code: errorCodeOf(error), neededSlot }, message);
    reporter.report({ kind: 'awaiting-snapshot', neededSlot, error });
    return { kind: 'awaiting-snapshot' };
  }

  /**
   * Loads a snapshot into the state machine. With 'verify', checks its integrity first, in a
   * separate pass, because a load that fails halfway stops the replica.
   */
  async install(meta: SnapshotMeta, mode: 'skip-verify' | 'verify'): Promise<void> {
    const { catalog, clock, logger, state, reporter } = this.#context;
    checkLayoutIsKnown(meta);
    const reader = await catalog.store.open(meta);
    try {
      if (mode === 'verify') await reader.verify();
      const onProgress = (bytes: number): void => reporter.report({ kind: 'loading', meta, bytes });
      await state.load(meta.slot, paceChunks(streamContent(reader, onProgress), clock));
    } finally {
      reporter.end('loading');
      // Only log a failure to close. If it replaced the outcome of the load, the caller would
      // assume that the state is unchanged, and go on with a state that is partly or fully loaded.
      try {
        await reader.close();
      } catch (err) {
        logger.warn({ err, slot: meta.slot }, 'failed to close a snapshot');
      }
    }
    const { bytes, slot } = meta;
    logger.info({ slot, bytes }, 'snapshot loaded');
    reporter.report({ kind: 'loaded', meta });
  }
}

export const isCorrupt = (error: unknown): boolean => errorCodeOf(error) === 'RSL_SNAPSHOT_CORRUPT';

/**
 * Returns true if a failed load must stop the replica: the state machine is partially loaded, its
 * stored state must not be replaced, or the snapshot needs newer software. In the last case, an
 * older snapshot would not help, because the slots after it would also need the newer software.
 * Even a fault of the state machine's own store is RSL_LOAD_FAILED during a load, because
 * RSL_STORAGE_FAILED here means that the snapshot was unreadable and the state is unchanged.
 */
export const isFatal = (error: unknown): boolean =>
  ['RSL_LOAD_FAILED', 'RSL_WRONG_STATE', 'RSL_INCOMPATIBLE'].includes(errorCodeOf(error) ?? '');

/**
 * Returns `metas`, or throws RSL_WRONG_STORE if a snapshot does not belong to the log's group.
 * Compares group IDs rather than names, because a newly created group may reuse an old name.
 */
function checkSameGroup(
  metas: readonly SnapshotMeta[],
  { initialState, group }: LogIdentity,
): readonly SnapshotMeta[] {
  const foreign = metas.find(({ digest, membership, slot }) => {
    const isRestoredBackup = membership.number === emptyMembership.number;
    if (!isRestoredBackup) return membership.group !== group;
    // A restored backup has no membership, so it must match the state that the group started from.
    return group !== undefined && !sameInitialState(initialState, { slot, digest });
  });
  if (foreign === undefined) return metas;
  const log = group === undefined ? 'the log has no group yet' : `the log belongs to ${group}`;
  const snapshot = `the snapshot of slot ${foreign.slot}`;
  const problem =
    foreign.membership.number === emptyMembership.number
      ? `${snapshot} is a restored backup, but ${log}, which did not start from that backup`
      : `${snapshot} belongs to group ${foreign.membership.group}, but ${log}`;
  const remedy =
    group === undefined
      ? missingLogAdvice
      : 'check the paths of both. Move that snapshot away only if the log has the group that you ' +
        'want. A backup must be restored into a new data directory';
  throw new RslError('RSL_WRONG_STORE', `${problem}; ${remedy}`);
}

function stateLostError(firstSlot: Slot, newestSlot: Slot, cause: Error | undefined): Error {
  if (cause === undefined) {
    const missing = `there is no snapshot of slot ${firstSlot - 1} or later`;
    const advice = 'check the snapshot directory, or start a member that has such a snapshot';
    return new LogTruncatedError(newestSlot + 1, firstSlot, `${missing}; ${advice}`);
  }
  const { file = 'the snapshots', offset = 0 } = cause as Partial<SnapshotCorruptError>;
  const problem = `there is no valid snapshot, and the log starts at slot ${firstSlot}`;
  return new SnapshotCorruptError(file, offset, `${problem}: ${cause.message}`, { cause });
}
