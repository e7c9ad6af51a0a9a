// `npm start` as a user sees it: three replicas come up, redis-cli talks to each, redis-benchmark
// loads the leader and a follower without an error, ioredis and node-redis do the same and check
// every reply, Ctrl-C stops, the next start has the data.
// Needs redis-cli and redis-benchmark. The last line is JSON.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  benchmark,
  leaderPort,
  ports,
  redis,
  started,
  stopped,
} from '../../cluster/local-cluster.ts';
import { integerOption, missingPrograms, skipSuite } from '../suite.ts';
import { benchmarkWith, clientNames } from './clients.ts';

const { values } = parseArgs({ options: { requests: { type: 'string', default: '100000' } } });
const missing = missingPrograms({ 'redis-cli': 'redis-tools', 'redis-benchmark': 'redis-tools' });
if (missing !== undefined) skipSuite('demo', missing);

const requests = integerOption('requests', values.requests, 100);
/** Of the clients in JavaScript, whose every reply is looked at. */
const requestsChecked = Math.ceil(requests / 5);
const inFlight = 16;
const tests = ['set', 'get', 'incr', 'lpush'];
const load = ['-n', String(requests), '-P', String(inFlight)];
const data = mkdtempSync(join(tmpdir(), 'rsl-demo-'));
type Rates = Record<string, number>;
const requestsPerSecond: Record<string, { leader: Rates; follower: Rates }> = {};

try {
  const first = await started(data);
  for (const [i, port] of ports.entries()) {
    expect(redis(port, 'set', `greeting:${i}`, `hello ${i}`), 'OK');
  }
  for (const port of ports) expect(redis(port, 'get', 'greeting:0'), 'hello 0');
  const leader = leaderPort();
  const follower = ports.find((port) => port !== leader) as number;
  console.log('Running redis-benchmark...');
  requestsPerSecond['redis-benchmark'] = {
    leader: await benchmark(leader, tests, load),
    follower: await benchmark(follower, tests, load),
  };
  for (const client of clientNames) {
    console.log(`Running ${client}...`);
    requestsPerSecond[client] = {
      leader: await benchmarkWith(client, leader, { requests: requestsChecked, inFlight }),
      follower: await benchmarkWith(client, follower, { requests: requestsChecked, inFlight }),
    };
  }
  await stopped(first);
  const second = await started(data);
  for (const port of ports) expect(redis(port, 'get', 'greeting:2'), 'hello 2');
  await stopped(second);
  console.log(JSON.stringify({ replicas: ports.length, requests, inFlight, requestsPerSecond }));
} finally {
  rmSync(data, { recursive: true, force: true });
}

function expect(actual: string, expected: string): void {
  if (actual !== expected) throw new Error(`“${actual}” instead of “${expected}”`);
}
