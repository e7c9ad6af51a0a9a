/** A thread that runs a printed trace as code, and posts the message of any error. */
import { runInThisContext } from 'node:vm';
import { parentPort, workerData } from 'node:worker_threads';
import type { HookOptions } from '../run-job.ts';
import { registerSourceHooks } from '../source-hooks.ts';

const { code, hooks } = workerData as { code: string; hooks: HookOptions };
registerSourceHooks(hooks);
const { replay } = await import('../replay.ts');

const run = runInThisContext(`async (replay) => { ${code} }`) as (f: unknown) => Promise<void>;
await run(replay).catch((error: Error) => parentPort?.postMessage(error.message));
