// `rsl-bench restart`: checks that restart time and disk usage do not grow with the history. Three
// replicas with file logs and a state of constant size run in one process. After each history, one
// replica is restarted at several points between two saves.
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Replica, startReplica } from '@rsl/core';
import { MemoryNetwork, memoryTransport } from '@rsl/core/testing';
import { fileLog } from '@rsl/log-file';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import type { Verdict } from '../verdict.ts';
import { waitFor } from '../wait-for.ts';
import { encodePatch, LargeStateMachine } from './shared/large-state-machine.ts';

const MiB = 1024 * 1024;
/** The longest history may cost so many times what the shortest does. */
const growthMax = 2;
const keys = 10_000;
const valueBytes = 100;
const commandsPerCall = 1_000;
const callsAtATime = 20;
const commandsPerSlotMax = 256;
const timeoutMs = 60_000;
/** Spread over what is executed between two saves: what is to be replayed is never the same. */
const restarts = 7;
/** The shortest history is longer than what is executed between two saves. */
const everyBytes = 1 * MiB;
const commandBytes = 25;

const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `memory:${id}` } }));
const measured = 3;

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
  readonly folder: string;
  readonly network: MemoryNetwork;
  readonly replicas: Map<number, Replica>;
}

const folderOf = ({ folder }: Group, id: number, what: string): string =>
  join(folder, String(id), what);

/** Restart times include the polling interval, so it is short. */
const polling = { intervalMs: 2 };

function leaderOf({ replicas }: Group): Promise<Replica> {
  const find = () => [...replicas.values()].find((each) => each.status().state === 'leader');
  return waitFor('a leader', find, polling);
}

async function executedThrough({ replicas }: Group, slot: number): Promise<void> {
  const isExecuted = () => [...replicas.values()].every((each) => each.executedThrough >= slot);
  await waitFor(`all replicas to execute slot ${slot}`, isExecuted, polling);
}

async function start(group: Group, id: number): Promise<void> {
  const store = fileSnapshots(folderOf(group, id, 'snapshots'));
  const replica = await startReplica({
    group: 'restarted',
    self: id,
    stateMachine: new LargeStateMachine({ valueBytes, valueStoreKind: 'strings' }),
    log: fileLog(folderOf(group, id, 'log'), { segmentBytes: MiB / 4 }),
    transport: memoryTransport(group.network, `memory:${id}`),
    // Nobody is behind for long; what stays of the log is not what is looked at.
    layers: [snapshots({ store, everySlots: 0, everyBytes, retainBytes: MiB / 4 })],
    peers: members.filter((member) => member.id !== id),
    limits: { batchCommandsMax: commandsPerSlotMax },
  });
  group.replicas.set(id, replica);
}

/** So many commands more, at the leader. */
async function drive(group: Group, commands: number): Promise<void> {
  const leader = await leaderOf(group);
  const calls = Math.ceil(commands / commandsPerCall);
  let begun = 0;
  const callInTurn = async (): Promise<void> => {
    while (begun < calls) {
      begun += 1;
      await call(leader, begun);
    }
  };
  await Promise.all(Array.from({ length: callsAtATime }, callInTurn));
  await executedThrough(group, leader.executedThrough);
}

function call(leader: Replica, number: number): Promise<void> {
  const commands = Array.from({ length: commandsPerCall }, (_, i) =>
    encodePatch((number * commandsPerCall + i * 7_919) % keys, commandBytes),
  );
  return new Promise((resolve, reject) => {
    let left = commands.length;
    const result = (): void => {
      left -= 1;
      if (left === 0) resolve();
    };
    const error = (_: number, cause: Error): void => reject(cause);
    leader.proposeMany(commands, { result, error }, { timeoutMs });
  });
}

async function restart(
  group: Group,
): Promise<{ readonly ms: number; readonly replayedSlots: number }> {
  const before = group.replicas.get(measured) as Replica;
  const through = before.executedThrough;
  await before.close();
  group.replicas.delete(measured);
  const newest = Math.max(0, ...slotsSaved(group));
  const fromMs = performance.now();
  await start(group, measured);
  await executedThrough(group, through);
  return { ms: performance.now() - fromMs, replayedSlots: through - newest };
}

const slotsSaved = (group: Group): number[] =>
  readdirSync(folderOf(group, measured, 'snapshots')).map((name) =>
    Number(/^(\d+)\.snapshot$/.exec(name)?.[1] ?? 0),
  );

/** Of a running replica: a draft that was listed may have been renamed or removed since. */
const bytesIn = (group: Group, what: string): number =>
  readdirSync(folderOf(group, measured, what), { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(folderOf(group, measured, what), name), { throwIfNoEntry: false }))
    .reduce((sum, found) => sum + (found?.isFile() ? found.size : 0), 0);

/** What is measured, once the history is so long. */
async function measure(group: Group, commands: number, commandsPerSecond: number): Promise<Row> {
  const step = Math.ceil(everyBytes / commandBytes / restarts);
  const found: { ms: number; replayedSlots: number; log: number; snapshots: number }[] = [];
  for (let i = 0; i < restarts; i += 1) {
    await drive(group, step);
    found.push({
      ...(await restart(group)),
      log: bytesIn(group, 'log'),
      snapshots: bytesIn(group, 'snapshots'),
    });
  }
  const ms = found.map((one) => one.ms).sort((a, b) => a - b);
  return {
    commands,
    slots: (group.replicas.get(measured) as Replica).executedThrough,
    commandsPerSecond: Math.round(commandsPerSecond),
    restartMsMedian: Math.round(ms[Math.floor(restarts / 2)] ?? 0),
    restartMsMax: Math.round(ms.at(-1) ?? 0),
    replayedSlotsMax: Math.max(...found.map((one) => one.replayedSlots)),
    logBytesMax: Math.max(...found.map((one) => one.log)),
    snapshotBytesMax: Math.max(...found.map((one) => one.snapshots)),
  };
}

export async function run({ small }: { readonly small?: boolean }): Promise<Verdict> {
  const histories = small ? [1e5, 2e5, 4e5] : [1e5, 1e6, 1e7];
  const folder = mkdtempSync(join(tmpdir(), 'rsl-restart-'));
  const group: Group = { folder, network: new MemoryNetwork(), replicas: new Map() };
  const rows: Row[] = [];
  try {
    await Promise.all(members.map(({ id }) => start(group, id)));
    await (group.replicas.get(1) as Replica).bootstrap(members);
    let done = 0;
    for (const commands of histories) {
      const fromMs = performance.now();
      await drive(group, commands - done);
      const perSecond = (1_000 * (commands - done)) / (performance.now() - fromMs);
      done = commands;
      rows.push(await measure(group, commands, perSecond));
    }
  } finally {
    await Promise.all([...group.replicas.values()].map((replica) => replica.close()));
    rmSync(folder, { recursive: true, force: true });
  }
  console.table(rows);
  const growth = (of: (row: Row) => number): number => {
    const [first, last] = [rows[0], rows.at(-1)] as [Row, Row];
    return Number((of(last) / of(first)).toFixed(2));
  };
  const grew = {
    restartMs: growth((row) => row.restartMsMedian),
    bytes: growth((row) => row.logBytesMax + row.snapshotBytesMax),
  };
  const verdict = { isCorrect: grew.bytes <= growthMax, isFast: grew.restartMs <= growthMax };
  console.log(
    JSON.stringify({ keys, valueBytes, everyBytes, rows, growth: grew, growthMax, ...verdict }),
  );
  return verdict;
}
