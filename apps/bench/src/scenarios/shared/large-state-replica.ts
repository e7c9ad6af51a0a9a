/** A replica with a large state. It runs in a child process, and the parent calls its methods. */
import { join } from 'node:path';
import { type Replica, silentLogger, startReplica } from '@rsl/core';
import { fileLog } from '@rsl/log-file';
import { fileSnapshots, type Snapshots, snapshots } from '@rsl/snapshot';
import { measureMaxThroughput, OpenLoopLoad } from './open-loop.ts';
import { routedTcp } from './routed-tcp.ts';
import {
  measureDiskBandwidth,
  type LinkBandwidthOptions,
  measureLinkBandwidth,
} from './bandwidth.ts';
import { encodeFill, LargeStateMachine } from './large-state-machine.ts';
import type {
  LoadOptions,
  LargeStateReplicaStatus,
  PhaseStats,
  SaveResult,
  LargeStateReplicaOptions,
} from './types.ts';

/** Values that one command makes: a turn of a few milliseconds. */
const valuesPerFill = 1_024;
const timeoutMs = 60_000;

export class LargeStateReplica {
  readonly #setup: LargeStateReplicaOptions;
  readonly #values: LargeStateMachine;
  readonly #snapshots: Snapshots;
  #replica: Replica | undefined;
  #load: OpenLoopLoad | undefined;

  constructor(setup: LargeStateReplicaOptions) {
    this.#setup = setup;
    this.#values = new LargeStateMachine(setup);
    const store = fileSnapshots(join(setup.folder, 'snapshots'), setup.store);
    this.#snapshots = snapshots({ ...setup.snapshots, store });
  }

  async open(): Promise<void> {
    const { folder, id, limits = {}, listen, members, routes } = this.#setup;
    this.#replica = await startReplica({
      group: 'measured',
      self: id,
      isolation: 'thread',
      stateMachine: this.#values,
      log: fileLog(join(folder, 'log'), this.#setup.log),
      transport: routedTcp({ listen, routes }),
      peers: members.filter((member) => member.id !== id),
      limits,
      logger: { ...silentLogger, error: (...what) => console.error(`replica ${id}`, ...what) },
      layers: [this.#snapshots],
    });
  }

  async fill(from: number, count: number): Promise<void> {
    for (let at = from; at < from + count; at += valuesPerFill) {
      const some = Math.min(valuesPerFill, from + count - at);
      await this.#opened.propose(encodeFill(at, some), { timeoutMs });
    }
  }

  async save(): Promise<SaveResult> {
    const fromMs = performance.now();
    const { meta } = await this.#snapshots.saveNow();
    const { bytes, digest, slot } = meta;
    return { slot, digest, bytes, ms: Math.round(performance.now() - fromMs) };
  }

  status(): LargeStateReplicaStatus {
    const { executedThrough, firstSlot, leader, state } = this.#opened.status();
    const isLeader = state === 'leader';
    return { isLeader, leader, executedThrough, firstSlot, valueCount: this.#values.count };
  }

  async bootstrap(): Promise<void> {
    await this.#opened.bootstrap(this.#setup.members);
  }

  /** Bytes per second over the transport alone. Call it at both ends, before `open`. */
  measureLinkBandwidth(link: LinkBandwidthOptions): Promise<number> {
    return measureLinkBandwidth(this.#setup, link);
  }

  measureDiskBandwidth(bytes: number): Promise<number> {
    return measureDiskBandwidth(this.#setup.folder, bytes);
  }

  /** The maximum throughput, in commands per second. */
  measureMaxThroughput(load: LoadOptions, ms: number): Promise<number> {
    return measureMaxThroughput(this.#opened, load, ms);
  }

  startLoad(load: LoadOptions): void {
    this.#load = new OpenLoopLoad(this.#opened, load);
  }

  startPhase(name: string): void {
    this.#started.startPhase(name);
  }

  stopLoad(): Promise<Record<string, PhaseStats>> {
    return this.#started.stop();
  }

  /** The p99 latency in milliseconds over these phases. Call it after `stopLoad`. */
  p99Ms(phases: readonly string[]): number {
    return this.#started.p99Ms(phases);
  }

  async close(): Promise<void> {
    await this.#replica?.close();
  }

  get #opened(): Replica {
    if (this.#replica === undefined) throw new Error('the replica is not open; call open first');
    return this.#replica;
  }

  get #started(): OpenLoopLoad {
    if (this.#load === undefined) throw new Error('there is no load; call startLoad first');
    return this.#load;
  }
}
