/**
 * `bench scaling`: fills a group of three nodes with a large `Map`. Then, under
 * load, two nodes save a snapshot, a fourth node joins, and that node is killed and restarted.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { findFreeAddresses } from '../../free-ports.ts';
import { roundTo } from '../../math.ts';
import { type Member, ProcessGroup } from '../../process-group.ts';
import { computeStats } from '../../summary.ts';
import { describeMachine } from '../../summary.ts';
import { type Testbed, withTestbed } from '../../testbed.ts';
import type { Verdict } from '../../verdict.ts';
import { customerBytes } from './customers.ts';
import type { ShopClient, ShopNode } from './processes.ts';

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

interface Settings {
  readonly small?: boolean;
  /** The sizes of the state, in units of 10^6 bytes of its snapshot. */
  readonly stateMb?: readonly number[];
  /** If set, the state has this many entries of one number each, and `stateMb` does not apply. */
  readonly smallEntries?: number;
}

interface Fill {
  readonly customerCount: number;
  readonly isSmall: boolean;
  /** The approximate size of the snapshot. */
  readonly mb: number;
}

type Row = Awaited<ReturnType<typeof measureState>>['row'];

function fillsOf({ small, smallEntries, stateMb }: Settings): Fill[] {
  if (smallEntries !== undefined) {
    const mb = Math.ceil((smallEntries * smallEntryBytes) / 1e6);
    return [{ customerCount: smallEntries, isSmall: true, mb }];
  }
  return (stateMb ?? (small ? [1] : [10, 100, 1_000])).map((mb) => ({
    customerCount: Math.round((1e6 * mb) / customerBytes),
    isSmall: false,
    mb,
  }));
}

export async function run(settings: Settings): Promise<Verdict> {
  // The load does not wait for replies, so with `--small` it must stay far below what a slow
  // machine, or the development build, can execute.
  const commandsPerSecond = settings.small ? 100 : 5_000;
  const rows: Row[] = [];
  const problems: string[] = [];
  for (const fill of fillsOf(settings)) {
    const result = await withTestbed((testbed) => measureState(testbed, fill, commandsPerSecond));
    console.table([result.row]);
    rows.push(result.row);
    problems.push(...result.problems.map((problem) => `${fill.mb} MB: ${problem}`));
  }
  const misses = rows.flatMap((row) => findMissedTargets(row, settings));
  for (const miss of misses) console.error(`Speed target missed: ${miss}.`);
  for (const problem of problems) console.error(`error: ${problem}`);
  const verdict = { isCorrect: problems.length === 0, isFast: misses.length === 0 };
  console.log(JSON.stringify({ state: rows, problems, ...verdict, machine: describeMachine() }));
  return verdict;
}

function findMissedTargets({ maxMs, savePauseMs, snapshotMb }: Row, settings: Settings): string[] {
  const misses = [];
  if (maxMs > latencyMsMax)
    misses.push(`a call took ${maxMs} ms; the default timeout is ${latencyMsMax} ms`);
  if (settings.smallEntries !== undefined && savePauseMs > savePauseMsMax)
    misses.push(`a node paused for ${savePauseMs} ms in a save; the limit is ${savePauseMsMax} ms`);
  return misses.map((miss) => `at ${snapshotMb} MB, ${miss}`);
}

async function startLoadedGroup(testbed: Testbed, fill: Fill, commandsPerSecond: number) {
  const heapFlag = `--max-old-space-size=${heapPerStateByte * fill.mb}`;
  const nodeFlags = fill.mb > defaultHeapStateMbMax ? [heapFlag] : [];
  const addresses = await findFreeAddresses(newId - 1);
  const group = new ProcessGroup<ShopNode>(testbed, 'shop-node', addresses, { nodeFlags });
  const setup = { members: group.members };
  const client = testbed.start<ShopClient>('shop-client', { setup, nodeFlags: [] });
  await group.get(1).rpc.createGroup();
  await client.rpc.addCustomers(fill.customerCount, fill.isSmall);
  await client.rpc.startLoad(commandsPerSecond, callsPerBurst);
  await sleep(warmUpMs);
  return { client, group };
}

async function measureState(testbed: Testbed, fill: Fill, commandsPerSecond: number) {
  const [newAddress] = (await findFreeAddresses(1)) as [string];
  const { client, group } = await startLoadedGroup(testbed, fill, commandsPerSecond);
  const leader = await group.findLeader();
  // A new member prefers a follower's snapshot, which may otherwise hold only part of the state.
  const follower = group.running.find((node) => node !== leader) as Member<ShopNode>;
  await follower.rpc.counts(); // Waits until the follower has every customer.
  const fillPauseMs = Math.max(...(await group.callAll(({ rpc }) => rpc.takePauseMs())));
  const [save, followerSave] = await Promise.all([leader.rpc.save(), follower.rpc.save()]);
  const savePauseMs = Math.max(...(await group.callAll(({ rpc }) => rpc.takePauseMs())));
  // The two snapshots are of different slots, and the new member may copy either.
  const savedBytes = Math.min(save.bytes, followerSave.bytes);
  const [, catchUpSeconds] = await timed(async () => {
    group.members[newId] = newAddress;
    const { rpc } = group.start(newId);
    await leader.rpc.add({ [newId]: newAddress });
    await rpc.counts();
  });
  const newPausesMs = [await group.get(newId).rpc.takePauseMs()];
  const copiedBytes = await group.get(newId).rpc.copiedBytes();
  const terms = await group.get(newId).rpc.terms();
  await group.get(newId).kill();
  const [, restartSeconds] = await timed(() => group.start(newId).rpc.counts());
  const pausesMs = await group.callAll(({ rpc }) => rpc.takePauseMs());
  newPausesMs.push(...pausesMs.splice(newId - 1));
  const load = await client.rpc.stopLoad();
  terms.push(...(await group.callAll(({ rpc }) => rpc.terms())).flat());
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
  const problems = await findStateMismatches(group, fill.customerCount, load.completed);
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

/** Checks every record on every node. Returns a message for each node that is wrong. */
async function findStateMismatches(
  group: ProcessGroup<ShopNode>,
  customerCount: number,
  purchaseCount: number,
): Promise<string[]> {
  const expected = JSON.stringify({ customerCount, purchaseCount });
  const counts = await group.callAll(async ({ rpc }) => JSON.stringify(await rpc.counts()));
  const wrongCounts = await group.callAll(({ rpc }) => rpc.countWrongCustomers(customerCount));
  return wrongCounts.flatMap((wrongCount, i) => [
    ...(counts[i] === expected ? [] : [`node ${i + 1} has ${counts[i]}, not ${expected}`]),
    ...(wrongCount === 0 ? [] : [`node ${i + 1} has ${wrongCount} wrong records`]),
  ]);
}
