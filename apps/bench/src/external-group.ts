/** Measures an `rsl-server` group that is already running. Only the clients are started here. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ClientPool } from './client-pool.ts';
import type { GroupMeasurement } from './local-group.ts';
import { profileDuring } from './processes/probe.ts';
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

  /**
   * Measures one run. Omits the replicas' metrics, CPU and memory, which clients cannot observe.
   */
  async measure(): Promise<GroupMeasurement> {
    await this.#clients.resetStats();
    await sleep(this.#workload.measureMs);
    const measurement = await this.#clients.measurement();
    const clientCores = measurement.cores;
    return { ...measurement, clientCores, leader: undefined, replicaCores: [], memoryMiB: [] };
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
