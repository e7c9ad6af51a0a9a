/** An in-process cluster with simulated time and in-memory ports, for end-to-end tests. */
import { startReplicaWithInProcessWorker, withInternalOptions } from '@rsl/core/internal';
import { afterAll } from 'vitest';
import {
  type ElectionOptions,
  type Heap,
  type LeaseOptions,
  type Limits,
  type Logger,
  type Replica,
  silentLogger,
  startReplica,
  type StateMachine,
  type Timings,
} from '@rsl/core';
import {
  type Client,
  type ClientOptions,
  type ClientServer,
  connectClient,
  serveClients,
} from '@rsl/client';
import type { Lane, SnapshotsPart } from '@rsl/core/protocol';
import {
  DigestMachine,
  type MemoryClientNetwork,
  MemoryDisk,
  memoryLog,
  MemoryNetwork,
  memoryTransport,
  SeededRandom,
  SimulatedClock,
} from '@rsl/testing';

export interface ClusterOptions {
  readonly replicas?: number;
  readonly limits?: Partial<Limits>;
  readonly timings?: Partial<Timings>;
  readonly lease?: LeaseOptions;
  readonly election?: (id: number) => ElectionOptions;
  readonly machine?: (id: number) => StateMachine;
  readonly heap?: (id: number) => Heap;
  readonly logger?: Logger;
  readonly clientNetwork?: MemoryClientNetwork;
  readonly snapshots?: (id: number) => SnapshotsPart | undefined;
}

export const peerAddressOf = (
  id: number,
): { id: number; addresses: { memory: string; client: string } } => ({
  id,
  addresses: { memory: `memory:${id}`, client: `client:${id}` },
});

/** Set by the files in integration/worker, which rerun a test file with in-process workers. */
export const clusterMode: { useWorker: boolean } = { useWorker: false };

export class Cluster {
  readonly #options: ClusterOptions;
  /** Replace this to drop frames. */
  shouldDeliver: (from: number, to: number, lane: Lane, frame: Uint8Array) => boolean = () => true;
  /** The time that a frame takes in one direction. */
  latencyMs = 0;
  /** Replace this to slow down the logs. */
  writeMsOf: (id: number) => number = () => 0;
  /** The writes that are waiting on each hung disk. */
  readonly #hungWrites = new Map<number, (() => void)[]>();
  /** The `skip` option for replicas that are started later. */
  skip: readonly number[] = [];
  unskip: readonly number[] = [];
  acceptMismatchAt: number | undefined;
  readonly network = new MemoryNetwork({
    schedule: runAfter,
    deliveryDelays: (...frame) => (this.shouldDeliver(...frame) ? [this.latencyMs] : []),
  });
  readonly disks = new Map<number, MemoryDisk>();
  readonly replicas = new Map<number, Replica>();
  readonly machines = new Map<number, StateMachine>();
  readonly servers = new Map<number, ClientServer>();
  readonly ids: readonly number[];

  constructor(options: ClusterOptions = {}) {
    this.#options = options;
    this.ids = Array.from({ length: options.replicas ?? 3 }, (_, i) => i + 1);
  }

  get members(): ReturnType<typeof peerAddressOf>[] {
    return this.ids.map(peerAddressOf);
  }

