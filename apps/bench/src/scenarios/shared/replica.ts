/** A replica with a large state. It runs in a child process, and the parent calls its methods. */
import { join } from 'node:path';
import { type Replica, silentLogger, startReplica } from '@rsl/core';
import { fileLog } from '@rsl/log-file';
import { fileSnapshots, type Snapshots, snapshots } from '@rsl/snapshot';
import { mostPerSecond, OpenLoop } from './open-loop.ts';
import { routedTcp } from './routed-tcp.ts';
import { diskSpeed, type Link, linkSpeed } from './speeds.ts';
import { fillOf, Values } from './values.ts';
import type { Load, Moment, Phase, Saved, Setup } from './types.ts';

/** Values that one command makes: a turn of a few milliseconds. */
const valuesPerFill = 1_024;
const timeoutMs = 60_000;

export class LargeStateReplica {
  readonly #setup: Setup;
  readonly #values: Values;
  readonly #snapshots: Snapshots;
  #replica: Replica | undefined;
  #load: OpenLoop | undefined;

  constructor(setup: Setup) {
    this.#setup = setup;
    this.#values = new Values(setup);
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
      await this.#opened.propose(fillOf(at, some), { timeoutMs });
    }
  }

  async save(): Promise<Saved> {
    const fromMs = performance.now();
    const { meta } = await this.#snapshots.saveNow();
    const { bytes, digest, slot } = meta;
    return { slot, digest, bytes, ms: Math.round(performance.now() - fromMs) };
  }

  moment(): Moment {
    const { executedThrough, firstSlot, leader, state } = this.#opened.status();
    const leads = state === 'leader';
    return { leads, leader, executedThrough, firstSlot, values: this.#values.count };
  }

  async bootstrap(): Promise<void> {
    await this.#opened.bootstrap(this.#setup.members);
  }

  /** Bytes per second over the transport alone. Call it at both ends, before `open`. */
  linkSpeed(link: Link): Promise<number> {
    return linkSpeed(this.#setup, link);
  }

  diskSpeed(bytes: number): Promise<number> {
    return diskSpeed(this.#setup.folder, bytes);
  }

  /** The maximum throughput, in commands per second. */
  mostPerSecond(load: Load, ms: number): Promise<number> {
    return mostPerSecond(this.#opened, load, ms);
  }

  startLoad(load: Load): void {
    this.#load = new OpenLoop(this.#opened, load);
  }

  phase(name: string): void {
    this.#started.phase(name);
  }

  stopLoad(): Promise<Record<string, Phase>> {
    return this.#started.end();
  }

  /** The p99 latency in milliseconds over these phases. Call it after `stopLoad`. */
  p99(phases: readonly string[]): number {
    return this.#started.p99Ms(phases);
  }

  async close(): Promise<void> {
    await this.#replica?.close();
  }

  get #opened(): Replica {
    if (this.#replica === undefined) throw new Error('the replica is not open; call open first');
    return this.#replica;
  }

  get #started(): OpenLoop {
    if (this.#load === undefined) throw new Error('there is no load; call startLoad first');
    return this.#load;
  }
}
