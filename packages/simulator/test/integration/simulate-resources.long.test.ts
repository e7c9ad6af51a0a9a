/** Short simulations with boundary limits and finite bandwidth. */
import { type InternalSimulationOptions, Simulation } from '@rsl/simulator/internal';
import { expect, test } from 'vitest';

const noFaults = new Simulation({ seed: 1, faults: 'none' }).faultProfile;
const shortRun = {
  mode: 'inline',
  replicas: 3,
  clients: 1,
  durationMs: 1,
  safetyOnly: false,
  timings: { tickMs: 25, heartbeatMs: 50, electionTimeoutMsMin: 400, quiesceAfterMs: 0 },
} satisfies Partial<InternalSimulationOptions>;

test('bursts cross slow links without needless resends', async () => {
  for (const seed of [1, 2]) {
    const options = { ...shortRun, seed, faults: 'none', faultPhaseMs: 100 } as const;
    // Each of these commands takes longer to cross a link than the first resend interval.
    const resources = { finiteBandwidth: true, limits: { commandBytesMax: 32 * 1024 } };
    const { burst } = await new Simulation({ ...options, ...resources }).run();
    expect(burst.distinctBytes).toBeGreaterThan(256 * 1024);
  }
});

test('a large command crosses slow links despite a short election timeout', async () => {
  // The command needs 6 s per link, so four packets take longer than this election timeout.
  const timings = { ...shortRun.timings, electionTimeoutMsMin: 200 };
  const limits = { commandBytesMax: 128 * 1024 };
  for (const seed of [1, 4]) {
    const options = { ...shortRun, seed, replicas: 2, faults: 'none', faultPhaseMs: 100 } as const;
    const { simulatedMs } = await new Simulation({ ...options, timings, limits }).run();
    // After a change of leader, the command would have to cross a second time.
    expect(simulatedMs).toBeGreaterThan(6_000);
    expect(simulatedMs).toBeLessThan(13_000);
  }
});

test('replicas with boundary limits stay within the bounds of their logs', async () => {
  const faults = { ...noFaults, stuckSlot: 3, crash: 3, bandwidthDrop: 3 } as const;
  for (const seed of [1, 2]) {
    const options = { ...shortRun, seed, faults, clients: 4, faultPhaseMs: 2_000 };
    const { burst } = await new Simulation({ ...options, boundaryLimits: true }).run();
    expect(burst.distinctBytes).toBeGreaterThan(0);
  }
});

test('scarce resources need the default state machine and workload', () => {
  const options = { seed: 1, boundaryLimits: true, workload: async () => {} };
  expect(() => new Simulation(options)).toThrow(/boundaryLimits.*default state machine/);
});
