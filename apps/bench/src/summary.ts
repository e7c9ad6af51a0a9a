import { cpus } from 'node:os';
import type { ReplicaMetrics } from '@rsl/core';
import { Latencies } from './load/latencies.ts';
import type { GroupSeen } from './measured-group.ts';
import type { Seen, Workload } from './workload.ts';

/** Of one measurement; `Us` is microseconds. */
export interface Figures {
  readonly commandsPerSecond: number;
  readonly p50Us: number;
  readonly p99Us: number;
  readonly p999Us: number;
  readonly maxUs: number;
}

export interface Run extends Figures {
  /** The rate at which all clients together scheduled commands. Zero without `--rate`. */
  readonly duePerSecond: number;
  readonly clientCores: number;
  readonly cores: readonly number[];
  /** Of each replica’s process, the leader’s first. */
  readonly memoryMiB: readonly number[];
  /** Answered in each tenth of a second. */
  readonly tenths: readonly number[];
}

/** A measurement with another number of commands in flight. */
export interface CurvePoint extends Figures {
  readonly inFlight: number;
}

/** So many percent of all commands took so long at most. */
export interface Percentile {
  readonly percent: number;
  readonly us: number;
  /** Nothing without a yardstick. */
  readonly yardstickUs?: number;
}

const percents = [50, 75, 90, 95, 99, 99.5, 99.9, 99.95, 99.99];

export interface Summary extends Figures {
  readonly workload: Workload;
  /** Lowest and highest of the runs. */
  readonly spread: readonly [number, number];
  readonly errors: number;
  readonly firstError?: string;
  readonly runs: readonly Run[];
  /** Of all runs, against both yardsticks. */
  readonly percentiles: readonly Percentile[];
  /** What the leader measured by itself in the run in the middle. */
  readonly leader: ReplicaMetrics | undefined;
  /** Before and after; none if the replicas are elsewhere. */
  readonly yardstick: readonly Figures[];
  /** The median against the mean of both yardsticks. */
  readonly yardstickRatio?: number;
  readonly machine: { readonly node: string; readonly processors: string };
}

export function figuresOf({ done, latencies, ms }: Seen): Figures {
  const all = Latencies.of([latencies]);
  return {
    commandsPerSecond: Math.round((1_000 * done) / ms),
    p50Us: all.at(50),
    p99Us: all.at(99),
    p999Us: all.at(99.9),
    maxUs: all.max,
  };
}

/** The run in the middle speaks for all of them. */
export function summaryOf(
  workload: Workload,
  seen: readonly GroupSeen[],
  bare: readonly Seen[],
): Summary {
  const runs = seen.map((one) => {
    return {
      ...figuresOf(one),
      duePerSecond: Math.round(one.duePerSecond ?? 0),
      clientCores: one.cores,
      cores: one.replicaCores,
      memoryMiB: one.memoryMiB,
      tenths: one.tenths,
    };
  });
  const sorted = runs.toSorted((a, b) => a.commandsPerSecond - b.commandsPerSecond);
  const [lowest, highest] = [sorted[0], sorted.at(-1)];
  const median = sorted[Math.floor(sorted.length / 2)];
  if (lowest === undefined || highest === undefined || median === undefined) {
    throw new Error('nothing was measured');
  }
  const yardstick = bare.map(figuresOf);
  const { commandsPerSecond, maxUs, p50Us, p999Us, p99Us } = median;
  const firstError = seen.find((one) => one.firstError !== undefined)?.firstError;
  return {
    commandsPerSecond,
    p50Us,
    p99Us,
    p999Us,
    maxUs,
    workload,
    spread: [lowest.commandsPerSecond, highest.commandsPerSecond],
    errors: seen.reduce((sum, one) => sum + one.errors, 0),
    ...(firstError === undefined ? {} : { firstError }),
    runs,
    percentiles: percentilesOf(seen, bare),
    leader: seen[runs.indexOf(median)]?.leader,
    yardstick,
    ...ratioTo(yardstick, commandsPerSecond),
    machine: { node: process.version, processors: `${cpus().length} × ${cpus()[0]?.model}` },
  };
}

function ratioTo(
  yardstick: readonly Figures[],
  commandsPerSecond: number,
): Pick<Summary, 'yardstickRatio'> {
  if (yardstick.length === 0) return {};
  const could = yardstick.reduce((sum, one) => sum + one.commandsPerSecond, 0) / yardstick.length;
  return { yardstickRatio: Number((commandsPerSecond / could).toFixed(3)) };
}

function percentilesOf(seen: readonly Seen[], bare: readonly Seen[]): Percentile[] {
  const ours = latenciesOf(seen);
  if (bare.length === 0) return percents.map((percent) => ({ percent, us: ours.at(percent) }));
  const yardstick = latenciesOf(bare);
  return percents.map((percent) => {
    return { percent, us: ours.at(percent), yardstickUs: yardstick.at(percent) };
  });
}

const latenciesOf = (seen: readonly Seen[]): Latencies =>
  Latencies.of(seen.map((one) => one.latencies));