  async start(id: number, peers = this.members.filter((m) => m.id !== id)): Promise<Replica> {
    const disk = this.disks.get(id) ?? new MemoryDisk();
    this.disks.set(id, disk);
    const stateMachine = this.#options.machine?.(id) ?? new DigestMachine();
    this.machines.set(id, stateMachine);
    const start = clusterMode.useWorker ? startReplicaWithInProcessWorker : startReplica;
    const replica = await start({
      group: 'tested',
      self: id,
      stateMachine,
      clock,
      random,
      log: memoryLog({ disk, scheduleWrite: (run) => this.#scheduleWrite(id, run) }),
      transport: memoryTransport(this.network, `memory:${id}`),
      peers,
      limits: withInternalOptions(this.#options.limits ?? {}),
      timings: withInternalOptions(this.#options.timings ?? {}),
      ...this.#options.election?.(id),
      heap: this.#options.heap?.(id),
      skip: this.skip,
      unskip: this.unskip,
      ...(this.acceptMismatchAt === undefined ? {} : { acceptMismatchAt: this.acceptMismatchAt }),
      snapshots: this.#options.snapshots?.(id),
      logger: this.#options.logger ?? silentLogger,
      ...(this.#options.lease === undefined ? {} : { lease: this.#options.lease }),
    });
    replica.on('error', () => {}); // Tests read the reason for a stop from the status.
    this.replicas.set(id, replica);
    const listen = this.#options.clientNetwork?.listener(`client:${id}`);
    if (listen !== undefined) {
      const options = { listen, stateMachine, clock, logger: silentLogger };
      this.servers.set(id, await serveClients(replica, options));
    }
    return replica;
  }

  #scheduleWrite(id: number, run: () => void): void {
    const hung = this.#hungWrites.get(id);
    if (hung === undefined) runAfter(this.writeMsOf(id), run);
    else hung.push(run);
  }

  /** Holds back a replica's writes until the returned function is called or the cluster closes. */
  hangDisk(id: number): () => void {
    this.#hungWrites.set(id, []);
    return () => this.#releaseDisk(id);
  }

  #releaseDisk(id: number): void {
    for (const run of this.#hungWrites.get(id) ?? []) clock.defer(run);
    this.#hungWrites.delete(id);
  }

  /** Connects a client. By default, it has the addresses of all replicas. */
  client(options: Partial<ClientOptions> = {}): Client {
    const network = this.#options.clientNetwork;
    if (network === undefined) throw new Error('set the clientNetwork option to connect clients');
    const addresses = this.ids.map((id) => `client:${id}`);
    return connectClient({
      group: 'tested',
      addresses,
      connector: network.connector(clock),
      clock,
      random,
      logger: silentLogger,
      ...options,
    });
  }

  async createGroup(): Promise<this> {
    await Promise.all(this.ids.map((id) => this.start(id)));
    await this.replica(1).createGroup(this.members);
    await this.leader();
    return this;
  }

  replica(id: number): Replica {
    const replica = this.replicas.get(id);
    if (replica === undefined) throw new Error(`replica ${id} is not running`);
    return replica;
  }

  /** Waits until all running replicas agree on a leader, and returns it. */
  async leader(): Promise<Replica> {
    let leader: Replica | undefined;
    await until('a leader', () => {
      const running = [...this.replicas.values()].filter((r) => r.status().state !== 'stopped');
      leader = running.find((r) => r.status().state === 'leader');
      const ids = running.map((r) => r.status().leader);
      return leader !== undefined && ids.every((id) => id === leader?.id);
    });
    return leader as Replica;
  }

  async follower(): Promise<Replica> {
    const leader = await this.leader();
    return [...this.replicas.values()].find((r) => r !== leader) as Replica;
  }

  async stop(id: number): Promise<void> {
    await this.servers.get(id)?.close();
    this.servers.delete(id);
    await this.replica(id).close({ transfer: false });
    this.replicas.delete(id);
  }

  async close(): Promise<void> {
    for (const id of this.#hungWrites.keys()) this.#releaseDisk(id);
    await Promise.all([...this.servers.values()].map((server) => server.close()));
    await Promise.all(
      [...this.replicas.values()].map((replica) => replica.close({ transfer: false })),
    );
  }

  digest(id: number): number {
    return (this.machines.get(id) as DigestMachine).digest;
  }
}

/** Shared by all replicas in a test file, so that the file runs deterministically. */
export const clock = new SimulatedClock();
const random = new SeededRandom(1);
afterAll(() => clock.cancelTimers());

export const until = (description: string, condition: () => boolean): Promise<void> =>
  clock.until(description, condition);

export const wait = (ms: number): Promise<void> =>
  new Promise((resolve) => clock.schedule(ms, resolve));

function runAfter(delayMs: number, run: () => void): void {
  if (delayMs === 0) clock.defer(run);
  else clock.schedule(delayMs, run);
}

export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
export const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

/** Calls `proposeMany`, and resolves with the result text or error code of each command. */
export function proposeAll(replica: Replica, commands: readonly string[]): Promise<string[]> {
  return new Promise((resolve) => {
    const results: string[] = [];
    let remaining = commands.length;
    const settle = (i: number, text: string): void => {
      results[i] = text;
      remaining -= 1;
      if (remaining === 0) resolve(results);
    };
    replica.proposeMany(commands.map(bytesOf), {
      result: (i, bytes) => settle(i, textOf(bytes)),
      error: (i, error) => settle(i, error.code),
    });
  });
}
