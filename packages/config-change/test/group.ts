/** Reconfigurable replicas in one process, with simulated time and in-memory ports. */
import {
  type PrimaryLimits,
  type Replica,
  type ReplicaOptions,
  silentLogger,
  startReplica,
  type Timings,
} from '@rsl/core';
import { startReplicaWithInProcessWorker, withInternalOptions } from '@rsl/core/internal';
import {
  DigestMachine,
  MemoryDisk,
  memoryLog,
  MemoryNetwork,
  memoryTransport,
  SeededRandom,
  SimulatedClock,
} from '@rsl/testing';
import { afterAll } from 'vitest';
import { type ConfigChangeOptions, type ConfigChange, configChange } from '../src/index.ts';

/** The tests in `integration/worker` set this to run each engine on an in-process worker. */
export const mode: { useWorker: boolean } = { useWorker: false };

export type Overrides = Partial<ReplicaOptions<Uint8Array, Uint8Array>>;

export interface GroupOptions {
  readonly change?: ConfigChangeOptions & { readonly lingerMs?: number };
  readonly limits?: Partial<PrimaryLimits>;
  readonly timings?: Partial<Timings>;
}

export const memberAt = (id: number) => ({ id, addresses: { memory: `memory:${id}` } });

export class Group {
  readonly #options: GroupOptions;
  /** Return false to drop a frame. */
  shouldDeliver: (from: number, to: number, bytes: number) => boolean = () => true;
  readonly network = new MemoryNetwork({
    deliveryDelays: (from, to, _, { length }) => (this.shouldDeliver(from, to, length) ? [0] : []),
  });
  /** Overrides the address that a replica listens on. */
  readonly addresses = new Map<number, string>();
  /** Replaces options of a replica, from its next start on. */
  readonly overrides = new Map<number, Overrides>();
  readonly disks = new Map<number, MemoryDisk>();
  readonly replicas = new Map<number, Replica>();
  readonly machines = new Map<number, DigestMachine>();
  readonly parts = new Map<number, ConfigChange>();

  constructor(options: GroupOptions = {}) {
    this.#options = options;
  }

  /** By default the replica has no peers, so the group has to contact it. */
  async start(id: number, peers: readonly number[] = []): Promise<Replica> {
    const disk = this.disks.get(id) ?? new MemoryDisk();
    this.disks.set(id, disk);
    const part = configChange(withInternalOptions({ lingerMs: 0, ...this.#options.change }));
    this.parts.set(id, part);
    const stateMachine = new DigestMachine();
    this.machines.set(id, stateMachine);
    const start = mode.useWorker ? startReplicaWithInProcessWorker : startReplica;
    const replica = await start({
      group: 'tested',
      self: id,
      stateMachine,
      clock,
      random,
      log: memoryLog({ disk }),
      transport: memoryTransport(this.network, this.addresses.get(id) ?? `memory:${id}`),
      peers: peers.map(memberAt),
      limits: this.#options.limits ?? {},
      timings: withInternalOptions(this.#options.timings ?? {}),
      logger: silentLogger,
      configChange: part,
      ...this.overrides.get(id),
    });
    replica.on('error', () => {}); // Tests read the reason for a stop from the status.
    this.replicas.set(id, replica);
    return replica;
  }

  async createGroup(ids: readonly number[]): Promise<this> {
    await Promise.all(ids.map((id) => this.start(id)));
    await this.replica(ids[0] as number).createGroup(ids.map(memberAt));
    await this.leader(ids);
    return this;
  }

  replica(id: number): Replica {
    const replica = this.replicas.get(id);
    if (replica === undefined) throw new Error(`replica ${id} is not running`);
    return replica;
  }

  configChangeOf(id: number): ConfigChange {
    return this.parts.get(id) as ConfigChange;
  }

  digest(id: number): number {
    return (this.machines.get(id) as DigestMachine).digest;
  }

  /** Waits until these replicas agree on a leader among them, and returns its ID. */
  async leader(ids: readonly number[]): Promise<number> {
    let leaderId = 0;
    await until(`replicas ${ids.join(' ')} agree on a leader`, () => {
      const statuses = ids.map((id) => this.replica(id).status());
      leaderId = statuses.find(({ state }) => state === 'leader')?.self ?? 0;
      return statuses.every(({ leader }) => leaderId !== 0 && leader === leaderId);
    });
    return leaderId;
  }

  async stop(id: number): Promise<void> {
    await this.replica(id).close({ transfer: false });
    this.replicas.delete(id);
  }

  async proposeCommands(id: number, count: number): Promise<void> {
    for (let i = 0; i < count; i += 1) await this.replica(id).propose(Uint8Array.of(i));
  }

  async waitForConvergence(ids: readonly number[]): Promise<void> {
    await until(`replicas ${ids.join(' ')} have the same state`, () => {
      return new Set(ids.map((id) => this.digest(id))).size === 1;
    });
  }

  async close(): Promise<void> {
    await Promise.all(
      [...this.replicas.values()].map((replica) => replica.close({ transfer: false })),
    );
  }
}

/** Shared by all replicas of a test file, so that the file runs the same way every time. */
export const clock = new SimulatedClock();
const random = new SeededRandom(1);
afterAll(() => clock.cancelTimers());

export const until = (description: string, condition: () => boolean): Promise<void> =>
  clock.until(description, condition);
