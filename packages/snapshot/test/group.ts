/** Replicas with snapshots in one process, with simulated time and in-memory ports. */
import type { SaveOptions } from '../src/service/save-options.ts';
import type { SnapshotProtocolOptions } from '../src/protocol/protocol-options.ts';
import {
  type Factory,
  type Limits,
  type Replica,
  type ReplicaOptions,
  silentLogger,
  startReplica,
  type StateMachine,
} from '@rsl/core';
import { startReplicaWithInProcessWorker, withInternalOptions } from '@rsl/core/internal';
import type { SnapshotStore } from '@rsl/core/protocol';
import {
  DigestMachine,
  MemoryDisk,
  memoryLog,
  MemoryNetwork,
  MemorySnapshotDisk,
  memorySnapshots,
  memoryTransport,
  SeededRandom,
  SimulatedClock,
} from '@rsl/testing';
import { afterAll, assert, vi } from 'vitest';
import { type SnapshotProgress, type Snapshots, snapshots } from '../src/index.ts';

/** The tests in `integration/worker` set this to run each engine on an in-process worker. */
export const mode: { useWorker: boolean } = { useWorker: false };

export type Overrides = Partial<ReplicaOptions<Uint8Array, Uint8Array>>;

export interface GroupOptions {
  /** The number of voters. The default is 3. */
  readonly size?: number;
  readonly snapshots?: Partial<SaveOptions & SnapshotProtocolOptions>;
  readonly limits?: Partial<Limits>;
  readonly machine?: (id: number) => StateMachine;
  /** A store on disk instead of in memory. The group then runs on real time. */
  readonly store?: (id: number) => Factory<SnapshotStore>;
}

export const memberAt = (id: number) => ({ id, addresses: { memory: `memory:${id}` } });

const withQuarantinedFile = (factory: Factory<SnapshotStore>): Factory<SnapshotStore> => ({
  ...factory,
  open: async (context) =>
    Object.assign(await factory.open(context), { findQuarantined: async () => 'memory' }),
});

export class Group {
  readonly #options: GroupOptions;
  /** Return false to drop a frame. */
  shouldDeliver: (from: number, to: number, lane: 'votes' | 'bulk', frame: Uint8Array) => boolean =
    () => true;
  readonly network = new MemoryNetwork({
    deliveryDelays: (from, to, lane, frame) =>
      this.shouldDeliver(from, to, lane, frame) ? [0] : [],
  });
  readonly ids: number[];
  /** Applies to replicas that are started after it is set. */
  onProgress: ((progress: SnapshotProgress) => void) | undefined;
  /** Applies to replicas that are started after it is set. */
  snapshotOverrides: GroupOptions['snapshots'];
  /** Makes every in-memory store report a quarantined snapshot, from its next start on. */
  hasQuarantinedFiles = false;
  /** Replaces options of a replica, from its next start on. */
  readonly overrides = new Map<number, Overrides>();
  readonly disks = new Map<number, MemoryDisk>();
  readonly snapshotDisks = new Map<number, MemorySnapshotDisk>();
  readonly replicas = new Map<number, Replica>();
  readonly machines = new Map<number, StateMachine>();
  readonly parts = new Map<number, Snapshots>();

  constructor(options: GroupOptions = {}) {
    this.#options = options;
    this.ids = Array.from({ length: options.size ?? 3 }, (_, index) => index + 1);
    for (const id of this.ids) {
      this.disks.set(id, new MemoryDisk());
      this.snapshotDisks.set(id, new MemorySnapshotDisk());
    }
  }

  async start(id: number): Promise<Replica> {
    const disk = this.disks.get(id) as MemoryDisk;
    const snapshotDisk = this.snapshotDisks.get(id) as MemorySnapshotDisk;
    const inMemory = memorySnapshots(snapshotDisk);
    const store =
      this.#options.store?.(id) ??
      (this.hasQuarantinedFiles ? withQuarantinedFile(inMemory) : inMemory);
    const { onProgress } = this;
    const part = snapshots(
      withInternalOptions({
        store,
        ...this.#options.snapshots,
        ...this.snapshotOverrides,
        ...(onProgress && { onProgress }),
      }),
    );
    this.parts.set(id, part);
    const stateMachine = this.#options.machine?.(id) ?? new DigestMachine();
    this.machines.set(id, stateMachine);
    const start = mode.useWorker ? startReplicaWithInProcessWorker : startReplica;
    const replica = await start({
      group: 'tested',
      self: id,
      stateMachine,
      ...(this.#usesRealTime ? {} : { clock }),
      random,
      log: memoryLog({ disk }),
      transport: memoryTransport(this.network, `memory:${id}`),
      peers: this.ids.filter((other) => other !== id).map(memberAt),
      limits: withInternalOptions(this.#options.limits ?? {}),
      snapshots: part,
      logger: silentLogger,
      ...this.overrides.get(id),
    });
    replica.on('error', () => {}); // Tests read the reason for a stop from the status.
    this.replicas.set(id, replica);
    return replica;
  }

  async createGroup(): Promise<this> {
    await Promise.all(this.ids.map((id) => this.start(id)));
    await this.replica(1).createGroup(this.ids.map(memberAt));
    await this.leader();
    return this;
  }

  replica(id: number): Replica {
    return this.replicas.get(id) as Replica;
  }

  snapshotDisk(id: number): MemorySnapshotDisk {
    return this.snapshotDisks.get(id) as MemorySnapshotDisk;
  }

  snapshotsOf(id: number): Snapshots {
    return this.parts.get(id) as Snapshots;
  }

  digest(id: number): number {
    return (this.machines.get(id) as DigestMachine).digest;
  }

  async leader(): Promise<Replica> {
    let leader: Replica | undefined;
    await this.until('a leader is elected', () => {
      const running = [...this.replicas.values()];
      leader = running.find((replica) => replica.status().state === 'leader');
      return (
        leader !== undefined && running.every((replica) => replica.status().leader === leader?.id)
      );
    });
    return leader as Replica;
  }

  async follower(): Promise<Replica> {
    const leader = await this.leader();
    return [...this.replicas.values()].find((replica) => replica !== leader) as Replica;
  }

  async stop(id: number): Promise<void> {
    await this.replica(id).close({ transfer: false });
    this.replicas.delete(id);
  }

  /** Proposes the commands one at a time, so that each takes its own slot. */
  async proposeCommands(count: number, bytes = 16): Promise<void> {
    for (let i = 0; i < count; i += 1)
      await [...this.replicas.values()][0]?.propose(new Uint8Array(bytes).fill(i));
  }

  async waitForConvergence(): Promise<void> {
    const running = [...this.replicas.keys()];
    await this.until(
      'all replicas have the same state',
      () => new Set(running.map((id) => this.digest(id))).size === 1,
    );
  }

  async until(description: string, condition: () => boolean): Promise<void> {
    if (this.#usesRealTime)
      await vi.waitFor(() => assert(condition(), description), { timeout: 20_000 });
    else await until(description, condition);
  }

  get #usesRealTime(): boolean {
    return this.#options.store !== undefined;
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
