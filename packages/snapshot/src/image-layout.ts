/** The format version of a snapshot's *image*, the bytes that `ReplicatedState.save` produces. */
import { IncompatibleError } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';

export const imageLayout = 2;

/** Throws RSL_INCOMPATIBLE if a later version of the library wrote the snapshot. */
export function checkLayoutIsKnown({ layout, slot }: SnapshotMeta): void {
  if (layout <= imageLayout) return;
  throw new IncompatibleError(
    `the snapshot of slot ${slot} has layout ${layout}, but this replica supports only up to ` +
      `layout ${imageLayout}; upgrade this replica`,
  );
}
