/** What was seen, as figures and as a trace. */
import type { Distribution, ReplicaMetrics } from '@rsl/core';
import { Latencies } from '../load/latencies.ts';
import type { Cost } from './cost.ts';
import { slotsInFlight } from './moments.ts';
import {
  type ClientView,
  ledBy,
  nameOf,
  ofCommand,
  type ReplicaView,
  type Span,
  spansOf,
  wholeWay,
} from './spans.ts';

/** One measurement, from every side. */
export interface Watched {
  readonly replicas: readonly (ReplicaView & { readonly metrics: ReplicaMetrics })[];
  readonly clients: ClientView;
}

export interface Explained {
  readonly name: string;
  readonly of: string;
  readonly count: number;
  readonly p50Us: number;
  readonly p99Us: number;
  readonly maxUs: number;
}

/** Something that is no stage; its name says the unit. */
export interface Gauge extends Pick<Distribution, 'count' | 'max' | 'p50' | 'p99'> {
  readonly name: string;
  readonly of: string;
}

export interface Explanation {
  readonly stages: readonly Explained[];
  readonly gauges: readonly Gauge[];
  /** The part of their way in which commands were longest, if any was followed: 0 … 100 %. */
  readonly longest: { readonly name: string; readonly percent: number } | undefined;
  readonly cost: Cost | undefined;
}

export function explanationOf({ clients, replicas }: Watched, cost?: Cost): Explanation {
  const spans = spansOf(replicas, clients);
  const gauges = gaugesOf(replicas);
  return { stages: spans.map(explained), gauges, longest: longestOf(spans), cost };
}

export function explained({ name, of, pairs }: Span): Explained {
  const latencies = new Latencies();
  for (const [fromMs, toMs] of pairs) latencies.record(toMs - fromMs);
  const { count, max: maxUs } = latencies;
  return { name, of, count, p50Us: latencies.at(50), p99Us: latencies.at(99), maxUs };
}

/** By sums: those of the parts are that of the whole, which percentiles are not. */
export function longestOf(spans: readonly Span[]): Explanation['longest'] {
  const parts = spans
    .filter(({ name, of }) => of === ofCommand && name !== wholeWay)
    .map(({ name, pairs }) => ({ name, ms: pairs.reduce((sum, [a, b]) => sum + b - a, 0) }));
  const allMs = parts.reduce((sum, { ms }) => sum + ms, 0);
  const [longest] = parts.toSorted((a, b) => b.ms - a.ms);
  if (longest === undefined || allMs === 0) return undefined;
  return { name: longest.name, percent: Math.round((100 * longest.ms) / allMs) };
}

function gaugesOf(replicas: Watched['replicas']): Gauge[] {
  const { decided, leader, proposed } = ledBy(replicas);
  const window = slotsInFlight(proposed, decided).sort((a, b) => a - b);
  const at = (share: number): number => window[Math.ceil(share * window.length) - 1] ?? 0;
  const inFlight = { count: window.length, p50: at(0.5), p99: at(0.99), max: at(1) };
  return replicas.flatMap((replica) => {
    const { appendUs, batchBytes, batchCommands, turnDelayUs } = replica.metrics;
    const own = { 'delay of the event loop, µs': turnDelayUs, 'append and sync, µs': appendUs };
    const batches = { 'commands of a batch': batchCommands, 'bytes of a batch': batchBytes };
    const all = replica === leader ? { ...own, ...batches, 'slots in flight': inFlight } : own;
    return Object.entries(all).map(([name, { count, max, p50, p99 }]) => {
      return { name, of: nameOf(replica), count, p50, p99, max };
    });
  });
}

const eventsMax = 100_000;

/** For `chrome://tracing` and Perfetto: a row for each span, time in microseconds. */
export function traceOf(spans: readonly Span[]): string {
  const all = spans.filter(({ name }) => name !== wholeWay);
  const perSpan = Math.floor(eventsMax / all.length);
  const beginMs = Math.min(...all.flatMap(({ pairs }) => pairs.slice(0, 1).map(([from]) => from)));
  const events = all.flatMap(({ name, of, pairs }) =>
    pairs.slice(0, perSpan).map(([fromMs, toMs]) => {
      const [ts, dur] = [fromMs - beginMs, toMs - fromMs].map((ms) => Math.round(1_000 * ms));
      return { name, cat: of, ph: 'X', pid: of, tid: name, ts, dur };
    }),
  );
  return JSON.stringify({ traceEvents: events, displayTimeUnit: 'ms' });
}
