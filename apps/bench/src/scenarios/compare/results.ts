/** Summarizes the samples of `bench compare` as tables and as a chart. */
import { type Spread, spreadOf, sum } from '../../math.ts';
import { formatNumber, formatSpread } from '../../print.ts';
import { drawBarChart } from '../../report/bar-chart.ts';
import type { WorkloadName } from './system.ts';

/** The measurement of one load in one round. */
export interface Sample {
  readonly workload: WorkloadName;
  /** The name and the version. */
  readonly system: string;
  readonly form: string;
  /** 0 for the load at a fixed rate. */
  readonly callers: number;
  /** The round trip between replicas that was asked for. It and the pings are 0 on loopback. */
  readonly roundTripMs: number;
  /** The measured round trip, before the system started and during this load. */
  readonly idlePingMs: number;
  readonly pingMs: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  /** How many snapshots the replicas saved during this load. Counted only for orders in RSL. */
  readonly snapshots: number;
}

export interface Results {
  readonly samples: readonly Sample[];
  /** Why each failed run failed. Such a run contributes no samples. */
  readonly problems: readonly string[];
  readonly machine: { readonly node: string; readonly processors: string };
}

/** The load from the leader's process, and the target for its p50 at a round trip of 30 ms. */
export const onLeader = { form: 'on the leader', perSecond: 1_000, atMs: 30, roundTripsMax: 1.2 };

/** The targets for the throughput of orders over loopback. */
const orderTargets = { effectRatioMin: 0.7, leadMin: 5 };

/** If a load multiplies the round trip by more than this, the relay has limited the result. */
const pingGrowthMax = 1.5;

const callerCounts = [1, 64, 1_000];
const headingOf = (callers: number): string =>
  callers === 1 ? '1 caller: median latency' : `${formatNumber(callers)} callers: commands/s`;

function groupBy<K extends keyof Sample>(samples: readonly Sample[], key: K) {
  const values = [...new Set(samples.map((sample) => sample[key]))];
  return values.map((value) => [value, samples.filter((s) => s[key] === value)] as const);
}

const spreadOver = (samples: readonly Sample[], valueOf: (sample: Sample) => number): Spread =>
  spreadOf(samples.map(valueOf));

/** Returns the latency of one caller or the throughput of more, if the form was measured so. */
function figureOf(ofForm: readonly Sample[], callers: number) {
  const rounds = ofForm.filter((sample) => sample.callers === callers);
  if (rounds.length === 0) return undefined;
  const bar = spreadOver(rounds, ({ p50Ms, perSecond }) => (callers === 1 ? p50Ms : perSecond));
  const isLimited = spreadOver(rounds, (s) => s.pingMs / s.idlePingMs).median > pingGrowthMax;
  const suffix = `${callers === 1 ? ' ms' : ''}${isLimited ? ' *' : ''}`;
  return { bar, suffix, pingMs: spreadOver(rounds, ({ pingMs }) => pingMs).median };
}

const relayNote = `* The round trip grew over ${pingGrowthMax}-fold: the relay limited the system.`;

/** Splits the samples into one table for each round trip and workload. */
function tablesOf(samples: readonly Sample[]) {
  return groupBy(samples, 'roundTripMs').flatMap(([roundTripMs, ofNetwork]) =>
    groupBy(ofNetwork, 'workload').map(([workload, all]) => {
      const network =
        roundTripMs === 0
          ? 'over loopback'
          : `with a round trip of ${roundTripMs} ms between replicas`;
      const title = `${workload === 'orders' ? 'Orders' : 'Transfers'}, ${network}`;
      return { all, roundTripMs, title, workload };
    }),
  );
}

/** Returns whether the targets for orders were met. */
function printOrderRatios(all: readonly Sample[]): boolean {
  const rateOf = (rounds: readonly Sample[]): number =>
    spreadOver(rounds, (s) => s.perSecond).median;
  const bestRateOf = (samples: readonly Sample[]): number => {
    const loads = groupBy(samples, 'form').flatMap(([, ofForm]) => groupBy(ofForm, 'callers'));
    return Math.max(...loads.map(([, rounds]) => rateOf(rounds)));
  };
  const withEffect = all.filter(({ form, system }) => system === 'RSL' && form === 'one client');
  const effectRatio =
    rateOf(withEffect.filter(({ callers }) => callers === 1_000)) /
    rateOf(all.filter(({ form }) => form === 'without the effect'));
  const lead = bestRateOf(withEffect) / bestRateOf(all.filter(({ system }) => system !== 'RSL'));
  const { effectRatioMin, leadMin } = orderTargets;
  console.log(
    `With the effect / without: ${formatNumber(effectRatio)}, target ≥ ${effectRatioMin}`,
  );
  console.log(`RSL / PostgreSQL, at their best loads: ${formatNumber(lead)}, target ≥ ${leadMin}`);
  console.log(`Snapshots that RSL saved in the rounds: ${sum(all.map((s) => s.snapshots))}`);
  return effectRatio >= effectRatioMin && lead >= leadMin;
}

