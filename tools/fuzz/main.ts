/** `npm run fuzz`: fuzzes the targets in targets/, one per core, and prints the results. */
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { formatCost, perByte } from './checker.ts';
import { resources } from './cost.ts';
import { type FileCoverage, filesIn, nameOf, pathOf, type Report, runJob } from './job.ts';

const allTargets = filesIn(pathOf('targets'));
const folder = pathOf('../../node_modules/.cache/fuzz');

const usage = `usage: npm run fuzz -- [<target>...] [options]
       npm run fuzz -- conversations [--seconds <n>] [--seed <n>]
  --seconds <n>    how long to fuzz each target (default: 60)
  --fresh          discard the inputs that earlier runs have kept
  --replay <file>  run one input through one target, and print its cost
  --self-test      check that the fuzzer finds a bug that only coverage feedback can reveal
targets: ${allTargets.map(nameOf).join(', ')}`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '60' },
    fresh: { type: 'boolean' },
    replay: { type: 'string' },
    'self-test': { type: 'boolean' },
    help: { type: 'boolean' },
  },
});
const seconds = Number(values.seconds);
const isSelected = (path: string): boolean => positionals.includes(nameOf(path));
const targets = positionals.length === 0 ? allTargets : allTargets.filter(isSelected);
const isValid =
  Number.isInteger(seconds) &&
  seconds > 0 &&
  targets.length >= positionals.length &&
  (values.replay === undefined || positionals.length === 1);

if (values.help || !isValid) {
  console.error(usage);
  process.exitCode = values.help ? 0 : 2;
} else if (values['self-test']) {
  const { finding, executions } = await runTarget(pathOf('test/hidden-bug.ts'), { fresh: true });
  const isFound = finding?.message.includes('the hidden bug') === true;
  console.log(`The hidden bug was ${isFound ? '' : 'not '}found in ${executions} executions.`);
  printTotals(isFound ? 1 : 0, isFound ? 0 : 1);
} else {
  let failed = 0;
  const remaining = targets.values();
  const runRemaining = async (): Promise<void> => {
    for (const target of remaining) {
      const report = await runTarget(target, values);
      printReport(nameOf(target), report);
      if (report.finding !== undefined) failed += 1;
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, runRemaining));
  printTotals(targets.length - failed, failed);
}

async function runTarget(target: string, options: { fresh?: boolean; replay?: string }) {
  const corpus = join(folder, nameOf(target), 'corpus');
  if (options.fresh) rmSync(corpus, { recursive: true, force: true });
  const mode = options.replay === undefined ? { seconds } : { inputs: [resolve(options.replay)] };
  const [report] = await runJob({ targets: [target], folder, resources, ...mode });
  return report as Report;
}

function printReport(name: string, { executions, coverage, worst, finding }: Report): void {
  const outcome = finding === undefined ? 'no finding' : `FINDING (${finding.kind})`;
  console.log(`${name}: ${outcome}, ${executions.toLocaleString('en')} executions`);
  if (coverage.length > 0) console.log(`  branch coverage: ${formatCoverage(coverage)}`);
  for (const file of coverage) {
    const lines = [...new Set(file.missedLines)].sort((a, b) => a - b).join(' ');
    console.log(`    ${file.file}: ${formatCoverage([file])}${lines && `, missed lines ${lines}`}`);
  }
  for (const resource of resources) {
    if (worst[resource] === undefined) continue;
    const { cost, bytes, file } = worst[resource];
    const total = `${formatCost(resource, cost)} for ${bytes} bytes`;
    const rate = formatCost(resource, perByte(cost, bytes));
    console.log(`  worst ${resource}: ${rate} per byte (${total}, ${relative('.', file)})`);
  }
  if (finding === undefined) return;
  console.log(finding.message.replaceAll(/^/gm, '  | '));
  console.log(`  replay: npm run fuzz -- ${name} --replay ${relative('.', finding.file)}`);
  console.log(`  After fixing it, copy that file to tools/fuzz/corpus/${name}/.`);
}

function formatCoverage(files: readonly FileCoverage[]): string {
  const total = files.reduce((sum, { branches }) => sum + branches, 0);
  const taken = files.reduce((sum, { missedLines }) => sum - missedLines.length, total);
  return `${total === 0 ? 100 : Math.floor((100 * taken) / total)}% (${taken} of ${total})`;
}

function printTotals(passed: number, failed: number): void {
  console.log(`${passed} passed, ${failed} failed, 0 skipped`);
  if (failed > 0) process.exitCode = 1;
}
