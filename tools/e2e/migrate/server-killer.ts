// Kills and restarts servers while the members change.
import { setTimeout as delay } from 'node:timers/promises';
import pWaitFor from 'p-wait-for';
import { connect } from '../../cluster/connection.ts';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import type { ServerProcess } from '../../cluster/servers.ts';

const betweenMs = 1_500;
const downMs = 200;

/**
 * Kills one server after the other, each when the one before serves again: so a slow machine has as
 * many up as a fast one. Starts whoever does not run, also who was removed.
 */
export class ServerKiller {
  readonly #servers: readonly ServerProcess[];
  #isRunning = false;
  #done: Promise<void> = Promise.resolve();
  kills = 0;

  constructor(servers: readonly ServerProcess[]) {
    this.#servers = servers;
  }

  start(): void {
    this.#isRunning = true;
    this.#done = this.#run();
  }

  /** Everybody is up then. */
  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#done;
  }

  async #run(): Promise<void> {
    while (this.#isRunning) {
      await delay(betweenMs);
      await this.#servers[(2 * this.kills) % this.#servers.length]?.kill();
      this.kills += 1;
      await delay(downMs);
      const started = this.#servers.filter(({ isRunning }) => !isRunning);
      for (const server of started) server.start();
      await Promise.all(started.map(serves));
    }
  }
}

/** Or has ended by itself already, for it was removed. */
async function serves(server: ServerProcess): Promise<void> {
  const isUp = async (): Promise<boolean> => {
    if (server.isRunning) (await connect(server.endpoint, hangTimeoutMs)).disconnect();
    return true;
  };
  await pWaitFor(() => isUp().catch(() => false), waitOptions(`server ${server.id} to listen`));
}
