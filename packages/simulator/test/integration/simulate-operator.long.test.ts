/** Checks that the simulated operator really takes each of its steps. */
import { faultKinds, type FaultProfile, type OperatorStep } from '@rsl/simulator';
import { Simulation } from '@rsl/simulator/internal';
import { expect, test } from 'vitest';

const noFaults = Object.fromEntries(Object.keys(faultKinds).map((kind) => [kind, 0]));
const seedsMax = 40;

/** The faults to enable, the length of a fault phase, and the steps that must follow. */
const cases: [Partial<FaultProfile>, number, OperatorStep[]][] = [
  [
    { repeatedCreation: 3, wipe: 3 },
    1,
    ['creationsRepeated', 'creationsStartedOver', 'wipesDuringCreation'],
  ],
  [
    { groupGrowth: 3, repeatedCreation: 3, wipe: 3 },
    3_000,
    ['growths', 'creationsByMistake', 'creationsOnEmptyNodes', 'renewals'],
  ],
  [
    { membershipChange: 3 },
    6_000,
    ['changesRepeated', 'changesConfirmed', 'removalsWhileDown', 'returnsWithOldData'],
  ],
  [{ addressChange: 3 }, 10_000, ['movesByRestart', 'movesOfSeveral', 'movesByHand']],
  [{ rollingRestart: 3, duplicateStart: 3 }, 2_000, ['rollingRestarts', 'duplicateStartsRefused']],
  [{ restore: 1 }, 1, ['backups', 'restores', 'restoresRepeated', 'oldNodesReturned']],
  [{ majorityLoss: 1 }, 1, ['recoveries', 'toolsInterrupted', 'oldNodesReturned']],
];

/** The search for a rare step can take a minute of CPU time. */
const slow = { timeout: 600_000 };

test.each(cases)('takes every step of %o', slow, async (enabled, faultPhaseMs, steps) => {
  const missing = new Set<string>(steps);
  for (let seed = 1; seed <= seedsMax && missing.size > 0; seed += 1) {
    const report = await new Simulation({
      seed,
      faults: { ...noFaults, ...enabled },
      faultPhaseMs,
      durationMs: 1,
      replicas: 3,
      clients: 1,
      safetyOnly: false,
      boundaryLimits: false,
      finiteBandwidth: false,
      timings: { quiesceAfterMs: 0 },
    }).run();
    for (const step of Object.keys(report.operator)) missing.delete(step);
  }
  expect([...missing]).toEqual([]);
});
