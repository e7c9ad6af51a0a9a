/** The rsl-server processes of one test, with their ports, network, certificates and clients. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { ClusterCertificates } from './certificates.ts';
import { waitUntil } from './deadline.ts';
import { localHosts, NamespaceHosts } from './hosts.ts';
import { freePortRange } from './ports.ts';
import {
  type ClusterOptions,
  createGroup,
  createServers,
  fetchInfo,
  portsPerServer,
  type ServerProcess,
  waitForLeader,
} from './servers.ts';

export interface TestClusterOptions
  extends Omit<ClusterOptions, 'certificates' | 'directory' | 'firstPort' | 'hosts'> {
  /** The number of servers. Defaults to 3. */
  readonly size?: number;
  /** Runs each server in a separate network namespace, which partitions require. */
  readonly useNamespaces?: boolean;
  /** Peers and all clients use mutual TLS. */
  readonly useTls?: boolean;
}

export class TestCluster {
  readonly directory: string;
  /** In order of ID, which counts from 1. */
  readonly servers: readonly ServerProcess[];
  readonly network: NamespaceHosts | undefined;
  readonly certificates: ClusterCertificates | undefined;
  readonly #clients = new Map<ServerProcess, Redis>();
  readonly #cleanups: (() => unknown)[] = [];

  private constructor(directory: string, firstPort: number, options: TestClusterOptions) {
    const { size = 3, useNamespaces, useTls, ...rest } = options;
    this.directory = directory;
    this.network = useNamespaces ? new NamespaceHosts(size) : undefined;
    const hosts = this.network?.hosts ?? localHosts(size);
    const certificates = useTls ? new ClusterCertificates(directory, hosts) : undefined;
    this.certificates = certificates;
    this.servers = createServers({ ...rest, hosts, directory, firstPort, certificates });
  }

  /** Prepares the servers in an existing directory, without starting them. */
  static async create(directory: string, options: TestClusterOptions): Promise<TestCluster> {
    const firstPort = await freePortRange((options.size ?? 3) * portsPerServer);
    return new TestCluster(directory, firstPort, options);
  }

  /** Starts all servers, and creates the group. */
  start(): Promise<void> {
    for (const server of this.servers) server.start();
    return createGroup(this.servers);
  }

  get unexpectedExits(): string[] {
    return this.servers.flatMap(({ unexpectedExits }) => unexpectedExits);
  }

  /** The shared client of a server. It may not be connected yet. */
  clientOf(server: ServerProcess): Redis {
    const client = this.#clients.get(server) ?? this.#createClient(server);
    this.#clients.set(server, client);
    return client;
  }

  /** Opens a separate connection. */
  async connect(server: ServerProcess): Promise<Redis> {
    const client = this.#createClient(server);
    await waitUntil(`a connection to server ${server.id}`, () => client.status === 'ready');
    return client;
  }

  /** Waits until all servers agree on a leader. `follower` is the server with the next ID. */
  async findRoles(): Promise<{ leader: ServerProcess; follower: ServerProcess }> {
    const { servers } = this;
    const id = await waitForLeader(servers.map((server) => this.clientOf(server)));
    const [leader, follower] = [servers[id - 1], servers[id % servers.length]];
    return { leader: leader as ServerProcess, follower: follower as ServerProcess };
  }

  /** Waits until `server` has the same leader as `peer`, and is at most `slots` behind it. */
  waitForCatchUp(server: ServerProcess, peer: ServerProcess, slots: number): Promise<void> {
    return waitUntil(
      `server ${server.id} to come within ${slots} slots of ${peer.id}`,
      async () => {
        const [info, ahead] = await Promise.all([this.fetchInfo(server), this.fetchInfo(peer)]);
        const hasSameLeader = info.leader !== undefined && info.leader === ahead.leader;
        return hasSameLeader && info.executedThrough + slots >= ahead.executedThrough;
      },
    );
  }

  fetchInfo(server: ServerProcess) {
    return fetchInfo(this.clientOf(server));
  }

  /** Makes `close` call `cleanup` before it kills the servers. */
  onClose(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup);
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#cleanups.splice(0).map(async (cleanup) => cleanup()));
    await Promise.all(this.servers.map((server) => server.kill()));
    this.network?.remove();
  }

  #createClient(server: ServerProcess): Redis {
    const client = server.createClient();
    this.onClose(() => client.disconnect());
    return client;
  }
}

/**
 * Calls `use` with a running cluster in a temporary directory. Fails if a server exits by itself.
 * After a failure, the data and the logs are kept.
 */
export async function withCluster(
  options: TestClusterOptions,
  use: (cluster: TestCluster) => Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'rsl-e2e-'));
  const cluster = await TestCluster.create(directory, options);
  try {
    await cluster.start();
    await use(cluster);
    const exits = cluster.unexpectedExits;
    if (exits.length > 0) throw new Error(`A server stopped: ${exits.join(', ')}.`);
  } catch (error) {
    console.error(`The servers' data and logs are in ${directory}.`);
    throw error;
  } finally {
    await cluster.close();
  }
  rmSync(directory, { recursive: true, force: true });
}
