/**
 * `rsl-bench block`: one process leads two groups, and one group's state machine blocks the main
 * thread of that process. With consensus on worker threads (`isolation: 'thread'`), both groups
 * must keep their leader, and the replicas in the other processes must keep serving commands.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChildRpc } from '../../child.ts';
import { roundTo, sum } from '../../math.ts';
import type { Verdict } from '../../verdict.ts';
import { waitFor } from '../../wait-for.ts';
import type { BlockingReplicas, BlockingReplicasOptions } from './blocking-replicas.ts';
import type { ProbeStats } from './client.ts';
import { MultiProcessGroup, type ProcessesById } from './group.ts';

const loadMs = 5_000;
const creationAttemptsMax = 10;
const catchUpTimeoutMs = 300_000;
/** The minimum commands per second for each group, summed over its two followers. */
const commandsPerSecondMin = 10;

interface GroupResult extends ProbeStats {
  /** True if the blocked process led this group when the blocking began. */
  readonly leaderWasBlocked: boolean;
  readonly leaderChanges: number;
  /** `logAppends` and `framesSent` count what this group's leader did while it was blocked. */
  readonly logAppends: number;
  readonly framesSent: number;
  /** How long the replica took to catch up once it was unblocked. */
  readonly caughtUpMs: number;
}

async function measure(isolation: BlockingReplicasOptions['isolation'], seconds: number) {
  const folder = mkdtempSync(join(tmpdir(), `rsl-block-${isolation}-`));
  const start = (setup: BlockingReplicasOptions) =>
    new ChildRpc<BlockingReplicas>('blocking-replicas', { setup, nodeFlags: [] });
  const processes = new Map([1, 2, 3].map((id) => [id, start({ id, isolation })]));
  try {
    const creatorId = 1;
    const first = await MultiProcessGroup.create('blocked', folder, processes, creatorId);
    // Peak throughput is measured on the leader, before the second group exists.
    const leader = first.rpc(await first.waitForLeader());
    const commandsPerSecond = await leader.measureThroughput(first.name, loadMs);
    await sleep(1_000);
    const { second, leaderId } = await startBystander(first, folder, processes);
    const [blocked, bystander] = await blockLeader(first, second, leaderId, seconds);
    await Promise.all([first.close(), second.close()]);
    return { commandsPerSecond, blocked, bystander };
  } finally {
    await Promise.all([...processes.values()].map((child) => child.kill()));
    rmSync(folder, { recursive: true });
  }
}

/**
 * Creates a second group whose state machine never blocks. Retries until the same process leads
 * both groups.
 */
async function startBystander(first: MultiProcessGroup, folder: string, processes: ProcessesById) {
  for (let attempt = 1; attempt <= creationAttemptsMax; attempt += 1) {
    const leaderId = await first.waitForLeader();
    const directory = join(folder, String(attempt));
    const second = await MultiProcessGroup.create('bystander', directory, processes, leaderId);
    if ((await second.waitForLeader()) === leaderId && (await first.waitForLeader()) === leaderId) {
      return { second, leaderId };
    }
    await second.close();
  }
  throw new Error(`the two groups had different leaders in ${creationAttemptsMax} attempts`);
}

async function blockLeader(
  first: MultiProcessGroup,
  second: MultiProcessGroup,
  leaderId: number,
  seconds: number,
): Promise<[GroupResult, GroupResult]> {
  const initial = await Promise.all([first.status(leaderId), second.status(leaderId)]);
  const blockEnded = first.rpc(leaderId).block(first.name, 1_000 * seconds);
  // Avoid an unhandled rejection. `observe` awaits this promise later and throws any error.
  blockEnded.catch(() => {});
  // Wait until the leader is blocked before the other replicas start to send test commands.
  await sleep(100);

  async function observe(group: MultiProcessGroup, before: (typeof initial)[number]) {
    const others = group.ids.filter((id) => id !== leaderId);
    await Promise.all(others.map((id) => group.rpc(id).startProbe(group.name)));
    // Stop probing about 100 ms before the leader is unblocked.
    await sleep(1_000 * seconds - 200);
    const probes = await Promise.all(others.map((id) => group.rpc(id).stopProbe(group.name)));
    const statuses = await Promise.all(others.map((id) => group.status(id)));
    const after = await group.status(leaderId);
    await blockEnded;
    const unblockedAtMs = performance.now();
    await waitForSlot(group, leaderId, Math.max(...statuses.map((s) => s.executedThrough)));
    const valuesOf = (name: keyof ProbeStats): number[] => probes.map((probe) => probe[name]);
    return {
      leaderWasBlocked: before.leader === leaderId,
      leaderChanges: Math.max(...statuses.map(({ round }) => round)) - before.round,
      logAppends: after.appends - before.appends,
      framesSent: after.framesSent - before.framesSent,
      acknowledged: sum(valuesOf('acknowledged')),
      errors: sum(valuesOf('errors')),
      p50Ms: Math.max(...valuesOf('p50Ms')),
      p99Ms: Math.max(...valuesOf('p99Ms')),
      maxMs: Math.max(...valuesOf('maxMs')),
      caughtUpMs: Math.round(performance.now() - unblockedAtMs),
    };
  }

  return Promise.all([observe(first, initial[0]), observe(second, initial[1])]);
}

async function waitForSlot(group: MultiProcessGroup, id: number, slot: number): Promise<void> {
  await waitFor(
    `replica ${id} of group ${group.name} to execute slot ${slot}`,
    async () => (await group.status(id)).executedThrough >= slot,
    { intervalMs: 10, timeoutMs: catchUpTimeoutMs },
  );
}

/** Whether the blocked process stayed leader and kept committing the other replicas' commands. */
function stayedAvailable(group: GroupResult, seconds: number): boolean {
  const isStable = group.leaderChanges === 0 && group.errors === 0;
  const madeProgress = group.acknowledged >= commandsPerSecondMin * seconds && group.logAppends > 0;
  return group.leaderWasBlocked && isStable && madeProgress;
}

export async function run({ seconds }: { readonly seconds: number }): Promise<Verdict> {
  const inline = await measure('inline', seconds);
  const thread = await measure('thread', seconds);
  console.table({
    'inline, blocked group': inline.blocked,
    'inline, other group': inline.bystander,
    'thread, blocked group': thread.blocked,
    'thread, other group': thread.bystander,
  });
  const groups = [thread.blocked, thread.bystander];
  const verdict = {
    isCorrect: groups.every((g) => g.errors === 0 && g.acknowledged > 0 && g.logAppends > 0),
    isFast: groups.every((g) => stayedAvailable(g, seconds)),
  };
  // The throughput with worker threads, as a fraction of the inline throughput.
  const throughput = roundTo(thread.commandsPerSecond / inline.commandsPerSecond, 2);
  console.log(JSON.stringify({ blockedSeconds: seconds, inline, thread, throughput, ...verdict }));
  return verdict;
}
