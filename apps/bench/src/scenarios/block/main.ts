// `rsl-bench block`: measures how a blocked state machine affects its own group and another one.
// Three processes each host a replica of both groups, and the state machine blocks in the process
// that leads both. The scenario runs inline and then with engine threads. With threads, both
// leaders must stay, and the other replicas must keep acknowledging commands.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../../child.ts';
import type { Verdict } from '../../verdict.ts';
import { waitFor } from '../../wait-for.ts';
import { Group, type Processes } from './group.ts';
import type { Replicas } from './replicas.ts';
import type { Moment, Observed, Setup } from './types.ts';

const loadMs = 5_000;
/** How often the second group is formed until the process that leads the first leads it. */
const formingsMax = 10;
const catchingUpMsMax = 300_000;
/** Of each group, at the two replicas that do not stand still. */
const perSecondMin = 10;

type Isolation = Setup['isolation'];

interface Measured extends Observed {
  readonly leaderWasBlocked: boolean;
  readonly leaderChanges: number;
  /** At the process that stood still, meanwhile: each answers the votes of a turn. */
  readonly writesOfVotes: number;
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
  const start = (setup: Setup) => new Child<Replicas>('block-replicas', { setup, nodeFlags: [] });
  const processes = new Map([1, 2, 3].map((id) => [id, start({ id, isolation })]));
  try {
    const first = await Group.form('blocked', folder, { processes, at: 1 });
    const loaded = await first.at(await first.leader()).load(first.name, loadMs);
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
  first: Group,
  folder: string,
  processes: Processes,
): Promise<{ readonly second: Group; readonly at: number }> {
  for (let forming = 1; forming <= formingsMax; forming += 1) {
    const at = await first.leader();
    const place = join(folder, String(forming));
    const second = await Group.form('bystander', place, { processes, at });
    if ((await second.leader()) === at && (await first.leader()) === at) return { second, at };
    await second.close();
  }
  throw new Error(`formed ${formingsMax} times, never led by the process that leads the first`);
}

async function standStill(
  [first, second]: readonly [Group, Group],
  at: number,
  seconds: number,
): Promise<[Measured, Measured]> {
  const groups = [first, second] as const;
  const before = await Promise.all(groups.map((g) => g.moment(at)));
  const [ofFirst, ofSecond] = before as [Moment, Moment];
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
  group: Group,
  at: number,
  {
    before,
    block,
    seconds,
  }: { readonly before: Moment; readonly block: Promise<unknown>; readonly seconds: number },
): Promise<Measured> {
  const others = group.ids.filter((id) => id !== at);
  await Promise.all(others.map((id) => group.at(id).begin(group.name)));
  await new Promise((resolve) => setTimeout(resolve, 1_000 * seconds - 200));
  const observed = await Promise.all(others.map((id) => group.at(id).end(group.name)));
  const moments = await Promise.all(others.map((id) => group.moment(id)));
  const after = await group.moment(at);
  await block;
  const endedAtMs = performance.now();
  await executed(group, at, Math.max(...moments.map(({ executedThrough }) => executedThrough)));
  const caughtUpMs = Math.round(performance.now() - endedAtMs);
  const of = (name: keyof Observed): number[] => observed.map((one) => one[name]);
  return {
    leaderWasBlocked: before.leader === at,
    leaderChanges: Math.max(...moments.map(({ round }) => round)) - before.round,
    writesOfVotes: after.appends - before.appends,
    framesSent: after.framesSent - before.framesSent,
    acknowledged: of('acknowledged').reduce((sum, one) => sum + one, 0),
    errors: of('errors').reduce((sum, one) => sum + one, 0),
    p50Ms: Math.max(...of('p50Ms')),
    p99Ms: Math.max(...of('p99Ms')),
    maxMs: Math.max(...of('maxMs')),
    caughtUpMs,
  };
}

async function executed(group: Group, at: number, through: number): Promise<void> {
  await waitFor(
    `replica ${at} of group ${group.name} to execute slot ${through}`,
    async () => (await group.moment(at)).executedThrough >= through,
    { intervalMs: 10, timeoutMs: catchingUpMsMax },
  );
}

/** Its leader led on, voted, and acknowledged what the other two replicas' callers wanted. */
function wentOn(group: Measured, seconds: number): boolean {
  const isUndisturbed = group.leaderChanges === 0 && group.errors === 0;
  const isBusy = group.acknowledged >= perSecondMin * seconds && group.writesOfVotes > 0;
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
    isRight: [thread.blocked, thread.bystander].every(
      (group) => group.errors === 0 && group.acknowledged > 0 && group.writesOfVotes > 0,
    ),
    isFast: wentOn(thread.blocked, seconds) && wentOn(thread.bystander, seconds),
  };
  const throughput = Number((thread.commandsPerSecond / inline.commandsPerSecond).toFixed(2));
  console.log(JSON.stringify({ blockedSeconds: seconds, inline, thread, throughput, ...verdict }));
  return verdict;
}

function shown(group: Measured): Record<string, boolean | number> {
  const { writesOfVotes, ...rest } = group;
  return { ...rest, 'votes answered, in writes': writesOfVotes };
}
