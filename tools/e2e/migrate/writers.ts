/** The write load of the migrate suite. */
import type { Endpoint } from '../../cluster/connection.ts';
import { FailoverClient } from '../../cluster/failover-client.ts';

/** Concurrent writers that each write unique keys, retrying every key until it is acknowledged. */
export class WriterPool {
  readonly acknowledged: string[] = [];
  readonly #clients: readonly FailoverClient[];
  readonly #done: Promise<unknown>;
  #isRunning = true;

  constructor(endpoints: readonly Endpoint[], count: number) {
    this.#clients = Array.from({ length: count }, (_, i) => new FailoverClient(endpoints, i));
    this.#done = Promise.all(this.#clients.map((client, i) => this.#write(client, i)));
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#done;
    for (const client of this.#clients) client.close();
  }

  async #write(client: FailoverClient, writer: number): Promise<void> {
    let sequence = 0;
    while (this.#isRunning) {
      const key = `w${writer}:${sequence++}`;
      await client.callUntilSuccess('SET', key, key);
      this.acknowledged.push(key);
    }
  }
}
