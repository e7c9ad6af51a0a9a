import type { Endpoint } from '../../cluster/connection.ts';
import { FailoverClient } from '../../cluster/failover-client.ts';

/** Each writes keys of its own, one after the other, until each is acknowledged. */
export class WriterPool {
  readonly acknowledged: string[] = [];
  readonly #clients: readonly FailoverClient[];
  readonly #all: Promise<unknown>;
  #isRunning = true;

  constructor(endpoints: readonly Endpoint[], count: number) {
    this.#clients = Array.from({ length: count }, (_, i) => new FailoverClient(endpoints, i));
    this.#all = Promise.all(this.#clients.map((client, i) => this.#write(client, i)));
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#all;
    for (const client of this.#clients) client.close();
  }

  async #write(client: FailoverClient, writer: number): Promise<void> {
    let number = 0;
    while (this.#isRunning) {
      const key = `w${writer}:${number++}`;
      await client.callUntilSuccess('SET', key, key);
      this.acknowledged.push(key);
    }
  }
}
