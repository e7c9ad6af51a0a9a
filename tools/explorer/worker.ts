/** The thread that explores. It loads the protocol only after it has registered its hooks. */
import { parentPort, workerData } from 'node:worker_threads';
import type { Scenario } from './model/scenario.ts';
import type { Report, WorkerData } from './run-job.ts';
import { registerSourceHooks } from './source-hooks.ts';

const { hooks, looksBeyondContracts, memoryMbMax, scenarios } = workerData as WorkerData;
registerSourceHooks(hooks);
const { explore, noCounts } = await import('./search/explore.ts');

for (const scenario of scenarios) {
  let { failure } = await exploreAndReport(scenario);
  if (failure?.invariant === 'contract' && looksBeyondContracts) {
    Object.assign(globalThis, { CONTRACTS: false });
    ({ failure } = await exploreAndReport(scenario));
  }
  if (failure !== undefined) break;
}

async function exploreAndReport(scenario: Scenario): Promise<Report> {
  const startedMs = performance.now();
  const outcome = await explore(scenario, memoryMbMax).then(
    ({ counts, failure }) => ({ counts, failure }),
    (error: Error) => ({ counts: noCounts, failure: undefined, error: error.message }),
  );
  const seconds = (performance.now() - startedMs) / 1_000;
  const report: Report = { scenario: scenario.name, seconds, ...outcome };
  parentPort?.postMessage(report);
  return report;
}
