/** The client of a bare pipeline: keeps entries on their way, and takes the time of each. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import { coresUsedSince, sampleCpu } from '../cpu-usage.ts';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import { startFixedRate } from '../load/fixed-rate.ts';
import { waitFor } from '../wait-for.ts';
import type { Measurement, Workload } from '../workload.ts';
import { onWatermark } from './watermark.ts';

export interface BaselineClientOptions {
  readonly port: number;
  readonly workload: Pick<Workload, 'inFlight' | 'payloadBytes' | 'perSecond'>;
}

interface Sent {
  /** The entry behind the last of them. */
  readonly end: number;
  readonly fromMs: number;
}

/** What a `baseline-client` can be asked. */
export const baselineClientFunctions = {
  start: async ({ port, workload }: BaselineClientOptions): Promise<void> => {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    writer = new Writer(socket, workload);
  },
  resetStats: async (): Promise<void> => writer?.begin(),
  /** Extends the run until one entry is done, as the clients of a group do. */
  measurement: (): Promise<Measurement> =>
    waitFor('the first answer of the bare pipeline', () => {
      const seen = writer?.seen;
      return seen !== undefined && seen.done > 0 && seen;
    }),
} as const;

export type BaselineClientFunctions = typeof baselineClientFunctions;

let writer: Writer | undefined;

class Writer {
  readonly #socket: Socket;
  readonly #payloadBytes: number;
  readonly #entries: Uint8Array;
  readonly #sent: Sent[] = [];
  #sentCount = 0;
  #doneCount = 0;
  #latencies = new LatencyHistogram();
  #fromMs = performance.now();
  #cpu = sampleCpu();

  constructor(
    socket: Socket,
    { inFlight, payloadBytes, perSecond }: BaselineClientOptions['workload'],
  ) {
    this.#socket = socket;
    this.#payloadBytes = payloadBytes;
    this.#entries = new Uint8Array(payloadBytes * Math.max(inFlight, perSecond ?? 0)).fill(1);
    onWatermark(socket, (bytes) => {
      const count = this.#onMark(bytes / payloadBytes);
      if (perSecond === undefined) this.#send(count, performance.now());
    });
    if (perSecond === undefined) this.#send(inFlight, performance.now());
    else startFixedRate(perSecond, (count, dueMs) => this.#send(count, dueMs));
  }

  begin(): void {
    this.#latencies = new LatencyHistogram();
    this.#cpu = sampleCpu();
    this.#fromMs = performance.now();
  }

  get seen(): Measurement {
    const ms = performance.now() - this.#fromMs;
    const { count: done, encoded: latencies } = this.#latencies;
    const none = { errors: 0, firstError: undefined, completedPer100Ms: [] };
    return { ...none, ms, done, latencies, cores: coresUsedSince(this.#cpu) };
  }

  #send(count: number, fromMs: number): void {
    if (count === 0) return;
    this.#sentCount += count;
    this.#sent.push({ end: this.#sentCount, fromMs });
    this.#socket.write(this.#entries.subarray(0, count * this.#payloadBytes));
  }

  /** How many more are done. Part of an entry is none. */
  #onMark(mark: number): number {
    const through = Math.floor(mark);
    const before = this.#doneCount;
    const nowMs = performance.now();
    for (let [first] = this.#sent; first !== undefined && this.#doneCount < through; ) {
      const end = Math.min(first.end, through);
      this.#latencies.record(nowMs - first.fromMs, end - this.#doneCount);
      this.#doneCount = end;
      if (end === first.end) this.#sent.shift();
      [first] = this.#sent;
    }
    return this.#doneCount - before;
  }
}
