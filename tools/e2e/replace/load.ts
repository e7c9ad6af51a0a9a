/** The write load of the replace suite, and its throughput and latency statistics. */
import pWaitFor from 'p-wait-for';
import { type Endpoint, ErrorReply } from '../../cluster/connection.ts';
import { waitOptions } from '../../cluster/deadline.ts';
import { FailoverClient } from '../../cluster/failover-client.ts';

/** Without a limit, a machine too slow for the rate would be overloaded and reject commands. */
const inFlightMax = 1_000;

/** Client-side statistics for one measurement interval. */
export interface LoadStats {
  readonly ms: number;
  readonly completed: number;
  readonly perSecond: number;
  /** Throughput in the slowest second. */
  readonly worstPerSecond: number;
  /** The longest gap between two replies, across all clients. */
  readonly longestPauseMs: number;
  readonly latencyMsMax: number;
}

/** Clients that write at a steady rate. Latency counts from the time a command was due. */
export class FixedRateLoad {
  readonly #clients: readonly FailoverClient[];
  readonly #perMs: number;
  readonly #startMs = performance.now();
  readonly #timer: NodeJS.Timeout;
  #sent = 0;
  #inFlight = 0;
  #replyTimesMs: number[] = [];
  #latencyMsMax = 0;
  readonly errors: string[] = [];
  /** The acknowledged keys. Each key holds its own name. */
  readonly acknowledged: string[] = [];

  constructor(endpoints: readonly Endpoint[], options: { clients: number; perSecond: number }) {
    const { clients, perSecond } = options;
    this.#clients = Array.from({ length: clients }, (_, i) => new FailoverClient(endpoints, i % 3));
    this.#perMs = perSecond / 1_000;
    this.#timer = setInterval(() => this.#tick(), 1);
  }

  get reconnects(): number {
    return this.#clients.reduce((sum, { reconnects }) => sum + reconnects, 0);
  }

  /** Returns the longest gap between replies since `sinceMs`, without resetting the statistics. */
  longestPauseSince(sinceMs: number): number {
    let [lastMs, longestMs] = [sinceMs, 0];
    for (const atMs of [...this.#replyTimesMs, performance.now()]) {
      if (atMs < sinceMs) continue;
      longestMs = Math.max(longestMs, atMs - lastMs);
      lastMs = atMs;
    }
    return Math.round(longestMs);
  }

  /** Returns and resets the statistics. `sinceMs` is the time of the previous reset. */
  collectStats(sinceMs: number): LoadStats {
    const untilMs = performance.now();
    const replyTimesMs = this.#replyTimesMs;
    const longestPauseMs = this.longestPauseSince(sinceMs);
    const latencyMsMax = Math.round(this.#latencyMsMax);
    this.#replyTimesMs = [];
    this.#latencyMsMax = 0;
    const ms = untilMs - sinceMs;
    const bySecond = Array.from({ length: Math.floor(ms / 1_000) }, () => 0);
    for (const atMs of replyTimesMs) {
      const second = Math.floor((atMs - sinceMs) / 1_000);
      if (second < bySecond.length) bySecond[second] = (bySecond[second] ?? 0) + 1;
    }
    return {
      ms: Math.round(ms),
      completed: replyTimesMs.length,
      perSecond: Math.round((1_000 * replyTimesMs.length) / ms),
      worstPerSecond: Math.min(...bySecond),
      longestPauseMs,
      latencyMsMax,
    };
  }

  /** Resolves once every command has received a reply. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await pWaitFor(() => this.#inFlight === 0, waitOptions('the last replies'));
    for (const client of this.#clients) client.close();
  }

  #tick(): void {
    const dueCount = Math.floor((performance.now() - this.#startMs) * this.#perMs);
    for (; this.#sent < dueCount && this.#inFlight < inFlightMax; this.#sent += 1) {
      void this.#write(this.#sent);
    }
  }

  async #write(sequence: number): Promise<void> {
    const dueMs = this.#startMs + sequence / this.#perMs;
    const client = this.#clients[sequence % this.#clients.length] as FailoverClient;
    this.#inFlight += 1;
    const key = `k${sequence}`;
    const reply = await client.call('SET', key, key);
    if (reply instanceof ErrorReply) this.errors.push(reply.text);
    else this.acknowledged.push(key);
    const nowMs = performance.now();
    this.#replyTimesMs.push(nowMs);
    this.#latencyMsMax = Math.max(this.#latencyMsMax, nowMs - dueMs);
    this.#inFlight -= 1;
  }
}
