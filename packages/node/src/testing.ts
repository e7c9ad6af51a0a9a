/**
 * Tests a machine from `defineMachine` in the deterministic simulator, with any test runner.
 *
 * @module @rsl/node/testing
 */
import type { Machine } from '@rsl/core';
import {
  type MachineReport,
  type SimLayerFactory,
  type SimulateMachineOptions,
  simulateMachineWithLayers,
} from '@rsl/core/simulator';
import { memorySnapshots } from '@rsl/core/testing';
import { snapshots } from '@rsl/snapshot';

export {
  type CommandCounts,
  type GeneratedCall,
  type MachineFailureKind,
  type MachineReport,
  type SimulateMachineOptions,
  SimulationFailedError,
} from '@rsl/core/simulator';
export type { SeededRandom } from '@rsl/core/testing';

/**
 * Runs a group of replicas of `machine` on random commands, in simulated time, under crashes,
 * partitions and disk faults. The replicas save, restore and exchange snapshots throughout. See
 * docs/guide/testing.md.
 *
 * Rejects with a `SimulationFailedError` at the first bug. Its message has the last commands and
 * the seed that replays the run. Rejects with RSL_INVALID_OPTION for an unknown or invalid option.
 */
export const simulateMachine = <M extends Machine>(
  machine: M,
  options: SimulateMachineOptions<NoInfer<M>>,
): Promise<MachineReport<M>> => simulateMachineWithLayers(machine, options, createLayers);

/**
 * Configures a simulated replica to save snapshots often and to truncate its log as far as it can.
 * After even a short outage, a replica then needs a peer's snapshot to catch up.
 */
const createLayers: SimLayerFactory = ({ id, ioDelay, snapshotDisk }) => {
  const keep = 2;
  snapshotDisk.snapshotsMax = keep;
  const layer = snapshots({
    store: memorySnapshots(snapshotDisk, ioDelay),
    keep,
    // Save at different slots on each replica. If the machine's snapshots omit some state, the
    // restored replicas then differ, which exposes the bug.
    everySlots: 10 + 3 * id,
    retainSlots: 0,
    retainBytes: 0,
    spareSnapshots: 0,
    // Disable state comparison between replicas. The simulator compares the states itself, and can
    // say where they differ.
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
  });
  return [layer];
};
