/**
 * Determines at startup which slots the replica skips (does not execute). The log records a list of
 * these slots. The `skip` option adds to that list, and `unskip` removes from it. See
 * docs/decisions/0017-skipped-slots.md.
 */
import { InvalidOptionError } from '../../errors/errors.ts';
import { type SkipOptions, skippedSlotsMax } from '../../options/options.ts';
import type { SkippedSlotsRecord } from '../../paxos/log-record.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { OpenContext } from '../../ports/factory.ts';
import type { LogStore } from '../../ports/log-store.ts';
import type { RecoveredState } from '../recovery.ts';

export interface SkipPlan {
  readonly options: SkipOptions;
  /** The slots to skip, in ascending order. */
  readonly slots: readonly Slot[];
  /** Those of `slots` that the members have yet to agree on; see `SkipAgreement`. */
  readonly pending: readonly Slot[];
  /** False if the log does not list all of `pending`, even after `record`. */
  readonly isRecorded: boolean;
  /**
   * The slots that the options have just added, and those within the log that they have removed.
   * Startup fails if that would change what the replica has executed; see `checkSkipChange`.
   */
  readonly change: Readonly<Record<'added' | 'removed', readonly Slot[]>>;
  /** Makes the changes durable that need no confirmation. Call it before replaying the log. */
  record(): Promise<void>;
}

/** Returns the record for `slots`, of which the members have yet to agree on `pending`. */
export function skipRecordOf(slots: readonly Slot[], pending: readonly Slot[]): SkippedSlotsRecord {
  const agreed = slots.filter((slot) => !pending.includes(slot));
  return { kind: 'skipped-slots', slots: agreed, ...(pending.length > 0 && { pending }) };
}

/**
 * Computes the slots to skip, without writing to the log. Throws RSL_INVALID_OPTION if there are
 * too many.
 */
export function planSkips(
  log: Pick<LogStore, 'append'>,
  recovered: RecoveredState,
  options: SkipOptions,
  { limits, logger }: Pick<OpenContext, 'limits' | 'logger'>,
): SkipPlan {
  const { info, pendingSkips = [], restored, skippedSlots: agreed } = recovered;
  const { skip, unskip } = options;
  // A snapshot has replaced the truncated slots, whether or not the group has skipped them.
  const recorded = [...agreed, ...pendingSkips.filter((slot) => slot >= restored.firstSlot)];
  const warn = (slots: readonly Slot[], message: string): void => {
    if (slots.length > 0) logger.warn({ slots, lastSlot: info.lastSlot }, message);
  };
  // The last slot that the replica reached, including any slots lost from the end of the log.
  const lastSlot = Math.max(info.lastSlot, restored.decidedThrough, info.lostTail?.through ?? 0);
  // A slot far past the end of the log was never reached, and may be a typo. A slot just past the
  // end may have been reached, because a crash can lose the newest votes.
  const isFarAhead = (slot: Slot): boolean => slot > lastSlot + limits.slotsInFlightMax;
  const isKept = (slot: Slot): boolean =>
    !unskip.has(slot) && (skip.has(slot) || !isFarAhead(slot));
  const kept = recorded.filter(isKept);
  const removed = recorded.filter((slot) => !isKept(slot));
  const requested = [...skip].filter((slot) => !recorded.includes(slot));
  const added = requested.filter((slot) => slot >= restored.firstSlot);
  const truncated = requested.filter((slot) => slot < restored.firstSlot);
  const slots = [...kept, ...added].toSorted((a, b) => a - b);
  if (slots.length > skippedSlotsMax) {
    const problem = `adds ${added.length} slots to the ${kept.length} that the log records`;
    const action = `to make room, pass the slots below ${restored.firstSlot} to the unskip option`;
    throw new InvalidOptionError('skip', `${problem}; the limit is ${skippedSlotsMax}; ${action}`);
  }
  warn(truncated, 'ignoring slots in the skip option that are no longer in the log');
  warn(removed, 'no longer skipping slots that are listed in unskip or were never reached');
  warn(slots, 'skipping slots; every replica must skip the same slots');
  warn(
    slots.filter(isFarAhead),
    'these slots are far beyond the end of the log; they stay skipped only while listed in skip',
  );
  const pending = slots.filter((slot) => !agreed.includes(slot));
  // A replica without a group has nobody to ask before it joins, and so records its skips at once.
  const isRecorded = added.length === 0 || recovered.membership === undefined;
  const stored = slots.filter((slot) => isRecorded || !added.includes(slot));
  const record = (): Promise<void> =>
    new Promise((resolve, reject) => {
      if (stored.length === kept.length && removed.length === 0) return resolve();
      const storedPending = pending.filter((slot) => stored.includes(slot));
      log.append([skipRecordOf(stored, storedPending)], (error) =>
        error === undefined ? resolve() : reject(error),
      );
    });
  // A crash can lose the newest votes, and yet leave the outcomes of their slots.
  const reached = Math.max(lastSlot, recovered.outcomes?.through ?? 0);
  const isInLog = (slot: Slot): boolean => restored.firstSlot <= slot && slot <= reached;
  const change = { added, removed: removed.filter(isInLog) };
  return { options, slots, pending, isRecorded, change, record };
}
