/**
 * A snapshot's *image* is the bytes that `ReplicatedState.save` produces. Its *layout* is the
 * version number of their format.
 */
import { RslError } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';

export const imageLayout = 2;

/** Throws RSL_INCOMPATIBLE if a later version of the library wrote the snapshot. */
export function checkLayoutIsKnown({ layout, slot }: SnapshotMeta): void {
  if (layout <= imageLayout) return;
  throw new RslError(
    'RSL_INCOMPATIBLE',
    `the snapshot of slot ${slot} has layout ${layout}, but this replica supports only up to ` +
      `layout ${imageLayout}; upgrade this replica`,
  );
}
