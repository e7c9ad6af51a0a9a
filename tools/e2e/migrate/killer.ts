import { RespConnection } from '../../cluster/resp-connection.ts';
import { type Server, until } from '../../cluster/servers.ts';

const betweenMs = 1_500;
const downMs = 200;

/**
 * Kills one server after the other, each when the one before serves again: so a slow machine has as
 * many up as a fast one. Starts whoever does not run, also who was removed.
 */
export class Killer {
  readonly #servers: readonly Server[];
  #isRunning = false;
  #done: Promise<void> = Promise.resolve();
  kills = 0;

  constructor(servers: readonly Server[]) {
    this.#servers = servers;
  }

  begin(): void {
    this.#isRunning = true;
    this.#done = this.#run();
  }

  /** Everybody is up then. */
  async end(): Promise<void> {
    this.#isRunning = false;
    await this.#done;
  }

  async #run(): Promise<void> {
    while (this.#isRunning) {
      await wait(betweenMs);
      await this.#servers[(2 * this.kills) % this.#servers.length]?.kill();
      this.kills += 1;
      await wait(downMs);
      const started = this.#servers.filter(({ isRunning }) => !isRunning);
      for (const server of started) server.start();
      await Promise.all(started.map(serves));
    }
  }
}

/** Or has ended by itself already, for it was removed. */
async function serves(server: Server): Promise<void> {
  await until(`${server.id} serves`, async () => {
    if (server.isRunning) (await RespConnection.open(server.endpoint, 1_000)).close();
    return true;
  });
}

const wait = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
