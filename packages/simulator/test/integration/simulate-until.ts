/** Runs short simulations with chosen faults, until the faults have had the intended effects. */
import type { FaultProfile, SimulationReport } from '@rsl/simulator';
import { type InternalSimulationOptions, Simulation } from '@rsl/simulator/internal';
import { expect } from 'vitest';

const noFaults = new Simulation({ seed: 1, faults: 'none' }).faultProfile;
const seedsMax = 60;

/**
 * Runs seeds with only the given faults until each goal has been true of some report. Fixed seeds
 * would stop reaching the goals whenever a change to the protocol alters their traces.
 */
export async function simulateUntil(
  faults: Partial<FaultProfile>,
  goals: readonly ((report: SimulationReport) => boolean)[],
  options: Partial<InternalSimulationOptions> = {},
): Promise<void> {
  let missing = goals;
  for (let seed = 1; seed <= seedsMax && missing.length > 0; seed += 1) {
    const report = await new Simulation({
      seed,
      mode: 'inline',
      stateOnDisk: false,
      replicas: 3,
      clients: 1,
      durationMs: 1,
      faultPhaseMs: 4_000,
      safetyOnly: false,
      timings: { tickMs: 25, heartbeatMs: 100, electionTimeoutMsMin: 400, quiesceAfterMs: 0 },
      faults: { ...noFaults, ...faults },
      boundaryLimits: false,
      finiteBandwidth: false,
      ...options,
    }).run();
    missing = missing.filter((goal) => !goal(report));
  }
  expect(missing.map(String)).toEqual([]);
}
