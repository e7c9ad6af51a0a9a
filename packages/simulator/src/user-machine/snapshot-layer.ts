/** The snapshot layer of the replicas that `simulateMachine` runs. */
import { withInternalOptions } from '@rsl/core/internal';
import { snapshots } from '@rsl/snapshot';
import { memorySnapshots } from '@rsl/testing';
import type { SimLayerFactory } from '../process.ts';

/**
 * Configures a simulated replica to save snapshots often and to truncate its log as far as it can.
 * After even a short outage, a replica then needs a peer's snapshot to catch up.
 */
export const createLayers: SimLayerFactory = ({ id, ioDelay, snapshotDisk }) => {
  const keep = 2;
  snapshotDisk.snapshotsMax = keep;
  const layer = snapshots(
    withInternalOptions({
      store: memorySnapshots(snapshotDisk, ioDelay),
      keep,
      // Save at different slots on each replica. If the machine's snapshots omit some state, the
      // restored replicas then differ, which exposes the bug.
      everySlots: 10 + 3 * id,
      retainSlots: 0,
      retainBytes: 0,
      spareSnapshots: 0,
      // Disable state comparison between replicas. The simulator compares the states itself, and
      // can say where they differ.
      compareEverySlots: 0,
      compareEveryMs: 0,
      // Shorten the timeouts, so that they can expire within a short simulation.
      queryIntervalMs: 200,
      offerWaitMs: 50,
      chunkRetryMs: 200,
      stallMs: 500,
      noSourceMs: 2_000,
      pinMs: 2_000,
      saveRetryMs: 500,
      writeRetryMs: 300,
    }),
  );
  return [layer];
};
