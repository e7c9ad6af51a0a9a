// `npm start` as a user sees it: three replicas come up, redis-cli talks to each, redis-benchmark
// loads the leader and a follower without an error, ioredis and node-redis do the same and check
// every reply, Ctrl-C stops, the next start has the data.
// Needs redis-cli and redis-benchmark. The last line is JSON.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  redisBenchmark,
  leaderPort,
  clientPorts,
  redisCli,
  startCluster,
  stopCluster,
} from '../../cluster/local-cluster.ts';
import { parseIntegerOption, describeMissingPrograms, skipSuite } from '../suite.ts';
import { benchmarkClient, clientNames } from './clients.ts';

const { values } = parseArgs({ options: { requests: { type: 'string', default: '100000' } } });
const missing = describeMissingPrograms({
  'redis-cli': 'redis-tools',
  'redis-benchmark': 'redis-tools',
});
if (missing !== undefined) skipSuite('demo', missing);

const requests = parseIntegerOption('requests', values.requests, 100);
/** Of the clients in JavaScript, whose every reply is looked at. */
const requestsChecked = Math.ceil(requests / 5);
const inFlight = 16;
const tests = ['set', 'get', 'incr', 'lpush'];
const load = ['-n', String(requests), '-P', String(inFlight)];
const data = mkdtempSync(join(tmpdir(), 'rsl-demo-'));
type Rates = Record<string, number>;
const requestsPerSecond: Record<string, { leader: Rates; follower: Rates }> = {};

try {
  const first = await startCluster(data);
  for (const [i, port] of clientPorts.entries()) {
    expect(redisCli(port, 'set', `greeting:${i}`, `hello ${i}`), 'OK');
  }
  for (const port of clientPorts) expect(redisCli(port, 'get', 'greeting:0'), 'hello 0');
  const leader = leaderPort();
  const follower = clientPorts.find((port) => port !== leader) as number;
  console.log('Running redis-benchmark...');
  requestsPerSecond['redis-benchmark'] = {
    leader: await redisBenchmark(leader, tests, load),
    follower: await redisBenchmark(follower, tests, load),
  };
  for (const client of clientNames) {
    console.log(`Running ${client}...`);
    requestsPerSecond[client] = {
      leader: await benchmarkClient(client, leader, { requests: requestsChecked, inFlight }),
      follower: await benchmarkClient(client, follower, { requests: requestsChecked, inFlight }),
    };
  }
  await stopCluster(first);
  const second = await startCluster(data);
  for (const port of clientPorts) expect(redisCli(port, 'get', 'greeting:2'), 'hello 2');
  await stopCluster(second);
  console.log(
    JSON.stringify({ replicas: clientPorts.length, requests, inFlight, requestsPerSecond }),
  );
} finally {
  rmSync(data, { recursive: true, force: true });
}

function expect(actual: string, expected: string): void {
  if (actual !== expected) throw new Error(`“${actual}” instead of “${expected}”`);
}
