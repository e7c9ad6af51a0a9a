/** A worker process of the pool. Runs the seeds that it receives, one at a time. */
import { type SeedCase, type SeedResult, runSeed } from './run-seed.ts';

/** Stack traces are costly and errors are routine, so only a failing seed is rerun with them. */
export async function run(seedCase: SeedCase): Promise<SeedResult> {
  Error.stackTraceLimit = 0;
  const result = await runSeed(seedCase);
  if (result.failure === undefined) return result;
  Error.stackTraceLimit = 20;
  const rerun = await runSeed(seedCase);
  return rerun.failure === undefined ? result : rerun;
}

process.on('disconnect', () => process.exit());
