/** A Redis client for tests in which servers join and leave the group. */
import type { Redis } from 'ioredis';
import { connect, type Endpoint, ErrorReply, type Reply, send } from './connection.ts';
import { hangTimeoutMs } from './deadline.ts';

/** The client tries the next server if it gets no reply within this time. */
const replyTimeoutMs = 60_000;
const retryDelayMs = 10;

/**
 * When a connection closes, moves to the next server and resends the commands that got no reply.
 * Use it only for idempotent commands.
 */
export class FailoverClient {
  readonly #endpoints: readonly Endpoint[];
  #index: number;
  #connection: Promise<Redis> | undefined;
  /** The number of times the client has switched servers. */
  reconnects = 0;

  constructor(endpoints: readonly Endpoint[], firstIndex: number) {
    this.#endpoints = endpoints;
    this.#index = firstIndex % endpoints.length;
  }

  /** Returns an error reply from the server instead of retrying. */
  async call(...args: readonly string[]): Promise<Reply> {
    const deadlineMs = performance.now() + hangTimeoutMs;
    for (;;) {
      const connection = this.#getConnection();
      try {
        return await send(await connection, args, replyTimeoutMs);
      } catch (cause) {
        if (performance.now() > deadlineMs) throw timeoutError(args, cause);
        await this.#switchServer(connection);
      }
    }
  }

  /** Like `call`, but also retries on error replies, such as those of a stopping server. */
  async callUntilSuccess(...args: readonly string[]): Promise<Reply> {
    const deadlineMs = performance.now() + hangTimeoutMs;
    for (;;) {
      const connection = this.#getConnection();
      const reply = await this.call(...args);
      if (!(reply instanceof ErrorReply)) return reply;
      if (performance.now() > deadlineMs) throw timeoutError(args, reply.text);
      await this.#switchServer(connection);
    }
  }

  close(): void {
    this.#connection?.then((connection) => connection.disconnect()).catch(() => undefined);
  }

  #getConnection(): Promise<Redis> {
    const endpoint = this.#endpoints[this.#index] as Endpoint;
    this.#connection ??= connect(endpoint, replyTimeoutMs);
    return this.#connection;
  }

  /** All commands on a connection fail together, but only the first one switches servers. */
  async #switchServer(connection: Promise<Redis>): Promise<void> {
    if (this.#connection !== connection) return;
    this.#connection = undefined;
    this.#index = (this.#index + 1) % this.#endpoints.length;
    this.reconnects += 1;
    connection.then((old) => old.disconnect()).catch(() => undefined);
    // Pause after each full round, because all servers may be down.
    if (this.reconnects % this.#endpoints.length === 0) {
      await new Promise((resolve) => setTimeout(resolve, retryDelayMs));
    }
  }
}

function timeoutError(args: readonly string[], cause: unknown): Error {
  return new Error(`No server executed ${args.join(' ')} within ${hangTimeoutMs / 1_000} s.`, {
    cause,
  });
}
