/** A replica with a large state. It runs in a child process, and the parent calls its methods. */
import { join } from 'node:path';
import { type Replica, silentLogger, startReplica } from '@rsl/core';
import { fileLog } from '@rsl/log-file';
import { fileSnapshots, type Snapshots, snapshots } from '@rsl/snapshot';
import { tcpPeersOf } from '../../process-group.ts';
import {
  type LinkBandwidthOptions,
  measureDiskBandwidth,
  measureLinkBandwidth,
} from './bandwidth.ts';
import { encodeFill, LargeStateMachine } from './large-state-machine.ts';
import { generateCommands, measureMaxThroughput, OpenLoopLoad } from './open-loop.ts';
import { routedTcp, routingOf } from './routed-tcp.ts';
import type {
  LargeStateReplicaOptions,
  LargeStateReplicaStatus,
  LoadOptions,
  PhaseStats,
  SaveResult,
} from './types.ts';

/** Small enough that one fill command executes in a few milliseconds. */
const valuesPerFill = 1_024;
const timeoutMs = 60_000;

export class LargeStateReplica {
  readonly #options: LargeStateReplicaOptions;
  readonly #machine: LargeStateMachine;
  readonly #snapshots: Snapshots;
  #replica: Replica | undefined;
  #load: OpenLoopLoad | undefined;

  constructor(options: LargeStateReplicaOptions) {
    this.#options = options;
    this.#machine = new LargeStateMachine(options.valueBytes);
    const store = fileSnapshots(join(options.dataDir, 'snapshots'), options.store);
    this.#snapshots = snapshots({ ...options.snapshots, store });
  }

  async open(): Promise<void> {
    const { dataDir, id, limits = {}, members } = this.#options;
    this.#replica = await startReplica({
      group: 'measured',
      self: id,
      isolation: 'thread',
      stateMachine: this.#machine,
      log: fileLog(join(dataDir, 'log'), this.#options.log),
      transport: routedTcp(routingOf(this.#options)),
      peers: tcpPeersOf(members).filter((member) => member.id !== id),
      limits,
      logger: { ...silentLogger, error: (...args) => console.error(`replica ${id}`, ...args) },
      snapshots: this.#snapshots,
    });
  }

  /** Creates `count` values, starting at key `from`. */
  async fill(from: number, count: number): Promise<void> {
    for (let key = from; key < from + count; key += valuesPerFill) {
      const batchSize = Math.min(valuesPerFill, from + count - key);
      await this.#startedReplica.propose(encodeFill(key, batchSize), { timeoutMs });
    }
  }

  async save(): Promise<SaveResult> {
    const startMs = performance.now();
    const { meta } = await this.#snapshots.saveNow();
    const { bytes, digest, slot } = meta;
    return { slot, digest, bytes, ms: Math.round(performance.now() - startMs) };
  }

  leader(): number | undefined {
    return this.#startedReplica.status().leader;
  }

  status(): LargeStateReplicaStatus {
    const { executedThrough, firstSlot } = this.#startedReplica.status();
    return { executedThrough, firstSlot, valueCount: this.#machine.count };
  }

  async createGroup(): Promise<void> {
    await this.#startedReplica.createGroup(tcpPeersOf(this.#options.members));
  }

  /**
   * Measures the transport's bandwidth without consensus, in bytes per second. Call it on both the
   * sending and the receiving replica, before `open`.
   */
  measureLinkBandwidth(link: LinkBandwidthOptions): Promise<number> {
    return measureLinkBandwidth(this.#options, link);
  }

  measureDiskBandwidth(bytes: number): Promise<number> {
    return measureDiskBandwidth(this.#options.dataDir, bytes);
  }

  /** The maximum throughput, in commands per second. */
  measureMaxThroughput(load: LoadOptions, ms: number): Promise<number> {
    return measureMaxThroughput(this.#startedReplica, generateCommands(load), {
      callsInFlight: 10,
      ms,
    });
  }

  startLoad(load: LoadOptions): void {
    this.#load = new OpenLoopLoad(this.#startedReplica, load);
  }

  /** Starts a named period of the load, whose statistics are reported separately. */
  startPhase(name: string): void {
    this.#runningLoad.startPhase(name);
  }

  stopLoad(): Promise<Record<string, PhaseStats>> {
    return this.#runningLoad.stop();
  }

  /** The p99 latency in milliseconds over these phases. Call it after `stopLoad`. */
  p99Ms(phases: readonly string[]): number {
    return this.#runningLoad.p99Ms(phases);
  }

  async close(): Promise<void> {
    await this.#replica?.close();
  }

  get #startedReplica(): Replica {
    if (this.#replica === undefined) throw new Error('the replica is not open; call open first');
    return this.#replica;
  }

  get #runningLoad(): OpenLoopLoad {
    if (this.#load === undefined) throw new Error('there is no load; call startLoad first');
    return this.#load;
  }
}
