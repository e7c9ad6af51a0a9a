// `rsl-bench block`: measures how a blocked state machine affects its own group and another one.
// Three processes each host a replica of both groups, and the state machine blocks in the process
// that leads both. The scenario runs inline and then with engine threads. With threads, both
// leaders must stay, and the other replicas must keep acknowledging commands.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ChildRpc } from '../../child.ts';
import type { Verdict } from '../../verdict.ts';
import { waitFor } from '../../wait-for.ts';
import { MultiProcessGroup, type ProcessesById } from './group.ts';
import type { BlockingReplicas } from './blocking-replicas.ts';
import type { BlockingReplicaStatus, ProbeStats, BlockingReplicasOptions } from './types.ts';

const loadMs = 5_000;
/** How often the second group is formed until the process that leads the first leads it. */
const formingsMax = 10;
const catchingUpMsMax = 300_000;
/** Of each group, at the two replicas that do not stand still. */
const perSecondMin = 10;

type Isolation = BlockingReplicasOptions['isolation'];

interface Measured extends ProbeStats {
  readonly leaderWasBlocked: boolean;
  readonly leaderChanges: number;
  /** At the process that stood still, meanwhile: each answers the votes of a turn. */
  readonly logAppends: number;
  readonly framesSent: number;
  /** From the end of the block until the replica there had executed everything. */
  readonly caughtUpMs: number;
}

interface Run {
  /** Of the leader's own callers, before anything blocks and before there is another group. */
  readonly commandsPerSecond: number;
  readonly blocked: Measured;
  readonly bystander: Measured;
}

async function measure(isolation: Isolation, seconds: number): Promise<Run> {
  const folder = mkdtempSync(join(tmpdir(), `rsl-block-${isolation}-`));
  const start = (setup: BlockingReplicasOptions) =>
    new ChildRpc<BlockingReplicas>('block-replicas', { setup, nodeFlags: [] });
  const processes = new Map([1, 2, 3].map((id) => [id, start({ id, isolation })]));
  try {
    const first = await MultiProcessGroup.create('blocked', folder, { processes, at: 1 });
    const loaded = await first
      .at(await first.waitForLeader())
      .measureThroughput(first.name, loadMs);
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    const { second, at } = await beside(first, folder, processes);
    const [blocked, bystander] = await standStill([first, second], at, seconds);
    await Promise.all([first.close(), second.close()]);
    return { ...loaded, blocked, bystander };
  } finally {
    await Promise.all([...processes.values()].map((child) => child.kill()));
    rmSync(folder, { recursive: true });
  }
}

/** Another group, which is led where the first one is: only there the block could be felt. */
async function beside(
  first: MultiProcessGroup,
  folder: string,
  processes: ProcessesById,
): Promise<{ readonly second: MultiProcessGroup; readonly at: number }> {
  for (let forming = 1; forming <= formingsMax; forming += 1) {
    const at = await first.waitForLeader();
    const place = join(folder, String(forming));
    const second = await MultiProcessGroup.create('bystander', place, { processes, at });
    if ((await second.waitForLeader()) === at && (await first.waitForLeader()) === at)
      return { second, at };
    await second.close();
  }
  throw new Error(`formed ${formingsMax} times, never led by the process that leads the first`);
}

async function standStill(
  [first, second]: readonly [MultiProcessGroup, MultiProcessGroup],
  at: number,
  seconds: number,
): Promise<[Measured, Measured]> {
  const groups = [first, second] as const;
  const before = await Promise.all(groups.map((g) => g.status(at)));
  const [ofFirst, ofSecond] = before as [BlockingReplicaStatus, BlockingReplicaStatus];
  const block = first.at(at).block(first.name, 1_000 * seconds);
  // A failure is reported when `meanwhile` awaits the call.
  block.catch(() => {});
  // It has begun once nobody answers there; the clients begin with it.
  await new Promise((resolve) => setTimeout(resolve, 100));
  return Promise.all([
    meanwhile(first, at, { before: ofFirst, block, seconds }),
    meanwhile(second, at, { before: ofSecond, block, seconds }),
  ]);
}

async function meanwhile(
  group: MultiProcessGroup,
  at: number,
  {
    before,
    block,
    seconds,
  }: {
    readonly before: BlockingReplicaStatus;
    readonly block: Promise<unknown>;
    readonly seconds: number;
  },
): Promise<Measured> {
  const others = group.ids.filter((id) => id !== at);
  await Promise.all(others.map((id) => group.at(id).startProbe(group.name)));
  await new Promise((resolve) => setTimeout(resolve, 1_000 * seconds - 200));
  const observed = await Promise.all(others.map((id) => group.at(id).stopProbe(group.name)));
  const moments = await Promise.all(others.map((id) => group.status(id)));
  const after = await group.status(at);
  await block;
  const endedAtMs = performance.now();
  await executed(group, at, Math.max(...moments.map(({ executedThrough }) => executedThrough)));
  const caughtUpMs = Math.round(performance.now() - endedAtMs);
  const of = (name: keyof ProbeStats): number[] => observed.map((one) => one[name]);
  return {
    leaderWasBlocked: before.leader === at,
    leaderChanges: Math.max(...moments.map(({ round }) => round)) - before.round,
    logAppends: after.appends - before.appends,
    framesSent: after.framesSent - before.framesSent,
    acknowledged: of('acknowledged').reduce((sum, one) => sum + one, 0),
    errors: of('errors').reduce((sum, one) => sum + one, 0),
    p50Ms: Math.max(...of('p50Ms')),
    p99Ms: Math.max(...of('p99Ms')),
    maxMs: Math.max(...of('maxMs')),
    caughtUpMs,
  };
}

async function executed(group: MultiProcessGroup, at: number, through: number): Promise<void> {
  await waitFor(
    `replica ${at} of group ${group.name} to execute slot ${through}`,
    async () => (await group.status(at)).executedThrough >= through,
    { intervalMs: 10, timeoutMs: catchingUpMsMax },
  );
}

/** Its leader led on, voted, and acknowledged what the other two replicas' callers wanted. */
function wentOn(group: Measured, seconds: number): boolean {
  const isUndisturbed = group.leaderChanges === 0 && group.errors === 0;
  const isBusy = group.acknowledged >= perSecondMin * seconds && group.logAppends > 0;
  return group.leaderWasBlocked && isUndisturbed && isBusy;
}

export async function run({ seconds }: { readonly seconds: number }): Promise<Verdict> {
  const inline = await measure('inline', seconds);
  const thread = await measure('thread', seconds);
  const rows = Object.entries({ inline, thread }).flatMap(([isolation, result]) => [
    [`${isolation}, the group that blocks`, result.blocked],
    [`${isolation}, the other group`, result.bystander],
  ]) as [string, Measured][];
  console.table(Object.fromEntries(rows.map(([name, group]) => [name, shown(group)])));
  const verdict = {
    isCorrect: [thread.blocked, thread.bystander].every(
      (group) => group.errors === 0 && group.acknowledged > 0 && group.logAppends > 0,
    ),
    isFast: wentOn(thread.blocked, seconds) && wentOn(thread.bystander, seconds),
  };
  const throughput = Number((thread.commandsPerSecond / inline.commandsPerSecond).toFixed(2));
  console.log(JSON.stringify({ blockedSeconds: seconds, inline, thread, throughput, ...verdict }));
  return verdict;
}

function shown(group: Measured): Record<string, boolean | number> {
  const { logAppends, ...rest } = group;
  return { ...rest, 'votes answered, in writes': logAppends };
}
