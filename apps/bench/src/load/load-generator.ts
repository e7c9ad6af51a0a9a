/**
 * Sends one client's commands, and checks and times each result. A closed loop sends a command
 * whenever one completes. An open loop sends commands on a schedule, regardless of the results.
 */
import { performance } from 'node:perf_hooks';
import type { ResultListener } from '@rsl/core';
import { coresUsedSince, sampleCpu } from '../cpu-usage.ts';
import { CallSampler } from '../stages/recorder.ts';
import { evenShareOf, type Measurement, type Workload } from '../workload.ts';
import { type FixedRateSchedule, startFixedRate } from './fixed-rate.ts';
import { LatencyHistogram } from './latency-histogram.ts';
import type { RandomCommands } from './random-commands.ts';

export type SendCommands = (commands: readonly Uint8Array[], results: ResultListener) => void;

export type CommandSource = Pick<RandomCommands, 'isExpectedResult' | 'nextBatch'>;

/** The results of all clients in this process since the last `reset`. */
export class LoadStats {
  #latencies = new LatencyHistogram();
  #sampler = CallSampler.start();
  #resetAtMs = performance.now();
  #cpuAtStart = sampleCpu();
  #completedPer100Ms: number[] = [];
  #errors = 0;
  #firstError: string | undefined;

  reset(): void {
    this.#latencies = new LatencyHistogram();
    this.#sampler = CallSampler.start();
    this.#completedPer100Ms = [];
    this.#errors = 0;
    this.#firstError = undefined;
    this.#cpuAtStart = sampleCpu();
    this.#resetAtMs = performance.now();
  }

  /**
   * Records a completed command and returns the current time. `startMs` is when the command was
   * sent or, in an open loop, when it was due.
   */
  recordSuccess(startMs: number): number {
    const atMs = performance.now();
    this.#latencies.record(atMs - startMs);
    this.#sampler?.onResult(startMs, atMs);
    const bucket = Math.floor((atMs - this.#resetAtMs) / 100);
    while (this.#completedPer100Ms.length <= bucket) this.#completedPer100Ms.push(0);
    this.#completedPer100Ms[bucket] = (this.#completedPer100Ms[bucket] ?? 0) + 1;
    return atMs;
  }

  recordError(reason: string, count = 1): void {
    this.#errors += count;
    this.#firstError ??= reason;
  }

  get measurement(): Measurement {
    const ms = performance.now() - this.#resetAtMs;
    const { count: completed, encoded: latencies } = this.#latencies;
    return {
      ms,
      completed,
      errors: this.#errors,
      firstError: this.#firstError,
      completedPer100Ms: this.#completedPer100Ms.slice(0, Math.floor(ms / 100)),
      latencies,
      sample: this.#sampler && { calls: [...this.#sampler.calls], rankMax: this.#sampler.rankMax },
      cores: coresUsedSince(this.#cpuAtStart),
    };
  }
}

export class LoadGenerator {
  readonly #sendCommands: SendCommands;
  readonly #commands: CommandSource;
  readonly #stats: LoadStats;
  /** The number of commands to send in order to refill the closed loop. */
  #refillCount = 0;
  #isRefillScheduled = false;
  #inFlight = 0;
  #onDrained: (() => void) | undefined;

  constructor(sendCommands: SendCommands, commands: CommandSource, stats: LoadStats) {
    this.#sendCommands = sendCommands;
    this.#commands = commands;
    this.#stats = stats;
  }

  /** Keeps `inFlight` commands outstanding, by sending a new command for each completed one. */
  startClosedLoop(inFlight: number): void {
    this.#onDrained = undefined;
    this.#refillCount = inFlight;
    this.#refill();
  }

  /** Sends `count` commands in an open loop. Their latency is measured from `dueMs`. */
  send(count: number, dueMs: number): void {
    for (let unsent = count; unsent > 0;) unsent -= this.#sendBatch(unsent, dueMs, 'open-loop');
  }

  /** Stops sending, and resolves once no command is in flight. */
  drain(): Promise<void> {
    return new Promise((resolve) => {
      this.#onDrained = resolve;
      if (this.#inFlight === 0) resolve();
    });
  }

  #refill(): void {
    this.#isRefillScheduled = false;
    const isDraining = this.#onDrained !== undefined;
    if (isDraining) return;
    while (this.#refillCount > 0) {
      this.#refillCount -= this.#sendBatch(this.#refillCount, performance.now(), 'closed-loop');
    }
  }

  #sendBatch(countMax: number, startMs: number, mode: 'closed-loop' | 'open-loop'): number {
    const isClosedLoop = mode === 'closed-loop';
    const { commands, from: firstIndex } = this.#commands.nextBatch(countMax);
    this.#inFlight += commands.length;
    const onCompleted = (): void => {
      this.#inFlight -= 1;
      if (this.#inFlight === 0) this.#onDrained?.();
      if (!isClosedLoop) return;
      this.#refillCount += 1;
      if (this.#isRefillScheduled) return;
      this.#isRefillScheduled = true;
      queueMicrotask(() => this.#refill());
    };
    // Handles the result of command `i`, which is the range [start, end) of `bytes`.
    const resultRange = (i: number, bytes: Uint8Array, start: number, end: number): void => {
      const isExpected = this.#commands.isExpectedResult(firstIndex + i, bytes, start, end);
      if (isExpected) this.#stats.recordSuccess(startMs);
      else this.#stats.recordError('a result did not match its command');
      onCompleted();
    };
    const result = (i: number, bytes: Uint8Array): void => resultRange(i, bytes, 0, bytes.length);
    const error = (_: number, reason: Error): void => {
      this.#stats.recordError(String(reason));
      onCompleted();
    };
    try {
      this.#sendCommands(commands, { result, resultRange, error });
    } catch (reason) {
      // In an open loop, the client throws if the rate is too high. Count the commands as errors.
      if (isClosedLoop) throw reason;
      this.#inFlight -= commands.length;
      this.#stats.recordError(String(reason), commands.length);
    }
    return commands.length;
  }
}

/** Divides the load equally among `generators`. Returns the schedule of an open loop. */
export function startLoad(
  generators: readonly LoadGenerator[],
  { inFlight, perSecond }: Pick<Workload, 'inFlight' | 'perSecond'>,
): FixedRateSchedule | undefined {
  if (perSecond === undefined) {
    for (const [i, generator] of generators.entries())
      generator.startClosedLoop(evenShareOf(inFlight, i, generators.length));
    return undefined;
  }
  let sendCount = 0;
  return startFixedRate(perSecond, (count, dueMs) => {
    sendCount += 1;
    generators[sendCount % generators.length]?.send(count, dueMs);
  });
}
