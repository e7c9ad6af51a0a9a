/** A Redis client of the torture suite. It records every command in the history. */
import { setTimeout as delay } from 'node:timers/promises';
import type { SeededRandom } from '@rsl/testing';
import type { Redis } from 'ioredis';
import { connect, type Endpoint, isOpen, send } from '../../cluster/connection.ts';
import type { History } from './history.ts';
import { argsOf } from './redis-model.ts';
import type { Workload } from './workload.ts';

export interface RedisClientOptions {
  readonly name: string;
  readonly endpoint: Endpoint;
  readonly workload: Workload;
  readonly history: History;
  readonly random: SeededRandom;
  /** The number of commands in flight. */
  readonly depth: number;
  /** The maximum delay between a reply and the next command. */
  readonly pauseMsMax: number;
  readonly replyTimeoutMs: number;
  readonly reconnectDelayMs: number;
}

/** Holds one connection to one replica and reconnects when it closes. Never resends a command. */
export class RedisClient {
  readonly #options: RedisClientOptions;
  #isStopping = false;
  #connection: Redis | undefined;
  readonly #running: Promise<void>;

  constructor(options: RedisClientOptions) {
    this.#options = options;
    this.#running = this.#run();
  }

  /** Stops sending and waits for the outstanding replies. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#running;
    this.#connection?.disconnect();
  }

  /** Stops without waiting for replies. Commands in flight get an unknown outcome. */
  abort(): void {
    this.#isStopping = true;
    this.#connection?.disconnect();
  }

  async #run(): Promise<void> {
    const { endpoint, depth, reconnectDelayMs, replyTimeoutMs } = this.#options;
    while (!this.#isStopping) {
      try {
        this.#connection = await connect(endpoint, replyTimeoutMs);
      } catch {
        await delay(reconnectDelayMs);
        continue;
      }
      const connection = this.#connection;
      await Promise.all(Array.from({ length: depth }, () => this.#sendCommands(connection)));
    }
  }

  async #sendCommands(connection: Redis): Promise<void> {
    const { name, workload, history, random, pauseMsMax, replyTimeoutMs } = this.#options;
    while (!this.#isStopping && isOpen(connection)) {
      const input = workload.next(name);
      await history.record(name, input, () => send(connection, argsOf(input), replyTimeoutMs));
      await delay(random.nextInt(pauseMsMax + 1));
    }
  }
}
