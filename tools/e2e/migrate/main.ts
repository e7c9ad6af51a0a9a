/**
 * Moves a group through seven member sets under load while servers are being killed. No
 * acknowledged write may be lost, and the final members must have identical state. Prints a JSON
 * summary as the last line.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { localHosts } from '../../cluster/hosts.ts';
import { freePortRange } from '../../cluster/ports.ts';
import {
  portsPerServer,
  type ServerProcess,
  createGroup,
  createServers,
} from '../../cluster/servers.ts';
import { MembershipOperator } from '../../cluster/membership-operator.ts';
import { ServerKiller } from './server-killer.ts';
import { fetchSnapshotDigest, countMissingKeys } from './verify.ts';
import { WriterPool } from './writers.ts';

parseArgs({ options: {} });

const memberSets = [[1, 2, 5], [3, 4, 5], [1], [1, 2, 3, 4, 5], [1, 2, 3], [5], [1, 2, 4]] as const;
const writerCount = 32;

const directory = mkdtempSync(join(tmpdir(), 'rsl-migrate-'));
const servers = createServers({
  hosts: localHosts(5),
  initialMemberIds: memberSets[0],
  directory,
  firstPort: await freePortRange(5 * portsPerServer),
  snapshotEverySlots: 2_000,
});
const operator = new MembershipOperator(servers);
const killer = new ServerKiller(servers);
const writers = new WriterPool(
  servers.map(({ endpoint }) => endpoint),
  writerCount,
);

try {
  for (const server of servers) mkdirSync(server.options.directory, { recursive: true });
  for (const server of servers) server.start();
  await createGroup(servers);
  await pWaitFor(
    async () => (await operator.fetchMembership()) !== undefined,
    waitOptions('the group to be created'),
  );
  killer.start();
  const tookMs: number[] = [];
  for (const memberIds of memberSets.slice(1)) tookMs.push(await migrateTo(memberIds));
  await killer.stop();
  await writers.stop();
  await verifyAndReport(memberSets.at(-1) ?? [], tookMs);
} finally {
  await Promise.all(servers.map((server) => server.kill()));
  rmSync(directory, { recursive: true, force: true });
}

async function migrateTo(memberIds: readonly number[]): Promise<number> {
  const writesBefore = writers.acknowledged.length;
  const killsBefore = killer.kills;
  const startMs = performance.now();
  await operator.changeMembers(memberIds);
  const ms = Math.round(performance.now() - startMs);
  const written = writers.acknowledged.length - writesBefore;
  console.log(
    `changed members to ${memberIds.join(', ')} in ${ms} ms (${written} concurrent writes)`,
  );
  // However fast the change was, every step of the migration includes a kill and a write.
  await pWaitFor(
    () => killer.kills > killsBefore && writers.acknowledged.length > writesBefore + written,
    waitOptions(`a kill and an acknowledged write with members ${memberIds.join(', ')}`),
  );
  return ms;
}

async function verifyAndReport(
  finalMemberIds: readonly number[],
  tookMs: readonly number[],
): Promise<void> {
  const members = servers.filter(({ id }) => finalMemberIds.includes(id));
  const { acknowledged } = writers;
  const digests = new Set(await waitForDigests(members));
  const missing = await Promise.all(
    members.map((server) => countMissingKeys(server, acknowledged)),
  );
  const unexpected = servers.flatMap(({ unexpectedExits }) => unexpectedExits);
  console.log(
    JSON.stringify({
      sets: memberSets.length,
      tookMs,
      kills: killer.kills,
      acknowledged: acknowledged.length,
      missing: missing.reduce((sum, count) => sum + count, 0),
      equal: digests.size === 1,
      changesRetried: operator.retriedErrors.length,
      unexpectedExits: unexpected,
    }),
  );
  const isCorrect = missing.every((count) => count === 0) && digests.size === 1;
  if (!isCorrect || unexpected.length > 0) process.exitCode = 1;
}

/** Waits until all members have executed the same slots, and returns their snapshot digests. */
async function waitForDigests(members: readonly ServerProcess[]): Promise<readonly string[]> {
  let snapshots: { slot: number; digest: string }[] = [];
  const areAtSameSlot = async (): Promise<boolean> => {
    snapshots = await Promise.all(members.map(fetchSnapshotDigest));
    return new Set(snapshots.map(({ slot }) => slot)).size === 1;
  };
  await pWaitFor(
    () => areAtSameSlot().catch(() => false),
    waitOptions('all members to reach the same slot'),
  );
  return snapshots.map(({ digest }) => digest);
}
