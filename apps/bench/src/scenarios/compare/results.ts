/** Summarizes the samples of `bench compare` as tables and as a chart. */
import { type Spread, spreadOf } from '../../math.ts';
import { formatNumber, formatSpread } from '../../print.ts';
import { drawBarChart } from '../../report/bar-chart.ts';

/** The measurement of one load in one round. */
export interface Sample {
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
}

export interface Results {
  readonly samples: readonly Sample[];
  /** Why each failed run failed. Such a run contributes no samples. */
  readonly problems: readonly string[];
  readonly machine: { readonly node: string; readonly processors: string };
}

/** The load from the leader's process, and the target for its p50 at a round trip of 30 ms. */
export const onLeader = { form: 'on the leader', perSecond: 1_000, atMs: 30, roundTripsMax: 1.2 };

/** If a load multiplies the round trip by more than this, the relay has limited the result. */
const pingGrowthMax = 1.5;

const callerCounts = [1, 64, 1_000];
const headingOf = (callers: number): string =>
  callers === 1 ? '1 caller: median latency' : `${formatNumber(callers)} callers: transfers/s`;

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

/** Returns whether the target for commands on the leader was met, or not measured. */
export function printResults({ samples }: Results): boolean {
  let isFast = true;
  for (const [roundTripMs, all] of groupBy(samples, 'roundTripMs')) {
    const idle = formatSpread(spreadOver(all, ({ idlePingMs }) => idlePingMs));
    console.log(roundTripMs === 0 ? 'Loopback' : `Round trip of ${roundTripMs} ms, idle: ${idle}`);
    const remote = all.filter(({ form }) => form !== onLeader.form);
    const rows = groupBy(remote, 'system').flatMap(([system, ofSystem]) =>
      groupBy(ofSystem, 'form').map(([form, ofForm]) => [`${system}, ${form}`, rowOf(ofForm)]),
    );
    console.table(Object.fromEntries(rows) as object);
    const local = all.filter(({ form }) => form === onLeader.form);
    if (local.length === 0) continue;
    const p50 = formatSpread(spreadOver(local, ({ p50Ms }) => p50Ms));
    console.log(`RSL, ${onLeader.perSecond} commands/s on the leader: p50 of ${p50} ms`);
    if (roundTripMs === 0) continue;
    const ratio = spreadOver(local, ({ p50Ms, pingMs }) => p50Ms / pingMs);
    const hasTarget = roundTripMs === onLeader.atMs;
    const target = hasTarget ? `, target ≤ ${onLeader.roundTripsMax}` : '';
    console.log(`In measured round trips: ${formatSpread(ratio)}${target}\n${relayNote}`);
    if (hasTarget) isFast = ratio.median <= onLeader.roundTripsMax;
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
  const shown = networks.filter((_, i) => i === 0 || i === networks.length - 1);
  const tables = shown.map(([roundTripMs, all]) => ({
    title:
      roundTripMs === 0
        ? 'Over loopback'
        : `With a round trip of ${roundTripMs} ms between replicas`,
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
    'Transfers between 100,000 accounts, from one Node process to three durable replicas. ' +
      'Lines show the range of the rounds.',
    `All processes share ${machine.processors} and one disk. Node ${machine.node}.`,
    ...(cells.some(({ text }) => text.endsWith('*')) ? [relayNote] : []),
  ]);
}
