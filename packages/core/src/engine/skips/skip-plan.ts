/** Determines at startup which slots the replica skips, and before which slot its replay ends. */
import { InvalidOptionError } from '../../errors/errors.ts';
import { type SkipOptions, skippedSlotsMax } from '../../options/options.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Logger } from '../../ports/logger.ts';
import type { RecoveredState } from '../recovery.ts';

export interface SkipPlan {
  readonly options: SkipOptions;
  /** The slots that the `skip` option adds to those in the log. */
  readonly requested: readonly Slot[];
  /** The slot in which the process has ended twice, unless the members have agreed to skip it. */
  readonly stuckSlot: Slot | undefined;
  /** The first slot that the replay must leave for later, if any. */
  readonly heldSlot: Slot | undefined;
}

/** Throws RSL_INVALID_OPTION if the `skip` option lists too many slots. */
export function planSkips(
  { executionLimit, membership, pendingSkips = [], restored, skippedSlots }: RecoveredState,
  options: SkipOptions,
  logger: Logger,
): SkipPlan {
  // A replica without a group has no slots. It learns the skips from the members once it joins.
  const isInLog = (slot: Slot): boolean => membership !== undefined && slot >= restored.firstSlot;
  const known = [...skippedSlots, ...pendingSkips];
  const unknown = [...options.skip].filter((slot) => !known.includes(slot));
  const requested = unknown.filter(isInLog);
  checkSkipCount(known.filter(isInLog).length, requested.length);
  const slots = unknown.filter((slot) => !isInLog(slot));
  if (slots.length > 0)
    logger.warn({ slots }, 'ignoring slots in the skip option that are not in the log');
  const { isStuck = false, slot = 0 } = options.unfinished ?? {};
  const stuckSlot = isStuck && !skippedSlots.includes(slot) ? slot : undefined;
  // A replay beyond the limit would finish slots that the next start could prove unexecuted.
  const beyondLimit =
    executionLimit?.isPaused === true ? Math.max(executionLimit.slot + 1, restored.firstSlot) : 0;
  const held = [...pendingSkips, ...requested, stuckSlot ?? 0, beyondLimit].filter(isInLog);
  const heldSlot = held.length === 0 ? undefined : Math.min(...held);
  return { options, requested, stuckSlot, heldSlot };
}

/** Skips of truncated slots do not count, because they are dropped when the list is full. */
export function checkSkipCount(countInLog: number, addedCount: number): void {
  if (countInLog + addedCount <= skippedSlotsMax) return;
  throw new InvalidOptionError(
    'skip',
    `adds ${addedCount} slots to the ${countInLog} skipped ones in the log, and the limit is ` +
      `${skippedSlotsMax}; check the slots`,
  );
}
