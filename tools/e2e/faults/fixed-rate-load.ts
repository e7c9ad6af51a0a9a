/** An open-loop load of writes, for tests in which servers come and go. */
import { type Endpoint, ErrorReply } from '../../cluster/connection.ts';
import { waitUntil } from '../../cluster/deadline.ts';
import { FailoverClient } from '../../cluster/failover-client.ts';

/** Without a limit, a machine too slow for the rate would be overloaded and reject commands. */
const inFlightMax = 1_000;

/** Client-side statistics for one measurement interval. */
export interface LoadStats {
  readonly ms: number;
  readonly perSecond: number;
  /** The longest gap between two replies, across all clients. */
  readonly longestPauseMs: number;
}

/** Clients that write at a steady rate. */
export class FixedRateLoad {
  readonly #clients: readonly FailoverClient[];
  readonly #perMs: number;
  readonly #startMs = performance.now();
  readonly #timer: NodeJS.Timeout;
  #sent = 0;
  #inFlight = 0;
  readonly #replyTimesMs: number[] = [];
  readonly errors: string[] = [];
  /** The acknowledged keys. Each key holds its own name. */
  readonly acknowledged: string[] = [];

  constructor(endpoints: readonly Endpoint[], options: { clients: number; perSecond: number }) {
    const { clients, perSecond } = options;
    this.#clients = Array.from({ length: clients }, (_, i) => new FailoverClient(endpoints, i % 3));
    this.#perMs = perSecond / 1_000;
    this.#timer = setInterval(() => this.#tick(), 1);
  }

  /** Returns the longest gap between replies since `sinceMs`. */
  longestPauseSince(sinceMs: number): number {
    let [lastMs, longestMs] = [sinceMs, 0];
    for (const atMs of [...this.#replyTimesMs, performance.now()]) {
      if (atMs < sinceMs) continue;
      longestMs = Math.max(longestMs, atMs - lastMs);
      lastMs = atMs;
    }
    return Math.round(longestMs);
  }

  /** Returns the statistics of the time that `work` takes. */
  async measure(work: () => Promise<unknown>): Promise<LoadStats> {
    const [startMs, repliesBefore] = [performance.now(), this.#replyTimesMs.length];
    await work();
    const ms = performance.now() - startMs;
    const perSecond = Math.round((1_000 * (this.#replyTimesMs.length - repliesBefore)) / ms);
    return { ms: Math.round(ms), perSecond, longestPauseMs: this.longestPauseSince(startMs) };
  }

  /** Resolves once every command has received a reply. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await waitUntil('the last replies', () => this.#inFlight === 0);
    for (const client of this.#clients) client.close();
  }

  #tick(): void {
    const dueCount = Math.floor((performance.now() - this.#startMs) * this.#perMs);
    for (; this.#sent < dueCount && this.#inFlight < inFlightMax; this.#sent += 1) {
      void this.#write(this.#sent);
    }
  }

  async #write(sequence: number): Promise<void> {
    const client = this.#clients[sequence % this.#clients.length] as FailoverClient;
    this.#inFlight += 1;
    const key = `k${sequence}`;
    const reply = await client.call('SET', key, key);
    if (reply instanceof ErrorReply) this.errors.push(reply.text);
    else this.acknowledged.push(key);
    this.#replyTimesMs.push(performance.now());
    this.#inFlight -= 1;
  }
}
