/**
 * Exposes a replica's metrics through prom-client. The replica already keeps its own counters and
 * histograms. They are read only during a scrape, so exporting them adds no cost per command.
 */
import type { HistogramTotals, ReplicaHistograms } from '@rsl/core';
import type { GroupMonitor } from '@rsl/node/internal';
import type { Metric, Registry } from 'prom-client';
import type { AdminTarget } from '../api.ts';
import {
  type HistogramDefinition,
  histograms,
  type Reading,
  type ScalarDefinition,
  scalars,
} from './definitions.ts';
import { countEvents } from './event-counts.ts';
import { loadPromClient } from './load-prom-client.ts';

interface Series {
  readonly metricName?: string;
  readonly labels: Labels;
  readonly value: number;
}

type Labels = Readonly<Record<string, string | number>>;

export function createRegistry(target: AdminTarget, monitor: GroupMonitor): Registry {
  const { replica } = target;
  const labels = { group: replica.status().group, replica: replica.id };
  const prom = loadPromClient();
  const registry = new prom.Registry();
  const counts = countEvents(replica);
  let reading: Reading | undefined;
  // Cache the reading until the next microtask. A registry calls all collectors synchronously, so
  // all metrics of one scrape come from the same reading.
  const read = (): Reading => {
    if (reading !== undefined) return reading;
    queueMicrotask(() => (reading = undefined));
    const status = replica.status();
    return (reading = { ...status, ...counts, histograms: replica.histograms(), monitor, target });
  };
  // prom-client's Histogram cannot be given bucket counts, so each metric is a plain object with
  // the methods that a registry calls.
  const register = (name: string, help: string, type: string, collect: () => Series[]): void => {
    const description = { name, help, type, aggregator: 'sum' };
    const get = async () => ({ ...description, values: collect() });
    registry.registerMetric({ ...description, get, reset() {} } as unknown as Metric);
  };
  for (const [name, definition] of Object.entries(scalars)) {
    const type = name.endsWith('_total') ? 'counter' : 'gauge';
    register(name, definition.help, type, () => scalarSeries(definition, read(), labels));
  }
  for (const key of Object.keys(histograms) as (keyof ReplicaHistograms)[]) {
    const definition = histograms[key];
    const collect = () => histogramSeries(definition, read().histograms[key], labels);
    register(definition.name, definition.help, 'histogram', collect);
  }
  return registry;
}

function scalarSeries(definition: ScalarDefinition, reading: Reading, labels: Labels): Series[] {
  const toSeries = (value: unknown, extraLabels?: Labels): Series[] =>
    value === undefined ? [] : [{ labels: { ...labels, ...extraLabels }, value: Number(value) }];
  const { label } = definition;
  if (label === undefined) return toSeries(definition.read(reading));
  return definition.read(reading).flatMap(([key, value]) => toSeries(value, { [label]: key }));
}

function histogramSeries(
  { bounds, divisor, name }: HistogramDefinition,
  { buckets, count, sum }: HistogramTotals,
  labels: Labels,
): Series[] {
  const metricName = `${name}_bucket`;
  const countThrough = (bound: number): number =>
    buckets.reduce((total, [value, samples]) => (value <= bound ? total + samples : total), 0);
  return [
    ...bounds.map((bound) => ({
      metricName,
      labels: { ...labels, le: bound / divisor },
      value: countThrough(bound),
    })),
    { metricName, labels: { ...labels, le: '+Inf' }, value: count },
    { metricName: `${name}_sum`, labels, value: sum / divisor },
    { metricName: `${name}_count`, labels, value: count },
  ];
}

/**
 * The process metrics, created at the first scrape. All handlers share this registry, because
 * prom-client cannot stop the performance observers that it starts.
 */
let processRegistry: Registry | undefined;

function createProcessRegistry(): Registry {
  const prom = loadPromClient();
  const register = new prom.Registry();
  // The event-loop metrics are not needed, so make their sampling timer fire only once a minute.
  prom.collectDefaultMetrics({ register, eventLoopMonitoringPrecision: 60_000 });
  // Omit some default metrics: counting active handles is slow with many connections, and the
  // replica already measures the event loop's delay.
  for (const { name } of register.getMetricsAsArray())
    if (/^nodejs_(active|eventloop|heap_space)/.test(name)) register.removeSingleMetric(name);
  return register;
}

/** Returns the metrics of `registry` as text, plus any process metrics that it lacks. */
export async function scrape(registry: Registry): Promise<string> {
  const processMetrics = (processRegistry ??= createProcessRegistry());
  const missing = processMetrics
    .getMetricsAsArray()
    .filter(({ name }) => registry.getSingleMetric(name) === undefined)
    .map(({ name }) => processMetrics.getSingleMetricAsString(name));
  return (await Promise.all([...missing, registry.metrics()])).join('\n\n');
}
