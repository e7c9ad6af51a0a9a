/** Measures an `rsl-server` group that is already running. Only the clients are started here. */
import { mkdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClientPool } from './client-pool.ts';
import type { GroupMeasurement } from './local-group.ts';
import type { ExternalGroupOptions, Workload } from './workload.ts';

export class ExternalGroup {
  readonly #workload: Workload;
  readonly #group: ExternalGroupOptions;
  readonly #clients: ClientPool;

  constructor(workload: Workload, group: ExternalGroupOptions) {
    this.#workload = workload;
    this.#group = group;
    this.#clients = new ClientPool(workload);
  }

  /** Resolves once the load is running. */
  async start(): Promise<void> {
    await this.#clients.start(this.#group.addresses).catch((error: Error) => {
      error.message +=
        "; --group must list the servers' --members addresses, " +
        "and --group-name must equal the servers' --group";
      throw error;
    });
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
    mkdirSync(directory, { recursive: true });
    await this.#clients.beginProfile();
    await sleep(this.#workload.measureMs);
    await this.#clients.endProfile(directory);
  }

  /** Stops the load, then verifies and deletes the keys that the clients wrote. */
  async finish(): Promise<void> {
    const mismatches = await this.#clients.finish();
    await this.kill();
    if (mismatches > 0) throw new Error(`${mismatches} keys did not have their last written value`);
  }

  async kill(): Promise<void> {
    await this.#clients.kill();
  }
}
