/** Implements `--cover-snapshots`, which makes every seed exercise the snapshot life cycle. */
import type { FaultProfile, SimulationReport } from '@rsl/simulator';
import type { InternalSimulationOptions } from '@rsl/simulator/internal';

/** The seed still chooses the levels of all other faults. */
const faults = {
  crash: 2,
  isolate: 2,
  crashMidWrite: 2,
  diskFull: 1,
  snapshotLoss: 1,
  snapshotCorruption: 3,
  // The seed may never replace the member. The other two can then neither lag nor lose a snapshot.
  replicaLoss: 0,
} satisfies Partial<FaultProfile>;

/** Returns the required events that have not happened yet. */
export function missingCoverage(report: SimulationReport): string[] {
  const counts = Object.entries({ ...report.snapshots, crashes: report.faults['crash'] ?? 0 });
  return counts.filter(([, count]) => count === 0).map(([name]) => name);
}

/** Enables the faults above and extends the run until coverage is complete. `options` wins. */
export const withSnapshotCoverage = (
  options: Omit<InternalSimulationOptions, 'faults'> & { readonly faults?: Partial<FaultProfile> },
): InternalSimulationOptions => ({
  safetyOnly: false,
  ...options,
  faults: { ...faults, ...options.faults },
  canStop: (report) => options.durationMs !== undefined || missingCoverage(report).length === 0,
});
