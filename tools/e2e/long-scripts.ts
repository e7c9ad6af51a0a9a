/**
 * Runs the longest scripts and transactions that the limits allow on three servers with default
 * settings. Prints the time that each one takes, and how many of them cause an election.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Redis } from 'ioredis';
import { waitUntil } from '../cluster/deadline.ts';
import { median } from '../cluster/servers.ts';
import { withCluster } from '../cluster/test-cluster.ts';
import {
  checkSpeedOption,
  parseIntegerOption,
  printCounts,
  reportMissedSpeedTarget,
} from './suite.ts';

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, ...checkSpeedOption },
});
const rounds = parseIntegerOption('rounds', values.rounds, 1);
/** Keeps the scripts below the rate at which the server would throttle them. */
const pauseMs = 1_200;

/** About as long as the script with which a job queue adds a job, and with as many calls. */
const addJob = `${'local function unused(a, b) return a .. b .. KEYS[1] end\n'.repeat(30)}
  local id = redis.call('incr', KEYS[1])
  redis.call('hset', 'job:' .. id, 'data', ARGV[1], 'time', 1700000000000, 'delay', 0)
  if redis.call('exists', 'paused') == 0 then redis.call('lpush', KEYS[2], id) end
  return redis.call('publish', 'waiting', id)`;

async function addJobs(client: Redis, count: number): Promise<unknown> {
  const sha = String(await client.script('LOAD', addJob));
  const transaction = client.multi();
  for (let i = 0; i < count; i++) transaction.evalsha(sha, 2, 'id', 'wait', `job ${i}`);
  return await transaction.exec();
}

const loop = (count: number, body: string) => (client: Redis) =>
  client.eval(`for i = 1, ${count} do ${body} end`, 0);
const hset = "redis.call('hset', 'key:' .. i, 'id', i)";

const workloads: readonly [name: string, isStopped: boolean, run: (client: Redis) => unknown][] = [
  ['20,000 HSET', false, loop(20_000, hset)],
  ['20,000 ZADD', false, loop(20_000, "redis.call('zadd', 'zset', i, 'member:' .. i)")],
  ['1,000 scripts', false, (client) => addJobs(client, 1_000)],
  ['10,000 scripts', true, (client) => addJobs(client, 10_000)],
  ['endless loop', true, loop(1e12, 'type(i)')],
  ['endless HSET', true, loop(1e12, hset)],
  ['endless ZADD', true, loop(1e12, "redis.call('zadd', 'zset', i, i)")],
  ['endless EVAL_RO', true, (client) => client.eval_ro('while true do type(1) end', 0)],
  ['endless pattern', true, loop(1, "string.find(('a'):rep(99), ('a*'):rep(20) .. 'b')")],
];

await withCluster({}, async (cluster) => {
  for (const [name, isStopped, run] of workloads) {
    const timesMs: number[] = [];
    let elections = 0;
    for (let round = 0; round < rounds; round++) {
      const server = (await cluster.findRoles()).leader;
      const leader = cluster.clientOf(server);
      await waitUntil('a write to succeed', () => leader.flushall().then(Boolean));
      const fetchBallot = async () => JSON.stringify((await server.status()).ballot);
      const ballotBefore = await fetchBallot();
      const startMs = performance.now();
      const outcome = await Promise.resolve(run(leader)).then(() => 'done', String);
      timesMs.push(Math.round(performance.now() - startMs));
      const keyCount = await leader.dbsize();
      const isRight = isStopped
        ? outcome.includes('script stopped') && keyCount === 0
        : outcome === 'done' && keyCount > 0;
      if (!isRight) throw new Error(`${name} left ${keyCount} keys, with the outcome: ${outcome}`);
      await sleep(pauseMs);
      if ((await fetchBallot()) !== ballotBefore) elections++;
    }
    const times = `median ${median(timesMs)} ms, longest ${Math.max(...timesMs)} ms`;
    console.log(`${name}: ${times}, ${elections} of ${rounds} caused an election`);
    if (values['check-speed'] && elections > 0)
      reportMissedSpeedTarget(`${name} caused an election`);
  }
});
printCounts({ passed: workloads.length });
