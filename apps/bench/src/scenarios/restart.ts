/**
 * `bench restart`: checks that restart time and disk usage do not grow with the number of
 * commands executed. Three replicas with file logs and a constant-size state run in one process.
 */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Replica, startReplica } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { MemoryNetwork, memoryTransport } from '@rsl/testing';
import { fileLog } from '@rsl/log-file';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { median, roundTo } from '../math.ts';
import type { Verdict } from '../verdict.ts';
import { waitFor } from '../wait-for.ts';
import { encodePatch, LargeStateMachine } from './shared/large-state-machine.ts';

const MiB = 1024 * 1024;
/** Restart time and disk usage may grow by this factor from the first measurement to the last. */
const growthMax = 2;
const keyCount = 10_000;
const valueBytes = 100;
const commandsPerCall = 1_000;
const callsInFlight = 20;
const commandsPerSlotMax = 256;
const timeoutMs = 60_000;
/**
 * Restarts per measurement. The restarts are spread over one snapshot interval, so that each
 * replays a different amount of the log.
 */
const restartCount = 7;
/** The log bytes between snapshots. Low enough that the first measurement has a snapshot. */
const snapshotEveryBytes = 1 * MiB;
const saveBySizeOnly = { everySlots: 0, everyExecutionMs: 0, everyBytes: snapshotEveryBytes };
const commandBytes = 25;

const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `memory:${id}` } }));
/** The replica that is restarted. */
const restartedId = 3;

interface Row {
  readonly commands: number;
  readonly slots: number;
  readonly commandsPerSecond: number;
  readonly restartMsMedian: number;
  readonly restartMsMax: number;
  readonly replayedSlotsMax: number;
  readonly logBytesMax: number;
  readonly snapshotBytesMax: number;
}

interface Group {
  readonly root: string;
  readonly network: MemoryNetwork;
  readonly replicas: Map<number, Replica>;
}

const directoryOf = ({ root }: Group, id: number, dir: string): string =>
  join(root, String(id), dir);

/** Poll frequently, because the polling interval adds to the measured restart times. */
const polling = { intervalMs: 2 };

function waitForLeader({ replicas }: Group): Promise<Replica> {
  const find = () => [...replicas.values()].find((r) => r.status().state === 'leader');
  return waitFor('a leader', find, polling);
}

async function waitForSlot({ replicas }: Group, slot: number): Promise<void> {
  const isExecuted = () => [...replicas.values()].every((r) => r.executedThrough >= slot);
  await waitFor(`all replicas to execute slot ${slot}`, isExecuted, polling);
}

async function start(group: Group, id: number): Promise<void> {
  const store = fileSnapshots(directoryOf(group, id, 'snapshots'));
  const replica = await startReplica({
    group: 'restarted',
    self: id,
    stateMachine: new LargeStateMachine(valueBytes),
    log: fileLog(directoryOf(group, id, 'log'), { segmentBytes: MiB / 4 }),
    transport: memoryTransport(group.network, `memory:${id}`),
    // No replica lags for long here, so a small `retainBytes` is enough.
    snapshots: snapshots({ store, ...saveBySizeOnly, retainBytes: MiB / 4 }),
    peers: members.filter((member) => member.id !== id),
    limits: withInternalOptions({ batchCommandsMax: commandsPerSlotMax }),
  });
  group.replicas.set(id, replica);
}

/** Proposes this many commands on the leader, and waits until all replicas have executed them. */
async function runCommands(group: Group, commands: number): Promise<void> {
  const leader = await waitForLeader(group);
  const calls = Math.ceil(commands / commandsPerCall);
  let started = 0;
  const runCalls = async (): Promise<void> => {
    while (started < calls) {
      started += 1;
      await proposeBatch(leader, started);
    }
  };
  await Promise.all(Array.from({ length: callsInFlight }, runCalls));
  await waitForSlot(group, leader.executedThrough);
}

function proposeBatch(leader: Replica, batch: number): Promise<void> {
  // The prime stride 7,919 scatters the commands over the keys.
  const commands = Array.from({ length: commandsPerCall }, (_, i) =>
    encodePatch((batch * commandsPerCall + i * 7_919) % keyCount, commandBytes),
  );
  return new Promise((resolve, reject) => {
    let remaining = commands.length;
    const result = (): void => {
      remaining -= 1;
      if (remaining === 0) resolve();
    };
    const error = (_: number, cause: Error): void => reject(cause);
    leader.proposeMany(commands, { result, error }, { timeoutMs });
  });
}

