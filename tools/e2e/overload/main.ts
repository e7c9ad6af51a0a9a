/** `npm run e2e -- overload [<run>...]`: makes each run on a new group. */
import { parseArgs } from 'node:util';
import { checkSpeedOption, exitWithUsageError, parseIntegerOption, printCounts } from '../suite.ts';
import { libraryRuns } from './library/runs.ts';
import { overloadServers } from './server.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seconds: { type: 'string', default: '120' }, ...checkSpeedOption },
});
const seconds = parseIntegerOption('seconds', values.seconds, 1);

const runs = Object.entries({
  ...libraryRuns,
  server: () => overloadServers({ seconds, checksSpeed: values['check-speed'] }),
});
const select = (wanted: string): typeof runs => {
  const found = runs.filter(([name]) => `/${name}/`.includes(`/${wanted}/`));
  if (found.length > 0) return found;
  return exitWithUsageError(`Name runs from: ${runs.map(([name]) => name).join(', ')}.`);
};
const selected = positionals.length > 0 ? positionals.flatMap(select) : runs;

let failed = 0;
for (const [name, run] of selected) {
  console.log(`Running ${name}...`);
  await run().catch((error: Error) => {
    console.error(`FAILED ${name}: ${error.stack}`);
    failed += 1;
  });
}
printCounts({ passed: selected.length - failed, failed });
if (failed > 0) process.exitCode = 1;
