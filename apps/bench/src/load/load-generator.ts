import { performance } from 'node:perf_hooks';
import type { ResultListener } from '@rsl/core';
import { coresUsedSince, sampleCpu } from '../cpu-usage.ts';
import { nowMs } from '../tracing/clock.ts';
import type { SampledCommand } from '../tracing/spans.ts';
import type { Measurement } from '../workload.ts';
import type { RandomCommands } from './random-commands.ts';
import { LatencyHistogram } from './latency-histogram.ts';

/** Takes commands, or questions, to the group. */
export type SendCommands = (commands: readonly Uint8Array[], results: ResultListener) => void;

type Source = Pick<RandomCommands, 'sampledIdAt' | 'isExpectedResult' | 'take'>;

/** What all sessions of this process have seen since the last `begin`. */
export class LoadStats {
  #latencies = new LatencyHistogram();
  #fromMs = performance.now();
  #cpu = sampleCpu();
  #completedPer100Ms: number[] = [];
  #errors = 0;
  #firstError: string | undefined;
  #asked = { done: 0, atMs: this.#fromMs };
  /** Of commands that are followed, if somebody wants to see them. */
  sampledCommands: SampledCommand[] | undefined;

  reset(): void {
    this.#latencies = new LatencyHistogram();
    this.#completedPer100Ms = [];
    this.#errors = 0;
    this.#firstError = undefined;
    this.#cpu = sampleCpu();
    this.#fromMs = performance.now();
    this.#asked = { done: 0, atMs: this.#fromMs };
  }

  /** Answered each second since the last such call, or since `begin`. */
  sampleThroughput(): number {
    const before = this.#asked;
    const done = this.#completedPer100Ms.reduce((sum, count) => sum + count, 0);
    this.#asked = { done, atMs: performance.now() };
    return (1_000 * (done - before.done)) / (this.#asked.atMs - before.atMs);
  }

  /** One is answered now that was sent, or due, at that time. */
  done(fromMs: number): void {
    const atMs = performance.now();
    this.#latencies.record(atMs - fromMs);
    const tenth = Math.floor((atMs - this.#fromMs) / 100);
    while (this.#completedPer100Ms.length <= tenth) this.#completedPer100Ms.push(0);
    this.#completedPer100Ms[tenth] = (this.#completedPer100Ms[tenth] ?? 0) + 1;
  }

  /** Answered now; nothing if it is not followed. */
  recordSampledCommand(commandId: number | undefined, fromMs: number): void {
    if (commandId === undefined || this.sampledCommands === undefined) return;
    const completedMs = nowMs();
    const sentMs = completedMs - (performance.now() - fromMs);
    this.sampledCommands.push({ commandId, sentMs, completedMs });
  }

  recordError(why: string, count = 1): void {
    this.#errors += count;
    this.#firstError ??= why;
  }

  get measurement(): Measurement {
    const ms = performance.now() - this.#fromMs;
    const { count: done, encoded: latencies } = this.#latencies;
    const errors = this.#errors;
    return {
      ms,
      done,
      errors,
      firstError: this.#firstError,
      completedPer100Ms: this.#completedPer100Ms.slice(0, Math.floor(ms / 100)),
      latencies,
      cores: coresUsedSince(this.#cpu),
    };
  }
}

/** Commands of one session, each with a result that is looked at. */
export class LoadGenerator {
  readonly #carry: SendCommands;
  readonly #commands: Source;
  readonly #tallied: LoadStats;
  #free = 0;
  #isDue = false;
  #onTheWay = 0;
  /** Nothing more is sent; called when everything is answered. */
  #ended: (() => void) | undefined;

  constructor(carry: SendCommands, commands: Source, tallied: LoadStats) {
    this.#carry = carry;
    this.#commands = commands;
    this.#tallied = tallied;
  }

  /** So many on their way at any time: whatever was answered in one turn is sent anew after it. */
  startClosedLoop(inFlight: number): void {
    this.#free = inFlight;
    this.#refill();
  }

  /** So many that are due by now, at a time that may have passed. */
  send(count: number, dueMs: number): void {
    for (let left = count; left > 0; ) left -= this.#send(left, dueMs, false);
  }

  /** Sends nothing more, and resolves once everything is answered. */
  drain(): Promise<void> {
    return new Promise((resolve) => {
      this.#ended = resolve;
      if (this.#onTheWay === 0) resolve();
    });
  }

  #refill(): void {
    this.#isDue = false;
    if (this.#ended !== undefined) return;
    while (this.#free > 0) {
      this.#free -= this.#send(this.#free, performance.now(), true);
    }
  }

  #send(countMax: number, fromMs: number, isKept: boolean): number {
    const { commands, from } = this.#commands.take(countMax);
    this.#onTheWay += commands.length;
    const isTraced = this.#tallied.sampledCommands !== undefined;
    const answered = (): void => {
      this.#onTheWay -= 1;
      if (this.#onTheWay === 0) this.#ended?.();
      if (!isKept) return;
      this.#free += 1;
      if (this.#isDue) return;
      this.#isDue = true;
      queueMicrotask(() => this.#refill());
    };
    const resultRange = (i: number, bytes: Uint8Array, start: number, end: number): void => {
      if (isTraced)
        this.#tallied.recordSampledCommand(this.#commands.sampledIdAt(from + i), fromMs);
      if (this.#commands.isExpectedResult(from + i, bytes, start, end)) this.#tallied.done(fromMs);
      else this.#tallied.recordError('a result of another command');
      answered();
    };
    const result = (i: number, bytes: Uint8Array): void => resultRange(i, bytes, 0, bytes.length);
    const error = (_: number, why: Error): void => {
      this.#tallied.recordError(String(why));
      answered();
    };
    try {
      this.#carry(commands, { result, resultRange, error });
    } catch (why) {
      // More is due than the group gets done: that is what was to be measured.
      if (isKept) throw why;
      this.#onTheWay -= commands.length;
      this.#tallied.recordError(String(why), commands.length);
    }
    return commands.length;
  }
}
