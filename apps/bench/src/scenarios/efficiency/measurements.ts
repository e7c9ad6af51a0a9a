/**
 * The measurements of `bench efficiency`. Most compare RSL with a reference, such as Redis, by
 * running the two alternately.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { measureBaseline } from '../../baseline/baseline.ts';
import { LocalGroup } from '../../local-group.ts';
import { sum } from '../../math.ts';
import { computeStats, type PerformanceStats } from '../../summary.ts';
import { withTestbed } from '../../testbed.ts';
import { defaultWorkload, type Workload } from '../../workload.ts';
import { redisBenchmark, waitForLeaderPort, withServers } from '../set/servers.ts';
import { countSystemCalls } from './system-calls.ts';

export interface Settings {
  readonly rounds: number;
  /** Runs a short version of each measurement, without a warm-up. */
  readonly small?: boolean;
}

/**
 * One row of the results table, with one sample per round. A sample that has a `reference` is
 * reported as `value / reference`. `min` and `max` are targets for the median.
 */
export interface Figure {
  readonly name: string;
  readonly samples: readonly (readonly [value: number, reference?: number])[];
  readonly min?: number;
  readonly max?: number;
}

type MeasureRun = () => Promise<PerformanceStats & { readonly cores: number }>;

/** Returns the default workload of `rsl-bench`, with `changes` applied. */
const workloadOf = ({ small }: Settings, changes: Partial<Workload>): Workload => ({
  ...defaultWorkload,
  ...(small && { warmUpMs: 0, measureMs: 300 }),
  ...changes,
});

async function repeat<T>(count: number, measure: () => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  while (results.length < count) results.push(await measure());
  return results;
}

/** Starts and warms up a group, then calls `use`. The load runs only during calls to `measure`. */
function withGroup<T>(workload: Workload, use: (measure: MeasureRun) => Promise<T>): Promise<T> {
  return withTestbed(async (testbed) => {
    const group = await LocalGroup.start(testbed, workload);
    await sleep(workload.warmUpMs);
    await group.setPaused(true);
    const result = await use(async () => {
      await group.setPaused(false);
      const run = await group.measure();
      await group.setPaused(true);
      if (run.errors > 0) throw new Error(`${run.errors} commands failed: ${run.firstError}`);
      return { ...computeStats(run), cores: sum(run.replicaCores) };
    });
    await group.finish();
    return result;
  });
}

async function measureSystemCalls({ rounds }: Settings): Promise<Figure[]> {
  const counts = await withServers(async (servers) =>
    countSystemCalls(servers, await servers.startReplicas(), rounds),
  );
  const name = 'system calls per command, one in flight';
  return [{ name, samples: counts.map(({ total }) => [total]) }];
}

/** The baseline replicates raw bytes with the same durability, but without consensus. */
async function compareWithBaseline(settings: Settings): Promise<Figure[]> {
  const workload = workloadOf(settings, {});
  const samples = await withGroup(workload, (measure) =>
    repeat(settings.rounds, async () => {
      const baseline = await measureBaseline(workload);
      const { commandsPerSecond } = await measure();
      return [commandsPerSecond, computeStats(baseline).commandsPerSecond] as const;
    }),
  );
  return [{ name: 'commands/s, 1,024 in flight, vs. the baseline', samples, min: 0.4 }];
}

async function compareSessions(settings: Settings): Promise<Figure[]> {
  const samples = await withGroup(workloadOf(settings, {}), (measureOneSession) =>
    withGroup(workloadOf(settings, { sessions: 128 }), (measureManySessions) =>
      repeat(settings.rounds, async () => {
        const { commandsPerSecond } = await measureManySessions();
        return [commandsPerSecond, (await measureOneSession()).commandsPerSecond] as const;
      }),
    ),
  );
  return [{ name: 'commands/s, 128 sessions, vs. one session', samples }];
}

function compareWithRedis({ rounds, small }: Settings): Promise<Figure[]> {
  const args = `-t set -c 50 -d 64 -r 100000 -n ${small ? 2_000 : 50_000}`.split(' ');
  return withServers(async (servers) => {
    const redisPort = await servers.startRedis();
    const ports = await servers.startReplicas();
    const measurePair = async () => {
      const rate = await redisBenchmark(await waitForLeaderPort(ports), args);
      return [rate, await redisBenchmark(redisPort, args)] as const;
    };
    // Warm up both systems.
    if (!small) await repeat(2, measurePair);
    const samples = await repeat(rounds, measurePair);
    return [{ name: 'SET/s, 50 connections, vs. Redis', samples }];
  });
}

async function measureSteadyLoad(settings: Settings): Promise<Figure[]> {
  const workload = workloadOf(settings, { perSecond: 2_000 });
  const runs = await withGroup(workload, (measure) => repeat(settings.rounds, measure));
  return [
    { name: 'cores at 2,000 commands/s', samples: runs.map(({ cores }) => [cores]), max: 0.6 },
    { name: 'p50 (µs) at 2,000 commands/s', samples: runs.map(({ p50Us }) => [p50Us]) },
  ];
}

export const measurements = {
  'system-calls': measureSystemCalls,
  baseline: compareWithBaseline,
  sessions: compareSessions,
  redis: compareWithRedis,
  cpu: measureSteadyLoad,
};
