/**
 * Kills the server that stock Sentinel and Cluster clients use, and measures how long their writes
 * take to resume. The clients have the settings from apps/server/clients.md.
 */
import { Cluster, Redis } from 'ioredis';
import { createCluster, createSentinel } from 'redis';
import type { Endpoint } from '../../cluster/connection.ts';
import { waitUntil } from '../../cluster/deadline.ts';
import type { ServerProcess } from '../../cluster/servers.ts';
import type { TestCluster } from '../../cluster/test-cluster.ts';
import type { Schedule, ScheduleOptions } from './schedule.ts';

interface Client {
  set(key: string, value: string): Promise<unknown>;
  blpop?(key: string, seconds: number): Promise<unknown>;
  blPop?(key: string, seconds: number): Promise<unknown>;
}
type Open = (
  nodes: { host: string; port: number }[],
  tls: Endpoint['tls'],
) => Promise<[Client, close: () => unknown]>;

/** The speed target. */
const resumeMsMax = 2_000;

const socketOf = (tls: Endpoint['tls']) => (tls ? { ...tls, tls: true as const } : {});
const ignore = (): void => {};

const kinds: Readonly<Record<string, Open>> = {
  async 'ioredis-sentinel'(sentinels, tls) {
    const client = new Redis({
      sentinels,
      name: 'rsl',
      autoResendUnfulfilledCommands: false,
      maxRetriesPerRequest: 0,
      ...(tls && { tls, sentinelTLS: tls, enableTLSForSentinelMode: true }),
    }).on('error', ignore);
    return [client, () => client.disconnect()];
  },
  async 'ioredis-cluster'(nodes, tls) {
    const options = { retryDelayOnFailover: 0, redisOptions: tls ? { tls } : {} };
    const client = new Cluster(nodes, options).on('error', ignore);
    return [client, () => client.disconnect()];
  },
  async 'node-redis-sentinel'(sentinelRootNodes, tls) {
    const client = createSentinel({
      name: 'rsl',
      sentinelRootNodes,
      maxCommandRediscovers: 0,
      nodeClientOptions: { socket: socketOf(tls) },
      sentinelClientOptions: { socket: socketOf(tls) },
    });
    await client.on('error', ignore).connect();
    return [client, () => client.destroy()];
  },
  async 'node-redis-cluster'(nodes, tls) {
    const client = createCluster({
      rootNodes: nodes.map((node) => ({ socket: node })),
      defaults: { socket: socketOf(tls), disableOfflineQueue: true },
      topologyRefreshOnReconnectionAttemptStrategy: 100,
    });
    await client.on('error', ignore).connect();
    return [client, () => client.destroy()];
  },
};

export const clientFailover: Schedule = {
  async run(cluster, options) {
    await killServer(cluster, 'follower', options);
    await killServer(cluster, 'leader', options);
  },
};

async function killServer(
  cluster: TestCluster,
  role: 'leader' | 'follower',
  { reportSlow }: ScheduleOptions,
): Promise<void> {
  for (const server of cluster.servers) await waitForWrite(cluster.clientOf(server), 'monitor');
  const victim = (await cluster.findRoles())[role];
  const clients = [];
  for (const [name, open] of Object.entries(kinds)) {
    clients.push({ name, client: await connectTo(cluster, victim, name, open) });
  }
  // Each client has an unanswered command, which it must reject instead of sending it again.
  const rejected = new Set<string>();
  for (const { name, client } of clients) {
    (client.blpop?.('empty', 0) ?? client.blPop?.('empty', 0))?.catch(() => rejected.add(name));
  }
  const blocked = `blocked_clients:${clients.length}`;
  await waitUntil('the clients to block', async () =>
    (await cluster.clientOf(victim).info('clients')).includes(blocked),
  );
  const killedAtMs = performance.now();
  await victim.kill();
  await Promise.all(
    clients.map(async ({ name, client }) => {
      await waitUntil(`${name} to reject its BLPOP`, () => rejected.has(name));
      await waitForWrite(client, name);
      const tookMs = Math.round(performance.now() - killedAtMs);
      const result = `${name} resumed ${tookMs} ms after its ${role} was killed`;
      console.log(result);
      if (tookMs > resumeMsMax) reportSlow(result);
    }),
  );
  victim.start();
}

/** Cluster clients choose a server at random, so this reconnects until the right one is chosen. */
async function connectTo(
  cluster: TestCluster,
  server: ServerProcess,
  name: string,
  open: Open,
): Promise<Client> {
  const ordered = [server, ...cluster.servers.filter((other) => other !== server)];
  const nodes = ordered.map(({ endpoint: { host, port } }) => ({ host, port }));
  const probes = 100;
  const countCommands = async (): Promise<number> =>
    Number((await cluster.clientOf(server).info('stats')).match(/commands_processed:(\d+)/)?.[1]);
  for (let attempt = 0; attempt < 100; attempt++) {
    const [client, close] = await open([...nodes], server.endpoint.tls);
    await waitForWrite(client, name);
    const before = await countCommands();
    await Promise.all(Array.from({ length: probes }, () => client.set(name, 'probe')));
    if ((await countCommands()) >= before + probes) {
      cluster.onClose(close);
      return client;
    }
    await close();
  }
  throw new Error(`${name} never chose replica ${server.id}`);
}

function waitForWrite(client: Client, name: string): Promise<void> {
  return waitUntil(`a write by ${name}`, async () => (await client.set(name, 'x')) === 'OK');
}
