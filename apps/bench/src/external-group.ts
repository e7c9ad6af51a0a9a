/** Measures an `rsl-server` group that is already running. Only the clients are started here. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ClientPool } from './client-pool.ts';
import type { GroupMeasurement } from './local-group.ts';
import { profileDuring, resetCpuOf, threadCoresOf } from './processes/probe.ts';
import { type Trace, traceRun } from './stages/breakdown.ts';
import type { Testbed } from './testbed.ts';
import type { Workload } from './workload.ts';

export class ExternalGroup {
  readonly #workload: Workload;
  readonly #clients: ClientPool;

  private constructor(workload: Workload, clients: ClientPool) {
    this.#workload = workload;
    this.#clients = clients;
  }

  /** Resolves once the load is running. */
  static async start(testbed: Testbed, workload: Workload): Promise<ExternalGroup> {
    const clients = new ClientPool(testbed, workload);
    await clients.start(workload.server?.addresses ?? []).catch((error: Error) => {
      error.message +=
        "; --group must list the servers' --members addresses, " +
        "and --group-name must equal the servers' --group";
      throw error;
    });
    return new ExternalGroup(workload, clients);
  }

  /** Measures one run. Omits the replicas' CPU and memory, which clients cannot observe. */
  async measure(): Promise<GroupMeasurement> {
    await resetCpuOf(this.#clients.byName);
    const measurement = await this.#clients.measure(this.#workload.measureMs);
    const threadCores = await threadCoresOf(this.#clients.byName);
    const clientCores = measurement.cores;
    return { ...measurement, clientCores, threadCores, replicaCores: [], memoryMiB: [] };
  }

  trace(): Promise<Trace> {
    const processes = Object.values(this.#clients.byName);
    return traceRun(processes, this.#workload.measureMs, (ms) => this.#clients.measure(ms));
  }

  /** Profiles each client process during an extra run, whose results are discarded. */
  async profile(directory: string): Promise<void> {
    await profileDuring(this.#clients.byName, { directory }, () => sleep(this.#workload.measureMs));
  }

  /** Stops the load, then verifies and deletes the keys that the clients wrote. */
  async finish(): Promise<void> {
    const mismatches = await this.#clients.finish();
    if (mismatches > 0) throw new Error(`${mismatches} keys did not have their last written value`);
  }
}
