// A group moves from machine to machine, under load and while servers are killed: seven sets of
// members one after the other. No acknowledged write may be missing in the end, and all members
// have to have the same state. The last line is JSON.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { localHosts } from '../../cluster/hosts.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { portsPerServer, type ServerProcess, createServers } from '../../cluster/servers.ts';
import { MembershipOperator } from '../../cluster/membership-operator.ts';
import { ServerKiller } from './server-killer.ts';
import { fetchSnapshotDigest, countMissingKeys } from './verify.ts';
import { WriterPool } from './writers.ts';

parseArgs({ options: {} });

const sets = [[1, 2, 5], [3, 4, 5], [1], [1, 2, 3, 4, 5], [1, 2, 3], [5], [1, 2, 4]] as const;
const writers = 32;

const directory = mkdtempSync(join(tmpdir(), 'rsl-migrate-'));
const servers = createServers({
  hosts: localHosts(5),
  initialMemberIds: sets[0],
  directory,
  firstPort: await freePortRange(5 * portsPerServer),
  snapshotEverySlots: 2_000,
});
const operator = new MembershipOperator(servers);
const killer = new ServerKiller(servers);
const writing = new WriterPool(
  servers.map(({ endpoint }) => endpoint),
  writers,
);

try {
  for (const server of servers) mkdirSync(server.options.directory, { recursive: true });
  for (const server of servers) server.start();
  await pWaitFor(
    async () => (await operator.fetchMembership()) !== undefined,
    waitOptions('the group to form'),
  );
  killer.start();
  const tookMs: number[] = [];
  for (const set of sets.slice(1)) tookMs.push(await moveTo(set));
  await killer.stop();
  await writing.stop();
  await judge(sets.at(-1) ?? [], tookMs);
} finally {
  await Promise.all(servers.map((server) => server.kill()));
  rmSync(directory, { recursive: true, force: true });
}

async function moveTo(set: readonly number[]): Promise<number> {
  const before = writing.acknowledged.length;
  const killsBefore = killer.kills;
  const fromMs = performance.now();
  await operator.changeMembers(set);
  const ms = Math.round(performance.now() - fromMs);
  const written = writing.acknowledged.length - before;
  console.log(`members ${set.join(', ')}: after ${ms} ms, ${written} writes meanwhile`);
  // However fast the change was, every step of the migration includes a kill and a write.
  await pWaitFor(
    () => killer.kills > killsBefore && writing.acknowledged.length > before + written,
    waitOptions(`a kill and an acknowledged write with members ${set.join(', ')}`),
  );
  return ms;
}

async function judge(last: readonly number[], tookMs: readonly number[]): Promise<void> {
  const members = servers.filter(({ id }) => last.includes(id));
  const { acknowledged } = writing;
  const digests = new Set(await equalised(members));
  const missing = await Promise.all(
    members.map((server) => countMissingKeys(server, acknowledged)),
  );
  const unexpected = servers.flatMap(({ unexpectedExits }) => unexpectedExits);
  console.log(
    JSON.stringify({
      sets: sets.length,
      tookMs,
      kills: killer.kills,
      acknowledged: acknowledged.length,
      missing: missing.reduce((sum, count) => sum + count, 0),
      equal: digests.size === 1,
      changesRetried: operator.retriedErrors.length,
      unexpectedExits: unexpected,
    }),
  );
  const isWell = missing.every((count) => count === 0) && digests.size === 1;
  if (!isWell || unexpected.length > 0) process.exitCode = 1;
}

/** What each has made of the same slots. */
async function equalised(members: readonly ServerProcess[]): Promise<readonly string[]> {
  let states: { slot: number; digest: string }[] = [];
  const areAtOneSlot = async (): Promise<boolean> => {
    states = await Promise.all(members.map(fetchSnapshotDigest));
    return new Set(states.map(({ slot }) => slot)).size === 1;
  };
  await pWaitFor(
    () => areAtOneSlot().catch(() => false),
    waitOptions('all members to reach the same slot'),
  );
  return states.map(({ digest }) => digest);
}
