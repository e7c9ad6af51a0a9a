/**
 * The two systems that the BullMQ suite compares, each on three hosts: a group of rsl-servers, and
 * Redis with Sentinel. "Leader" also means Redis's primary. Hosts are identified by their index.
 */
import { join } from 'node:path';
import type { RedisOptions } from 'ioredis';
import { connectAndSend, type Endpoint } from '../../cluster/connection.ts';
import type { Host } from '../../cluster/hosts.ts';
import {
  createGroup,
  createServers,
  parseInfo,
  type ServerProcess,
} from '../../cluster/servers.ts';
import { durableSettings, RedisProcess } from './redis-process.ts';

export interface DeploymentOptions {
  readonly hosts: readonly Host[];
  readonly directory: string;
  readonly firstPort: number;
  /** The value of `--timeout-ms`. Sentinel gives up on a primary after half as long. */
  readonly timeoutMs: number;
}

export interface Deployment {
  /** The servers that hold the data. */
  readonly servers: readonly Pick<ServerProcess | RedisProcess, 'endpoint' | 'kill' | 'start'>[];
  readonly sentinels: readonly Endpoint[];
  /** The settings of ioredis that only this system needs. */
  readonly connection: Pick<RedisOptions, 'reconnectOnError'>;
  readonly unexpectedExits: readonly string[];
  start(): Promise<void>;
  /** Returns the leader according to host `i`, or undefined if the host names none. */
  leaderSeenBy(i: number): Promise<number | undefined>;
  /** Whether every process is in its place, so that the system can survive the next fault. */
  isHealthy(): Promise<boolean>;
  close(): Promise<void>;
}

export class RslDeployment implements Deployment {
  readonly servers: readonly ServerProcess[];
  readonly sentinels: readonly Endpoint[];
  readonly connection = {};

  constructor({ timeoutMs, ...options }: DeploymentOptions) {
    this.servers = createServers({ ...options, extraArgs: ['--timeout-ms', `${timeoutMs}`] });
    this.sentinels = this.servers.map(({ endpoint }) => endpoint);
  }

  get unexpectedExits(): readonly string[] {
    return this.servers.flatMap(({ unexpectedExits }) => unexpectedExits);
  }

  start(): Promise<void> {
    for (const server of this.servers) server.start();
    return createGroup(this.servers);
  }

  async leaderSeenBy(i: number): Promise<number | undefined> {
    const leader = (await this.#fetchInfo(i))?.leader;
    return leader ? leader - 1 : undefined;
  }

  async isHealthy(): Promise<boolean> {
    const statuses = await Promise.all(this.servers.map((_, i) => this.#fetchInfo(i)));
    return statuses.every((status) => status?.health === 'healthy');
  }

  async close(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()));
  }

  #fetchInfo(i: number) {
    return connectAndSend(this.sentinels[i] as Endpoint, ['INFO', 'rsl'], 5_000)
      .then(parseInfo)
      .catch(() => undefined);
  }
}

/** One primary and two replicas, with a Sentinel on each host. A kill spares the Sentinel. */
export class SentinelDeployment implements Deployment {
  readonly servers: readonly RedisProcess[];
  readonly sentinels: readonly Endpoint[];
  /**
   * Makes clients leave a primary that refuses writes, and resend the command. ioredis's
   * `failoverDetector` is worse here: its clients keep asking a Sentinel that is cut off.
   */
  readonly connection: Deployment['connection'] = {
    reconnectOnError: ({ message }) => /NOREPLICAS|READONLY/.test(message) && 2,
  };
  readonly unexpectedExits = [];
  readonly #sentinels: readonly RedisProcess[];

  constructor({ hosts, directory, firstPort, timeoutMs }: DeploymentOptions) {
    const primary = `${hosts[0]?.address} ${firstPort}`;
    const serverSettings = [
      ...durableSettings,
      // Limits the loss: a primary refuses writes once no replica has answered for 2 s.
      'min-replicas-to-write 1',
      'min-replicas-max-lag 2',
      'repl-diskless-sync-delay 0',
    ];
    const sentinelSettings = [
      `sentinel monitor rsl ${primary} 2`,
      // Sentinel pings once a second, so a lower value would depose healthy primaries.
      `sentinel down-after-milliseconds rsl ${Math.max(1_500, Math.ceil(timeoutMs / 2))}`,
      'sentinel failover-timeout rsl 10000',
    ];
    const create = (host: Host, port: number, settings: string[], isSentinel = false) =>
      new RedisProcess({ host, port, directory: join(directory, `${port}`), settings, isSentinel });
    this.servers = hosts.map((host, i) =>
      create(host, firstPort + i, [...serverSettings, i === 0 ? '' : `replicaof ${primary}`]),
    );
    this.#sentinels = hosts.map((host, i) =>
      create(host, firstPort + hosts.length + i, sentinelSettings, /* isSentinel */ true),
    );
    this.sentinels = this.#sentinels.map(({ endpoint }) => endpoint);
  }

  async start(): Promise<void> {
    for (const redis of [...this.servers, ...this.#sentinels]) await redis.start();
  }

  async leaderSeenBy(i: number): Promise<number | undefined> {
    const address = await this.#sentinels[i]?.request('SENTINEL', 'get-master-addr-by-name', 'rsl');
    const port = Array.isArray(address) ? Number(address[1]) : undefined;
    const leader = this.servers.findIndex(({ endpoint }) => endpoint.port === port);
    return leader < 0 ? undefined : leader;
  }

  async isHealthy(): Promise<boolean> {
    const ask = async (all: readonly RedisProcess[], ...args: string[]): Promise<string> =>
      JSON.stringify(await Promise.all(all.map((redis) => redis.request(...args))));
    const count = (text: string, part: string): number => text.split(part).length - 1;
    const roles = await ask(this.servers, 'INFO', 'replication');
    const replicas = await ask(this.#sentinels, 'SENTINEL', 'replicas', 'rsl');
    const peers = await ask(this.#sentinels, 'SENTINEL', 'sentinels', 'rsl');
    // Each of the three Sentinels must see two replicas and two peers, without further flags.
    return (
      count(roles, 'state=online') === 2 &&
      count(roles, 'master_link_status:up') === 2 &&
      count(replicas, '"flags","slave"') === 6 &&
      count(replicas, '"master-link-status","ok"') === 6 &&
      count(peers, '"flags","sentinel"') === 6
    );
  }

  async close(): Promise<void> {
    await Promise.all([...this.servers, ...this.#sentinels].map((redis) => redis.kill()));
  }
}
