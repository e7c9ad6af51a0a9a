/**
 * Measures the peak throughput of three servers, and then offers five times as much while other
 * clients misbehave. No server may stop, exceed its memory bound or lose a write. Goodput, the rate
 * of commands that succeed in time, must stay near the peak, and latency must return to normal soon
 * afterwards. Prints a JSON summary.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { median, type ServerProcess } from '../../cluster/servers.ts';
import { type TestCluster, withCluster } from '../../cluster/test-cluster.ts';
import { reportMissedSpeedTarget } from '../suite.ts';
import { prepareLargeKeys, startMisbehavingClients } from './misbehaving-clients.ts';
import { type Counts, startClosedLoop, startOpenLoop, Writer } from './writers.ts';

const overloadFactor = 5;
const connections = 30;
/** A small heap makes the memory bound small enough for the misbehaving clients to reach it. */
const heapMiB = 512;
/** The bound in apps/server/README.md, without its allowance per connection. */
const memoryMiBMax = 1.25 * heapMiB + 600;
/** Enforced only with --check-speed. */
const targets = { goodputRatioMin: 0.7, recoveryMsMax: 5_000 };
/** Latency is normal if its median is at most this many times the median before the overload. */
const normalLatencyFactor = 2;

let servers: readonly ServerProcess[];
let clients: readonly Redis[];
let writers: readonly Writer[];
const counts: Counts = { offered: 0, succeeded: 0, refused: 0, abandoned: 0 };
/** The increments of one counter that succeeded, and those whose outcome is unknown. */
const increments = { acknowledged: 0, failed: 0 };

interface Options {
  readonly seconds: number;
  readonly checksSpeed: boolean;
}

export function overloadServers(options: Options): Promise<void> {
  const environment = { NODE_OPTIONS: `--max-old-space-size=${heapMiB}` };
  return withCluster({ environment }, (cluster) => run(cluster, options));
}

async function run(cluster: TestCluster, options: Options): Promise<void> {
  servers = cluster.servers;
  clients = servers.map((server) => cluster.clientOf(server));
  writers = Array.from({ length: connections }, (_, i) => {
    const { endpoint } = servers[i % servers.length] as ServerProcess;
    return new Writer(`writer${i}`, endpoint, counts);
  });
  cluster.onClose(() => writers.forEach((writer) => writer.reset()));
  await cluster.findRoles();
  await prepareLargeKeys(clients[0] as Redis);
  const peak = await measurePeak();
  const normalLatencyMs = await measureLatencyMs(200);
  const { endMs, ...overload } = await runOverload(peak, options);
  const failures = cluster.unexpectedExits;
  if (failures.length > 0) throw new Error(`A server stopped: ${failures.join(', ')}.`);
  const recoveryMs = await measureRecoveryMs(normalLatencyMs, endMs);
  await verifyAndReport({ peak, ...overload, normalLatencyMs, recoveryMs }, options);
}

/** Returns the best rate of several pipeline depths. The first run also warms the servers up. */
async function measurePeak(): Promise<number> {
  const rates = [];
  for (const blocks of [4, 1, 4, 16]) {
    const stop = startClosedLoop(writers, blocks);
    await delay(2_000);
    const [before, startMs] = [counts.succeeded, performance.now()];
    await delay(5_000);
    rates.push(Math.round(((counts.succeeded - before) * 1_000) / (performance.now() - startMs)));
    console.log(`${blocks} blocks pending per connection: ${rates.at(-1)} commands/s`);
    stop();
    await pWaitFor(() => writers.every(({ isIdle }) => isIdle), waitOptions('the last replies'));
  }
  return Math.max(...rates);
}

/** Returns how long one write took, or Infinity if it failed. */
async function timeIncrement(client: Redis): Promise<number> {
  const startMs = performance.now();
  try {
    await client.incr('count');
    increments.acknowledged += 1;
    return performance.now() - startMs;
  } catch {
    increments.failed += 1;
    return Infinity;
  }
}

/** Returns the median time until a write has succeeded through every server. */
async function measureLatencyMs(samples: number): Promise<number> {
  const timesMs = [];
  for (let i = 0; i < samples; i += 1)
    timesMs.push(Math.max(...(await Promise.all(clients.map(timeIncrement)))));
  return median(timesMs);
}

