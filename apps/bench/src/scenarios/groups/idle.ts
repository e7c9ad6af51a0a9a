/** Measures the cost of idle groups, which quiesce (stop heartbeats), and how fast they wake. */
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { coresUsedSince, sampleCpu } from '../../cpu-usage.ts';
import { median, roundTo } from '../../math.ts';
import { waitFor } from '../../wait-for.ts';
import type { GroupBackend } from './backend.ts';
import { closeGroups, type InProcessGroup, startGroups } from './group.ts';

export interface IdleReport {
  readonly groups: number;
  readonly startupSeconds: number; // The time until all groups had started and quiesced.
  readonly seconds: number; // The duration of the CPU measurement.
  /** The CPU usage of all idle groups together, as a percentage of one core. */
  readonly cpuPercent: number;
  /**
   * `residentBytes` and `heapBytes` are the memory per group: three replicas with their state, logs
   * and transports.
   */
  readonly residentBytes: number;
  readonly heapBytes: number;
  readonly wakeMs: { readonly p50: number; readonly max: number };
}

const quiesceAfterMs = 1_000;
const wakeSampleCount = 50;

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

export async function measureIdle(
  backend: GroupBackend,
  groupCount: number,
  seconds: number,
): Promise<IdleReport> {
  // A warm-up keeps one-time allocations out of the cost per group.
  await closeGroups(await startGroups(backend, 10, {}));
  const before = measureMemory();
  const startMs = performance.now();
  // The groups start in batches. Each batch quiesces before the next starts, to limit the load.
  const groups = await startGroups(backend, groupCount, { quiesceAfterMs }, waitForQuiescence);
  const startupSeconds = Math.round((performance.now() - startMs) / 1_000);
  const after = measureMemory();
  const cpu = sampleCpu();
  await sleep(1_000 * seconds);
  const cpuPercent = roundTo(100 * coresUsedSince(cpu, /* decimals */ 4), 2);
  const wakeMs = await measureWakeLatency(groups);
  await closeGroups(groups);
  const perGroup = (kind: 'rss' | 'heap'): number =>
    Math.round((after[kind] - before[kind]) / groupCount);
  const bytes = { residentBytes: perGroup('rss'), heapBytes: perGroup('heap') };
  return { groups: groupCount, startupSeconds, seconds, cpuPercent, ...bytes, wakeMs };
}

function measureMemory(): { readonly rss: number; readonly heap: number } {
  for (let i = 0; i < 3; i += 1) collectGarbage();
  const { rss, heapUsed, arrayBuffers } = process.memoryUsage();
  return { rss, heap: heapUsed + arrayBuffers };
}

async function waitForQuiescence(groups: readonly InProcessGroup[]): Promise<void> {
  const isActive = ({ replicas }: InProcessGroup): boolean =>
    replicas.some((r) => !r.status().isQuiescent);
  let active = groups;
  const areQuiescent = (): boolean => {
    active = active.filter(isActive);
    return active.length === 0;
  };
  await waitFor(() => `${active.length} groups to quiesce`, areQuiescent, { intervalMs: 100 });
}

/**
 * Measures the latency of a command that wakes an idle group. Proposes on a follower in each of the
 * first `wakeSampleCount` groups.
 */
async function measureWakeLatency(
  groups: readonly InProcessGroup[],
): Promise<{ p50: number; max: number }> {
  const latenciesMs: number[] = [];
  for (const group of groups.slice(0, wakeSampleCount)) {
    const leader = group.leader();
    const follower = group.replicas.find((replica) => replica !== leader);
    const startMs = performance.now();
    await follower?.propose(new Uint8Array(16), { timeoutMs: 60_000 });
    latenciesMs.push(performance.now() - startMs);
  }
  return { p50: roundTo(median(latenciesMs), 2), max: roundTo(Math.max(...latenciesMs), 2) };
}
