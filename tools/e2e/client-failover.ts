/**
 * Kills the server that stock Sentinel and Cluster clients use, and measures how long their writes
 * take to resume. The clients have the settings from docs/guide/redis-clients.md.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Cluster, Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { createCluster, createSentinel } from 'redis';
import { ClusterCertificates } from '../cluster/certificates.ts';
import { waitOptions } from '../cluster/deadline.ts';
import { localHosts } from '../cluster/hosts.ts';
import { freePortRange } from '../cluster/ports.ts';
import { createGroup, createServers, portsPerServer, waitForLeader } from '../cluster/servers.ts';
import { checkSpeedOption, printCounts, reportMissedSpeedTarget } from './suite.ts';

interface Client {
  set(key: string, value: string): Promise<unknown>;
  blpop?(key: string, seconds: number): Promise<unknown>;
  blPop?(key: string, seconds: number): Promise<unknown>;
}
type Open = (nodes: { host: string; port: number }[]) => Promise<[Client, close: () => unknown]>;

const { values } = parseArgs({
  options: { tls: { type: 'boolean', default: false }, ...checkSpeedOption },
});
/** Enforced only with --check-speed. */
const resumeMsMax = 2_000;

const directory = mkdtempSync(join(tmpdir(), 'rsl-client-failover-'));
const hosts = localHosts(3);
const servers = createServers({
  hosts,
  directory,
  firstPort: await freePortRange(3 * portsPerServer),
  ...(values.tls ? { certificates: new ClusterCertificates(directory, hosts) } : {}),
});
const tls = servers[0]?.endpoint.tls;
const socket = tls ? { ...tls, tls: true as const } : {};
const ignore = (): void => {};

const kinds: Readonly<Record<string, Open>> = {
  async 'ioredis-sentinel'(sentinels) {
    const client = new Redis({
      sentinels,
      name: 'rsl',
      autoResendUnfulfilledCommands: false,
      maxRetriesPerRequest: 0,
      ...(tls && { tls, sentinelTLS: tls, enableTLSForSentinelMode: true }),
    }).on('error', ignore);
    return [client, () => client.disconnect()];
  },
  async 'ioredis-cluster'(nodes) {
    const options = { retryDelayOnFailover: 0, redisOptions: tls ? { tls } : {} };
    const client = new Cluster(nodes, options).on('error', ignore);
    return [client, () => client.disconnect()];
  },
  async 'node-redis-sentinel'(sentinelRootNodes) {
    const client = createSentinel({
      name: 'rsl',
      sentinelRootNodes,
      maxCommandRediscovers: 0,
      nodeClientOptions: { socket },
      sentinelClientOptions: { socket },
    });
    await client.on('error', ignore).connect();
    return [client, () => client.destroy()];
  },
  async 'node-redis-cluster'(nodes) {
    const client = createCluster({
      rootNodes: nodes.map((node) => ({ socket: node })),
      defaults: { socket, disableOfflineQueue: true },
      topologyRefreshOnReconnectionAttemptStrategy: 100,
    });
    await client.on('error', ignore).connect();
    return [client, () => client.destroy()];
  },
};

for (const server of servers) {
  mkdirSync(server.options.directory, { recursive: true });
  server.start();
}
const monitors = servers.map((server) => server.createClient());
const closers: (() => unknown)[] = [];
try {
  await createGroup(servers);
  await runRound('follower');
  await runRound('leader');
  printCounts({ passed: 2 * Object.keys(kinds).length });
} finally {
  await Promise.all(closers.map(async (close) => close()));
  for (const monitor of monitors) monitor.disconnect();
  await Promise.all(servers.map((server) => server.kill()));
  rmSync(directory, { recursive: true, force: true });
}

async function runRound(role: 'leader' | 'follower'): Promise<void> {
  await Promise.all(monitors.map((monitor) => waitForWrite(monitor, 'monitor')));
  const leader = await waitForLeader(monitors);
  const index = role === 'leader' ? leader - 1 : leader % servers.length;
  const clients = [];
  for (const [name, open] of Object.entries(kinds)) {
    clients.push({ name, client: await connectTo(index, name, open) });
  }
  // Each client has an unanswered command, which it must reject instead of sending it again.
  const rejected = new Set<string>();
  for (const { name, client } of clients) {
    (client.blpop?.('empty', 0) ?? client.blPop?.('empty', 0))?.catch(() => rejected.add(name));
  }
  const blocked = `blocked_clients:${clients.length}`;
  await pWaitFor(
    async () => String(await monitors[index]?.info('clients')).includes(blocked),
    waitOptions('the clients to block'),
  );
  const killedAtMs = performance.now();
  await servers[index]?.kill();
  await Promise.all(
    clients.map(async ({ name, client }) => {
      await pWaitFor(() => rejected.has(name), waitOptions(`${name} to reject its BLPOP`));
      await waitForWrite(client, name);
      const tookMs = Math.round(performance.now() - killedAtMs);
      const result = `${name} resumed ${tookMs} ms after its ${role} was killed`;
      console.log(result);
      if (values['check-speed'] && tookMs > resumeMsMax) reportMissedSpeedTarget(result);
    }),
  );
  servers[index]?.start();
}

/** Cluster clients choose a server at random, so this reconnects until the right one is chosen. */
async function connectTo(index: number, name: string, open: Open): Promise<Client> {
  const ordered = [...servers.slice(index), ...servers.slice(0, index)];
  const nodes = ordered.map(({ endpoint: { host, port } }) => ({ host, port }));
  const probes = 100;
  const countCommands = async (): Promise<number> =>
    Number((await monitors[index]?.info('stats'))?.match(/commands_processed:(\d+)/)?.[1]);
  for (let attempt = 0; attempt < 100; attempt++) {
    const [client, close] = await open([...nodes]);
    closers.push(close);
    await waitForWrite(client, name);
    const before = await countCommands();
    await Promise.all(Array.from({ length: probes }, () => client.set(name, 'probe')));
    if ((await countCommands()) >= before + probes) return client;
    await closers.pop()?.();
  }
  throw new Error(`${name} never chose replica ${index + 1}`);
}

async function waitForWrite(client: Client, name: string): Promise<void> {
  const write = async (): Promise<boolean> => (await client.set(name, 'x').catch(ignore)) === 'OK';
  await pWaitFor(write, waitOptions(`a write by ${name}`));
}
