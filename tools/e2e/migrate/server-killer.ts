/** Kills and restarts servers during membership changes. */
import { setTimeout as delay } from 'node:timers/promises';
import pWaitFor from 'p-wait-for';
import { connect } from '../../cluster/connection.ts';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import type { ServerProcess } from '../../cluster/servers.ts';

const killIntervalMs = 1_500;
const downtimeMs = 200;

/**
 * Kills one server at a time, and waits until it is listening again before killing the next, so
 * that a slow machine has as many servers up as a fast one. Also restarts removed servers.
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

  /** Resolves once every killed server has been restarted. */
  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#done;
  }

  async #run(): Promise<void> {
    while (this.#isRunning) {
      await delay(killIntervalMs);
      await this.#servers[(2 * this.kills) % this.#servers.length]?.kill();
      this.kills += 1;
      await delay(downtimeMs);
      const stoppedServers = this.#servers.filter(({ isRunning }) => !isRunning);
      for (const server of stoppedServers) server.start();
      await Promise.all(stoppedServers.map(waitUntilListening));
    }
  }
}

/** Also resolves if the server has already exited, as it does after removal from the group. */
async function waitUntilListening(server: ServerProcess): Promise<void> {
  const isUp = async (): Promise<boolean> => {
    if (server.isRunning) (await connect(server.endpoint, hangTimeoutMs)).disconnect();
    return true;
  };
  await pWaitFor(() => isUp().catch(() => false), waitOptions(`server ${server.id} to listen`));
}
