// The write load of the replace suite, and its throughput and latency figures.
import pWaitFor from 'p-wait-for';
import { type Endpoint, ErrorReply } from '../../cluster/connection.ts';
import { waitOptions } from '../../cluster/deadline.ts';
import { FailoverClient } from '../../cluster/failover-client.ts';

/** Without a limit, a machine too slow for the rate would overload and reject commands. */
const inFlightMax = 1_000;

/** What clients have seen since some moment. */
export interface LoadStats {
  readonly ms: number;
  readonly completed: number;
  readonly perSecond: number;
  /** In the second with the fewest answers. */
  readonly worstPerSecond: number;
  /** The longest time in which nobody was answered. */
  readonly longestPauseMs: number;
  /** The longest that anybody waited for one answer. */
  readonly latencyMsMax: number;
}

/** Clients that write at a steady rate. Latency counts from the time a command was due. */
export class FixedRateLoad {
  readonly #clients: readonly FailoverClient[];
  readonly #perMs: number;
  readonly #fromMs = performance.now();
  readonly #timer: NodeJS.Timeout;
  #sent = 0;
  #open = 0;
  #answers: number[] = [];
  #longestWaitMs = 0;
  readonly errors: string[] = [];
  /** Keys, each with itself as its value. */
  readonly acknowledged: string[] = [];

  constructor(endpoints: readonly Endpoint[], given: { clients: number; perSecond: number }) {
    const { clients, perSecond } = given;
    this.#clients = Array.from({ length: clients }, (_, i) => new FailoverClient(endpoints, i % 3));
    this.#perMs = perSecond / 1_000;
    this.#timer = setInterval(() => this.#tick(), 1);
  }

  get reconnects(): number {
    return this.#clients.reduce((sum, { reconnects }) => sum + reconnects, 0);
  }

  /** The longest time since then in which nobody was answered; what was seen stays. */
  longestPauseSince(sinceMs: number): number {
    let [lastMs, longestMs] = [sinceMs, 0];
    for (const atMs of [...this.#answers, performance.now()]) {
      if (atMs < sinceMs) continue;
      longestMs = Math.max(longestMs, atMs - lastMs);
      lastMs = atMs;
    }
    return Math.round(longestMs);
  }

  /** What was seen since the last time. */
  collectStats(sinceMs: number): LoadStats {
    const untilMs = performance.now();
    const answers = this.#answers;
    const longestPauseMs = this.longestPauseSince(sinceMs);
    const latencyMsMax = Math.round(this.#longestWaitMs);
    this.#answers = [];
    this.#longestWaitMs = 0;
    const ms = untilMs - sinceMs;
    const bySecond = Array.from({ length: Math.floor(ms / 1_000) }, () => 0);
    for (const atMs of answers) {
      const second = Math.floor((atMs - sinceMs) / 1_000);
      if (second < bySecond.length) bySecond[second] = (bySecond[second] ?? 0) + 1;
    }
    return {
      ms: Math.round(ms),
      completed: answers.length,
      perSecond: Math.round((1_000 * answers.length) / ms),
      worstPerSecond: Math.min(...bySecond),
      longestPauseMs,
      latencyMsMax,
    };
  }

  /** Resolves once everything has been answered. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await pWaitFor(() => this.#open === 0, waitOptions('the last replies'));
    for (const client of this.#clients) client.close();
  }

  #tick(): void {
    const due = Math.floor((performance.now() - this.#fromMs) * this.#perMs);
    for (; this.#sent < due && this.#open < inFlightMax; this.#sent += 1) {
      void this.#write(this.#sent);
    }
  }

  async #write(number: number): Promise<void> {
    const dueMs = this.#fromMs + number / this.#perMs;
    const client = this.#clients[number % this.#clients.length] as FailoverClient;
    this.#open += 1;
    const key = `k${number}`;
    const reply = await client.call('SET', key, key);
    if (reply instanceof ErrorReply) this.errors.push(reply.text);
    else this.acknowledged.push(key);
    const nowMs = performance.now();
    this.#answers.push(nowMs);
    this.#longestWaitMs = Math.max(this.#longestWaitMs, nowMs - dueMs);
    this.#open -= 1;
  }
}
