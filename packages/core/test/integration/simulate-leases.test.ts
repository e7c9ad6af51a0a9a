import {
  CheckFailedError,
  type ClockConfig,
  type FaultProfile,
  Simulation,
} from '@rsl/core/simulator';
import { expect, test } from 'vitest';

/** Leaders are cut off often, and many read: then a lease that lasts too long shows. */
function simulation(seed: number, clocks: ClockConfig): Simulation {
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
    faults: { ...none(seed), isolate: 2, oneWayPartition: 2, leaderChurn: 1, clockRate: 2 },
    workload: async (turn) => {
      if (turn.random.chance(70)) await turn.read('linearizable', 300);
      else await turn.propose(Buffer.from('x'), { timeoutMs: 1_000 });
    },
  });
}

function none(seed: number): FaultProfile {
  const { faultProfile } = new Simulation({ seed, faults: 'none' });
  return faultProfile;
}

const initialRates = [0.75, 1.25];
const clocksOf = (drift: number): ClockConfig => ({
  lease: { durationMs: 199, drift },
  initialRates,
  changedRates: initialRates,
});

/** The first seed with a stale read, and what was found. */
async function stale(drift: number, seeds: number): Promise<string | undefined> {
  for (let seed = 1; seed <= seeds; seed += 1) {
    try {
      await simulation(seed, clocksOf(drift)).run();
    } catch (error) {
      if (error instanceof CheckFailedError) return `seed ${seed}: ${error.message}`;
      throw error;
    }
  }
  return undefined;
}

test('a bound on clocks that is a lie is found out by a stale read', async () => {
  // So the checker sees what a lease does wrong if anything is wrong with it.
  expect(await stale(0.00001, 60)).toMatch(/stale read at \d/);
});

test('the same clocks with a bound that is true give none', async () => {
  expect(await stale(0.25, 20)).toBeUndefined();
});