/** Returns whether every measured target was met. */
export function printResults({ samples }: Results): boolean {
  let isFast = true;
  for (const { all, roundTripMs, title, workload } of tablesOf(samples)) {
    const idle = formatSpread(spreadOver(all, ({ idlePingMs }) => idlePingMs));
    console.log(roundTripMs === 0 ? title : `${title}, idle: ${idle}`);
    const remote = all.filter(({ form }) => form !== onLeader.form);
    const rows = groupBy(remote, 'system').flatMap(([system, ofSystem]) =>
      groupBy(ofSystem, 'form').map(([form, ofForm]) => [`${system}, ${form}`, rowOf(ofForm)]),
    );
    console.table(Object.fromEntries(rows) as object);
    if (workload === 'orders' && roundTripMs === 0 && !printOrderRatios(all)) isFast = false;
    const local = all.filter(({ form }) => form === onLeader.form);
    if (local.length === 0) continue;
    const p50 = formatSpread(spreadOver(local, ({ p50Ms }) => p50Ms));
    console.log(`RSL, ${onLeader.perSecond} commands/s on the leader: p50 of ${p50} ms`);
    if (roundTripMs === 0) continue;
    const ratio = spreadOver(local, ({ p50Ms, pingMs }) => p50Ms / pingMs);
    const hasTarget = roundTripMs === onLeader.atMs;
    const target = hasTarget ? `, target ≤ ${onLeader.roundTripsMax}` : '';
    console.log(`In measured round trips: ${formatSpread(ratio)}${target}\n${relayNote}`);
    if (hasTarget) isFast &&= ratio.median <= onLeader.roundTripsMax;
  }
  return isFast;
}

function rowOf(ofForm: readonly Sample[]): object {
  const cells = callerCounts.flatMap((callers) => {
    const figure = figureOf(ofForm, callers);
    if (figure === undefined) return [];
    const ping = figure.pingMs > 0 ? `, ping ${formatNumber(figure.pingMs)}` : '';
    return [[headingOf(callers), formatSpread(figure.bar) + figure.suffix + ping]];
  });
  return Object.fromEntries(cells) as object;
}

/** RSL is shown in its plainest form, and each other system in its best form for the load. */
function chartCellOf(system: string, ofSystem: readonly Sample[], callers: number) {
  const shown = ofSystem.filter(({ form }) => system !== 'RSL' || form === 'one client');
  const forms = groupBy(shown, 'form');
  const figures = forms.flatMap(([, ofForm]) => figureOf(ofForm, callers) ?? []);
  const best = figures.toSorted((a, b) => a.bar.median - b.bar.median).at(callers === 1 ? 0 : -1);
  const { bar, suffix } = best as (typeof figures)[number];
  return { bar, text: formatNumber(bar.median) + suffix };
}

/** Shows the shortest and the longest round trip. */
export function drawChart({ machine, samples }: Results): string {
  const networks = groupBy(samples, 'roundTripMs').toSorted(([a], [b]) => a - b);
  const shown = networks.flatMap(([, all], i) => (i === 0 || i === networks.length - 1 ? all : []));
  const tables = tablesOf(shown).map(({ all, title }) => ({
    title,
    headings: callerCounts.map(
      (n) => `${headingOf(n)} (${n === 1 ? 'lower' : 'higher'} is better)`,
    ),
    rows: groupBy(all, 'system').map(([system, ofSystem]) => ({
      label: system,
      isHighlighted: system === 'RSL',
      cells: callerCounts.map((callers) => chartCellOf(system, ofSystem, callers)),
    })),
  }));
  const cells = tables.flatMap(({ rows }) => rows.flatMap((row) => row.cells));
  return drawBarChart(tables, [
    'An order is three commands, with schemas, nested rows, an index, a timer and a side effect. ' +
      'A transfer changes two of 100,000 accounts.',
    'One Node process calls three durable replicas. Lines show the range of the rounds.',
    `All processes share ${machine.processors} and one disk. Node ${machine.node}.`,
    ...(cells.some(({ text }) => text.endsWith('*')) ? [relayNote] : []),
  ]);
}
