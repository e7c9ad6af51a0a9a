/** What was seen, as figures and as a trace. */
import type { Distribution, ReplicaMetrics } from '@rsl/core';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import type { TracingOverhead } from './overhead.ts';
import { slotsInFlight } from './slot-times.ts';
import {
  type ClientTrace,
  buildLeaderTimeline,
  replicaLabelOf,
  commandSubject,
  type ReplicaTrace,
  type Span,
  buildSpans,
  totalSpanName,
} from './spans.ts';

/** One measurement, from every side. */
export interface GroupTrace {
  readonly replicas: readonly (ReplicaTrace & { readonly metrics: ReplicaMetrics })[];
  readonly clients: ClientTrace;
}

export interface StageStats {
  readonly name: string;
  readonly subject: string;
  readonly count: number;
  readonly p50Us: number;
  readonly p99Us: number;
  readonly maxUs: number;
}

/** Something that is no stage; its name says the unit. */
export interface Gauge extends Pick<Distribution, 'count' | 'max' | 'p50' | 'p99'> {
  readonly name: string;
  readonly subject: string;
}

export interface LatencyBreakdown {
  readonly stages: readonly StageStats[];
  readonly gauges: readonly Gauge[];
  /** The part of their way in which commands were longest, if any was followed: 0 … 100 %. */
  readonly longestStage: { readonly name: string; readonly percent: number } | undefined;
  readonly overhead: TracingOverhead | undefined;
}

export function computeBreakdown(
  { clients, replicas }: GroupTrace,
  overhead?: TracingOverhead,
): LatencyBreakdown {
  const spans = buildSpans(replicas, clients);
  const gauges = gaugesOf(replicas);
  return {
    stages: spans.map(summarizeSpan),
    gauges,
    longestStage: findLongestStage(spans),
    overhead,
  };
}

export function summarizeSpan({ name, subject, intervals }: Span): StageStats {
  const latencies = new LatencyHistogram();
  for (const [fromMs, toMs] of intervals) latencies.record(toMs - fromMs);
  const { count, max: maxUs } = latencies;
  return {
    name,
    subject,
    count,
    p50Us: latencies.percentile(50),
    p99Us: latencies.percentile(99),
    maxUs,
  };
}

/** By sums: those of the parts are that of the whole, which percentiles are not. */
export function findLongestStage(spans: readonly Span[]): LatencyBreakdown['longestStage'] {
  const parts = spans
    .filter(({ name, subject }) => subject === commandSubject && name !== totalSpanName)
    .map(({ name, intervals }) => ({
      name,
      ms: intervals.reduce((sum, [a, b]) => sum + b - a, 0),
    }));
  const allMs = parts.reduce((sum, { ms }) => sum + ms, 0);
  const [longest] = parts.toSorted((a, b) => b.ms - a.ms);
  if (longest === undefined || allMs === 0) return undefined;
  return { name: longest.name, percent: Math.round((100 * longest.ms) / allMs) };
}

function gaugesOf(replicas: GroupTrace['replicas']): Gauge[] {
  const { decided, leader, proposed } = buildLeaderTimeline(replicas);
  const window = slotsInFlight(proposed, decided).sort((a, b) => a - b);
  const at = (share: number): number => window[Math.ceil(share * window.length) - 1] ?? 0;
  const inFlight = { count: window.length, p50: at(0.5), p99: at(0.99), max: at(1) };
  return replicas.flatMap((replica) => {
    const { appendUs, batchBytes, batchCommands, turnDelayUs } = replica.metrics;
    const own = { 'delay of the event loop, µs': turnDelayUs, 'append and sync, µs': appendUs };
    const batches = { 'commands of a batch': batchCommands, 'bytes of a batch': batchBytes };
    const all = replica === leader ? { ...own, ...batches, 'slots in flight': inFlight } : own;
    return Object.entries(all).map(([name, { count, max, p50, p99 }]) => {
      return { name, subject: replicaLabelOf(replica), count, p50, p99, max };
    });
  });
}

const eventsMax = 100_000;

/** For `chrome://tracing` and Perfetto: a row for each span, time in microseconds. */
export function formatChromeTrace(spans: readonly Span[]): string {
  const all = spans.filter(({ name }) => name !== totalSpanName);
  const perSpan = Math.floor(eventsMax / all.length);
  const beginMs = Math.min(
    ...all.flatMap(({ intervals }) => intervals.slice(0, 1).map(([from]) => from)),
  );
  const events = all.flatMap(({ name, subject, intervals }) =>
    intervals.slice(0, perSpan).map(([fromMs, toMs]) => {
      const [ts, dur] = [fromMs - beginMs, toMs - fromMs].map((ms) => Math.round(1_000 * ms));
      return { name, cat: subject, ph: 'X', pid: subject, tid: name, ts, dur };
    }),
  );
  return JSON.stringify({ traceEvents: events, displayTimeUnit: 'ms' });
}
