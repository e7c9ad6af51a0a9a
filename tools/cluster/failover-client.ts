// A Redis client for tests in which servers join and leave the group.
import type { Redis } from 'ioredis';
import { connect, type Endpoint, ErrorReply, type Reply, send } from './connection.ts';
import { hangTimeoutMs } from './deadline.ts';

/** After this time the client tries the next server. */
const answerMs = 60_000;
const pauseMs = 10;

/**
 * A client that knows all addresses. When its connection closes it goes to the next one, and sends
 * again what got no answer: only for commands that may be repeated.
 */
export class FailoverClient {
  readonly #endpoints: readonly Endpoint[];
  #at: number;
  #connection: Promise<Redis> | undefined;
  /** How often it had to go elsewhere. */
  reconnects = 0;

  constructor(endpoints: readonly Endpoint[], first: number) {
    this.#endpoints = endpoints;
    this.#at = first % endpoints.length;
  }

  /** An error that the server replies with is an answer. */
  async call(...words: readonly string[]): Promise<Reply> {
    const giveUpMs = performance.now() + hangTimeoutMs;
    for (;;) {
      const connection = this.#connected();
      try {
        return await send(await connection, words, answerMs);
      } catch (cause) {
        if (performance.now() > giveUpMs) throw timedOut(words, cause);
        await this.#leave(connection);
      }
    }
  }

  /** The same until it succeeds: also for a server that is about to end, or has no leader. */
  async callUntilSuccess(...words: readonly string[]): Promise<Reply> {
    const giveUpMs = performance.now() + hangTimeoutMs;
    for (;;) {
      const connection = this.#connected();
      const reply = await this.call(...words);
      if (!(reply instanceof ErrorReply)) return reply;
      if (performance.now() > giveUpMs) throw timedOut(words, reply.text);
      await this.#leave(connection);
    }
  }

  close(): void {
    this.#connection?.then((connection) => connection.disconnect()).catch(() => undefined);
  }

  #connected(): Promise<Redis> {
    const endpoint = this.#endpoints[this.#at] as Endpoint;
    this.#connection ??= connect(endpoint, answerMs);
    return this.#connection;
  }

  /** All commands of a connection lose it together, and the first of them moves on. */
  async #leave(connection: Promise<Redis>): Promise<void> {
    if (this.#connection !== connection) return;
    this.#connection = undefined;
    this.#at = (this.#at + 1) % this.#endpoints.length;
    this.reconnects += 1;
    connection.then((old) => old.disconnect()).catch(() => undefined);
    // Nobody may be up: then this is how often it is tried.
    if (this.reconnects % this.#endpoints.length === 0) {
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }
}

function timedOut(words: readonly string[], cause: unknown): Error {
  return new Error(`No server executed ${words.join(' ')} within ${hangTimeoutMs / 1_000} s.`, {
    cause,
  });
}
