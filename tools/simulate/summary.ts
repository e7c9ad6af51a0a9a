import { crc32 } from 'node:zlib';
import { frameFaultKinds, type SimulationReport } from '@rsl/core/simulator';
import type { SeedResult } from './run-seed.ts';

export interface MinAndMedian {
  readonly min: number;
  readonly median: number;
}

const happenings = ['saves', 'truncations', 'fetches', 'installs', 'loads', 'quarantined'] as const;
type Happening = (typeof happenings)[number];

/** What many seeds were worth together. */
export interface RunSummary {
  readonly seeds: number;
  readonly safetyOnly: number;
  readonly simulatedSeconds: number;
  readonly commands: number;
  readonly acknowledged: number;
  readonly unknown: number;
  readonly notExecuted: number;
  readonly reads: number;
  readonly retried: number;
  /** How often a replica was found asleep. */
  readonly quiescentSamples: number;
  /** How many configurations there were, by the number of their voters. */
  readonly configurations: Readonly<Record<string, number>>;
  readonly frames: number;
  readonly operations: number;
  readonly inconclusive: number;
  /** Of each seed within what a group bears. */
  readonly secondsPerSeed: MinAndMedian;
  readonly commandsPerSeed: MinAndMedian;
  readonly faultsPerSeed: MinAndMedian;
  readonly faults: Readonly<Record<string, number>>;
  /** Of each seed within what a group bears: what became of snapshots, and what they met. */
  readonly snapshots: Readonly<Record<Happening, MinAndMedian & { readonly seedsWithout: number }>>;
  readonly snapshotFaultHits: Readonly<Record<string, number>>;
  /** Of the seeds in their order. */
  readonly traceHash: string;
}

/** All of these have a report. */
export function summarize(outcomes: readonly SeedResult[]): RunSummary {
  const inOrder = [...outcomes].sort((a, b) => a.case.seed - b.case.seed);
  const reports = inOrder.flatMap(({ report }) => (report === undefined ? [] : [report]));
  const borne = reports.filter(({ safetyOnly }) => !safetyOnly);
  let hash = 0;
  for (const report of reports) hash = crc32(report.traceHash, hash);
  return {
    seeds: reports.length,
    safetyOnly: reports.length - borne.length,
    simulatedSeconds: Math.round(sum(reports.map((r) => r.simulatedMs)) / 1_000),
    commands: sum(reports.map((r) => r.executed)),
    acknowledged: sum(reports.map((r) => r.acknowledged)),
    unknown: sum(reports.map((r) => r.unknown)),
    notExecuted: sum(reports.map((r) => r.notExecuted)),
    reads: sum(reports.map((r) => r.reads)),
    retried: sum(reports.map((r) => r.retried)),
    quiescentSamples: sum(reports.map((r) => r.quiescentSamples)),
    configurations: added(reports.flatMap((r) => r.voterCounts.map((size) => ({ [size]: 1 })))),
    frames: sum(reports.map((r) => r.frames)),
    operations: sum(outcomes.map((o) => o.operations)),
    inconclusive: sum(outcomes.map((o) => o.inconclusive)),
    secondsPerSeed: spreadOf(borne.map((r) => Math.floor(r.simulatedMs / 1_000))),
    commandsPerSeed: spreadOf(borne.map((r) => r.executed)),
    faultsPerSeed: spreadOf(borne.map((r) => eventsIn(r.faults))),
    faults: added(reports.map((r) => r.faults)),
    snapshots: snapshotsIn(borne),
    snapshotFaultHits: added(reports.map((r) => r.snapshots.faultHits)),
    traceHash: hash.toString(16).padStart(8, '0'),
  };
}

function snapshotsIn(reports: readonly SimulationReport[]): RunSummary['snapshots'] {
  const spreads = happenings.map((what) => {
    const counts = reports.map(({ snapshots }) => snapshots[what]);
    const seedsWithout = counts.filter((count) => count === 0).length;
    return [what, { ...spreadOf(counts), seedsWithout }] as const;
  });
  return Object.fromEntries(spreads) as RunSummary['snapshots'];
}

/** By their names, in order. */
function added(counts: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const all: Record<string, number> = {};
  for (const each of counts) {
    for (const [name, count] of Object.entries(each)) all[name] = (all[name] ?? 0) + count;
  }
  return Object.fromEntries(Object.entries(all).sort(([a], [b]) => a.localeCompare(b)));
}

/** Faults that are events of their own, not those of single frames. */
function eventsIn(faults: Readonly<Record<string, number>>): number {
  const events = Object.entries(faults).filter(
    ([kind]) => !frameFaultKinds.some((f) => f === kind),
  );
  return sum(events.map(([, count]) => count));
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

function spreadOf(numbers: readonly number[]): MinAndMedian {
  const inOrder = [...numbers].sort((a, b) => a - b);
  return { min: inOrder[0] ?? 0, median: inOrder[Math.floor(inOrder.length / 2)] ?? 0 };
}
