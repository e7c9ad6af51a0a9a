import type { Endpoint } from '../../cluster/connection.ts';
import { RoamingClient } from '../../cluster/roaming-client.ts';

/** Each writes keys of its own, one after the other, until each is acknowledged. */
export class Writers {
  readonly acknowledged: string[] = [];
  readonly #clients: readonly RoamingClient[];
  readonly #all: Promise<unknown>;
  #isRunning = true;

  constructor(endpoints: readonly Endpoint[], count: number) {
    this.#clients = Array.from({ length: count }, (_, i) => new RoamingClient(endpoints, i));
    this.#all = Promise.all(this.#clients.map((client, i) => this.#write(client, i)));
  }

  async end(): Promise<void> {
    this.#isRunning = false;
    await this.#all;
    for (const client of this.#clients) client.close();
  }

  async #write(client: RoamingClient, writer: number): Promise<void> {
    let number = 0;
    while (this.#isRunning) {
      const key = `w${writer}:${number++}`;
      await client.insist('SET', key, key);
      this.acknowledged.push(key);
    }
  }
}
