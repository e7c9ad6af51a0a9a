import { mkdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClientPool } from './client-pool.ts';
import type { GroupMeasurement } from './local-group.ts';
import type { ExternalGroupOptions, Workload } from './workload.ts';

/** A group of `rsl-server` that somebody else has started: only its clients are ours. */
export class ExternalGroup {
  readonly #workload: Workload;
  readonly #server: ExternalGroupOptions;
  readonly #clients: ClientPool;

  constructor(workload: Workload, server: ExternalGroupOptions) {
    this.#workload = workload;
    this.#server = server;
    this.#clients = new ClientPool(workload);
  }

  /** Resolves once commands are on their way. */
  async start(): Promise<void> {
    await this.#clients.start(this.#server.addresses).catch((error: Error) => {
      error.message += `; --group takes what rsl-server has as --session-listen, --group-name its --group`;
      throw error;
    });
  }

  /** What replicas take for it can be seen from inside only. */
  async measure(): Promise<GroupMeasurement> {
    await this.#clients.resetStats();
    await sleep(this.#workload.measureMs);
    const seen = await this.#clients.measurement();
    return { ...seen, leader: undefined, replicaCores: [], memoryMiB: [] };
  }

  /** One more measurement, which counts for nothing, with a profile of each client process. */
  async profile(directory: string): Promise<void> {
    mkdirSync(directory, { recursive: true });
    await this.#clients.beginProfile();
    await sleep(this.#workload.measureMs);
    await this.#clients.endProfile(directory);
  }

  /** Ends the load, makes sure that the group has what was written, and removes it. */
  async finish(): Promise<void> {
    const wrong = await this.#clients.finish();
    await this.kill();
    if (wrong > 0) throw new Error(`${wrong} keys did not have the value that was written last`);
  }

  async kill(): Promise<void> {
    await this.#clients.kill();
  }
}
