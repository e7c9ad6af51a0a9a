import { randomBytes } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ReplicaMetrics } from '@rsl/core';
import { ChildRpc } from './child.ts';
import { ClientPool } from './client-pool.ts';
import { freePorts } from './free-ports.ts';
import { throughputSampleMs } from './tracing/overhead.ts';
import type { GroupTrace } from './tracing/explain.ts';
import type { RecordedTrace } from './tracing/tracer.ts';
import type { ClientTrace } from './tracing/spans.ts';
import type { BenchReplicaStatus } from './processes/bench-replica.ts';
import type { ReplicaFunctions } from './processes/replica.ts';
import { waitFor } from './wait-for.ts';
import type { Measurement, Workload } from './workload.ts';

const settledMsMax = 30_000;

/** One measurement of a group. */
export interface GroupMeasurement extends Measurement {
  /** Of each process with replicas, the leader’s first. */
  readonly replicaCores: readonly number[];
  /** MiB that each of them holds at the end, in the same order. */
  readonly memoryMiB: readonly number[];
  /** What the leader has measured by itself meanwhile. */
  readonly leader: ReplicaMetrics | undefined;
}

/** A group of replicas, each in a process or all in one, and its clients in others. */
export class LocalGroup {
  readonly #workload: Workload;
  /** In the order of their replicas. */
  readonly #processes: readonly ChildRpc<ReplicaFunctions>[];
  readonly #clients: ClientPool;

  constructor(workload: Workload) {
    this.#workload = workload;
    const length = workload.processes === 'one' ? 1 : workload.replicas;
    this.#processes = Array.from({ length }, () => new ChildRpc('replica'));
    this.#clients = new ClientPool(workload);
  }

  /** Resolves once commands are on their way. */
  async start(directory: string): Promise<void> {
    const workload = this.#workload;
    const listen = (await freePorts(workload.replicas)).map((port) => `${workload.host}:${port}`);
    const sharedKey = randomBytes(32).toString('hex');
    const clients = await Promise.all(
      listen.map((address, i) => {
        const folder = join(directory, `${i + 1}`);
        mkdirSync(folder, { recursive: true });
        const process = this.#processes[i % this.#processes.length] as ChildRpc<ReplicaFunctions>;
        const setup = { id: i + 1, folder, listen: address, sharedKey, workload };
        return process.rpc.open(setup);
      }),
    );
    const members = listen.map((address, i) => ({
      id: i + 1,
      addresses: { [workload.transport]: address, client: clients[i] ?? '' },
    }));
    await this.#processes[0]?.rpc.bootstrap(members);
    await this.#clients.start(clients);
  }

  async measure(): Promise<GroupMeasurement> {
    await this.#each((process) => process.rpc.resetStats());
    await this.#clients.resetStats();
    await sleep(this.#workload.measureMs);
    const seen = await this.#clients.measurement();
    const cores = await this.#each((process) => process.rpc.coresUsed());
    const memory = await this.#each((process) => process.rpc.residentMiB());
    const leaderAt = await this.#leaderAt();
    const leader = (await this.#each((process) => process.rpc.metrics())).flat()[leaderAt];
    const leaderFirst = (of: readonly number[]): number[] => [
      ...of.slice(leaderAt, leaderAt + 1),
      ...of.toSpliced(leaderAt, 1),
    ];
    return { ...seen, leader, replicaCores: leaderFirst(cores), memoryMiB: leaderFirst(memory) };
  }

  /** One more measurement: what happened to each slot, and to some commands. */
  async trace(): Promise<GroupTrace> {
    await this.#each((process) => process.rpc.resetStats());
    await this.#beginWatching();
    await sleep(this.#workload.measureMs);
    const metrics = (await this.#each((process) => process.rpc.metrics())).flat();
    const [clients, marked] = await this.#endWatching();
    const leaderAt = await this.#leaderAt();
    const replicas = marked.flat().map((one, i) => {
      return { ...one, id: i + 1, isLeader: i === leaderAt, metrics: metrics[i] as ReplicaMetrics };
    });
    return { replicas, clients };
  }

  /** Commands a second for a moment, while it is looked at or not. */
  async sampleThroughput(isTraced: boolean): Promise<number> {
    if (isTraced) await this.#beginWatching();
    await this.#clients.sampleThroughput();
    await sleep(throughputSampleMs);
    const perSecond = await this.#clients.sampleThroughput();
    if (isTraced) await this.#endWatching();
    return perSecond;
  }

  /** One more measurement, which counts for nothing, with a profile of each process. */
  async profile(directory: string): Promise<void> {
    mkdirSync(directory, { recursive: true });
    const leaderAt = await this.#leaderAt();
    const fileOf = (i: number): string => {
      const own = i === leaderAt ? 'leader' : `follower-${i + 1}`;
      return join(directory, `${this.#workload.processes === 'one' ? 'replicas' : own}.cpuprofile`);
    };
    await Promise.all([
      this.#clients.beginProfile(),
      this.#each((process) => process.rpc.beginProfile()),
    ]);
    await sleep(this.#workload.measureMs);
    await Promise.all([
      this.#clients.endProfile(directory),
      this.#each((process, i) => process.rpc.endProfile(fileOf(i))),
    ]);
  }

  /** Ends the load, and makes sure that all replicas are in the same state. */
  async finish(): Promise<void> {
    await this.#clients.kill();
    try {
      let states: string[] = [];
      const agree = async (): Promise<boolean> => {
        states = (await this.#moments()).map(({ count, sum }) => `${count} ${sum}`);
        return new Set(states).size === 1;
      };
      const what = (): string => `the replicas to reach the same state: ${states.join(', ')}`;
      await waitFor(what, agree, { intervalMs: 50, timeoutMs: settledMsMax });
    } finally {
      await this.kill();
    }
  }

  async kill(): Promise<void> {
    await Promise.all([this.#clients.kill(), this.#each((process) => process.kill())]);
  }

  async #beginWatching(): Promise<void> {
    await Promise.all([
      this.#clients.startTracing(),
      this.#each((process) => process.rpc.startTracing()),
    ]);
  }

  #endWatching(): Promise<[ClientTrace, (readonly RecordedTrace[])[]]> {
    return Promise.all([
      this.#clients.stopTracing(),
      this.#each((process) => process.rpc.stopTracing()),
    ]);
  }

  async #moments(): Promise<BenchReplicaStatus[]> {
    return (await this.#each((process) => process.rpc.statuses())).flat();
  }

  /** Its place among all replicas; the first one between two leaders. */
  async #leaderAt(): Promise<number> {
    const moments = await this.#moments();
    return Math.max(
      0,
      moments.findIndex(({ isLeader }) => isLeader),
    );
  }

  #each<T>(ask: (process: ChildRpc<ReplicaFunctions>, i: number) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#processes.map(ask));
  }
}
