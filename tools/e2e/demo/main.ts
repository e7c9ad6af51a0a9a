/**
 * Tests `npm start` as a user would: with redis-cli, redis-benchmark, ioredis and node-redis, and
 * then a restart that must retain the data. Prints a JSON summary as the last line.
 */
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
/** The JavaScript clients check every reply and are slower, so they send fewer requests. */
const checkedRequests = Math.ceil(requests / 5);
const inFlight = 16;
const tests = ['set', 'get', 'incr', 'lpush'];
const benchmarkArgs = ['-n', String(requests), '-P', String(inFlight)];
const dataDirectory = mkdtempSync(join(tmpdir(), 'rsl-demo-'));
type Rates = Record<string, number>;
const requestsPerSecond: Record<string, { leader: Rates; follower: Rates }> = {};

try {
  const firstRun = await startCluster(dataDirectory);
  for (const [i, port] of clientPorts.entries()) {
    assertReply(redisCli(port, 'set', `greeting:${i}`, `hello ${i}`), 'OK');
  }
  for (const port of clientPorts) assertReply(redisCli(port, 'get', 'greeting:0'), 'hello 0');
  const leader = leaderPort();
  const follower = clientPorts.find((port) => port !== leader) as number;
  console.log('Running redis-benchmark...');
  requestsPerSecond['redis-benchmark'] = {
    leader: await redisBenchmark(leader, tests, benchmarkArgs),
    follower: await redisBenchmark(follower, tests, benchmarkArgs),
  };
  for (const client of clientNames) {
    console.log(`Running ${client}...`);
    requestsPerSecond[client] = {
      leader: await benchmarkClient(client, leader, { requests: checkedRequests, inFlight }),
      follower: await benchmarkClient(client, follower, { requests: checkedRequests, inFlight }),
    };
  }
  await stopCluster(firstRun);
  const secondRun = await startCluster(dataDirectory);
  for (const port of clientPorts) assertReply(redisCli(port, 'get', 'greeting:2'), 'hello 2');
  await stopCluster(secondRun);
  console.log(
    JSON.stringify({ replicas: clientPorts.length, requests, inFlight, requestsPerSecond }),
  );
} finally {
  rmSync(dataDirectory, { recursive: true, force: true });
}

function assertReply(actual: string, expected: string): void {
  if (actual !== expected) throw new Error(`expected "${expected}", got "${actual}"`);
}
