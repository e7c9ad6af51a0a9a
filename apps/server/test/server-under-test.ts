/** A server on a real socket, backed by a `FakeReplica`. */
import { MemoryBudget } from '@rsl/client/internal';
import { silentLogger } from '@rsl/core';
import { WorkShare } from '@rsl/core/internal';
import { systemClock } from '@rsl/core/protocol';
import { FakeReplica } from '@rsl/fixtures/server/fake-replica.ts';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { type ClientLimits, defaultClientLimits } from '../src/client-limits.ts';
import { connectionBytes } from '../src/connection/client-memory.ts';
import { RespServer, type RespServerOptions } from '../src/connection/resp-server.ts';
import { KeyValueMachine } from '../src/key-value-machine.ts';
import { SnapshotTracker } from '../src/snapshots/snapshot-tracker.ts';

/** `clientBytesMax` is the size of the memory budget. */
export type TestLimits = Partial<ClientLimits & { readonly clientBytesMax: number }>;

export class ServerUnderTest {
  /** The time that the `WorkShare` sees. Work takes no time unless a test adds to it. */
  readonly work: { ms: number };
  readonly workShare: WorkShare;
  readonly machine: KeyValueMachine;
  readonly replica: FakeReplica;
  readonly server: RespServer;

  static async start(
    limits: TestLimits = {},
    snapshots = new SnapshotTracker(silentLogger),
    security: Partial<Pick<RespServerOptions, 'logger' | 'tls' | 'users'>> = {},
  ): Promise<ServerUnderTest> {
    const allLimits = { ...defaultClientLimits, ...limits };
    const machine = new KeyValueMachine(allLimits.outputBytesMax);
    const replica = new FakeReplica(machine);
    const work = { ms: 0 };
    const workShare = new WorkShare({
      defer: (callback) => systemClock.defer(callback),
      everyMs: (ms, callback) => systemClock.everyMs(ms, callback),
      nowMs: () => work.ms,
    });
    const server = await RespServer.listen({
      listen: { host: '127.0.0.1', port: 0 },
      replica,
      machine,
      snapshots,
      limits: allLimits,
      budget: new MemoryBudget(limits.clientBytesMax ?? 2 ** 29),
      workShare,
      logger: silentLogger,
      ...security,
    });
    return new ServerUnderTest(machine, replica, server, work, workShare);
  }

  private constructor(
    machine: KeyValueMachine,
    replica: FakeReplica,
    server: RespServer,
    work: { ms: number },
    workShare: WorkShare,
  ) {
    this.work = work;
    this.workShare = workShare;
    this.machine = machine;
    this.replica = replica;
    this.server = server;
  }

  get port(): number {
    return Number(this.server.address.split(':').at(-1));
  }

  /** The memory that clients hold, apart from the fixed cost of their connections. */
  get heldBytes(): number {
    const { bufferedBytes, connections } = this.server.counters;
    return bufferedBytes - connections * connectionBytes;
  }

  client(): Promise<RedisClient> {
    return RedisClient.connect(this.port);
  }

  async close(): Promise<void> {
    await this.server.close(0);
  }
}
