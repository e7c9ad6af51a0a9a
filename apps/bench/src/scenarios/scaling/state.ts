/**
 * `rsl-bench scaling state`: fills a group of three nodes with a large `Map`. Then, under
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
/** The speed target for small entries: the longest pause of an event loop during a save. */
const savePauseMsMax = 100;
/** Live objects may take only 40% of the heap, and they are larger than their snapshot. */
const heapPerStateByte = 6;
/** A state up to this size gets Node's default heap limit. */
const defaultHeapStateMbMax = 100;

/** The approximate size of a small entry in a snapshot. */
const smallEntryBytes = 25;

interface Fill {
  readonly customerCount: number;
  readonly isSmall: boolean;
}

type Row = Awaited<ReturnType<typeof measureState>>['row'];

function fillsOf({ small, smallEntries, stateMb }: Settings): Fill[] {
  if (smallEntries !== undefined) return [{ customerCount: smallEntries, isSmall: true }];
  return (stateMb ?? (small ? [1] : [10, 100, 1_000])).map((mb) => ({
    customerCount: Math.round((1e6 * mb) / customerBytes),
    isSmall: false,
  }));
}

export async function compareStates(settings: Settings): Promise<DimensionResult> {
  // The load does not wait for replies, so with `--small` it must stay far below what a slow
  // machine, or the development build, can execute.
  const commandsPerSecond = settings.small ? 100 : 5_000;
  const rows: Row[] = [];
  const problems: string[] = [];
  for (const fill of fillsOf(settings)) {
    const mb = Math.ceil(
      (fill.customerCount * (fill.isSmall ? smallEntryBytes : customerBytes)) / 1e6,
    );
    const result = await withTempDir(undefined, async (directory) => {
      const group = new ShopGroup(directory, await findFreeAddresses(newId), mb);
      try {
        return await measureState(group, fill, commandsPerSecond);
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
  const conditions = `A Map under ${formatNumber(commandsPerSecond)} commands/s.`;
  const misses = rows.flatMap((row) => findMissedTargets(row, settings));
  for (const miss of misses) console.error(`Speed target missed: ${miss}.`);
  return { rows, problems, isFast: misses.length === 0, columns, conditions };
}

function findMissedTargets({ maxMs, savePauseMs, snapshotMb }: Row, settings: Settings): string[] {
  const misses = [];
  if (maxMs > latencyMsMax)
    misses.push(`a call took ${maxMs} ms; the default timeout is ${latencyMsMax} ms`);
  if (settings.smallEntries !== undefined && savePauseMs > savePauseMsMax)
    misses.push(`a node paused for ${savePauseMs} ms in a save; the limit is ${savePauseMsMax} ms`);
  return misses.map((miss) => `at ${snapshotMb} MB, ${miss}`);
}

async function measureState(group: ShopGroup, fill: Fill, commandsPerSecond: number) {
  const { client, nodes } = group;
  await nodes[0]?.rpc.createGroup();
  await client.rpc.addCustomers(fill.customerCount, fill.isSmall);
  await client.rpc.startLoad(commandsPerSecond, callsPerBurst);
  await sleep(warmUpMs);
  const leader = await waitFor('a leader', async () => {
    return nodes[(await group.callAll((rpc) => rpc.isLeader())).indexOf(true)];
  });
  // A new member prefers a follower's snapshot, which may otherwise hold only part of the state.
  const follower = nodes.find((node) => node !== leader) as ChildRpc<ShopNode>;
  await follower.rpc.counts(); // Waits until the follower has every customer.
  const fillPauseMs = Math.max(...(await group.callAll((rpc) => rpc.takePauseMs())));
  const [save, followerSave] = await Promise.all([leader.rpc.save(), follower.rpc.save()]);
  const savePauseMs = Math.max(...(await group.callAll((rpc) => rpc.takePauseMs())));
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
    savePauseMs,
    pauseMs: Math.max(savePauseMs, ...pausesMs),
    newMemberPauseMs: Math.max(...newPausesMs),
    p99Ms: Math.round(p99Us / 1_000),
    maxMs: Math.round(maxUs / 1_000),
    elections,
  };
  const problems = await group.findStateMismatches(fill.customerCount, load.completed);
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
