import { type Endpoint, type Reply, ReplyError, RespConnection } from './resp-connection.ts';

const connectMs = 1_000;
const answerMs = 10_000;
const pauseMs = 10;

/**
 * A client that knows all addresses. When its connection closes it goes to the next one, and sends
 * again what got no answer: only for commands that may be repeated.
 */
export class RoamingClient {
  readonly #endpoints: readonly Endpoint[];
  #at: number;
  #connection: Promise<RespConnection> | undefined;
  /** How often it had to go elsewhere. */
  moves = 0;

  constructor(endpoints: readonly Endpoint[], first: number) {
    this.#endpoints = endpoints;
    this.#at = first % endpoints.length;
  }

  /** An error that the server replies with is an answer. */
  async call(...words: readonly string[]): Promise<Reply> {
    for (;;) {
      const connection = this.#connected();
      try {
        return await (await connection).call(words, answerMs);
      } catch {
        await this.#leave(connection);
      }
    }
  }

  /** The same until it succeeds: also for a server that is about to end, or has no leader. */
  async insist(...words: readonly string[]): Promise<Reply> {
    for (;;) {
      const connection = this.#connected();
      const reply = await this.call(...words);
      if (!(reply instanceof ReplyError)) return reply;
      await this.#leave(connection);
    }
  }

  close(): void {
    this.#connection?.then((connection) => connection.close()).catch(() => undefined);
  }

  #connected(): Promise<RespConnection> {
    const endpoint = this.#endpoints[this.#at] as Endpoint;
    this.#connection ??= RespConnection.open(endpoint, connectMs);
    return this.#connection;
  }

  /** All commands of a connection lose it together, and the first of them moves on. */
  async #leave(connection: Promise<RespConnection>): Promise<void> {
    if (this.#connection !== connection) return;
    this.#connection = undefined;
    this.#at = (this.#at + 1) % this.#endpoints.length;
    this.moves += 1;
    connection.then((old) => old.close()).catch(() => undefined);
    // Nobody may be up: then this is how often it is tried.
    if (this.moves % this.#endpoints.length === 0) {
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }
}
