/** A torture client that sends increments through an @rsl/client session. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Credentials } from '@rsl/certificates';
import { RslError } from '@rsl/core';
import { type Client, connectClient } from '@rsl/client';
import type { SeededRandom } from '@rsl/testing';
import { type Command, type Reply, textCodec } from '@rsl/server/codec';
import { tcpConnector } from '@rsl/transport-tcp';
import type { Increment, IncrementLog, IncrementOutcome } from './increments.ts';

export interface SessionClientOptions {
  readonly name: string;
  readonly addresses: readonly string[];
  readonly tls: Credentials | undefined;
  readonly increments: IncrementLog;
  readonly random: SeededRandom;
  readonly pauseMsMax: number;
  /** The number of increments in flight. */
  readonly depth: number;
  /** Collects errors and replies that a correct server never sends. */
  readonly unexpectedReplies: string[];
  /**
   * Retries a command with an unknown outcome as a new command, which bypasses deduplication. Some
   * commands are then executed twice, and the increment check must fail.
   */
  readonly retriesAsNew: boolean;
}

const counterCount = 8;
/** The short timeouts expire during an election, which produces unknown outcomes. */
const timeoutsMs = [250, 1_000, 4_000, 15_000];
/** The short TTLs expire while the client is partitioned. */
const ttlsMs = [1_500, 10_000, 60_000];
const attemptsMax = 50;

/** Sends increments until stopped, and records the outcome of each. */
export class SessionClient {
  readonly #options: SessionClientOptions;
  readonly #client: Client<Command, Reply>;
  readonly #running: Promise<void>;
  #isStopping = false;

  constructor(options: SessionClientOptions) {
    this.#options = options;
    const { addresses, depth, random, tls } = options;
    this.#client = connectClient({
      group: 'default',
      addresses,
      connector: tcpConnector({ deadAfterMs: 2_000, ...(tls && { tls }) }),
      codec: textCodec,
      sessionTtlMs: random.pick(ttlsMs),
    });
    this.#running = Promise.all(Array.from({ length: depth }, () => this.#run())).then(() => {});
  }

  /** Stops sending, waits for the increments in flight, and closes the session. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#running;
    await this.#client.close();
  }

  async #run(): Promise<void> {
    const { increments, name, pauseMsMax, random } = this.#options;
    while (!this.#isStopping) {
      const increment = increments.begin(name, `increments:${random.nextInt(counterCount)}`);
      await this.#increment(increment, random.pick(timeoutsMs));
      await delay(random.nextInt(pauseMsMax + 1));
    }
  }

  async #increment(increment: Increment, timeoutMs: number): Promise<void> {
    const { retriesAsNew } = this.#options;
    for (let attemptsLeft = retriesAsNew ? attemptsMax : 1; attemptsLeft > 0; attemptsLeft -= 1) {
      increment.outcome = await this.#propose(increment, timeoutMs);
      if (increment.outcome !== 'unknown') return;
    }
  }

  async #propose(increment: Increment, timeoutMs: number): Promise<IncrementOutcome> {
    const { counterKey, markerKey } = increment;
    const multi = [
      ['INCR', counterKey],
      ['INCR', markerKey],
    ];
    try {
      const reply = await this.#client.propose({ multi }, { timeoutMs });
      const [value] = Array.isArray(reply) ? (reply as readonly unknown[]) : [];
      if (typeof value === 'number') increment.reply = value;
      else this.#options.unexpectedReplies.push(`INCR ${counterKey}: ${JSON.stringify(reply)}`);
      return 'acknowledged';
    } catch (error) {
      return this.#classifyError(error);
    }
  }

  #classifyError(error: unknown): IncrementOutcome {
    if (!(error instanceof RslError) || !expectedErrorCodes.has(error.code)) {
      this.#options.unexpectedReplies.push(String(error));
      return 'unknown';
    }
    if (error.outcome === 'executed') return 'executed, no result';
    return error.outcome === 'not-executed' ? 'not executed' : 'unknown';
  }
}

/** The errors that a session client may receive while replicas fail and restart. */
const expectedErrorCodes: ReadonlySet<string> = new Set([
  'RSL_NOT_LEADER',
  'RSL_OUTCOME_UNKNOWN',
  'RSL_OVERLOADED',
  'RSL_RESULT_GONE',
  'RSL_SESSION_EXPIRED',
  'RSL_UNREACHABLE',
]);
