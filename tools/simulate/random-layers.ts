/** Configures the snapshot and membership layers of simulated replicas from the seed. */
import { configChange } from '@rsl/config-change';
import { withInternalOptions } from '@rsl/core/internal';
import type { SimLayerFactory } from '@rsl/simulator';
import { memorySnapshots, SeededRandom } from '@rsl/testing';
import { type SnapshotsOptions, snapshots } from '@rsl/snapshot';

const KiB = 1024;

/**
 * Snapshots are frequent and little of the log is retained, so that saves, truncations, fetches and
 * installs happen constantly. Some settings differ between replicas.
 */
export function createRandomLayers({
  soakMsMax = 0,
  seed,
}: {
  readonly seed: number;
  readonly soakMsMax?: number;
}): SimLayerFactory {
  const groupRandom = new SeededRandom(seed).fork('snapshots');
  const shared = {
    chunkBytes: groupRandom.pick([512, 4 * KiB]),
    windowChunks: groupRandom.pick([1, 4, 16]),
    // Soak runs have time for the default interval.
    queryIntervalMs: soakMsMax > 0 ? 1_000 : 200,
    offerWaitMs: groupRandom.pick([1, 100]),
    chunkRetryMs: 200,
    stallMs: 500,
    noSourceMs: 2_000,
    pinMs: groupRandom.pick([2_000, 20_000]),
    pinsMax: groupRandom.pick([1, 4]),
    saveRetryMs: 500,
    writeRetryMs: 300,
    followersOnly: groupRandom.chance(20),
    downloadAfterSlots: groupRandom.pick([0, 0, 100]),
    compareEverySlots: groupRandom.pick([0, 10, 50]),
  };
  const renewsLostStores = new SeededRandom(seed).fork('members').chance(50);
  return ({ id, setMembershipChanger, ioDelay, snapshotDisk }) => {
    const random = groupRandom.fork(`replica ${id}`);
    const options: Omit<SnapshotsOptions, 'store'> = withInternalOptions({
      ...shared,
      everySlots: random.pick([3, 20, 20, 100]),
      everyBytes: random.pick([0, 2 * KiB, 64 * KiB]),
      everyMs: random.pick([0, 0, 3_000]),
      keep: random.pick([1, 2, 3]),
      retainSlots: random.pick([0, 0, 10, 200]),
      retainBytes: random.pick([0, 16 * KiB, 1_024 * KiB]),
      spareSnapshots: random.pick([0, 1]),
      // Must exceed the slots executed during a copy, or a lagging replica never catches up.
      retainSlotsMax: random.pick([1_000, 10_000]),
      bytesPerSecondMax: random.pick([0, 0, 64 * KiB]),
    });
    snapshotDisk.snapshotsMax = options.keep ?? 0;
    const changes = configChange(
      withInternalOptions({ renewsLostStores, lingerMs: random.pick([0, 2_000]) }),
    );
    setMembershipChanger({
      change: async (edit, timeoutMs) => {
        const { waitingFor, membership } = await changes.change(edit, { timeoutMs });
        return { waitingFor, number: membership.number };
      },
    });
    return [snapshots({ store: memorySnapshots(snapshotDisk, ioDelay), ...options }), changes];
  };
}
