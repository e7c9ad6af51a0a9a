// `rsl-bench snapshot-transfer`: measures how fast a replica catches up once the log it needs is gone. It
// copies a snapshot under load while its connections are cut three times and its source is killed.
// The time is compared with the raw speed of the link, measured in the same run.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChildRpc } from '../../child.ts';
import type { Verdict } from '../../verdict.ts';
import { waitFor } from '../../wait-for.ts';
import type { ValueStoreKind } from '../shared/value-stores.ts';
import { waitForLeader, type ReplicaProcess, waitForCatchUp } from '../shared/replica-process.ts';
import type { LoadOptions, SaveResult } from '../shared/types.ts';
import { ProxiedCluster, followerId, sourceIds, valueBytes } from './cluster.ts';

interface Options {
  readonly small?: boolean;
  readonly values: ValueStoreKind;
  readonly stateMib?: number;
  readonly perSecond: number;
}

const MiB = 1024 * 1024;
const commandBytes = 100;
/** Parts of the snapshot that are there when something happens. */
const cutsAt = [0.2, 0.5, 0.8];
const killAt = 0.35;
/** To find out that it is behind, to ask around, to dial again, to find another source. */
const overheadSeconds = 10;
const timesMax = 3;
/**
 * Of who gives, beyond what it had: what is queued for two peers in two lanes, chunks that are
 * read, and the garbage of two threads. Of who is back, beyond a process without a replica and the
 * bytes of the state: the same, what each value costs beside its bytes, and pieces that were loaded
 * and are not yet collected.
 */
const growthMiBMax = { source: 256, follower: 512 };
const forgettingMs = 1_000;
const followerLag = 200;
/** Whoever asks more often takes from what is measured. */
const lookEveryMs = 50;

/** The proxies forward the whole snapshot, so they run in a child with a large old space. */
export async function run(options: Options): Promise<Verdict> {
  const child = new ChildRpc<typeof childFunctions>('snapshot-transfer');
  try {
    return await child.rpc.run(options);
  } finally {
    await child.kill();
  }
}

export const childFunctions = {
  async run(options: Options): Promise<Verdict> {
    const folder = mkdtempSync(join(tmpdir(), 'rsl-behind-'));
    const cluster = new ProxiedCluster(folder, options.values);
    try {
      await cluster.open();
      return await measure(cluster, options);
    } finally {
      await cluster.close();
      rmSync(folder, { recursive: true, force: true });
      // Pipes are written asynchronously when full, and the parent kills this process next.
      await new Promise((resolve) => process.stdout.write('', resolve));
    }
  },
};

/** Before anybody has anything else to do. */
async function speeds(
  cluster: ProxiedCluster,
  stateMiB: number,
  ms: number,
): Promise<{ link: number; disk: number }> {
  const [from, to] = [sourceIds[0] as number, followerId];
  const [, link] = await Promise.all(
    [from, to].map((id) => cluster.replica(id).rpc.measureLinkBandwidth({ from, to, ms })),
  );
  const bytes = Math.min(stateMiB, 256) * MiB;
  const disk = await cluster.replica(to).rpc.measureDiskBandwidth(bytes);
  return { link: link as number, disk };
}

/** Two have a state and a snapshot of it, and no log; the third was never there. */
async function prepare(cluster: ProxiedCluster, load: LoadOptions): Promise<number> {
  const { keys } = load;
  const there = sourceIds.map((id) => cluster.replica(id));
  const all = [...there, cluster.replica(followerId)];
  await Promise.all(all.map((replica) => replica.rpc.open()));
  await there[0]?.rpc.bootstrap();
  await waitForCatchUp([await waitForLeader(all), cluster.replica(followerId)]);
  const through = (await cluster.replica(followerId).rpc.status()).executedThrough;
  await cluster.replica(followerId).rpc.close();
  await cluster.replica(followerId).kill();
  const leader = await waitForLeader(there);
  await leader.rpc.fill(0, keys);
  // A leader teaches from memory what its log has lost: it is given other things to remember.
  await leader.rpc.measureMaxThroughput(load, forgettingMs);
  await waitForCatchUp([leader, ...there]);
  const saved = await saveAlike(there);
  await Promise.all(
    there.map((replica) =>
      waitFor(`replica ${replica.id} to truncate its log`, async () => {
        const { firstSlot } = await replica.rpc.status();
        return firstSlot > through + 1;
      }),
    ),
  );
  return saved[0]?.bytes ?? 0;
}

/** Of the same slot, so that one can be gone on with from the other. */
async function saveAlike(there: readonly ReplicaProcess[]): Promise<readonly SaveResult[]> {
  for (;;) {
    const saved = await Promise.all(there.map((replica) => replica.rpc.save()));
    if (saved.every(({ digest }) => digest === saved[0]?.digest)) return saved;
    await waitForCatchUp(there);
  }
}

