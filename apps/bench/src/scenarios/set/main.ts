/**
 * `bench set`: measures pipelined SETs with redis-benchmark. It alternates between a group of
 * three durable rsl-server replicas and a single redis-server that syncs every write.
 */
import { median, roundTo } from '../../math.ts';
import type { Verdict } from '../../verdict.ts';
import {
  redisBenchmark,
  redisCli,
  type ServerProcesses,
  waitForLeaderPort,
  withServers,
} from './servers.ts';

const pipelineDepth = 64;
const pipelineArgs = ['-P', String(pipelineDepth)];
/** A multiple of `pipelineDepth`, because redis-benchmark sends only full pipelines. */
const incrCount = 1_000 * pipelineDepth;
const perSecondMin = 200_000;
/** The minimum throughput of rsl-server relative to redis-server. */
const ratioMin = 0.3;

export async function run({ small = false }: { readonly small?: boolean }): Promise<Verdict> {
  return withServers((servers) => measure(servers, small));
}

async function measure(servers: ServerProcesses, small: boolean): Promise<Verdict> {
  const rounds = small ? 1 : 5;
  const requests = small ? 64_000 : 1_000_000;
  const args = ['-t', 'set', ...pipelineArgs, '-d', '64', '-r', '100000', '-n', String(requests)];
  const redisPort = await servers.startRedis();
  const ports = await servers.startReplicas();
  const results: { rsl: number; redis: number }[] = [];
  for (let i = 0; i <= rounds; i += 1) {
    const rsl = await redisBenchmark(await waitForLeaderPort(ports), args);
    const redis = await redisBenchmark(redisPort, args);
    if (i > 0) results.push({ rsl, redis }); // The first round is the warm-up.
  }
  console.table(results);
  const perSecond = median(results.map(({ rsl }) => rsl));
  const ratio = roundTo(median(results.map(({ redis, rsl }) => rsl / redis)), 2);
  const verdict = {
    isCorrect: await checkNoLostWrites(ports),
    isFast: small || (perSecond >= perSecondMin && ratio >= ratioMin),
  };
  console.log(JSON.stringify({ perSecond, perSecondMin, ratio, ratioMin, ...verdict }));
  return verdict;
}

/** Checks that every replica reflects every write. Uses INCR, as a lost SET is hard to detect. */
async function checkNoLostWrites(ports: readonly number[]): Promise<boolean> {
  const args = ['-t', 'incr', ...pipelineArgs, '-n', String(incrCount)];
  await redisBenchmark(await waitForLeaderPort(ports), args);
  // Without `-r`, redis-benchmark leaves the placeholder in the key name as it is.
  const counters = await Promise.all(
    ports.map((port) => redisCli(port, 'get', 'counter:__rand_int__')),
  );
  return counters.every((value) => Number(value) === incrCount);
}