async function restart(group: Group): Promise<{ ms: number; replayedSlots: number }> {
  const replica = group.replicas.get(restartedId) as Replica;
  const executedThrough = replica.executedThrough;
  await replica.close();
  group.replicas.delete(restartedId);
  const newestSnapshotSlot = Math.max(0, ...listSnapshotSlots(group));
  const startMs = performance.now();
  await start(group, restartedId);
  await waitForSlot(group, executedThrough);
  return { ms: performance.now() - startMs, replayedSlots: executedThrough - newestSnapshotSlot };
}

const listSnapshotSlots = (group: Group): number[] =>
  readdirSync(directoryOf(group, restartedId, 'snapshots')).map((name) =>
    Number(/^(\d+)\.snapshot$/.exec(name)?.[1] ?? 0),
  );

/**
 * Returns the total size of the files in one of the restarted replica's directories. Skips files
 * that the running replica renames or deletes in the meantime.
 */
const diskUsage = (group: Group, dir: string): number =>
  readdirSync(directoryOf(group, restartedId, dir), { recursive: true, encoding: 'utf8' })
    .map((name) =>
      statSync(join(directoryOf(group, restartedId, dir), name), { throwIfNoEntry: false }),
    )
    .reduce((sum, stats) => sum + (stats?.isFile() ? stats.size : 0), 0);

async function measure(group: Group, commands: number, commandsPerSecond: number): Promise<Row> {
  const commandsBetweenRestarts = Math.ceil(snapshotEveryBytes / commandBytes / restartCount);
  const samples: { ms: number; replayedSlots: number; log: number; snapshots: number }[] = [];
  for (let i = 0; i < restartCount; i += 1) {
    await runCommands(group, commandsBetweenRestarts);
    samples.push({
      ...(await restart(group)),
      log: diskUsage(group, 'log'),
      snapshots: diskUsage(group, 'snapshots'),
    });
  }
  const ms = samples.map((sample) => sample.ms);
  return {
    commands,
    slots: (group.replicas.get(restartedId) as Replica).executedThrough,
    commandsPerSecond: Math.round(commandsPerSecond),
    restartMsMedian: Math.round(median(ms)),
    restartMsMax: Math.round(Math.max(...ms)),
    replayedSlotsMax: Math.max(...samples.map((sample) => sample.replayedSlots)),
    logBytesMax: Math.max(...samples.map((sample) => sample.log)),
    snapshotBytesMax: Math.max(...samples.map((sample) => sample.snapshots)),
  };
}

export async function run({ small }: { readonly small?: boolean }): Promise<Verdict> {
  const commandTotals = small ? [1e5, 2e5, 4e5] : [1e5, 1e6, 1e7];
  const root = mkdtempSync(join(tmpdir(), 'rsl-restart-'));
  const group: Group = { root, network: new MemoryNetwork(), replicas: new Map() };
  const rows: Row[] = [];
  try {
    await Promise.all(members.map(({ id }) => start(group, id)));
    await (group.replicas.get(1) as Replica).createGroup(members);
    let executed = 0;
    for (const commands of commandTotals) {
      const startMs = performance.now();
      await runCommands(group, commands - executed);
      const perSecond = (1_000 * (commands - executed)) / (performance.now() - startMs);
      executed = commands;
      rows.push(await measure(group, commands, perSecond));
    }
  } finally {
    await Promise.all([...group.replicas.values()].map((replica) => replica.close()));
    rmSync(root, { recursive: true, force: true });
  }
  console.table(rows);
  const [first, last] = [rows[0], rows.at(-1)] as [Row, Row];
  const diskBytesOf = (row: Row): number => row.logBytesMax + row.snapshotBytesMax;
  const growth = {
    restartMs: roundTo(last.restartMsMedian / first.restartMsMedian, 2),
    bytes: roundTo(diskBytesOf(last) / diskBytesOf(first), 2),
  };
  const verdict = { isCorrect: growth.bytes <= growthMax, isFast: growth.restartMs <= growthMax };
  const report = {
    keys: keyCount,
    valueBytes,
    everyBytes: snapshotEveryBytes,
    rows,
    growth,
    growthMax,
    ...verdict,
  };
  console.log(JSON.stringify(report));
  return verdict;
}
