/**
 * `rsl-bench scaling state`: fills a group of three nodes with a large `SnapshotMap`. Then, under
 * load, two nodes save a snapshot, a fourth node joins, and that node is killed and restarted.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChildRpc } from '../../child.ts';
import { findFreeAddresses } from '../../free-ports.ts';
import { roundTo, spreadOf } from '../../math.ts';
import { formatNumber } from '../../print.ts';
import { withTempDir } from '../../run.ts';
import { computeStats } from '../../summary.ts';
import { waitFor } from '../../wait-for.ts';
import { customerBytes } from './customers.ts';
import type { DimensionResult, Settings } from './dimension.ts';
import type { ShopClient, ShopNode, ShopSetup } from './processes.ts';

const callsPerBurst = 50;
const warmUpMs = 1_000;
const newId = 4;
/** The speed target: the default timeout of a call. */
const latencyMsMax = 10_000;
/** Live objects may take only 40% of the heap, and they are larger than their snapshot. */
const heapPerStateByte = 6;
/** A state up to this size gets Node's default heap limit. */
const defaultHeapStateMbMax = 100;

type Row = Awaited<ReturnType<typeof measureState>>['row'];

export async function compareStates({ small, stateMb }: Settings): Promise<DimensionResult> {
  // The load does not wait for replies, so with `--small` it must stay far below what a slow
  // machine, or the development build, can execute.
  const commandsPerSecond = small ? 100 : 5_000;
  const rows: Row[] = [];
  const problems: string[] = [];
  for (const mb of stateMb ?? (small ? [1] : [10, 100, 1_000])) {
    const result = await withTempDir(undefined, async (directory) => {
      const group = new ShopGroup(directory, await findFreeAddresses(newId), mb);
      try {
        return await measureState(group, Math.round((1e6 * mb) / customerBytes), commandsPerSecond);
      } finally {
        await group.kill();
      }
    });
    console.table([result.row]);
    rows.push(result.row);
    problems.push(...result.problems.map((problem) => `${mb} MB: ${problem}`));
  }
  const bars = (heading: string, name: keyof Row, unit: string) => ({
    heading,
    width: 160,
    cells: rows.map((row) => ({
      bar: spreadOf([row[name]]),
      text: `${formatNumber(row[name])} ${unit}`,
    })),
  });
  const sizes = rows.map(({ snapshotMb }) => ({ text: `${formatNumber(snapshotMb)} MB` }));
  const columns = [
    { heading: 'State', width: 80, cells: sizes },
    bars('Save', 'saveSeconds', 's'),
    bars('New member', 'catchUpSeconds', 's'),
    bars('Restart', 'restartSeconds', 's'),
    bars('Longest pause', 'pauseMs', 'ms'),
  ];
  const conditions = `A SnapshotMap under ${formatNumber(commandsPerSecond)} commands/s.`;
  const slowRows = rows.filter(({ maxMs }) => maxMs > latencyMsMax);
  for (const { maxMs, snapshotMb } of slowRows) {
    const target = `the default timeout is ${latencyMsMax} ms`;
    console.error(`Speed target missed: at ${snapshotMb} MB, a call took ${maxMs} ms; ${target}.`);
  }
  return { rows, problems, isFast: slowRows.length === 0, columns, conditions };
}

