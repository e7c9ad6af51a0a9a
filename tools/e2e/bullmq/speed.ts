/**
 * Measures how many BullMQ jobs per second complete on three rsl-servers, and on one redis-server
 * that syncs every write. In each round, a producer adds jobs one by one while workers process
 * them. The producer and the workers run in this process. Prints a JSON summary as the last line.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Queue, Worker } from 'bullmq';
import type { Endpoint } from '../../cluster/connection.ts';
import { type Host, localHosts } from '../../cluster/hosts.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { median } from '../../cluster/servers.ts';
import { withCluster } from '../../cluster/test-cluster.ts';
import * as suite from '../suite.ts';
import { durableSettings, RedisProcess } from './redis-process.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    jobs: { type: 'string', default: '10000' },
    adds: { type: 'string', default: '50' },
    workers: { type: 'string', default: '2' },
    concurrency: { type: 'string', default: '50' },
    ...suite.checkSpeedOption,
  },
});
const rounds = suite.parseIntegerOption('rounds', values.rounds, 1);
const jobs = suite.parseIntegerOption('jobs', values.jobs, 1);
/** The number of calls of `queue.add` in flight. */
const adds = suite.parseIntegerOption('adds', values.adds, 1);
const workers = suite.parseIntegerOption('workers', values.workers, 1);
const concurrency = suite.parseIntegerOption('concurrency', values.concurrency, 1);
const missing = suite.describeMissingPrograms({ 'redis-server': 'redis-server' });
if (missing !== undefined) suite.skipSuite('bullmq-speed', missing);

/** Enforced only with --check-speed. */
const ratioMin = 0.25;
/** The server to which BullMQ connects. A follower forwards each write to the leader. */
const targets = ['redis', 'leader', 'follower'] as const;
type Target = (typeof targets)[number];

await withCluster({}, async (cluster) => {
  const redis = new RedisProcess({
    host: localHosts(1)[0] as Host,
    port: await freePortRange(1),
    directory: join(cluster.directory, 'redis'),
    settings: durableSettings,
  });
  cluster.onClose(() => redis.kill());
  await redis.start();
  const rates: Record<Target, number[]> = { redis: [], leader: [], follower: [] };
  // Round 0 warms up the compilers, and does not count.
  for (let round = 0; round <= rounds; round++) {
    // The order changes with each round, so that a drift in speed favors no target.
    for (const target of round % 2 === 0 ? targets : targets.toReversed()) {
      const { endpoint } = target === 'redis' ? redis : (await cluster.findRoles())[target];
      const rate = await measure(endpoint);
      console.log(`${round === 0 ? 'warm-up' : `round ${round}`}: ${target}: ${rate} jobs/s`);
      if (round > 0) rates[target].push(rate);
    }
  }
  report(rates);
});

/** Returns the jobs per second, from the first `add` to the last completion. */
async function measure({ host, port }: Endpoint): Promise<number> {
  const connection = { host, port };
  const queue = new Queue('mail', { connection });
  const options = { connection, concurrency, removeOnComplete: { count: 1_000 } };
  const pool = Array.from({ length: workers }, () => new Worker('mail', async () => 'ok', options));
  try {
    let [added, completed] = [0, 0];
    const allCompleted = new Promise<void>((resolve, reject) => {
      for (const worker of pool) {
        worker.on('error', reject).on('completed', () => ++completed === jobs && resolve());
      }
    });
    const produce = async (): Promise<void> => {
      while (added < jobs) {
        await queue.add('welcome', { to: `user${added++}@example.com`, subject: 'Welcome' });
      }
    };
    await Promise.all([queue, ...pool].map((client) => client.waitUntilReady()));
    const startMs = performance.now();
    await Promise.all([allCompleted, ...Array.from({ length: adds }, produce)]);
    const rate = Math.round((1_000 * jobs) / (performance.now() - startMs));
    await Promise.all(pool.map((worker) => worker.close()));
    await queue.obliterate();
    return rate;
  } finally {
    await Promise.all([queue.close(), ...pool.map((worker) => worker.close(true))]);
  }
}

function report(rates: Readonly<Record<Target, readonly number[]>>): void {
  const ratioOf = (target: Target): number =>
    Number((median(rates[target]) / median(rates.redis)).toFixed(3));
  const ratios = { leader: ratioOf('leader'), follower: ratioOf('follower') };
  const jobsPerSecond = Object.fromEntries(targets.map((name) => [name, median(rates[name])]));
  const workload = { jobs, adds, workers, concurrency };
  console.log(JSON.stringify({ rounds, ...workload, jobsPerSecond, ratios, ratioMin }));
  for (const [target, ratio] of Object.entries(ratios)) {
    if (values['check-speed'] && ratio < ratioMin) {
      suite.reportMissedSpeedTarget(`through the ${target}, the rate is ${ratio} of Redis's`);
    }
  }
}
