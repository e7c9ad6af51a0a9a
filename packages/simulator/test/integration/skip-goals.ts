/** The faults and the goals of the simulations of skips. */
import type { FaultProfile, SimulationReport } from '@rsl/simulator';
import type { SkipSituation } from '../../src/checkers/skips.ts';

export const skipFaults: Partial<FaultProfile> = { fatalSlot: 3, membershipChange: 2, wipe: 1 };

/** A member with an empty disk must execute a skipped slot, instead of loading a later snapshot. */
export const rareSnapshots = { snapshots: () => ({ everySlots: 100_000, everyBytes: 2 ** 30 }) };

/** A goal that was missed is printed as its situation. */
export const goalOf = (situation: SkipSituation) =>
  Object.assign(({ skips }: SimulationReport) => (skips[situation] ?? 0) > 0, {
    toString: () => situation,
  });
