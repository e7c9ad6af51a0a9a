/** Decides how much of the log can be truncated. */
import { ensures } from '@rsl/contracts';
import type { Slot } from '@rsl/core/protocol';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import type { LogSizeIndex } from './log-size-index.ts';

export interface RetentionState {
  /** The slots of the durable local snapshots, newest first. */
  readonly snapshots: readonly Slot[];
  /** The slots of the snapshots that peers are copying from this replica, or have just copied. */
  readonly pinned: readonly Slot[];
  readonly executedThrough: Slot;
  /** How many slots before the newest snapshot the log has room for. Unlimited by default. */
  readonly retainableSlots?: number;
  readonly logSizes: Pick<LogSizeIndex, 'firstSlotWithin'>;
}

type Options = Pick<
  SnapshotProtocolOptions,
  'retainBytesMax' | 'retainSlotsMax' | 'retainBytes' | 'retainSlots' | 'spareSnapshots'
>;

/**
 * Returns the first slot to retain, or 0 if there is no snapshot. Slots after the newest snapshot
 * are always retained. Earlier slots are retained for three reasons:
 *   - Up to `retainSlots` or `retainBytes`, so that slightly lagging followers need no snapshot.
 *   - Back to the `spareSnapshots` previous snapshots, in case the newest snapshot is corrupt.
 *   - Back to any snapshot that a peer is copying or has just copied. Otherwise the peer would
 *     install it, find that the next slot is already truncated, and start over, forever.
 *
 * `retainSlotsMax` and `retainBytesMax` limit how much is retained for any of these reasons. The
 * byte limits count only the values that were executed since startup. `retainableSlots` limits
 * the first two reasons only.
 */
export function computeTruncationPoint(retention: RetentionState, options: Options): Slot {
  const { logSizes, executedThrough, pinned, snapshots } = retention;
  const newest = snapshots[0];
  if (newest === undefined) return 0;
  const firstSlotUnderLimits = (slotsMax: number, bytesMax: number): Slot =>
    Math.max(newest + 1 - slotsMax, logSizes.firstSlotWithin(bytesMax, newest));
  const firstForFollowers = firstSlotUnderLimits(options.retainSlots, options.retainBytes);
  const oldestSpare = snapshots[Math.min(options.spareSnapshots, snapshots.length - 1)] ?? newest;
  const firstRetainable = newest + 1 - (retention.retainableSlots ?? Infinity);
  const firstUnpinned = Math.max(Math.min(firstForFollowers, oldestSpare + 1), firstRetainable);
  const desired = Math.min(firstUnpinned, ...pinned.map((slot) => slot + 1));
  const firstWithinCap = firstSlotUnderLimits(options.retainSlotsMax, options.retainBytesMax);
  const first = Math.min(Math.max(desired, firstWithinCap, 0), newest + 1, executedThrough + 1);
  ensures(() => first <= newest + 1, 'snap-2 the newest snapshot covers every truncated slot');
  ensures(() => first <= executedThrough + 1, 'snap-3 only executed slots are truncated');
  return first;
}
