/** Prints benchmark results as human-readable tables. */
import type { ThreadCores } from './cpu-usage.ts';
import type { Spread, Spreads } from './math.ts';
import type { Breakdown } from './stages/breakdown.ts';
import type { CostStats, WorkloadSummary } from './summary.ts';
import { type TypedSummary, typedLoadNames, typedLoads } from './typed/summary.ts';

export function printSummary(summary: WorkloadSummary): void {
  const { baseline, commandsPerSecond, errors, firstError, p50Us, p99Us, runs } = summary;
  const rows = [
    // Omit `completedPer100Ms`, which has too many entries for a table.
    ...runs.map(({ completedPer100Ms: _timeline, ...stats }, i) => [`run ${i + 1}`, stats]),
    // The baseline does the same I/O without consensus. It is measured before and after the runs.
    ...baseline.map((stats, i) => [`baseline ${i === 0 ? 'before' : 'after'}`, stats]),
  ];
  console.table(Object.fromEntries(rows) as object);
  printBreakdown(summary.breakdown);
  printThreads(summary.threadCores, commandsPerSecond);
  const rate = commandsPerSecond.toLocaleString('en');
  console.log(`${rate} commands/s, p50 ${p50Us} µs, p99 ${p99Us} µs; ${errors} errors`);
  if (summary.baselineRatio === undefined) console.log('external group: baseline not measured');
  else console.log(`throughput relative to the baseline (no consensus): ${summary.baselineRatio}`);
  if (firstError !== undefined) console.log(`first error: ${firstError}`);
}

function printBreakdown(breakdown: Breakdown): void {
  const { commandsPerBatch, completeCount, incompleteCount, latencyMeanUs, sumUs } = breakdown;
  const rows = breakdown.stages.map(({ name, ...stats }) => [name, stats]);
  console.table(Object.fromEntries(rows) as object);
  const omitted = incompleteCount === 0 ? '' : `, without ${incompleteCount} that lack a span`;
  console.log(`the stages add up to ${sumUs} µs in ${completeCount} sampled calls${omitted}`);
  console.log(`the mean latency of all calls in the traced run is ${latencyMeanUs} µs`);
  if (commandsPerBatch !== undefined) console.log(`${commandsPerBatch} commands per batch`);
}

function printThreads(threadCores: ThreadCores, commandsPerSecond: number): void {
  const format = (cores: number): string =>
    `${formatNumber((1e6 * cores) / commandsPerSecond)} µs, ${Math.round(100 * cores)} %`;
  const rows = Object.entries(threadCores).map(([name, threads]) => {
    const cells = Object.entries(threads).map(([thread, cores]) => [thread, format(cores)]);
    return [name, Object.fromEntries(cells) as object];
  });
  console.log('CPU time of each thread, per call and as a share of one core:');
  console.table(Object.fromEntries(rows) as object);
}

/** Formats a number with three significant digits. */
export const formatNumber = (value: number): string =>
  value.toLocaleString('en', { maximumSignificantDigits: 3 });

export function formatSpread({ highest, lowest, median }: Spread): string {
  const range = lowest === highest ? '' : ` (${formatNumber(lowest)}–${formatNumber(highest)})`;
  return formatNumber(median) + range;
}

/** Prints a table in which each cell is a median and a range. Prints only the given `columns`. */
function printSpreads<K extends string>(
  rows: readonly (readonly [title: string, spreads: Partial<Record<K, Spread>>])[],
  columns: readonly K[],
): void {
  const toCells = (spreads: Partial<Record<K, Spread>>) =>
    columns.flatMap((name) => (spreads[name] ? [[name, formatSpread(spreads[name])]] : []));
  const table = rows.map(([title, spreads]) => [title, Object.fromEntries(toCells(spreads))]);
  console.table(Object.fromEntries(table) as object);
}

/** Prints the speed and the CPU time per command of several loads. */
function printCosts(rows: readonly (readonly [string, Spreads<CostStats>])[]): void {
  printSpreads(rows, ['commandsPerSecond', 'p50Us', 'p99Us']);
  printSpreads(rows, ['leaderCpuUs', 'followerCpuUs', 'clientCpuUs']);
}

export function printTypedSummary(summary: TypedSummary): void {
  const { errors, firstError, loads, ratios, runs } = summary;
  for (const { breakdown, name, threadCores } of summary.traced) {
    console.log(`${typedLoads[name].title}:`);
    printBreakdown(breakdown);
    printThreads(threadCores, runs.at(-1)?.[name].commandsPerSecond ?? Number.NaN);
  }
  printCosts(typedLoadNames.map((name) => [typedLoads[name].title, loads[name]]));
  for (const { min, name, ...spread } of ratios)
    console.log(`${name}: ${formatSpread(spread)}${min === undefined ? '' : `, target ≥ ${min}`}`);
  const rate = formatSpread(loads.remoteWrites.commandsPerSecond);
  console.log(`${rate} remote writes/s; ${errors} errors`);
  if (firstError !== undefined) console.log(`first error: ${firstError}`);
}
