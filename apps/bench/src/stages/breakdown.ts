/** Traces a run, and summarizes how long its calls spent in each stage. */
import type { SpanMessage } from '@rsl/core';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import { mean, roundTo, sum } from '../math.ts';
import type { Probe } from '../processes/probe.ts';
import type { Measurement } from '../workload.ts';
import { type CallPath, pathOf, SpanIndex } from './call-paths.ts';
import { spanClockMs } from './recorder.ts';

/** A longer run could exceed the number of spans that a process keeps. */
const tracedMsMax = 3_000;
const warmUpMsMax = 500;
const warmUpsMax = 10;

export interface StageStats {
  readonly name: string;
  readonly meanUs: number;
  readonly p50Us: number;
  readonly p99Us: number;
}

export interface Breakdown {
  readonly stages: readonly StageStats[];
  /** The sum of the stages' means. */
  readonly sumUs: number;
  /** The mean latency of all calls of the traced run, as the load generator has measured it. */
  readonly latencyMeanUs: number;
  /** The sampled calls that `stages` covers, and those that it omits because they lack a span. */
  readonly completeCount: number;
  readonly incompleteCount: number;
  /** The mean of the slots that had commands, if any. Each call in a multicall counts. */
  readonly commandsPerBatch: number | undefined;
}

export interface Trace {
  readonly breakdown: Breakdown;
  readonly paths: readonly CallPath[];
  readonly index: SpanIndex;
  /** Those of the warm-up and of the traced run. */
  readonly measurements: readonly Measurement[];
}

/** Records in `processes` during a warm-up and then a run of at most `ms`. `measure` runs both. */
export async function traceRun(
  processes: readonly { readonly probe: Pick<Probe, 'beginRecording' | 'endRecording'> }[],
  ms: number,
  measure: (ms: number) => Promise<Measurement>,
): Promise<Trace> {
  await Promise.all(processes.map(({ probe }) => probe.beginRecording()));
  const beganMs = spanClockMs();
  // The calls that began before the recording lack spans, so warm up until a later one has ended.
  const warmUps: Measurement[] = [];
  const hasLaterCall = ({ sample }: Measurement) =>
    sample?.calls.some((call) => call.startMs > beganMs);
  while (warmUps.length < warmUpsMax && !warmUps.some(hasLaterCall))
    warmUps.push(await measure(Math.min(ms, warmUpMsMax)));
  const run = await measure(Math.min(ms, tracedMsMax));
  const spans = (await Promise.all(processes.map(({ probe }) => probe.endRecording()))).flat();
  const index = new SpanIndex(spans);
  const calls = run.sample?.calls ?? [];
  const paths = calls.flatMap((call) => pathOf(call, index) ?? []);
  const stages = summarizeStages(paths);
  const breakdown = {
    stages,
    sumUs: roundTo(sum(stages.map(({ meanUs }) => meanUs)), 1),
    latencyMeanUs: roundTo(LatencyHistogram.merge([run.latencies]).meanUs, 1),
    completeCount: paths.length,
    incompleteCount: calls.length - paths.length,
    commandsPerBatch: commandsPerBatchOf(spans),
  };
  return { breakdown, paths, index, measurements: [...warmUps, run] };
}

/** The calls of one load all have the same stages. */
function summarizeStages(paths: readonly CallPath[]): StageStats[] {
  return (paths[0]?.stages ?? []).map(({ name }, i) => {
    const durationsUs = paths
      .flatMap(({ stages }) => stages[i] ?? [])
      .map(({ endMs, startMs }) => 1_000 * (endMs - startMs))
      .toSorted((a, b) => a - b);
    const quantile = (fraction: number): number =>
      Math.round(durationsUs[Math.floor(fraction * durationsUs.length)] ?? 0);
    const meanUs = roundTo(mean(durationsUs), 1);
    return { name, meanUs, p50Us: quantile(0.5), p99Us: quantile(0.99) };
  });
}

function commandsPerBatchOf(spans: readonly SpanMessage[]): number | undefined {
  const sizes = spans.flatMap((span) => ('calls' in span && span.calls > 0 ? span.calls : []));
  return sizes.length === 0 ? undefined : roundTo(mean(sizes), 1);
}
