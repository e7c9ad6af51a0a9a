/** Starts and measures a group on this machine, with replicas and clients in child processes. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClientPool } from './client-pool.ts';
import type { CoresUsed, ThreadCores } from './cpu-usage.ts';
import { findFreeAddresses } from './free-ports.ts';
import { ProcessGroup } from './process-group.ts';
import { profileDuring, threadCoresOf } from './processes/probe.ts';
import type { ReplicaFunctions } from './processes/replica.ts';
import { type Trace, traceRun } from './stages/breakdown.ts';
import type { Testbed } from './testbed.ts';
import { waitFor } from './wait-for.ts';
import type { Measurement, Workload } from './workload.ts';

const convergenceTimeoutMs = 30_000;

export interface GroupMeasurement extends Measurement, CoresUsed {
  /** The resident memory of each replica process at the end of the run, leader first. */
  readonly memoryMiB: readonly number[];
  readonly threadCores: ThreadCores;
}

type Replicas = ProcessGroup<ReplicaFunctions>;

export class LocalGroup {
  readonly #workload: Workload;
  readonly #replicas: Replicas;
  readonly #clients: ClientPool;

  private constructor(workload: Workload, replicas: Replicas, clients: ClientPool) {
    this.#workload = workload;
    this.#replicas = replicas;
    this.#clients = clients;
  }

  /** Resolves once the load is running. */
  static async start(testbed: Testbed, workload: Workload): Promise<LocalGroup> {
    const addresses = await findFreeAddresses(workload.replicas, workload.host);
    const setup = { sharedKey: randomBytes(32).toString('hex'), workload };
    const replicas: Replicas = new ProcessGroup(testbed, 'replica', addresses, { setup });
    const clients = new ClientPool(testbed, workload);
    const clientAddresses = await replicas.callAll(({ rpc }) => rpc.open());
    const members = addresses.map((address, i) => ({
      id: i + 1,
      addresses: { [workload.transport]: address, client: clientAddresses[i] ?? '' },
    }));
    await replicas.get(1).rpc.createGroup(members);
    await clients.start(clientAddresses);
    return new LocalGroup(workload, replicas, clients);
  }

  async measure(): Promise<GroupMeasurement> {
    await Promise.all(this.#processes.map(({ probe }) => probe.resetCpu()));
    const measurement = await this.#clients.measure(this.#workload.measureMs);
    const roles = await this.#replicas.findRoles();
    const probes = Object.values(roles).map(({ probe }) => probe);
    return {
      ...measurement,
      replicaCores: await Promise.all(probes.map((probe) => probe.coresUsed())),
      clientCores: measurement.cores,
      memoryMiB: await Promise.all(probes.map((probe) => probe.residentMiB())),
      threadCores: await threadCoresOf({ ...roles, ...this.#clients.byName }),
    };
  }

  get #processes() {
    return [...this.#replicas.running, ...Object.values(this.#clients.byName)];
  }

  trace(): Promise<Trace> {
    return traceRun(this.#processes, this.#workload.measureMs, (ms) => this.#clients.measure(ms));
  }

  /** Profiles each process during an extra run, whose results are discarded. */
  async profile(directory: string): Promise<void> {
    const processes = { ...(await this.#replicas.findRoles()), ...this.#clients.byName };
    await profileDuring(processes, { directory }, () => sleep(this.#workload.measureMs));
  }

  /** Stops the load and checks that all replicas reach the same state. */
  async finish(): Promise<void> {
    await this.#clients.kill();
    let states: string[] = [];
    const haveConverged = async (): Promise<boolean> => {
      states = await this.#replicas.callAll(({ rpc }) => rpc.state());
      return new Set(states).size === 1;
    };
    const describe = (): string => `the replicas to reach the same state: ${states.join(', ')}`;
    await waitFor(describe, haveConverged, { intervalMs: 50, timeoutMs: convergenceTimeoutMs });
  }
}
