/** Starts and measures a group on this machine, with replicas and clients in child processes. */
import { randomBytes } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ReplicaMetrics } from '@rsl/core';
import { ChildRpc } from './child.ts';
import { ClientPool } from './client-pool.ts';
import type { CoresUsed } from './cpu-usage.ts';
import { findFreePorts } from './free-ports.ts';
import type { BenchReplicaStatus } from './processes/bench-replica.ts';
import type { ReplicaFunctions } from './processes/replica.ts';
import { waitFor } from './wait-for.ts';
import type { Measurement, Workload } from './workload.ts';

const convergenceTimeoutMs = 30_000;

export interface GroupMeasurement extends Measurement, CoresUsed {
  /** The resident memory of each replica process at the end of the run, leader first. */
  readonly memoryMiB: readonly number[];
  /** The metrics that the leader itself recorded during the run. */
  readonly leader: ReplicaMetrics | undefined;
}

export class LocalGroup {
  readonly #workload: Workload;
  /** One process per replica, in order of replica ID, or a single process that runs them all. */
  readonly #processes: readonly ChildRpc<ReplicaFunctions>[];
  readonly #clients: ClientPool;

  constructor(workload: Workload) {
    this.#workload = workload;
    const length = workload.processes === 'one' ? 1 : workload.replicas;
    this.#processes = Array.from({ length }, () => new ChildRpc('replica'));
    this.#clients = new ClientPool(workload);
  }

  /** Resolves once the load is running. */
  async start(directory: string): Promise<void> {
    const workload = this.#workload;
    const listen = (await findFreePorts(workload.replicas)).map(
      (port) => `${workload.host}:${port}`,
    );
    const sharedKey = randomBytes(32).toString('hex');
    const clientAddresses = await Promise.all(
      listen.map((address, i) => {
        const folder = join(directory, `${i + 1}`);
        mkdirSync(folder, { recursive: true });
        const child = this.#processes[i % this.#processes.length] as ChildRpc<ReplicaFunctions>;
        return child.rpc.open({ id: i + 1, folder, listen: address, sharedKey, workload });
      }),
    );
    const members = listen.map((address, i) => ({
      id: i + 1,
      addresses: { [workload.transport]: address, client: clientAddresses[i] ?? '' },
    }));
    await this.#processes[0]?.rpc.createGroup(members);
    await this.#clients.start(clientAddresses);
  }

  /** Pauses or resumes the load. The processes keep running, so their code stays JIT-optimized. */
  async setPaused(isPaused: boolean): Promise<void> {
    await this.#clients.setPaused(isPaused);
  }

  async measure(): Promise<GroupMeasurement> {
    await this.#callAll((child) => child.rpc.resetStats());
    await this.#clients.resetStats();
    await sleep(this.#workload.measureMs);
    const measurement = await this.#clients.measurement();
    const cores = await this.#callAll((child) => child.rpc.coresUsed());
    const memory = await this.#callAll((child) => child.rpc.residentMiB());
    const leaderIndex = await this.#findLeaderIndex();
    const leader = (await this.#fetchMetrics())[leaderIndex];
    const leaderFirst = (values: readonly number[]): number[] => [
      ...values.slice(leaderIndex, leaderIndex + 1),
      ...values.toSpliced(leaderIndex, 1),
    ];
    return {
      ...measurement,
      leader,
      replicaCores: leaderFirst(cores),
      clientCores: measurement.cores,
      memoryMiB: leaderFirst(memory),
    };
  }

  /** Profiles each process during an extra run, whose results are discarded. */
  async profile(directory: string): Promise<void> {
    mkdirSync(directory, { recursive: true });
    const leaderIndex = await this.#findLeaderIndex();
    const fileOf = (i: number): string => {
      const role = i === leaderIndex ? 'leader' : `follower-${i + 1}`;
      const name = this.#workload.processes === 'one' ? 'replicas' : role;
      return join(directory, `${name}.cpuprofile`);
    };
    await Promise.all([
      this.#clients.beginProfile(),
      this.#callAll((child) => child.rpc.beginProfile()),
    ]);
    await sleep(this.#workload.measureMs);
    await Promise.all([
      this.#clients.endProfile(directory),
      this.#callAll((child, i) => child.rpc.endProfile(fileOf(i))),
    ]);
  }

  /** Stops the load and checks that all replicas reach the same state. */
  async finish(): Promise<void> {
    await this.#clients.kill();
    try {
      let states: string[] = [];
      const haveConverged = async (): Promise<boolean> => {
        states = (await this.#fetchStatuses()).map(
          ({ commandCount, checksum }) => `${commandCount} ${checksum}`,
        );
        return new Set(states).size === 1;
      };
      const describe = (): string => `the replicas to reach the same state: ${states.join(', ')}`;
      await waitFor(describe, haveConverged, { intervalMs: 50, timeoutMs: convergenceTimeoutMs });
    } finally {
      await this.kill();
    }
  }

  async kill(): Promise<void> {
    await Promise.all([this.#clients.kill(), this.#callAll((child) => child.kill())]);
  }

  async #fetchStatuses(): Promise<BenchReplicaStatus[]> {
    return (await this.#callAll((child) => child.rpc.statuses())).flat();
  }

  /** Waits for a leader, and returns its index among the replicas. */
  #findLeaderIndex(): Promise<number> {
    return waitFor('a leader', async () => {
      const index = (await this.#fetchStatuses()).findIndex(({ isLeader }) => isLeader);
      return index >= 0 && index;
    });
  }

  async #fetchMetrics(): Promise<ReplicaMetrics[]> {
    return (await this.#callAll((child) => child.rpc.metrics())).flat();
  }

  #callAll<T>(call: (child: ChildRpc<ReplicaFunctions>, i: number) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#processes.map(call));
  }
}
