/** Checks by simulation that leases are safe if the clock drift bound holds, and only then. */
import { CheckFailedError, type ClockConfig, type FaultProfile, Simulation } from '@rsl/simulator';
import { expect, test } from 'vitest';

/** Frequent reads and leader partitions expose a lease that lasts too long. */
function createSimulation(seed: number, clocks: ClockConfig): Simulation {
  return new Simulation({
    seed,
    clocks,
    replicas: 3,
    clients: 12,
    durationMs: 10_000,
    faultPhaseMs: 8_000,
    safetyOnly: false,
    timings: {
      heartbeatMs: 50,
      tickMs: 10,
      electionTimeoutMsMin: 200,
      candidateTimeoutMsMin: 100,
    },
    faults: { ...noFaults(seed), isolate: 2, oneWayPartition: 2, leaderChurn: 1, clockRate: 2 },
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

const initialRates = [0.75, 1.25];
const clocksWithDrift = (drift: number): ClockConfig => ({
  lease: { durationMs: 199, drift },
  initialRates,
  changedRates: initialRates,
});

/** About one seed in 60 shows a stale read. After a protocol change, this may need to move. */
const firstSeed = 70;

/** Describes the first failed check in that many seeds, if there is one. */
async function findFailure(drift: number, seeds: number): Promise<string | undefined> {
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
    try {
      await createSimulation(seed, clocksWithDrift(drift)).run();
    } catch (error) {
      if (error instanceof CheckFailedError) return `seed ${seed}: ${error.message}`;
      throw error;
    }
  }
  return undefined;
}

test('an understated drift bound causes a stale read', async () => {
  // This shows that the checker can detect an unsafe lease, so the next test is meaningful.
  expect(await findFailure(0.00001, 60)).toMatch(/stale read at \d/);
});

test('the same clocks cause no stale read if the drift bound is correct', async () => {
  expect(await findFailure(0.25, 20)).toBeUndefined();
});
