/**
 * The dimensions of `bench scaling` that vary the remote writes of `--api typed`. Each variant
 * has its own group, and the variants take turns, so that a change in the host's speed affects all.
 */
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { type Spread, type Spreads, spreadsOf } from '../../math.ts';
import { formatNumber, printCosts } from '../../print.ts';
import type { ChartColumn } from '../../report/bar-chart.ts';
import { type CostStats, computeCostStats } from '../../summary.ts';
import { type Testbed, withTestbed } from '../../testbed.ts';
import { NodeGroup } from '../../typed/node-group.ts';
import { defaultWorkload, type Workload } from '../../workload.ts';
import type { DimensionResult, Settings } from './dimension.ts';

type Variants = readonly (readonly [title: string, changes: Partial<Workload>])[];
type Row = Spreads<CostStats> & { readonly title: string };

const inFlight = 1_000;
const timing = { warmUpMs: 8_000, measureMs: 1_500, rounds: 5 };
const smallTiming = { warmUpMs: 0, measureMs: 100, rounds: 1 };
/** A file system in ordinary memory, which stands in for persistent memory. */
const emulatedNvmDirectory = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();

export async function compareReplicas(settings: Settings): Promise<DimensionResult> {
  const variants: Variants = [3, 5, 7].map((replicas) => [`${replicas}`, { replicas }]);
  const result = await measureVariants(variants, settings);
  const conditions = 'CPU time per command. One connection, 1,000 in flight.';
  return { ...result, columns: cpuColumns('Replicas', result.rows), conditions };
}

export async function compareConnections(settings: Settings): Promise<DimensionResult> {
  const counts = settings.small ? [1, 10] : [1, 10, 100, 1_000];
  const variants: Variants = counts.map((sessions) => [formatNumber(sessions), { sessions }]);
  const result = await measureVariants(variants, settings);
  const conditions = 'CPU time per command. 3 replicas, 1,000 in flight in all.';
  return { ...result, columns: cpuColumns('Connections', result.rows), conditions };
}

export async function compareLogs(settings: Settings): Promise<DimensionResult> {
  const variants: Variants = [
    ['File', { inFlight: 1 }],
    ['NVM (emulated)', { inFlight: 1, store: 'nvm' }],
  ];
  const result = await withTestbed(
    (nvm) => measureVariants(variants, settings, nvm),
    emulatedNvmDirectory,
  );
  const { rows } = result;
  const formatMs = (us: number): string => `${formatNumber(us / 1_000)} ms`;
  const columns = [
    { heading: 'Log', width: 140, cells: rows.map(({ title }) => ({ text: title })) },
    { heading: 'Median latency', width: 290, cells: barsOf(rows, 'p50Us', formatMs) },
    { heading: 'p99', width: 290, cells: barsOf(rows, 'p99Us', formatMs) },
  ];
  return { ...result, columns, conditions: '3 replicas, one remote command in flight.' };
}

/** The groups with NVM logs run on the testbed `nvm`. */
function measureVariants(variants: Variants, { small }: Settings, nvm?: Testbed) {
  const { measureMs, rounds, warmUpMs } = small ? smallTiming : timing;
  return withTestbed(async (disk) => {
    const entries: { title: string; group: NodeGroup; runs: CostStats[] }[] = [];
    const problems: string[] = [];
    const measure = async (group: NodeGroup, ms: number): Promise<CostStats> => {
      const run = await group.measure('client', ms);
      if (run.errors > 0) problems.push(`${run.errors} commands failed: ${run.firstError}`);
      return computeCostStats(run);
    };
    for (const [title, changes] of variants) {
      const workload = { ...defaultWorkload, inFlight, ...changes };
      const testbed = (workload.store === 'nvm' ? nvm : undefined) ?? disk;
      const group = await NodeGroup.start(testbed, { api: 'typed', workload, nodeFlags: [] });
      entries.push({ title, group, runs: [] });
      await measure(group, warmUpMs);
    }
    for (let round = 0; round < rounds; round += 1)
      for (const { group, runs } of entries) runs.push(await measure(group, measureMs));
    for (const { group } of entries) problems.push(...(await group.findStateMismatches()));
    const rows: Row[] = entries.map(({ runs, title }) => ({ title, ...spreadsOf(runs) }));
    printCosts(rows.map((row) => [row.title, row]));
    return { rows, problems };
  });
}

const barsOf = (rows: readonly Row[], name: keyof CostStats, format: (value: number) => string) =>
  rows.map((row) => {
    const bar = row[name] as Spread;
    return { bar, text: format(bar.median) };
  });

function cpuColumns(heading: string, rows: readonly Row[]): ChartColumn[] {
  const formatUs = (us: number): string => `${formatNumber(us)} µs`;
  const roles = [
    { heading: 'Leader', cells: barsOf(rows, 'leaderCpuUs', formatUs) },
    { heading: 'Each follower', cells: barsOf(rows, 'followerCpuUs', formatUs) },
    { heading: 'Client', cells: barsOf(rows, 'clientCpuUs', formatUs) },
  ];
  const valueMax = Math.max(...roles.flatMap(({ cells }) => cells.map(({ bar }) => bar.highest)));
  return [
    { heading, width: 120, cells: rows.map(({ title }) => ({ text: title })) },
    ...roles.map((role) => ({ ...role, width: 200, valueMax })),
  ];
}
