/** Aggregates the reports of many seeds. */
import { crc32 } from 'node:zlib';
import type { SimulationReport } from '@rsl/simulator';
import { frameFaultKinds } from '@rsl/simulator/internal';
import type { SeedResult } from './run-seed.ts';

export interface MinAndMedian {
  readonly min: number;
  readonly median: number;
}

const snapshotEvents = [
  'saves',
  'truncations',
  'fetches',
  'installs',
  'loads',
  'quarantined',
] as const;
type SnapshotEvent = (typeof snapshotEvents)[number];

/** Per-seed statistics exclude seeds that checked only safety. */
export interface RunSummary {
  readonly seeds: number;
  readonly safetyOnly: number;
  /** The number of seeds in each mode, and with `stateOnDisk`. */
  readonly modes: Readonly<Record<string, number>>;
  readonly neighborSlots: number;
  readonly simulatedSeconds: number;
  readonly commands: number;
  readonly acknowledged: number;
  readonly unknown: number;
  readonly notExecuted: number;
  readonly reads: number;
  readonly retried: number;
  readonly multicalls: Readonly<Record<string, number>>;
  /** How many times a replica was sampled as quiescent. */
  readonly quiescentSamples: number;
  /** The number of configurations, by voter count. */
  readonly configurations: Readonly<Record<string, number>>;
  /** Totals that show how often the rarer recoveries were exercised. See `SimulationReport`. */
  readonly versionRises: number;
  readonly incompatibleStops: number;
  readonly timeResets: number;
  readonly divergence: Readonly<Record<string, number>>;
  readonly frames: number;
  readonly burst: Readonly<Record<string, number>>;
  readonly operations: number;
  readonly inconclusive: number;
  readonly secondsPerSeed: MinAndMedian;
  readonly commandsPerSeed: MinAndMedian;
  readonly faultsPerSeed: MinAndMedian;
  readonly faults: Readonly<Record<string, number>>;
  readonly snapshots: Readonly<
    Record<SnapshotEvent, MinAndMedian & { readonly seedsWithout: number }>
  >;
  /** Combines the trace hashes in seed order. */
  readonly traceHash: string;
}

/** Every result must be of a seed that passed. */
export function summarize(results: readonly SeedResult[]): RunSummary {
  const sorted = [...results].sort((a, b) => a.case.seed - b.case.seed);
  const reports = sorted.flatMap(({ report }) => (report === undefined ? [] : [report]));
  const liveReports = reports.filter(({ safetyOnly }) => !safetyOnly);
  let hash = 0;
  for (const report of reports) hash = crc32(report.traceHash, hash);
  return {
    seeds: reports.length,
    safetyOnly: reports.length - liveReports.length,
    modes: mergeCounts(
      results.map(({ resolved }) => ({
        [resolved?.mode ?? 'inline']: 1,
        stateOnDisk: Number(resolved?.stateOnDisk === true),
      })),
    ),
    neighborSlots: sum(reports.map((r) => r.neighborSlots)),
    simulatedSeconds: Math.round(sum(reports.map((r) => r.simulatedMs)) / 1_000),
    commands: sum(reports.map((r) => r.executed)),
    acknowledged: sum(reports.map((r) => r.acknowledged)),
    unknown: sum(reports.map((r) => r.unknown)),
    notExecuted: sum(reports.map((r) => r.notExecuted)),
    reads: sum(reports.map((r) => r.reads)),
    retried: sum(reports.map((r) => r.retried)),
    multicalls: mergeCounts(reports.map((r) => r.multicalls)),
    quiescentSamples: sum(reports.map((r) => r.quiescentSamples)),
    configurations: mergeCounts(
      reports.flatMap((r) => r.voterCounts.map((size) => ({ [size]: 1 }))),
    ),
    versionRises: sum(reports.map((r) => r.version - 1)),
    incompatibleStops: sum(reports.map((r) => r.incompatibleStops)),
    timeResets: sum(reports.map((r) => r.timeResets)),
    divergence: mergeCounts(reports.map((r) => ({ ...r.divergence }))),
    frames: sum(reports.map((r) => r.frames)),
    burst: mergeCounts(reports.map((r) => r.burst)),
    operations: sum(results.map((r) => r.operations)),
    inconclusive: sum(results.map((r) => r.inconclusive)),
    secondsPerSeed: minAndMedian(liveReports.map((r) => Math.floor(r.simulatedMs / 1_000))),
    commandsPerSeed: minAndMedian(liveReports.map((r) => r.executed)),
    faultsPerSeed: minAndMedian(liveReports.map((r) => countFaultEvents(r.faults))),
    faults: mergeCounts(reports.map((r) => r.faults)),
    snapshots: summarizeSnapshots(liveReports),
    traceHash: hash.toString(16).padStart(8, '0'),
  };
}

function summarizeSnapshots(reports: readonly SimulationReport[]): RunSummary['snapshots'] {
  const entries = snapshotEvents.map((event) => {
    const counts = reports.map(({ snapshots }) => snapshots[event]);
    const seedsWithout = counts.filter((count) => count === 0).length;
    return [event, { ...minAndMedian(counts), seedsWithout }] as const;
  });
  return Object.fromEntries(entries) as RunSummary['snapshots'];
}

/** Sums counters by name, and sorts the names. */
function mergeCounts(counts: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const totals: Record<string, number> = {};
  for (const counters of counts) {
    for (const [name, count] of Object.entries(counters))
      totals[name] = (totals[name] ?? 0) + count;
  }
  return Object.fromEntries(Object.entries(totals).sort(([a], [b]) => a.localeCompare(b)));
}

/** Counts faults, except those that affect single frames or commands. */
function countFaultEvents(faults: Readonly<Record<string, number>>): number {
  const events = Object.entries(faults).filter(
    ([kind]) => kind !== 'throwingCommand' && !frameFaultKinds.some((f) => f === kind),
  );
  return sum(events.map(([, count]) => count));
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

function minAndMedian(numbers: readonly number[]): MinAndMedian {
  const sorted = [...numbers].sort((a, b) => a - b);
  return { min: sorted[0] ?? 0, median: sorted[Math.floor(sorted.length / 2)] ?? 0 };
}
