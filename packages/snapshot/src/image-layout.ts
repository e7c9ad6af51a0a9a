/**
 * A snapshot's *image* is the bytes that `ReplicatedState.save` produces. Its *layout* is the
 * version number of their format.
 */
import { imageLayout, newerFormatError, type SnapshotDescriptor } from '@rsl/core/protocol';

export { imageLayout };

/** Throws RSL_INCOMPATIBLE if a later RSL version wrote the snapshot. */
export function checkLayoutIsKnown({ layout, slot }: SnapshotDescriptor): void {
  if (layout > imageLayout)
    throw newerFormatError(`the snapshot of slot ${slot}`, 'layout', layout, imageLayout);
}
