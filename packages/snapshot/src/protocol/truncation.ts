/** Decides how much of the log can be truncated. */
import { ensures } from '@rsl/contracts';
import type { Slot } from '@rsl/core';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import type { LogSizeIndex } from './log-size-index.ts';

export interface RetentionState {
  /** The slots of the durable local snapshots, newest first. */
  readonly snapshots: readonly Slot[];
  /** The slots of the snapshots that peers are copying from this replica, or catching up from. */
  readonly pinned: readonly Slot[];
  /** The slot from which a replay can undo a recent migration, if any. */
  readonly recoverySlot?: Slot | undefined;
  /** The first slot that an archiver lacks, if one has asked recently. */
  readonly archiveSlot?: Slot | undefined;
  readonly executedThrough: Slot;
  /** How many already snapshotted slots the log has space to keep. Default: no limit. */
  readonly slotsThatFit?: number;
  readonly logSizes: Pick<LogSizeIndex, 'firstSlotWithinBytes'>;
}

type Options = Pick<
  SnapshotProtocolOptions,
  'retainBytesMax' | 'retainSlotsMax' | 'retainBytes' | 'retainSlots' | 'spareSnapshots'
>;

/**
 * Returns the first slot to retain, or 0 if there is no snapshot. Slots after the newest snapshot
 * are always retained. Earlier slots are retained for five reasons:
 *
 * 1. Slightly lagging followers should not need a snapshot. Up to `retainSlots` slots or
 *    `retainBytes` bytes are retained for them.
 * 2. The newest snapshot may be corrupt. The log reaches back to `spareSnapshots` older snapshots.
 * 3. A peer is copying a snapshot or has just copied it, and needs the slots that follow. Without
 *    them, the peer would install the snapshot only to start over with a newer one, forever.
 * 4. An operator may have to undo a recent migration. The log reaches back to `recoverySlot`.
 * 5. An archiver may be restarting. The log reaches back to `archiveSlot`.
 *
 * At most `slotsThatFit` slots are retained for reasons 1, 2, 4 and 5. `retainSlotsMax` and
 * `retainBytesMax` apply whatever the reason.
 */
export function computeTruncationPoint(retention: RetentionState, options: Options): Slot {
  const { logSizes, executedThrough, pinned, snapshots } = retention;
  const newest = snapshots[0];
  if (newest === undefined) return 0;
  const firstSlotUnderLimits = (slotsMax: number, bytesMax: number): Slot =>
    Math.max(newest + 1 - slotsMax, logSizes.firstSlotWithinBytes(bytesMax, newest));
  const firstForFollowers = firstSlotUnderLimits(options.retainSlots, options.retainBytes);
  const oldestSpare = snapshots[Math.min(options.spareSnapshots, snapshots.length - 1)] ?? newest;
  const oldestBase = Math.min(oldestSpare, retention.recoverySlot ?? Infinity);
  const firstThatFits = newest + 1 - (retention.slotsThatFit ?? Infinity);
  const firstUseful = Math.min(
    firstForFollowers,
    oldestBase + 1,
    retention.archiveSlot ?? Infinity,
  );
  const firstIgnoringPins = Math.max(firstUseful, firstThatFits);
  const firstWanted = Math.min(firstIgnoringPins, ...pinned.map((slot) => slot + 1));
  const firstWithinCap = firstSlotUnderLimits(options.retainSlotsMax, options.retainBytesMax);
  const first = Math.min(Math.max(firstWanted, firstWithinCap, 0), newest + 1, executedThrough + 1);
  ensures(() => first <= newest + 1, 'snap-2: the newest snapshot covers every truncated slot');
  ensures(() => first <= executedThrough + 1, 'snap-3: only executed slots are truncated');
  return first;
}
