/** Checks by simulation that leases are safe if the clock drift bound holds, and only then. */
import { CheckFailedError, type FaultProfile } from '@rsl/simulator';
import { type ClockConfig, Simulation } from '@rsl/simulator/internal';
import { expect, test } from 'vitest';

/** Frequent reads and leader partitions expose a lease that lasts too long. */
function createSimulation(seed: number, clocks: ClockConfig): Simulation {
  return new Simulation({
    seed,
    clocks,
    mode: 'inline',
    replicas: 3,
    clients: 12,
    durationMs: 1,
    faultPhaseMs: 8_000,
    safetyOnly: false,
    timings: {
      heartbeatMs: 30,
      tickMs: 10,
      electionTimeoutMsMin: 200,
      candidateTimeoutMsMin: 100,
      quiesceAfterMs: 0,
    },
    faults: { ...noFaults(seed), isolate: 3, oneWayPartition: 2, clockRate: 3 },
    workload: async (turn) => {
      if (turn.random.chance(70)) await turn.read('linearizable', 300);
      else await turn.propose(Buffer.from('x'), { timeoutMs: 1_000 });
    },
  });
}

function noFaults(seed: number): FaultProfile {
  const { faultProfile } = new Simulation({ seed, faults: 'none' });
  return faultProfile;
}

function clocksOf(drift: number, actualDrift: number): ClockConfig {
  const rates = [1 - actualDrift, 1 + actualDrift];
  return { lease: { durationMs: 199, drift }, initialRates: rates, changedRates: rates };
}

/** Describes the first failed safety check in that many seeds, if there is one. */
async function findUnsafety(clocks: ClockConfig, seeds: number): Promise<string | undefined> {
  for (let seed = 1; seed <= seeds; seed += 1) {
    try {
      await createSimulation(seed, clocks).run();
    } catch (error) {
      if (!(error instanceof CheckFailedError)) throw error;
      // Clocks that differ this much may also prevent progress.
      if (error.kind !== 'liveness') return `seed ${seed}: ${error.message}`;
    }
  }
  return undefined;
}

test('an understated drift bound causes a stale read', async () => {
  // This shows that the checker can detect an unsafe lease, so the next test is meaningful.
  // About one seed in four has a stale read. The time limit allows for all 60 on a slow host.
  expect(await findUnsafety(clocksOf(0.00001, 0.6), 60)).toMatch(/stale read at \d/);
}, 600_000);

test('drifting clocks cause no stale read if the drift bound is correct', async () => {
  for (const seed of [1, 2, 3]) await createSimulation(seed, clocksOf(0.25, 0.25)).run();
});
