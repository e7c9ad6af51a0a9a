/**
 * `bench block`: one process leads two groups, and one group's state machine blocks the main
 * thread of that process. With consensus on worker threads (`isolation: 'thread'`), both groups
 * must keep their leader, and the replicas in the other processes must keep serving commands.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { findFreeAddresses } from '../../free-ports.ts';
import { roundTo, sum } from '../../math.ts';
import { type Member, membersOf, ProcessGroup, tcpPeersOf } from '../../process-group.ts';
import { withTestbed } from '../../testbed.ts';
import type { Verdict } from '../../verdict.ts';
import { waitFor } from '../../wait-for.ts';
import type { BlockingReplicas, BlockingReplicasOptions } from './blocking-replicas.ts';
import type { ProbeStats } from './client.ts';

type Processes = ProcessGroup<BlockingReplicas>;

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

function measure(isolation: BlockingReplicasOptions['isolation'], seconds: number) {
  return withTestbed(async (testbed) => {
    const addresses = await findFreeAddresses(3);
    const options = { setup: { isolation }, nodeFlags: [] };
    const processes: Processes = new ProcessGroup(testbed, 'blocking-replicas', addresses, options);
    await createGroup(processes, 'blocked', { addresses, creator: processes.get(1) });
    // Peak throughput is measured on the leader, before the second group exists.
    const { rpc } = await processes.findLeader('blocked');
    const commandsPerSecond = await rpc.measureThroughput('blocked', loadMs);
    await sleep(1_000);
    const leader = await startBystander(processes);
    const [blocked, bystander] = await blockLeader(processes, leader, seconds);
    for (const group of ['blocked', 'bystander'])
      await processes.callAll((member) => member.rpc.close(group));
    return { commandsPerSecond, blocked, bystander };
  });
}

async function createGroup(
  processes: Processes,
  group: string,
  { addresses, creator }: { addresses: readonly string[]; creator: Member<BlockingReplicas> },
): Promise<void> {
  const members = tcpPeersOf(membersOf(addresses));
  await processes.callAll(({ rpc }) => rpc.open(group, members));
  await creator.rpc.createGroup(group, members);
}

/**
 * Creates a second group whose state machine never blocks. Retries until the same process leads
 * both groups, and returns that process.
 */
async function startBystander(processes: Processes): Promise<Member<BlockingReplicas>> {
  for (let attempt = 1; attempt <= creationAttemptsMax; attempt += 1) {
    const creator = await processes.findLeader('blocked');
    await createGroup(processes, 'bystander', { addresses: await findFreeAddresses(3), creator });
    // A new leader must execute the group's settings before it proposes commands, and could not do
    // so while blocked. A command that blocks for no time waits for that.
    await creator.rpc.block('bystander', 0);
    const leaders = [
      await processes.findLeader('bystander'),
      await processes.findLeader('blocked'),
    ];
    if (leaders.every((leader) => leader === creator)) return creator;
    await processes.callAll(({ rpc }) => rpc.close('bystander'));
  }
  throw new Error(`the two groups had different leaders in ${creationAttemptsMax} attempts`);
}

async function blockLeader(
  processes: Processes,
  leader: Member<BlockingReplicas>,
  seconds: number,
): Promise<[GroupResult, GroupResult]> {
  const initial = await Promise.all([leader.rpc.status('blocked'), leader.rpc.status('bystander')]);
  const blockEnded = leader.rpc.block('blocked', 1_000 * seconds);
  // Avoid an unhandled rejection. `observe` awaits this promise later and throws any error.
  blockEnded.catch(() => {});
  // Wait until the leader is blocked before the other replicas start to send test commands.
  await sleep(100);

  async function observe(group: string, before: (typeof initial)[number]) {
    const others = processes.running.filter((member) => member !== leader);
    await Promise.all(others.map(({ rpc }) => rpc.startProbe(group)));
    // Stop probing about 100 ms before the leader is unblocked.
    await sleep(1_000 * seconds - 200);
    const probes = await Promise.all(others.map(({ rpc }) => rpc.stopProbe(group)));
    const statuses = await Promise.all(others.map(({ rpc }) => rpc.status(group)));
    const after = await leader.rpc.status(group);
    await blockEnded;
    const unblockedAtMs = performance.now();
    const slot = Math.max(...statuses.map(({ executedThrough }) => executedThrough));
    await waitFor(
      `replica ${leader.id} of group ${group} to execute slot ${slot}`,
      async () => (await leader.rpc.status(group)).executedThrough >= slot,
      { intervalMs: 10, timeoutMs: catchUpTimeoutMs },
    );
    const valuesOf = (name: keyof ProbeStats): number[] => probes.map((probe) => probe[name]);
    return {
      leaderWasBlocked: before.leader === leader.id,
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

  return Promise.all([observe('blocked', initial[0]), observe('bystander', initial[1])]);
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
