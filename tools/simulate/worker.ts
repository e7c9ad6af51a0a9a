// One process of the pool: runs the cases that it is given, one at a time.
import { type SeedCase, type SeedResult, runSeed } from './run-seed.ts';

process.on('message', (one: SeedCase) => {
  void judged(one).then((outcome) => process.send?.(outcome));
});

/** Errors are answers here, and nobody reads their stacks: only what fails runs again with them. */
async function judged(one: SeedCase): Promise<SeedResult> {
  Error.stackTraceLimit = 0;
  const outcome = await runSeed(one);
  if (outcome.failure === undefined) return outcome;
  Error.stackTraceLimit = 20;
  const again = await runSeed(one);
  return again.failure === undefined ? outcome : again;
}
process.on('disconnect', () => process.exit());