async function runOverload(
  peak: number,
  { seconds }: Options,
): Promise<Overload & { readonly endMs: number }> {
  Object.assign(counts, { offered: 0, succeeded: 0, refused: 0, abandoned: 0 });
  const startMs = performance.now();
  const elapsedSeconds = (): number => (performance.now() - startMs) / 1_000;
  const stops = [startOpenLoop(writers, overloadFactor * peak), startMisbehavingClients(servers)];
  // The writers keep their connections and their timeout after the overload, as real clients do.
  setInterval(() => writers.forEach((writer) => writer.resetIfLate()), 50).unref();
  const progress = setInterval(() => {
    const goodput = Math.round(counts.succeeded / elapsedSeconds());
    console.log(`${Math.round(elapsedSeconds())} s: ${goodput} commands/s on average`);
  }, 10_000);
  const latencies = (async () => {
    const timesMs = [];
    while (elapsedSeconds() < seconds) timesMs.push(await measureLatencyMs(1));
    return timesMs;
  })();
  await delay(seconds * 1_000);
  for (const stop of stops) stop();
  clearInterval(progress);
  const endMs = performance.now();
  const offered = Math.round(counts.offered / elapsedSeconds());
  const goodput = Math.round(counts.succeeded / elapsedSeconds());
  const overloadLatencyMs = median(await latencies);
  return { offered, goodput, overloadLatencyMs, endMs };
}

/** Returns the time from the end of the overload until the writers' backlog is gone too. */
async function measureRecoveryMs(normalLatencyMs: number, overloadEndMs: number): Promise<number> {
  const isNormal = async (): Promise<boolean> =>
    writers.every(({ isIdle }) => isIdle) &&
    (await measureLatencyMs(21)) <= normalLatencyFactor * normalLatencyMs;
  await pWaitFor(isNormal, waitOptions('normal latency'));
  return Math.round(performance.now() - overloadEndMs);
}

function peakMemoryMiB({ pid }: ServerProcess): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Math.round(Number(/VmHWM:\s+(\d+) kB/.exec(status)?.[1]) / 1_024);
}

/** Rates are in commands per second. */
interface Overload {
  readonly offered: number;
  readonly goodput: number;
  readonly overloadLatencyMs: number;
}

interface Result extends Overload {
  readonly peak: number;
  readonly normalLatencyMs: number;
  readonly recoveryMs: number;
}

async function verifyAndReport(result: Result, { checksSpeed, seconds }: Options): Promise<void> {
  const { goodput, offered, peak, recoveryMs } = result;
  const counted = Number(await (clients[0] as Redis).get('count'));
  const memoryMiB = servers.map(peakMemoryMiB);
  const goodputRatio = goodput / peak;
  const { acknowledged, failed } = increments;
  const failures = [];
  if (!(Math.max(...memoryMiB) <= memoryMiBMax))
    failures.push(`a server used ${Math.max(...memoryMiB)} MiB; the bound is ${memoryMiBMax} MiB`);
  if (counted < acknowledged || counted > acknowledged + failed)
    failures.push(`the counter is ${counted} after ${acknowledged} acknowledged increments`);
  if (offered < 0.98 * overloadFactor * peak)
    failures.push(`the clients offered only ${offered} commands/s`);
  const { abandoned, refused } = counts;
  const summary = { ...result, goodputRatio, abandoned, refused, memoryMiB, memoryMiBMax };
  const round = (_: string, value: unknown): unknown =>
    typeof value === 'number' ? Number(value.toFixed(2)) : value;
  console.log(JSON.stringify({ seconds, ...summary, increments, failures }, round));
  if (failures.length > 0) throw new Error(failures.join('; '));
  if (!checksSpeed) return;
  if (goodputRatio < targets.goodputRatioMin)
    reportMissedSpeedTarget(`goodput was ${goodputRatio.toFixed(2)} of the peak`);
  if (recoveryMs > targets.recoveryMsMax)
    reportMissedSpeedTarget(`latency returned to normal after ${recoveryMs} ms`);
}
