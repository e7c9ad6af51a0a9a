/**
 * Restarts every server with SIGTERM under load, and compares the longest pause with the pause
 * after the leader is killed. No command that was sent through a running server or a library client
 * may fail, be lost or run twice.
 */
import assert from 'node:assert/strict';
import { connectClient } from '@rsl/client';
import { textCodec } from '@rsl/server/codec';
import { tcpConnector } from '@rsl/transport-tcp';
import { waitUntil } from '../../cluster/deadline.ts';
import { median, type ServerProcess } from '../../cluster/servers.ts';
import type { TestCluster } from '../../cluster/test-cluster.ts';
import { Load } from './load.ts';
import type { Schedule } from './schedule.ts';

/** The speed target. */
const ratioMax = 0.25;
/** This many commands are acknowledged before a stop, before the start, and after the catch-up. */
const surroundingCommands = 500;

export const rollingRestart: Schedule = {
  async run(cluster, { reportSlow, rounds = 3 }) {
    const { certificates, servers } = cluster;
    const client = connectClient({
      group: 'default',
      addresses: servers.map(({ address }) => address),
      connector: tcpConnector({ tls: certificates?.application }),
      codec: textCodec,
    });
    cluster.onClose(() => client.close());
    const findLeader = async () => (await cluster.findRoles()).leader;
    await findLeader();
    await client.propose(['SET', 'count', '0']);
    const increment = () => client.propose(['INCR', 'count']);
    const [restarts, kills]: [Load[], Load[]] = [[], []];
    for (let round = 0; round < rounds; round += 1) {
      // This order stops a leader, then a follower, and then the first leader's successor.
      const leader = await findLeader();
      restarts.push(await restart(cluster, leader, 'SIGTERM', increment));
      const successor = await findLeader();
      const followers = servers.filter((other) => other !== leader && other !== successor);
      for (const server of [...followers, successor])
        restarts.push(await restart(cluster, server, 'SIGTERM', increment));
      kills.push(await restart(cluster, await findLeader(), 'SIGKILL', increment));
    }
    const acknowledged = [...restarts, ...kills].reduce((sum, load) => sum + load.acknowledged, 0);
    const counted = Number(await cluster.clientOf(await findLeader()).get('count'));
    const restartPauseMs = Math.max(...restarts.map(({ longestMs }) => longestMs));
    const killPauseMs = median(kills.map(({ longestMs }) => longestMs));
    const ratio = Number((restartPauseMs / killPauseMs).toFixed(2));
    console.log(JSON.stringify({ restartPauseMs, killPauseMs, ratio, acknowledged, counted }));
    assert.equal(counted, acknowledged, 'an increment was lost or ran twice');
    if (ratio > ratioMax)
      reportSlow(`a restart pauses commands for ${ratio} times as long as a kill`);
  },
};

/** Returns the load that ran meanwhile, through the other servers and through `increment`. */
async function restart(
  cluster: TestCluster,
  victim: ServerProcess,
  signal: 'SIGTERM' | 'SIGKILL',
  increment: () => Promise<unknown>,
): Promise<Load> {
  // Wait as an operator would before a restart; see docs/guide/monitoring.md.
  await waitUntil(`a quorum without server ${victim.id}`, async () => {
    const { members } = (await victim.call('node.status')).health;
    return members.some(({ canStop, id }) => id === victim.id && canStop);
  });
  const role = victim === (await cluster.findRoles()).leader ? 'leader' : 'follower';
  const survivors = cluster.servers.filter((server) => server !== victim);
  const [peer] = survivors as [ServerProcess];
  const increments = survivors.map((server) => () => cluster.clientOf(server).incr('count'));
  const load = new Load([...increments, increment], { loopsEach: 4 });
  await load.waitForCommands(surroundingCommands);
  load.longestMs = 0;
  await victim.stop(signal);
  // On a busy machine, this tells a slow handover from one that did not happen.
  const { leader = victim.id } = await cluster.fetchInfo(peer);
  if (signal === 'SIGTERM' && leader === victim.id) console.log(`${victim.id} did not hand over`);
  await load.waitForCommands(surroundingCommands);
  const untilStartMs = load.longestMs;
  victim.start();
  await cluster.waitForCatchUp(victim, peer, 100);
  await load.waitForCommands(surroundingCommands);
  await load.stop();
  const pauses = `${untilStartMs} ms until it starts again, ${load.longestMs} ms overall`;
  console.log(`${signal} to ${role} ${victim.id}: the slowest command took ${pauses}`);
  assert.deepEqual(load.errors, []);
  return load;
}
