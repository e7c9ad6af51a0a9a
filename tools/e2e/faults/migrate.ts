/**
 * Moves a group through seven member sets under load while servers are being killed. No
 * acknowledged write may be lost, and the final members must have identical state.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../cluster/connection.ts';
import { hangTimeoutMs, waitUntil } from '../../cluster/deadline.ts';
import { FailoverClient } from '../../cluster/failover-client.ts';
import { MembershipOperator } from '../../cluster/membership-operator.ts';
import type { ServerProcess } from '../../cluster/servers.ts';
import { countMissingKeys, Load, writeNewKeys } from './load.ts';
import type { Schedule } from './schedule.ts';

const memberSets = [[1, 2, 5], [3, 4, 5], [1], [1, 2, 3, 4, 5], [1, 2, 3], [5], [1, 2, 4]] as const;
const writerCount = 32;
const killIntervalMs = 1_500;
const downtimeMs = 200;

export const migrate: Schedule = {
  cluster: { size: 5, initialMemberIds: memberSets[0], snapshotEverySlots: 2_000 },
  async run(cluster) {
    const { servers } = cluster;
    const operator = new MembershipOperator(servers);
    const endpoints = servers.map(({ endpoint }) => endpoint);
    const keys: string[] = [];
    const writers = Array.from({ length: writerCount }, (_, i) => {
      const client = new FailoverClient(endpoints, i);
      cluster.onClose(() => client.close());
      return writeNewKeys(`w${i}`, keys, (key) => client.callUntilSuccess('SET', key, key));
    });
    const load = new Load(writers);
    let kills = 0;
    const killNext = () => killAndRestart(servers, (2 * kills) % servers.length, () => kills++);
    const killer = new Load([killNext]);
    cluster.onClose(() => killer.stop()); // It would otherwise restart the servers.
    for (const ids of memberSets.slice(1)) {
      const [killsBefore, startMs] = [kills, performance.now()];
      await operator.changeMembers(ids);
      const tookMs = Math.round(performance.now() - startMs);
      console.log(`changed members to ${ids.join(', ')} in ${tookMs} ms`);
      // However fast the change was, every step of the migration includes a kill and a write.
      await load.waitForCommands(1);
      await waitUntil(`a kill with members ${ids.join(', ')}`, () => kills > killsBefore);
    }
    await killer.stop();
    await load.stop();
    assert.deepEqual([...killer.errors, ...load.errors], []);

    const members = servers.filter(({ id }) => memberSets[6].some((member) => member === id));
    const digests = await waitForDigests(members);
    const missing = await countMissingKeys(members, keys);
    const changesRetried = operator.retriedErrors.length;
    console.log(JSON.stringify({ kills, acknowledged: keys.length, missing, changesRetried }));
    assert.equal(missing, 0, 'acknowledged writes were lost');
    assert.equal(new Set(digests).size, 1, `the states differ: ${digests.join(', ')}`);
  },
};

/**
 * Kills one server, and restarts it and any removed servers. Waits until they are listening again,
 * so that a slow machine has as many servers up as a fast one.
 */
async function killAndRestart(
  servers: readonly ServerProcess[],
  index: number,
  onKilled: () => void,
): Promise<void> {
  await sleep(killIntervalMs);
  await servers[index]?.kill();
  onKilled();
  await sleep(downtimeMs);
  const stopped = servers.filter(({ isRunning }) => !isRunning);
  for (const server of stopped) server.start();
  for (const server of stopped) {
    await waitUntil(`server ${server.id} to listen`, async () => {
      // A server may have exited again, as it does after its removal from the group.
      if (server.isRunning) (await connect(server.endpoint, hangTimeoutMs)).disconnect();
      return true;
    });
  }
}

/** Saves snapshots until all are of the same slot. Their digests cover all replicated state. */
async function waitForDigests(members: readonly ServerProcess[]): Promise<string[]> {
  let digests: string[] = [];
  await waitUntil('all members to reach the same slot', async () => {
    const saved = await Promise.all(members.map((member) => member.call('snapshot.save')));
    digests = saved.map(({ meta }) => meta.digest);
    return new Set(saved.map(({ meta }) => meta.slot)).size === 1;
  });
  return digests;
}
