/** Turns a trace into the statistics of `rsl-bench explain` and into a Chrome trace file. */
import type { Distribution, ReplicaMetrics } from '@rsl/core';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import { sum } from '../math.ts';
import type { TracingOverhead } from './overhead.ts';
import { slotsInFlight } from './slot-times.ts';
import {
  buildLeaderTimeline,
  buildSpans,
  type ClientTrace,
  commandSubject,
  type ReplicaTrace,
  replicaLabelOf,
  type Span,
  totalSpanName,
} from './spans.ts';

export interface GroupTrace {
  readonly replicas: readonly (ReplicaTrace & { readonly metrics: ReplicaMetrics })[];
  readonly clients: ClientTrace;
}

/** A summary of a `Span`: the durations of one stage of processing a command or a slot. */
export interface StageStats {
  readonly name: string;
  /** What was timed: `command`, `leader`, `follower <id>` or `clients`. */
  readonly subject: string;
  readonly count: number;
  readonly p50Us: number;
  readonly p99Us: number;
  readonly maxUs: number;
}

/** A distribution that is not a stage duration, such as batch size. `name` includes the unit. */
export interface GaugeStats extends Pick<Distribution, 'count' | 'max' | 'p50' | 'p99'> {
  readonly name: string;
  readonly subject: string;
}

export interface LatencyBreakdown {
  readonly stages: readonly StageStats[];
  readonly gauges: readonly GaugeStats[];
  /** The stage with the largest share of command latency. Undefined if no command was traced. */
  readonly longestStage: { readonly name: string; readonly percent: number } | undefined;
  readonly overhead: TracingOverhead | undefined;
}

export function computeBreakdown(trace: GroupTrace, overhead?: TracingOverhead): LatencyBreakdown {
  const spans = buildSpans(trace.replicas, trace.clients);
  const gauges = gaugesOf(trace.replicas);
  const longestStage = findLongestStage(spans);
  return { stages: spans.map(summarizeSpan), gauges, longestStage, overhead };
}

export function summarizeSpan({ name, subject, intervals }: Span): StageStats {
  const latencies = new LatencyHistogram();
  for (const [fromMs, toMs] of intervals) latencies.record(toMs - fromMs);
  const [p50Us, p99Us] = [latencies.percentileUs(50), latencies.percentileUs(99)];
  return { name, subject, count: latencies.count, p50Us, p99Us, maxUs: latencies.maxUs };
}

/**
 * Finds the stage in which commands spend the most time. Compares total times, because totals add
 * up to the overall latency and percentiles do not.
 */
export function findLongestStage(spans: readonly Span[]): LatencyBreakdown['longestStage'] {
  const stages = spans
    .filter(({ name, subject }) => subject === commandSubject && name !== totalSpanName)
    .map(({ name, intervals }) => ({ name, ms: sum(intervals.map(([from, to]) => to - from)) }));
  const totalMs = sum(stages.map(({ ms }) => ms));
  const [longest] = stages.toSorted((a, b) => b.ms - a.ms);
  if (longest === undefined || totalMs === 0) return undefined;
  return { name: longest.name, percent: Math.round((100 * longest.ms) / totalMs) };
}

function gaugesOf(replicas: GroupTrace['replicas']): GaugeStats[] {
  const { decided, leader, proposed } = buildLeaderTimeline(replicas);
  const inFlightCounts = slotsInFlight(proposed, decided).sort((a, b) => a - b);
  const quantile = (q: number): number =>
    inFlightCounts[Math.ceil(q * inFlightCounts.length) - 1] ?? 0;
  const inFlight = {
    count: inFlightCounts.length,
    p50: quantile(0.5),
    p99: quantile(0.99),
    max: quantile(1),
  };
  return replicas.flatMap((replica) => {
    const { appendUs, batchBytes, batchCommands, turnDelayUs } = replica.metrics;
    const common = { 'event loop delay (µs)': turnDelayUs, 'append and fsync (µs)': appendUs };
    const batches = { 'commands per batch': batchCommands, 'bytes per batch': batchBytes };
    const gauges =
      replica === leader ? { ...common, ...batches, 'slots in flight': inFlight } : common;
    return Object.entries(gauges).map(([name, { count, max, p50, p99 }]) => {
      return { name, subject: replicaLabelOf(replica), count, p50, p99, max };
    });
  });
}

const eventsMax = 100_000;

/** Returns JSON for `chrome://tracing` and Perfetto: one row per span, times in microseconds. */
export function formatChromeTrace(spans: readonly Span[]): string {
  const rows = spans.filter(({ name }) => name !== totalSpanName);
  const eventsPerSpanMax = Math.floor(eventsMax / rows.length);
  const beginMs = Math.min(...rows.map(({ intervals }) => intervals[0]?.[0] ?? Infinity));
  const events = rows.flatMap(({ name, subject, intervals }) =>
    intervals.slice(0, eventsPerSpanMax).map(([fromMs, toMs]) => {
      const [ts, dur] = [fromMs - beginMs, toMs - fromMs].map((ms) => Math.round(1_000 * ms));
      return { name, cat: subject, ph: 'X', pid: subject, tid: name, ts, dur };
    }),
  );
  return JSON.stringify({ traceEvents: events, displayTimeUnit: 'ms' });
}
