/** Three servers in this process, with real files and sockets. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type PeerAddress, type Replica, silentLogger, startReplica } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { fileLog } from '@rsl/log-file';
import { tcp } from '@rsl/transport-tcp';
import { defaultClientLimits } from '../src/client-limits.ts';
import { RespServer } from '../src/connection/resp-server.ts';
import { KeyValueMachine } from '../src/key-value-machine.ts';
import { SnapshotTracker } from '../src/snapshots/snapshot-tracker.ts';

interface ClusterNode {
  readonly machine: KeyValueMachine;
  readonly replica: Replica;
  readonly server: RespServer;
}

/** Applies to every cluster in a test file. `integration/threads.long.test.ts` overrides it. */
export const clusterOptions: { isolation: 'inline' | 'thread' } = { isolation: 'inline' };

/** The replica IDs are 1, 2 and 3. */
export class Cluster {
  readonly #folder: string;
  readonly #members: readonly PeerAddress[];
  readonly #running = new Map<number, ClusterNode>();

  static async start(): Promise<Cluster> {
    const folder = mkdtempSync(join(tmpdir(), 'rsl-cluster-'));
    const ports = await Promise.all([1, 2, 3].map(freePort));
    const members = ports.map((port, i) => ({
      id: i + 1,
      addresses: { tcp: `127.0.0.1:${port}` },
    }));
    const cluster = new Cluster(folder, members);
    await cluster.startAll();
    await cluster.node(1).replica.createGroup(members);
    return cluster;
  }

  private constructor(folder: string, members: readonly PeerAddress[]) {
    this.#folder = folder;
    this.#members = members;
  }

  get ids(): readonly number[] {
    return [...this.#running.keys()];
  }

  node(id: number): ClusterNode {
    const running = this.#running.get(id);
    if (running === undefined) throw new Error(`replica ${id} is not running`);
    return running;
  }

  /** Undefined while there is no leader. */
  leader(): number | undefined {
    return this.ids.find((id) => this.node(id).replica.status().state === 'leader');
  }

  async startAll(): Promise<void> {
    await Promise.all(this.#members.map(({ id }) => this.startOne(id)));
  }

  async startOne(id: number): Promise<void> {
    const machine = new KeyValueMachine(defaultClientLimits.outputBytesMax);
    const address = this.#members.find((member) => member.id === id)?.addresses['tcp'];
    const replica = await startReplica({
      group: 'test',
      self: id,
      stateMachine: machine,
      log: fileLog(join(this.#folder, String(id))),
      transport: tcp(withInternalOptions({ listen: String(address), reconnectDelayMsMax: 200 })),
      isolation: clusterOptions.isolation,
      peers: this.#members.filter((member) => member.id !== id),
    });
    const server = await RespServer.listen({
      listen: { host: '127.0.0.1', port: 0 },
      replica,
      machine,
      snapshots: new SnapshotTracker(silentLogger),
      limits: defaultClientLimits,
      logger: silentLogger,
    });
    this.#running.set(id, { machine, replica, server });
  }

  async stopOne(id: number): Promise<void> {
    const { replica, server } = this.node(id);
    this.#running.delete(id);
    await server.close(0);
    await replica.close({ transfer: false });
  }

  async stopAll(): Promise<void> {
    await Promise.all(this.ids.map((id) => this.stopOne(id)));
  }

  client(id: number): Promise<RedisClient> {
    return RedisClient.connect(Number(this.node(id).server.address.split(':').at(-1)));
  }

  async destroy(): Promise<void> {
    await this.stopAll();
    rmSync(this.#folder, { recursive: true });
  }
}
