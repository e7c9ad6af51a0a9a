/** Sends fixed-size entries to the baseline (replication without consensus) and times them. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import { coresUsedSince, sampleCpu } from '../cpu-usage.ts';
import { startFixedRate } from '../load/fixed-rate.ts';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import { waitFor } from '../wait-for.ts';
import type { Measurement, Workload } from '../workload.ts';
import { listenForAcks } from './ack.ts';

export interface BaselineClientOptions {
  readonly port: number;
  readonly workload: Pick<Workload, 'inFlight' | 'payloadBytes' | 'perSecond'>;
}

/** Entries that were sent in one write. */
interface PendingWrite {
  /** The total number of entries sent, including those of this write. */
  readonly sentCount: number;
  readonly startMs: number;
}

/** The RPC functions of a `baseline-client` child process. */
export const baselineClientFunctions = {
  start: async ({ port, workload }: BaselineClientOptions): Promise<void> => {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    client = new BaselineClient(socket, workload);
  },
  resetStats: async (): Promise<void> => client?.resetStats(),
  /**
   * Returns the results. Waits for at least one entry to complete, so that there is a latency to
   * report.
   */
  measurement: (): Promise<Measurement> =>
    waitFor('the first acknowledgement in the baseline', () => {
      const measurement = client?.measurement;
      return measurement !== undefined && measurement.completed > 0 && measurement;
    }),
} as const;

export type BaselineClientFunctions = typeof baselineClientFunctions;

let client: BaselineClient | undefined;

class BaselineClient {
  readonly #socket: Socket;
  readonly #payloadBytes: number;
  /** Filler bytes, enough for the largest single write. */
  readonly #filler: Uint8Array;
  readonly #pending: PendingWrite[] = [];
  #sentCount = 0;
  #completedCount = 0;
  #latencies = new LatencyHistogram();
  #startMs = performance.now();
  #cpuAtStart = sampleCpu();

  constructor(socket: Socket, workload: BaselineClientOptions['workload']) {
    const { inFlight, payloadBytes, perSecond } = workload;
    this.#socket = socket;
    this.#payloadBytes = payloadBytes;
    this.#filler = new Uint8Array(payloadBytes * Math.max(inFlight, perSecond ?? 0)).fill(1);
    listenForAcks(socket, (ackedBytes) => {
      const count = this.#completeEntries(ackedBytes);
      if (perSecond === undefined) this.#send(count, performance.now());
    });
    if (perSecond === undefined) this.#send(inFlight, performance.now());
    else startFixedRate(perSecond, (count, dueMs) => this.#send(count, dueMs));
  }

  resetStats(): void {
    this.#latencies = new LatencyHistogram();
    this.#cpuAtStart = sampleCpu();
    this.#startMs = performance.now();
  }

  get measurement(): Measurement {
    const ms = performance.now() - this.#startMs;
    const { count: completed, encoded: latencies } = this.#latencies;
    const unusedFields = { errors: 0, firstError: undefined, completedPer100Ms: [] };
    return { ...unusedFields, ms, completed, latencies, cores: coresUsedSince(this.#cpuAtStart) };
  }

  #send(count: number, startMs: number): void {
    if (count === 0) return;
    this.#sentCount += count;
    this.#pending.push({ sentCount: this.#sentCount, startMs });
    this.#socket.write(this.#filler.subarray(0, count * this.#payloadBytes));
  }

  /**
   * Given the total bytes acknowledged so far, records the latency of each newly completed entry.
   * Returns the number of those entries.
   */
  #completeEntries(ackedBytes: number): number {
    const ackedCount = Math.floor(ackedBytes / this.#payloadBytes);
    const previousCount = this.#completedCount;
    const nowMs = performance.now();
    let [first] = this.#pending;
    while (first !== undefined && this.#completedCount < ackedCount) {
      const end = Math.min(first.sentCount, ackedCount);
      this.#latencies.record(nowMs - first.startMs, end - this.#completedCount);
      this.#completedCount = end;
      if (end === first.sentCount) this.#pending.shift();
      [first] = this.#pending;
    }
    return this.#completedCount - previousCount;
  }
}
