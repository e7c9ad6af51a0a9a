/** The entry point of `npm run bench`: `rsl-bench` with the scenarios, which are not published. */
import { type Roles, roles } from '../child-roles.ts';
import { reportError, runCommandLine } from '../command-line.ts';
import { exitCodeOf, type Verdict } from '../verdict.ts';

const scenarioRoles: Roles = {
  'transfers-node': async (setup) => (await import('./compare/rsl.ts')).bankNodeFunctions(setup),
  'transfers-client': async () => new (await import('./compare/client.ts')).TransferClient(),
  'orders-node': async (setup) => (await import('./compare/rsl.ts')).shopNodeFunctions(setup),
  'orders-client': async () => new (await import('./compare/client.ts')).OrderClient(),
  'counted-slots': async (setup) =>
    (await import('./instructions/slots.ts')).runCountedSlots(setup),
  'counted-timers': async (setup) =>
    (await import('./instructions/timers.ts')).runCountedTimers(setup),
  'archive-watcher': async (setup) => (await import('./archiver/readers.ts')).watchArchive(setup),
  'archive-feed': async (setup) => (await import('./archiver/readers.ts')).followFeed(setup),
  'shop-node': async (setup) => (await import('./scaling/processes.ts')).nodeFunctions(setup),
  'shop-client': async (setup) => (await import('./scaling/processes.ts')).clientFunctions(setup),
  'tracker-node': async (setup) => (await import('./tracker/node.ts')).nodeFunctions(setup),
};

await runCommandLine({ ...roles, ...scenarioRoles }, async (program) =>
  (await import('./subcommands.ts')).addScenarios(program, runScenario),
);

async function runScenario(run: () => Promise<Verdict>): Promise<void> {
  try {
    process.exitCode = exitCodeOf(await run());
  } catch (error) {
    reportError(error);
  }
  // Exit explicitly, because a scenario may leave its load generator running in this process.
  process.exit();
}