interface Disturbed {
  readonly connectionResets: number;
  readonly killed: number;
}

/** Cuts and kills at their time, which is when so much has come. */
async function disturb(
  cluster: ProxiedCluster,
  bytes: number,
  beganAt: number,
): Promise<Disturbed> {
  const share = (): number => (cluster.bytesReceived - beganAt) / bytes;
  const events = [...cutsAt.map((part) => ({ part, kills: false })), { part: killAt, kills: true }];
  let killed = 0;
  for (const { kills, part } of events.sort((a, b) => a.part - b.part)) {
    await waitFor(`${100 * part} % of the snapshot`, () => share() >= part, { intervalMs: 2 });
    if (kills) killed = await killGiver(cluster);
    else cluster.resetConnections();
  }
  return { connectionResets: cutsAt.length, killed };
}

/** Whoever has given most of late. */
async function killGiver(cluster: ProxiedCluster): Promise<number> {
  const before = sourceIds.map((id) => cluster.bytesReceivedFrom(id));
  await sleep(20);
  const gave = sourceIds.map((id, i) => cluster.bytesReceivedFrom(id) - (before[i] as number));
  const id = sourceIds[gave.indexOf(Math.max(...gave))] as number;
  await cluster.replica(id).kill();
  return id;
}

async function comeBack(
  cluster: ProxiedCluster,
  { keys, perSecond }: LoadOptions,
  snapshotBytes: number,
) {
  const survivor = (killed: number) =>
    cluster.replica(sourceIds.find((id) => id !== killed) as number);
  // At both, for one of them will not be there at the end.
  const load = { perSecond: perSecond / sourceIds.length, commandBytes, keys };
  await Promise.all(sourceIds.map((id) => cluster.replica(id).rpc.startLoad(load)));
  const beganAt = cluster.bytesReceived;
  const before = sourceIds.map((id) => cluster.replica(id).memoryBytes);
  const watches = sourceIds.map((id) => cluster.replica(id).trackPeakMemory());
  const follower = cluster.start(followerId);
  const mostBytes = follower.trackPeakMemory();
  const fromMs = performance.now();
  const disturbed = disturb(cluster, snapshotBytes, beganAt);
  disturbed.catch(() => {});
  await follower.rpc.open();
  let copiedMs = 0;
  const isBack = async (): Promise<boolean> => {
    const mine = await follower.rpc.status();
    if (mine.valueCount > 0) copiedMs ||= performance.now() - fromMs;
    if (mine.valueCount < keys) return false;
    const { killed } = await disturbed;
    const theirs = await survivor(killed).rpc.status();
    return mine.executedThrough + followerLag >= theirs.executedThrough;
  };
  await waitFor('the follower to catch up', isBack, { intervalMs: lookEveryMs });
  const seconds = (performance.now() - fromMs) / 1_000;
  const growthBytes = watches.map((most, i) => most() - (before[i] as number));
  const { connectionResets, killed } = await disturbed;
  return {
    connectionResets,
    killed,
    transferSeconds: rounded(copiedMs / 1_000),
    seconds: rounded(seconds),
    sourceGrowthMiB: Math.round(Math.max(...growthBytes) / MiB),
    followerMiB: Math.round(mostBytes() / MiB),
    load: await survivor(killed).rpc.stopLoad(),
  };
}

const rounded = (of: number): number => Number(of.toFixed(1));
const mibPerSecond = (of: number): number => Math.round(of / MiB);

async function measure(cluster: ProxiedCluster, options: Options): Promise<Verdict> {
  const { perSecond, small = false, values: valueStoreKind } = options;
  const stateMiB = options.stateMib ?? (small ? 48 : 1_024);
  const workload = { perSecond, commandBytes, keys: (stateMiB * MiB) / valueBytes };
  const { disk, link } = await speeds(cluster, stateMiB, small ? 1_000 : 2_000);
  const baseMiB = Math.round(cluster.replica(followerId).memoryBytes / MiB);
  const snapshotBytes = await prepare(cluster, workload);
  const back = await comeBack(cluster, workload, snapshotBytes);
  const secondsMax = rounded((timesMax * snapshotBytes) / link + overheadSeconds);
  const followerGrowthMiB = back.followerMiB - baseMiB - Math.round(snapshotBytes / MiB);
  const isSmall =
    back.sourceGrowthMiB <= growthMiBMax.source && followerGrowthMiB <= growthMiBMax.follower;
  const verdict = { isCorrect: isSmall, isFast: back.seconds <= secondsMax };
  const report = {
    stateMiB,
    valueStoreKind,
    snapshotMiB: Math.round(snapshotBytes / MiB),
    linkMiBPerSecond: mibPerSecond(link),
    diskMiBPerSecond: mibPerSecond(disk),
    ...back,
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