async function measureState(group: ShopGroup, customerCount: number, commandsPerSecond: number) {
  const { client, nodes } = group;
  await nodes[0]?.rpc.createGroup();
  await client.rpc.addCustomers(customerCount);
  await client.rpc.startLoad(commandsPerSecond, callsPerBurst);
  await sleep(warmUpMs);
  const leader = await waitFor('a leader', async () => {
    return nodes[(await group.callAll((rpc) => rpc.isLeader())).indexOf(true)];
  });
  const fillPauseMs = Math.max(...(await group.callAll((rpc) => rpc.takePauseMs())));
  // A new member prefers a follower's snapshot, which may otherwise hold only part of the state.
  const follower = nodes.find((node) => node !== leader) as ChildRpc<ShopNode>;
  await follower.rpc.counts(); // Waits until the follower has every customer.
  const [save, followerSave] = await Promise.all([leader.rpc.save(), follower.rpc.save()]);
  // The two snapshots are of different slots, and the new member may copy either.
  const savedBytes = Math.min(save.bytes, followerSave.bytes);
  const [, catchUpSeconds] = await timed(async () => {
    const { rpc } = group.startNode(newId);
    await leader.rpc.add({ [newId]: group.members[newId] as string });
    await rpc.counts();
  });
  const newPausesMs = [await group.newNode.rpc.takePauseMs()];
  const copiedBytes = await group.newNode.rpc.copiedBytes();
  const terms = await group.newNode.rpc.terms();
  await group.newNode.kill();
  const [, restartSeconds] = await timed(() => group.startNode(newId).rpc.counts());
  const pausesMs = await group.callAll((rpc) => rpc.takePauseMs());
  newPausesMs.push(...pausesMs.splice(newId - 1));
  const load = await client.rpc.stopLoad();
  terms.push(...(await group.callAll((rpc) => rpc.terms())).flat());
  // The leader starts one term in each configuration. Any other term comes from an election.
  const elections = terms.length - new Set(await leader.rpc.terms()).size;
  const { maxUs, p99Us } = computeStats(load);
  const row = {
    snapshotMb: roundTo(save.bytes / 1e6, 1),
    heapMb: Math.round((await leader.rpc.heapBytes()) / 1e6),
    saveSeconds: roundTo(save.ms / 1_000, 2),
    catchUpSeconds,
    restartSeconds,
    fillPauseMs,
    pauseMs: Math.max(...pausesMs),
    newMemberPauseMs: Math.max(...newPausesMs),
    p99Ms: Math.round(p99Us / 1_000),
    maxMs: Math.round(maxUs / 1_000),
    elections,
  };
  const problems = await group.findStateMismatches(customerCount, load.completed);
  if (copiedBytes < 0.99 * savedBytes)
    problems.push(`the new member copied ${copiedBytes} bytes instead of about ${savedBytes}`);
  if (elections > 0) problems.push(`the group held ${elections} elections`);
  if (load.errors > 0) problems.push(`${load.errors} commands failed: ${load.firstError}`);
  return { row, problems };
}

async function timed<T>(work: () => Promise<T>): Promise<[result: T, seconds: number]> {
  const startMs = performance.now();
  const result = await work();
  return [result, roundTo((performance.now() - startMs) / 1_000, 2)];
}

class ShopGroup {
  /** The addresses of the first members and of the node that joins later. */
  readonly members: ShopSetup['members'];
  /** In order of ID. */
  readonly nodes: ChildRpc<ShopNode>[] = [];
  readonly client: ChildRpc<ShopClient>;
  readonly #directory: string;
  readonly #nodeFlags: readonly string[];

  constructor(directory: string, addresses: readonly string[], stateMb: number) {
    this.#directory = directory;
    this.members = Object.fromEntries(addresses.map((address, i) => [i + 1, address]));
    const heapFlag = `--max-old-space-size=${heapPerStateByte * stateMb}`;
    this.#nodeFlags = stateMb > defaultHeapStateMbMax ? [heapFlag] : [];
    for (let id = 1; id < newId; id += 1) this.startNode(id);
    this.client = new ChildRpc('shop-client', { setup: this.#setupOf(1), nodeFlags: [] });
  }

  #setupOf(id: number): ShopSetup {
    const { [newId]: _, ...firstMembers } = this.members;
    const members = id === newId ? this.members : firstMembers;
    return { id, members, dataDir: join(this.#directory, `${id}`) };
  }

  startNode(id: number): ChildRpc<ShopNode> {
    const options = { setup: this.#setupOf(id), nodeFlags: this.#nodeFlags };
    return (this.nodes[id - 1] = new ChildRpc('shop-node', options));
  }

  get newNode(): ChildRpc<ShopNode> {
    return this.nodes[newId - 1] as ChildRpc<ShopNode>;
  }

  callAll<T>(call: (rpc: ChildRpc<ShopNode>['rpc']) => Promise<T>): Promise<T[]> {
    return Promise.all(this.nodes.map(({ rpc }) => call(rpc)));
  }

  /** Checks every record on every node. Returns a message for each node that is wrong. */
  async findStateMismatches(customerCount: number, purchaseCount: number): Promise<string[]> {
    const expected = JSON.stringify({ customerCount, purchaseCount });
    const counts = await this.callAll(async (rpc) => JSON.stringify(await rpc.counts()));
    const wrongCounts = await this.callAll((rpc) => rpc.countWrongCustomers(customerCount));
    return wrongCounts.flatMap((wrongCount, i) => [
      ...(counts[i] === expected ? [] : [`node ${i + 1} has ${counts[i]}, not ${expected}`]),
      ...(wrongCount === 0 ? [] : [`node ${i + 1} has ${wrongCount} wrong records`]),
    ]);
  }

  async kill(): Promise<void> {
    await Promise.all([this.client, ...this.nodes].map((child) => child.kill()));
  }
}
