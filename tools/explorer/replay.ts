/** Prints a trace as code for a test, and runs such code. Neither needs the search. */
import { Cluster } from './model/cluster.ts';
import type { Step } from './model/scenario.ts';
import { scenarioNamed } from './scenarios.ts';

/**
 * Runs the scenario's setup and then `steps`. Rejects with a `Violation` if an invariant fails.
 *
 * Once a bug is fixed, some steps of its trace may be impossible, for example because a message is
 * no longer sent. Those steps are skipped, and the promise resolves with them.
 */
export async function replay(scenario: string, steps: readonly Step[]): Promise<Step[]> {
  const cluster = await Cluster.start(scenarioNamed(scenario));
  const skipped: Step[] = [];
  for (const step of steps) if (!(await cluster.tryStep(step))) skipped.push(step);
  return skipped;
}

export function formatTrace(scenario: string, steps: readonly Step[]): string {
  const lines = steps.map(([id, event]) => `  [${id}, '${event}'],`);
  return [`await replay('${scenario}', [`, ...lines, ']);'].join('\n');
}
