/**
 * Records what one process contributes to a trace: the spans that the library publishes on
 * `rsl:span`, and a random sample of the calls that the load generator completes.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { SpanMessage } from '@rsl/core';
import { waitFor } from '../wait-for.ts';

/** Further spans are dropped. The calls that lack a span are reported as incomplete. */
const spansMax = 500_000;
const callsMax = 16_384;

/** The times are on the clock of the spans. */
export interface SampledCall {
  readonly startMs: number;
  readonly endMs: number;
  /** The span that preceded the result: `answer` in a client, or `execute` on a replica. */
  readonly cause: SpanMessage | undefined;
  /** How many other results came between `cause` and this one. */
  readonly index: number;
  /** A random number from 0 to 1. */
  readonly rank: number;
}

/** Holds every call whose rank is below `rankMax`, so all calls are equally likely to be in it. */
export interface Sample {
  readonly calls: readonly SampledCall[];
  readonly rankMax: number;
}

export function mergeSamples(samples: readonly Sample[]): Sample {
  const rankMax = Math.min(1, ...samples.map((sample) => sample.rankMax));
  const calls = samples.flatMap((sample) => sample.calls).filter(({ rank }) => rank < rankMax);
  return { calls, rankMax };
}

class Recorder {
  readonly spans: SpanMessage[] = [];
  /** The last slot that each of these steps has reached. */
  readonly lastSlots = { decide: 0, execute: 0 };
  cause: SpanMessage | undefined;
  resultCount = 0;

  readonly onSpan = (message: unknown): void => {
    const span = message as SpanMessage;
    if (this.spans.length < spansMax) this.spans.push(span);
    if ('slot' in span) this.lastSlots[span.step] = span.slot;
    if (span.step !== 'answer' && span.step !== 'execute') return;
    const setCause = (): void => {
      this.cause = span;
      this.resultCount = 0;
    };
    // The library delivers the span's results next. A listener gets them at once. A caller that
    // awaits a promise gets its result in a microtask, which is queued right behind this one.
    setCause();
    queueMicrotask(setCause);
  };
}

let recorder: Recorder | undefined;

export function beginRecording(): void {
  recorder = new Recorder();
  subscribe('rsl:span', recorder.onSpan);
}

export async function endRecording(): Promise<SpanMessage[]> {
  if (recorder === undefined) return [];
  const { lastSlots, onSpan, spans } = recorder;
  const { execute } = lastSlots;
  // The spans of an engine on another thread arrive later than those of the state machine.
  if (lastSlots.decide > 0)
    await waitFor(`the spans of slot ${execute}`, () => lastSlots.decide >= execute);
  unsubscribe('rsl:span', onSpan);
  recorder = undefined;
  return spans;
}

/** Reads the clock of the spans. */
export const spanClockMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** Returns what to add to `performance.now()` to get the time on the clock of the spans. */
function measureClockOffsetMs(): number {
  const read = (): number => -performance.now() + spanClockMs();
  // A pause between the two readings can only raise the difference.
  return Math.min(...Array.from({ length: 10 }, read));
}

export class CallSampler implements Sample {
  calls: SampledCall[] = [];
  rankMax = 1;
  readonly #recorder: Recorder;
  readonly #offsetMs = measureClockOffsetMs();

  private constructor(source: Recorder) {
    this.#recorder = source;
  }

  /** Returns undefined unless this process is recording. */
  static start(): CallSampler | undefined {
    return recorder && new CallSampler(recorder);
  }

  /** Call this for every result, as soon as it arrives, with times from `performance.now()`. */
  onResult(startMs: number, endMs: number): void {
    const { cause, resultCount: index } = this.#recorder;
    this.#recorder.resultCount += 1;
    const rank = Math.random();
    if (rank >= this.rankMax) return;
    const offsetMs = this.#offsetMs;
    this.calls.push({ startMs: startMs + offsetMs, endMs: endMs + offsetMs, cause, index, rank });
    if (this.calls.length < callsMax) return;
    this.rankMax /= 2;
    this.calls = this.calls.filter((call) => call.rank < this.rankMax);
  }
}
