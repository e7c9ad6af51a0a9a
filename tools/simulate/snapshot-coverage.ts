/** Seeds in each of which saves, cuts, fetches, installs, crashes and bad media all happen. */
import type { SimulationOptions, SimulationReport } from '@rsl/core/simulator';

/** On in each of them; the other kinds are drawn as ever. */
const faults = {
  crash: 2,
  isolate: 2,
  crashMidSave: 2,
  snapshotDiskFull: 1,
  snapshotLoss: 1,
  snapshotCorruption: 3,
} as const;

/** What has not happened yet. */
export function missingCoverage(report: SimulationReport): string[] {
  const { faultHits: _, ...happened } = report.snapshots;
  const counts = Object.entries({ ...happened, crashes: report.faults['crash'] ?? 0 });
  return counts.filter(([, count]) => count === 0).map(([name]) => name);
}

/** The same seed, which goes on until nothing is lacking. What is given stays. */
export const withSnapshotCoverage = (
  given: Omit<SimulationOptions, 'faults'> & Faults,
): SimulationOptions => ({
  safetyOnly: false,
  ...given,
  faults: { ...faults, ...given.faults },
  canStop: (report) => missingCoverage(report).length === 0,
});

interface Faults {
  readonly faults?: Exclude<SimulationOptions['faults'], 'none'>;
}
