/** A thread that runs `compareSearches`, and posts the result. */
import { parentPort, workerData } from 'node:worker_threads';
import type { Scenario } from '../model/scenario.ts';
import type { HookOptions } from '../run-job.ts';
import { registerSourceHooks } from '../source-hooks.ts';

const { hooks, scenario } = workerData as { scenario: Scenario; hooks: HookOptions };
registerSourceHooks(hooks);
// With a mutant, a contract would end the search after a few steps.
if (hooks.replacement !== undefined) Object.assign(globalThis, { CONTRACTS: false });
const { compareSearches } = await import('./plain-search.ts');

parentPort?.postMessage(await compareSearches(scenario));
