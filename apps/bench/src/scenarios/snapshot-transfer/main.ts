/**
 * `bench snapshot-transfer`: measures how fast a follower catches up from a snapshot, relative
 * to the raw network bandwidth. Either of the other two replicas (the *sources*) can send the
 * snapshot. During the transfer the group is under load, the follower's connections are reset, and
 * the source that is sending is killed.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { roundTo } from '../../math.ts';
import { readResidentBytes } from '../../resident-bytes.ts';
import { withTestbed } from '../../testbed.ts';
import type { Verdict } from '../../verdict.ts';
import { waitFor } from '../../wait-for.ts';
import {
  type LargeStateGroup,
  type ReplicaProcess,
  waitForCatchUp,
} from '../shared/large-state-group.ts';
import type { LoadOptions, SaveResult } from '../shared/types.ts';
import { followerId, ProxiedCluster, sourceIds, valueBytes } from './cluster.ts';

interface Options {
  readonly small?: boolean;
  readonly stateMib?: number;
  readonly perSecond: number; // The load during the transfer, in commands per second.
}

const MiB = 1024 * 1024;
const commandBytes = 100;
/** Connections are reset, or the source is killed, at these fractions of the transfer. */
const resetPoints = [0.2, 0.5, 0.8];
const killPoint = 0.35;
/** The time allowed for detecting the lag, finding a source, reconnecting and switching sources. */
const overheadSeconds = 10;
/** The transfer may take this many times as long as it would at the raw network bandwidth. */
const slowdownMax = 3;
/**
 * Limits on memory growth. A source needs memory for its send queues, the chunks being read, and
 * garbage. The follower's limit is in addition to the snapshot's size. It allows for the overhead
 * per value, and for loaded chunks that have not yet been garbage-collected.
 */
const growthMiBMax = { source: 256, follower: 512 };
/** How long to run commands in order to push older slots out of the leader's cache. */
const cacheEvictionLoadMs = 1_000;
/** The follower has caught up once it is within this many slots of the surviving source. */
const lagSlotsMax = 200;
/** How often to check the follower's progress. More frequent polling would slow it down. */
const pollIntervalMs = 50;

/** Runs the scenario in a child process, which starts with a larger heap to avoid frequent GC. */
export function run(options: Options): Promise<Verdict> {
  return withTestbed((testbed) =>
    testbed.start<typeof childFunctions>('snapshot-transfer').rpc.run(options, testbed.directory),
  );
}

export const childFunctions = {
  async run(options: Options, directory: string): Promise<Verdict> {
    const verdict = await withTestbed(
      async (testbed) => measure(await ProxiedCluster.start(testbed), options),
      directory,
    );
    // Flush stdout, because the parent kills this process next.
    await new Promise((resolve) => process.stdout.write('', resolve));
    return verdict;
  },
};

/** Samples the resident set size. The returned function stops sampling and returns the peak. */
function trackPeakMemory(replica: ReplicaProcess): () => number {
  let peak = readResidentBytes(replica.pid);
  const timer = setInterval(() => {
    if (!replica.wasKilled) peak = Math.max(peak, readResidentBytes(replica.pid));
  }, 20);
  return () => {
    clearInterval(timer);
    return peak;
  };
}

/**
 * Measures raw network and disk bandwidth. Call it before opening the replicas, while the machine
 * is idle.
 */
async function measureBandwidth(cluster: ProxiedCluster, stateMiB: number, ms: number) {
  const [from, to] = [sourceIds[0] as number, followerId];
  const [, link] = await Promise.all(
    [from, to].map((id) => cluster.group.get(id).rpc.measureLinkBandwidth({ from, to, ms })),
  );
  const bytes = Math.min(stateMiB, 256) * MiB;
  const disk = await cluster.group.get(to).rpc.measureDiskBandwidth(bytes);
  return { link: link as number, disk };
}

/**
 * Stops the follower, then makes its peers save a snapshot and truncate the slots that the follower
 * missed. Returns the snapshot's size.
 */
async function makeFollowerLag(group: LargeStateGroup, load: LoadOptions): Promise<number> {
  await group.callAll(({ rpc }) => rpc.open());
  await group.get(1).rpc.createGroup();
  await waitForCatchUp(group, await group.findLeader());
  const follower = group.get(followerId);
  const followerSlot = (await follower.rpc.status()).executedThrough;
  await follower.rpc.close();
  await follower.kill();
  const leader = await group.findLeader();
  await leader.rpc.fill(0, load.keys);
  // A leader can serve truncated slots from its cache, so run more commands to evict those slots.
  await leader.rpc.measureMaxThroughput(load, cacheEvictionLoadMs);
  await waitForCatchUp(group, leader);
  const saved = await saveMatchingSnapshots(group);
  await group.callAll((replica) =>
    waitFor(`replica ${replica.id} to truncate its log`, async () => {
      const { firstSlot } = await replica.rpc.status();
      return firstSlot > followerSlot + 1;
    }),
  );
  return saved[0]?.bytes ?? 0;
}

