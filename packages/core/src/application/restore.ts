/** Restores the state machine at startup: loads the latest snapshot, then replays the log. */
import { InvalidOptionError } from '../errors/errors.ts';
import { missingSlotError } from '../errors/missing-slot.ts';
import { missingSnapshotsError } from '../errors/missing-snapshots.ts';
import { withdrawSkipAdvice } from '../errors/replay-mismatch.ts';
import { mayPeersReplaceState, type Membership, type StoreId } from '../paxos/membership.ts';
import type { RestoredState } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Logger } from '../ports/logger.ts';
import type { Repair, SnapshotsService } from '../ports/optional-parts.ts';
import type { StateMachineRunner } from './state-machine-runner.ts';
import { incompleteResetHistory, type StoredState } from './stored-state.ts';

const replayReadBytesMax = 1024 * 1024;
/** The replay yields at this interval, so that it does not block the event loop. */
const replaySliceMs = 10;

/** The snapshots service, with the context for its `start` already supplied. */
export interface SnapshotSource extends Pick<SnapshotsService, 'onExecuted'> {
  startAndLoadSnapshot(firstSlot: Slot): ReturnType<SnapshotsService['start']>;
}

/** Describes the replica's log as it was found at startup. */
export interface StartupLog extends Pick<RestoredState, 'decidedThrough' | 'firstSlot'> {
  readonly store: StoreId;
  /** The newest configuration in the log, or undefined if the replica never joined a group. */
  readonly membership: Membership | undefined;
  readonly logger: Logger;
  readonly repair?: Repair | undefined;
  /** Resolves with the checksum of the slot's newest value, or undefined if the log has none. */
  checksumAt(slot: Slot): Promise<number | undefined>;
}

/**
 * Positions `runner` after the latest snapshot, or else at the start of the log. Execution waits
 * for a snapshot from a peer if slots are missing between the snapshot and the log, or if the state
 * machine's stored state is untrusted and no local snapshot replaces it.
 * If no snapshot can be fetched, throws RSL_LOG_TRUNCATED or RSL_WRONG_STATE.
 */
export async function restoreState(
  log: StartupLog,
  runner: StateMachineRunner,
  snapshots?: Pick<SnapshotSource, 'startAndLoadSnapshot'>,
): Promise<void> {
  const { firstSlot, decidedThrough, logger, membership, repair } = log;
  const { stored } = runner;
  const { position } = stored;
  const checksum = position.slot < firstSlot ? undefined : await log.checksumAt(position.slot);
  // The vote of a sole member decides a slot.
  const isDecided = position.slot <= decidedThrough || membership?.members.length === 1;
  stored.checkNotForeign(isDecided ? checksum : undefined);
  if (checksum !== undefined && stored.matches(checksum)) stored.status = 'trusted';
  const wasUntrusted = stored.status === 'untrusted';
  // A state that was being emptied is not a copy of any slot, whatever slot it reports.
  const mayBeLastCopy = wasUntrusted && position.history !== incompleteResetHistory;
  if (mayBeLastCopy && membership?.members.length === 1)
    stored.lastLostSlot = await findLastMissingSlot(log, position.slot);
  // A restart does not execute a committed slot again, so the stored state would stay wrong.
  if (repair !== undefined && stored.status === 'trusted') stored.status = 'untrusted';
  const willFetch = (await snapshots?.startAndLoadSnapshot(firstSlot)) === 'awaiting-snapshot';
  // A snapshot must include every truncated slot, even if the state machine persists its own state,
  // because only the snapshot has the library's state, such as the client sessions.
  const hasGap = runner.executedThrough < firstSlot - 1;
  if (hasGap) {
    if (!willFetch) throw missingSnapshotsError(runner.executedThrough + 1, firstSlot);
  } else if (stored.status === 'untrusted') {
    if (!willFetch) return acceptWithoutSnapshots(stored, log, checksum);
    if (
      repair === undefined &&
      membership !== undefined &&
      !mayPeersReplaceState(membership, log.store)
    )
      throw stored.error('cannot be matched with the log, and there is no snapshot to replace it');
  }
  const replacesWholeLog = willFetch && runner.executedThrough === 0;
  if (hasGap || stored.status === 'untrusted' || replacesWholeLog)
    runner.awaitSnapshot(decidedThrough, { overrulesOutcomes: repair === 'replace-if-agreed' });
  if (!wasUntrusted) return;
  const reason = position.history === undefined ? 'has no history' : 'does not match the log';
  logger.warn({ ...position }, `the stored state ${reason}; rebuilding it from a snapshot`);
}

/** Returns the last slot up to `through` that is corrupt or beyond the log's end, or else 0. */
async function findLastMissingSlot(log: StartupLog, through: Slot): Promise<Slot> {
  for (let slot = through; slot > log.decidedThrough; slot -= 1)
    if ((await log.checksumAt(slot)) === undefined) return slot;
  return 0;
}

/**
 * Handles an untrusted stored state on a replica without snapshots, which cannot replace the state.
 * Accepts the state if a crash, or a state machine that stores no history, can explain it.
 * `checksum` is that of the log's value in the state's slot.
 */
function acceptWithoutSnapshots(
  stored: StoredState,
  { decidedThrough, logger, membership }: StartupLog,
  checksum: number | undefined,
): void {
  const { history, slot } = stored.position;
  if (membership === undefined)
    throw stored.error('is older than the log, which belongs to no group yet');
  // A replica may execute a slot that the other members decided, and crash before its own log has
  // the value. A sole member cannot.
  const mayBeAhead = slot > decidedThrough && membership.members.length > 1;
  const agreesWithLog = history === undefined && checksum !== undefined;
  if (!agreesWithLog && !mayBeAhead)
    throw stored.error('does not match the log, and there is no snapshots option to replace it');
  stored.status = agreesWithLog ? 'trusted' : 'provisional';
  if (history !== undefined) return;
  const problem = "the stored state has no history, so another group's state could go unnoticed";
  logger.warn({ slot }, `${problem}; return the history from open, or add the snapshots option`);
}

/**
 * Throws RSL_INVALID_OPTION if this replica has executed one of the slots that are to be skipped.
 * A slot in the restored state has no override, because it is not replayed.
 */
export function checkNotExecuted(slots: readonly Slot[], runner: StateMachineRunner): void {
  const slot = slots.find((one) => runner.hasApplied(one));
  if (slot === undefined) return runner.journal.checkNotExecuted(slots);
  const problem = `this replica has executed slot ${slot}, and its state includes that slot`;
  throw new InvalidOptionError('skip', `${problem}. ${withdrawSkipAdvice}`);
}

/** Executes the decided slots that follow the loaded state, and passes them to `snapshots`. */
export async function replayLog(
  log: Pick<LogStore, 'read'>,
  through: Slot,
  runner: StateMachineRunner,
  snapshots?: Pick<SnapshotSource, 'onExecuted'>,
  clock?: Clock,
): Promise<void> {
  let sliceStartMs = clock?.nowMs() ?? 0;
  while (runner.executedThrough < through) {
    const next = runner.executedThrough + 1;
    const stored = await log.read(next, through, replayReadBytesMax);
    if (stored.length === 0) throw missingSlotError(next);
    for (const { slot, value } of stored) {
      runner.execute(slot, value, /* isNew */ false);
      snapshots?.onExecuted(slot, value);
      if (clock === undefined || clock.nowMs() - sliceStartMs < replaySliceMs) continue;
      await new Promise<void>((resolve) => clock.defer(resolve));
      sliceStartMs = clock.nowMs();
    }
  }
}
