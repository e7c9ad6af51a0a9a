/** Restores the state machine at startup: loads the latest snapshot, then replays the log. */
import { InvalidOptionError } from '../errors/errors.ts';
import { missingSlotError } from '../errors/missing-slot.ts';
import { missingSnapshotLayerError } from '../errors/missing-snapshot-layer.ts';
import type { RestoredState } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { Clock } from '../ports/clock.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import type { StateMachineRunner } from './state-machine-runner.ts';

const replayReadBytesMax = 1024 * 1024;
/** The replay yields at this interval, so that it does not block the event loop. */
const replaySliceMs = 10;

/** Provides snapshots at startup. Implemented by layers (protocol plug-ins). */
export interface SnapshotSource {
  /**
   * Loads the newest snapshot, if any. If a gap remains between the loaded state and `firstSlot`
   * (the start of the log), resolves to `awaiting-snapshot` and fetches a snapshot from a peer.
   */
  startAndLoadSnapshot(firstSlot: Slot): Promise<'awaiting-snapshot' | void>;
  onExecuted(slot: Slot, value: Value): void;
}

/**
 * Opens the state machine and positions `runner` after the latest snapshot, or else at the start of
 * the log. If slots are missing between the snapshot and the log, execution waits for a snapshot
 * from a peer. Throws RSL_LOG_TRUNCATED if slots are missing and no layer will fetch a snapshot.
 */
export async function openStateMachine(
  { firstSlot, decidedThrough }: Pick<RestoredState, 'decidedThrough' | 'firstSlot'>,
  stateMachine: StateMachine,
  runner: StateMachineRunner,
  snapshots?: SnapshotSource,
): Promise<void> {
  const appliedThrough = (await stateMachine.open?.()) ?? 0;
  if (snapshots !== undefined) {
    runner.begin(0, appliedThrough);
    const result = await snapshots.startAndLoadSnapshot(firstSlot);
    // The snapshot must include every truncated slot, even if the state machine persists its own
    // state. The snapshot also restores the library's state, such as the client sessions.
    const { executedThrough } = runner;
    if (executedThrough >= firstSlot - 1) return;
    if (result !== 'awaiting-snapshot')
      throw missingSnapshotLayerError(executedThrough + 1, firstSlot);
    runner.awaitSnapshot(decidedThrough);
    return;
  }
  // Without snapshots, the state machine itself must have applied every truncated slot.
  if (appliedThrough < firstSlot - 1)
    throw missingSnapshotLayerError(appliedThrough + 1, firstSlot);
  runner.begin(firstSlot - 1, appliedThrough);
}

/**
 * Throws if the restored state already includes a slot that was newly added to the `skip` option.
 * This replica has executed that slot, so skipping it in a later replay would discard commands that
 * have taken effect.
 */
export function checkSkippedSlotsNotExecuted(
  slotsToCheck: readonly Slot[],
  runner: StateMachineRunner,
): void {
  const slot = slotsToCheck.find((skipped) => runner.hasApplied(skipped));
  if (slot === undefined) return;
  const problem = `this replica has executed slot ${slot}, and its saved state includes that slot`;
  throw new InvalidOptionError('skip', `${problem}; check the slot number, or remove it from skip`);
}

/**
 * Opens the state machine and replays the decided slots that follow its snapshot. Resolves with the
 * last slot that the state included before the replay.
 */
export async function restoreStateMachine(
  log: Pick<LogStore, 'read'>,
  restored: Pick<RestoredState, 'decidedThrough' | 'firstSlot'>,
  stateMachine: StateMachine,
  runner: StateMachineRunner,
  snapshots?: SnapshotSource,
  skipPlan?: { readonly slotsToCheck: readonly Slot[]; record(): Promise<void> },
  clock?: Clock,
): Promise<Slot> {
  await openStateMachine(restored, stateMachine, runner, snapshots);
  checkSkippedSlotsNotExecuted(skipPlan?.slotsToCheck ?? [], runner);
  await skipPlan?.record(); // Writes the list of skipped slots to the log.
  const { stateThrough } = runner;
  if (!runner.isAwaitingSnapshot)
    await replay(log, restored.decidedThrough, runner, snapshots, clock);
  return stateThrough;
}

async function replay(
  log: Pick<LogStore, 'read'>,
  through: Slot,
  runner: StateMachineRunner,
  snapshots: SnapshotSource | undefined,
  clock: Clock | undefined,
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