/** Saves until both sources have the same snapshot, so that a transfer can resume from either. */
async function saveMatchingSnapshots(group: LargeStateGroup): Promise<readonly SaveResult[]> {
  for (;;) {
    const saved = await group.callAll(({ rpc }) => rpc.save());
    if (saved.every(({ digest }) => digest === saved[0]?.digest)) return saved;
    await waitForCatchUp(group, group.get(1));
  }
}

/** Resets connections and kills a source during the transfer. Returns the killed source's ID. */
async function injectFaults(cluster: ProxiedCluster, snapshotBytes: number): Promise<number> {
  const initialBytes = cluster.bytesReceived;
  const progress = (): number => (cluster.bytesReceived - initialBytes) / snapshotBytes;
  let killed = 0;
  for (const point of [...resetPoints, killPoint].sort((a, b) => a - b)) {
    await waitFor(`${100 * point}% of the snapshot`, () => progress() >= point, { intervalMs: 2 });
    if (point === killPoint) killed = await killActiveSource(cluster);
    else cluster.resetConnections();
  }
  return killed;
}

/** Kills the source that is currently sending the most data, and returns its ID. */
async function killActiveSource(cluster: ProxiedCluster): Promise<number> {
  const before = sourceIds.map((id) => cluster.bytesReceivedFrom(id));
  await sleep(20);
  const sent = sourceIds.map((id, i) => cluster.bytesReceivedFrom(id) - (before[i] as number));
  const id = sourceIds[sent.indexOf(Math.max(...sent))] as number;
  await cluster.group.get(id).kill();
  return id;
}

async function runCatchUp(cluster: ProxiedCluster, workload: LoadOptions, snapshotBytes: number) {
  const { keys, perSecond } = workload;
  const survivor = (killed: number) =>
    cluster.group.get(sourceIds.find((id) => id !== killed) as number);
  // Both sources generate load, so that some load remains after one of them is killed.
  const load = { perSecond: perSecond / sourceIds.length, commandBytes, keys };
  await Promise.all(sourceIds.map((id) => cluster.group.get(id).rpc.startLoad(load)));
  const before = sourceIds.map((id) => readResidentBytes(cluster.group.get(id).pid));
  const sourcePeaks = sourceIds.map((id) => trackPeakMemory(cluster.group.get(id)));
  const follower = cluster.group.start(followerId);
  const followerPeak = trackPeakMemory(follower);
  const startMs = performance.now();
  const faults = injectFaults(cluster, snapshotBytes);
  faults.catch(() => {}); // Avoids an unhandled rejection. The promise is awaited below.
  await follower.rpc.open();
  let transferMs = 0;
  const hasCaughtUp = async (): Promise<boolean> => {
    const status = await follower.rpc.status();
    // The follower starts loading values only after the transfer has ended.
    if (status.valueCount > 0) transferMs ||= performance.now() - startMs;
    if (status.valueCount < keys) return false;
    const source = await survivor(await faults).rpc.status();
    return status.executedThrough + lagSlotsMax >= source.executedThrough;
  };
  await waitFor('the follower to catch up', hasCaughtUp, { intervalMs: pollIntervalMs });
  const seconds = (performance.now() - startMs) / 1_000;
  const growthBytes = sourcePeaks.map((peak, i) => peak() - (before[i] as number));
  const killed = await faults;
  return {
    connectionResets: resetPoints.length,
    killed,
    transferSeconds: roundTo(transferMs / 1_000, 1),
    seconds: roundTo(seconds, 1),
    sourceGrowthMiB: Math.round(Math.max(...growthBytes) / MiB),
    followerMiB: Math.round(followerPeak() / MiB),
    load: await survivor(killed).rpc.stopLoad(),
  };
}

async function measure(cluster: ProxiedCluster, options: Options): Promise<Verdict> {
  const { perSecond, small = false } = options;
  const stateMiB = options.stateMib ?? (small ? 48 : 1_024);
  const workload = { perSecond, commandBytes, keys: (stateMiB * MiB) / valueBytes };
  const { disk, link } = await measureBandwidth(cluster, stateMiB, small ? 1_000 : 2_000);
  const emptyProcessMiB = Math.round(readResidentBytes(cluster.group.get(followerId).pid) / MiB);
  const snapshotBytes = await makeFollowerLag(cluster.group, workload);
  const result = await runCatchUp(cluster, workload, snapshotBytes);
  const secondsMax = roundTo((slowdownMax * snapshotBytes) / link + overheadSeconds, 1);
  const followerGrowthMiB = result.followerMiB - emptyProcessMiB - Math.round(snapshotBytes / MiB);
  const isMemoryBounded =
    result.sourceGrowthMiB <= growthMiBMax.source && followerGrowthMiB <= growthMiBMax.follower;
  const verdict = { isCorrect: isMemoryBounded, isFast: result.seconds <= secondsMax };
  const report = {
    stateMiB,
    snapshotMiB: Math.round(snapshotBytes / MiB),
    linkMiBPerSecond: Math.round(link / MiB),
    diskMiBPerSecond: Math.round(disk / MiB),
    ...result,
    secondsMax,
    followerGrowthMiB,
    growthMiBMax,
    ...verdict,
  };
  const { load, growthMiBMax: _, ...flat } = report;
  console.table(flat);
  console.table(load);
  console.log(JSON.stringify(report));
  return verdict;
}
