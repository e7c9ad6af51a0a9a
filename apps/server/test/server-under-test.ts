/** A server on a real socket, backed by a `FakeReplica`. */
import { silentLogger } from '@rsl/core';
import { type ClientLimits, defaultClientLimits } from '../src/client-limits.ts';
import { RespServer, type RespServerOptions } from '../src/connection/resp-server.ts';
import { KeyValueMachine } from '../src/key-value-machine.ts';
import type { SnapshotAdmin } from '../src/snapshots/snapshot-admin.ts';
import { FakeReplica } from './fake-replica.ts';
import { RedisClient } from './redis-client.ts';

export class ServerUnderTest {
  readonly machine: KeyValueMachine;
  readonly replica: FakeReplica;
  readonly server: RespServer;

  static async start(
    limits: Partial<ClientLimits> = {},
    snapshots?: SnapshotAdmin,
    security: Partial<Pick<RespServerOptions, 'logger' | 'tls' | 'users'>> = {},
  ): Promise<ServerUnderTest> {
    const allLimits = { ...defaultClientLimits, ...limits };
    const machine = new KeyValueMachine(allLimits.outputBytesMax);
    const replica = new FakeReplica(machine);
    const server = await RespServer.listen({
      listen: { host: '127.0.0.1', port: 0 },
      replica,
      machine,
      ...(snapshots === undefined ? {} : { snapshots }),
      limits: allLimits,
      logger: silentLogger,
      ...security,
    });
    return new ServerUnderTest(machine, replica, server);
  }

  private constructor(machine: KeyValueMachine, replica: FakeReplica, server: RespServer) {
    this.machine = machine;
    this.replica = replica;
    this.server = server;
  }

  get port(): number {
    return Number(this.server.address.split(':').at(-1));
  }

  client(): Promise<RedisClient> {
    return RedisClient.connect(this.port);
  }

  async close(): Promise<void> {
    await this.server.close(0);
  }
}
