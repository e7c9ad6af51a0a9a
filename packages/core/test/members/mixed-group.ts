/** An in-process group whose members differ in version, limits, timings and wall clock. */
import { onTestFinished } from 'vitest';
import {
  type Clock,
  type Replica,
  type ReplicaOptions,
  type RslError,
  type SlotContext,
  startReplica,
  type StateMachine,
} from '@rsl/core';
import { type Client, connectClient, serveClients } from '@rsl/client';
import type { SnapshotsPart } from '@rsl/core/protocol';
import { startReplicaWithInProcessWorker } from '@rsl/core/internal';
import {
  MemoryClientNetwork,
  MemoryDisk,
  memoryLog,
  MemoryNetwork,
  memoryTransport,
  SeededRandom,
  SimulatedClock,
} from '@rsl/testing';
import type { Batch, BatchResults } from '../../src/ports/state-machine.ts';
import { fakeSnapshots, FakeSnapshotsService } from '../fake-snapshots.ts';

/** The first byte of a command is the version that introduced it. The result is the group's. */
export class VersionedMachine implements StateMachine {
  readonly version: number;
  readonly slots: Omit<SlotContext, 'memoryBytesMax' | 'requestSnapshot'>[] = [];
  readonly resets: (SlotContext & { previousTimeMs: number })[] = [];
  commandCount = 0;
  loadedVersion: number | undefined;
  timerAtMs: number | undefined;

  constructor(version: number) {
    this.version = version;
  }

  commandVersion(bytes: Uint8Array, start: number): number | undefined {
    const version = bytes[start] as number;
    return version <= this.version ? version : undefined;
  }

  execute(batch: Batch, results: BatchResults): void {
    const { live, slot, timeMs, version } = batch;
    this.slots.push({ live, slot, timeMs, version });
    this.commandCount += batch.count;
    if (timeMs >= (this.timerAtMs ?? Infinity)) this.timerAtMs = undefined;
    for (let i = 0; i < batch.count; i += 1) results.push(Uint8Array.of(version));
  }

  wakeAtMs(): number | undefined {
    return this.timerAtMs;
  }

  timeReset(previousTimeMs: number, context: SlotContext): void {
    this.resets.push({ ...context, previousTimeMs });
  }

  save(version: number): Uint8Array[] {
    return [Buffer.from(JSON.stringify([version, this.commandCount]))];
  }

  async load(chunks: AsyncIterable<Uint8Array>, version: number): Promise<void> {
    let text = '';
    for await (const chunk of chunks) text += Buffer.from(chunk).toString();
    const [savedVersion, commandCount] = JSON.parse(text) as [number, number];
    if (savedVersion !== version) throw new Error(`saved as ${savedVersion}, loaded as ${version}`);
    this.loadedVersion = version;
    this.commandCount = commandCount;
  }
}

export const commandOf = (version: number, bytes = 1): Uint8Array =>
  new Uint8Array(bytes).fill(version, 0, 1);

/** Resolves with the version that executed a command, or with its error code. */
export const outcomeOf = (result: Promise<Uint8Array>): Promise<number | string | undefined> =>
  result.then(
    ([version]) => version,
    (error: RslError) => error.code,
  );

export interface Image {
  readonly slot: number;
  readonly chunks: readonly Uint8Array[];
}

type ServiceContext = Parameters<FakeSnapshotsService['start']>[0];
type Overrides = 'logger' | 'groupVersionMax' | 'lease' | 'limits' | 'timings';

export interface MemberOptions extends Pick<ReplicaOptions<Uint8Array, Uint8Array>, Overrides> {
  readonly version?: number;
  /** Replaces the member's usual log. */
  readonly log?: ReplicaOptions<Uint8Array, Uint8Array>['log'];
  /** A snapshot to load at startup. */
  readonly image?: Image;
}

export type Isolation = 'inline' | 'thread';

export class MixedGroup {
  readonly clock = new SimulatedClock();
  readonly #random = new SeededRandom(1);
  readonly #isolation: Isolation;
  readonly #disks = new Map<number, MemoryDisk>();
  readonly #serviceContexts = new Map<number, ServiceContext>();
  readonly #clients = new MemoryClientNetwork();
  readonly #machines = new Map<number, VersionedMachine>();
  readonly replicas = new Map<number, Replica>();
  /** Each entry maps the true time to a member's wall clock. */
  readonly wallClocks = new Map<number, (trueMs: number) => number>();
  /** How long each member has been suspended, which its monotonic clock does not count. */
  readonly suspendedMs = new Map<number, number>();
  /** The beginnings and ends of alarms, as `<replica> <begin|end> <kind>`. */
  readonly alarmLog: string[] = [];
  /** Replace this to delay or drop frames. */
  delaysOf: (from: number, to: number, frame: Uint8Array) => number[] = () => [0];
  readonly network = new MemoryNetwork({
    deliveryDelays: (from, to, _, frame) => this.delaysOf(from, to, frame),
    schedule: (delayMs, run) =>
      delayMs === 0 ? this.clock.defer(run) : this.clock.schedule(delayMs, run),
  });

