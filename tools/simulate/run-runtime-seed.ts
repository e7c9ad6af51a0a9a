/** Runs one seed of `--runtimes`, and sums up the reports of many. */
import { crc32 } from 'node:zlib';
import { type RuntimeReport, RuntimeSimulation } from '@rsl/simulator/internal';
import { catchFailure, type SeedFailure } from './failure.ts';

interface RuntimeOutcome {
  readonly runtimeReport?: RuntimeReport;
  readonly failure?: SeedFailure;
}

export function runRuntimeSeed(
  seed: number,
  onTrace?: (line: string) => void,
): Promise<RuntimeOutcome> {
  const simulation = new RuntimeSimulation({ seed, onTrace });
  return catchFailure(simulation, async () => ({ runtimeReport: await simulation.run() }));
}

export function summarizeRuntimeSeeds(
  results: readonly (RuntimeOutcome & { readonly case: { readonly seed: number } })[],
): object {
  const counts: Record<string, number> = {};
  let simulatedMs = 0;
  let hash = 0;
  for (const { runtimeReport } of results.toSorted((a, b) => a.case.seed - b.case.seed)) {
    for (const [name, count] of Object.entries(runtimeReport?.counts ?? {}))
      counts[name] = (counts[name] ?? 0) + count;
    simulatedMs += runtimeReport?.simulatedMs ?? 0;
    hash = crc32(runtimeReport?.traceHash ?? '', hash);
  }
  const simulatedSeconds = Math.round(simulatedMs / 1_000);
  return { seeds: results.length, simulatedSeconds, counts, traceHash: hash.toString(16) };
}