  constructor(isolation: Isolation = 'inline') {
    this.#isolation = isolation;
    onTestFinished(async () => {
      await Promise.all(
        [...this.replicas.values()].map((replica) => replica.close({ transfer: false })),
      );
      this.clock.cancelTimers();
    });
  }

  /** Starts the members with the IDs 1, 2, …. By default, member 1 becomes the leader. */
  async createGroup(members: readonly MemberOptions[]): Promise<this> {
    for (const [i, options] of members.entries()) {
      const timings = { electionTimeoutMsMin: i === 0 ? 150 : 400, ...options.timings };
      await this.start(i + 1, { ...options, timings });
    }
    await this.replica(1).createGroup(
      members.map((_, i) => ({ id: i + 1, addresses: { memory: `memory:${i + 1}` } })),
    );
    return this;
  }

  /** Starts or restarts a member. */
  async start(id: number, { image, version = 1, ...options }: MemberOptions = {}): Promise<void> {
    if (this.replicas.has(id)) await this.stop(id);
    const disk = this.#disks.get(id) ?? new MemoryDisk();
    this.#disks.set(id, disk);
    const stateMachine = new VersionedMachine(version);
    this.#machines.set(id, stateMachine);
    const log = (event: string) => (fields: object) => {
      if ('alarm' in fields) this.alarmLog.push(`${id} ${event} ${String(fields.alarm)}`);
    };
    const start = this.#isolation === 'thread' ? startReplicaWithInProcessWorker : startReplica;
    const replica = await start({
      group: 'mixed',
      self: id,
      stateMachine,
      clock: this.#clockOf(id),
      random: this.#random,
      log: memoryLog({ disk }),
      transport: memoryTransport(this.network, `memory:${id}`),
      snapshots: this.#snapshotsWith(id, image),
      logger: { debug() {}, info: log('end'), warn: log('begin'), error: log('begin') },
      ...options,
    });
    replica.on('error', () => {}); // Tests read the reason for a stop from the status.
    this.replicas.set(id, replica);
  }

  #clockOf(id: number): Clock {
    const { clock } = this;
    return {
      nowMs: () => clock.nowMs() - (this.suspendedMs.get(id) ?? 0),
      wallMs: () => this.wallClocks.get(id)?.(clock.wallMs()) ?? clock.wallMs(),
      everyMs: (periodMs, tick) => clock.everyMs(periodMs, tick),
      defer: (run) => clock.defer(run),
    };
  }

  #snapshotsWith(id: number, image: Image | undefined): SnapshotsPart {
    const service = new FakeSnapshotsService();
    service.start = async (context) => {
      this.#serviceContexts.set(id, context);
      if (image !== undefined) await context.state.load(image.slot, toStream(image.chunks));
    };
    return fakeSnapshots(service);
  }

  async save(id: number): Promise<Image> {
    const { state } = this.#serviceContexts.get(id) as ServiceContext;
    const image = { slot: state.executedThrough, chunks: [] as Uint8Array[] };
    for await (const chunk of state.save()) image.chunks.push(chunk.slice());
    return image;
  }

  async stop(id: number): Promise<void> {
    await this.replica(id).close({ transfer: false });
    this.replicas.delete(id);
  }

  /** Connects a client to one member. */
  async client(id: number): Promise<Client> {
    const { clock } = this;
    const listen = this.#clients.listener(`client:${id}`);
    const stateMachine: StateMachine = this.machine(id);
    const server = await serveClients(this.replica(id), { listen, stateMachine, clock });
    const connector = this.#clients.connector(clock);
    const addresses = [`client:${id}`];
    const client = connectClient({ group: 'mixed', addresses, connector, clock });
    onTestFinished(async () => {
      await client.close();
      await server.close();
    });
    return client;
  }

  replica(id: number): Replica {
    return this.replicas.get(id) as Replica;
  }

  machine(id: number): VersionedMachine {
    return this.#machines.get(id) as VersionedMachine;
  }

  get leaderId(): number | undefined {
    return [...this.replicas.values()].find((replica) => replica.status().state === 'leader')?.id;
  }

  /** The active alarms of a member, as `<kind>` or `<kind> <member>`. */
  alarmsOf(id: number): string[] {
    const { alarms } = this.replica(id).status();
    return alarms.map(({ kind, member }) => `${kind} ${member ?? ''}`.trim());
  }

  propose(id: number, version = 1, bytes = 1): ReturnType<typeof outcomeOf> {
    return outcomeOf(this.replica(id).propose(commandOf(version, bytes)));
  }

  /** Proposes one command on each running member. */
  proposeOnAll(version = 1, bytes = 1): Promise<(number | string | undefined)[]> {
    return Promise.all([...this.replicas.keys()].map((id) => this.propose(id, version, bytes)));
  }

  /** Lets simulated time pass. */
  wait(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.schedule(ms, resolve));
  }

  untilAll(description: string, holds: (status: ReturnType<Replica['status']>) => boolean) {
    const replicas = [...this.replicas.values()];
    return this.clock.until(description, () => replicas.every((one) => holds(one.status())));
  }
}

async function* toStream(chunks: readonly Uint8Array[]): AsyncIterable<Uint8Array> {
  yield* chunks;
}
