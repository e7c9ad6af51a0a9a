/** `npm run explore`: checks every state that the protocol can reach within small bounds. */
import { parseArgs } from 'node:util';
import { mutants } from '../mutants/list/all.ts';
import type { Mutant } from '../mutants/mutant.ts';
import { invariants } from './model/invariants.ts';
import type { Scenario } from './model/scenario.ts';
import { formatTrace } from './replay.ts';
import { type Report, runJob } from './run-job.ts';
import { largeScenarios, scenarioNamed, smallScenarios } from './scenarios.ts';

/** The code that the model runs. */
const exploredFiles =
  /^packages\/(core\/src\/(paxos\/|engine\/recovery\.ts)|config-change\/src\/protocol\/)/;

const allScenarios = [...smallScenarios, ...largeScenarios];
const listNames = (scenarios: readonly Scenario[]): string =>
  scenarios.map(({ name }) => `\n  ${name}`).join('');

const usage = `usage: npm run explore -- [<scenario>...] [options]
  --large          explore the large scenarios instead of the small ones
  --mutants        check that the explorer finds the mutants of the protocol
  --only <text>    with --mutants: only those whose file or name contains the text, with traces
  --memory-mb <n>  fail if a scenario needs more memory (default: 3072)
small scenarios:${listNames(smallScenarios)}
large scenarios:${listNames(largeScenarios)}
See docs/internals/simulator.md.`;

const { values, positionals } = parseCommandLine();
const memoryMbMax = Number(values['memory-mb']);
if (!Number.isInteger(memoryMbMax) || memoryMbMax < 1)
  exitWithUsage(`--memory-mb must be a positive integer, got "${values['memory-mb']}"`);
if (values.only !== undefined && !values.mutants) exitWithUsage('--only needs --mutants');
const unknown = positionals.find((name) => !allScenarios.some((other) => other.name === name));
if (unknown !== undefined) exitWithUsage(`There is no scenario named "${unknown}".`);
const defaultScenarios = values.large ? largeScenarios : smallScenarios;
const scenarios = positionals.length > 0 ? positionals.map(scenarioNamed) : defaultScenarios;

if (values.help) console.log(usage);
else {
  const outcomes = values.mutants ? await checkMutants(values.only) : await checkScenarios();
  const count = (outcome: Outcome): number => outcomes.filter((o) => o === outcome).length;
  console.log(`${count('passed')} passed, ${count('failed')} failed, ${count('skipped')} skipped`);
  process.exitCode = count('passed') > 0 && count('failed') === 0 ? 0 : 1;
}

type Outcome = 'passed' | 'failed' | 'skipped';

function parseCommandLine() {
  const options = {
    large: { type: 'boolean' },
    mutants: { type: 'boolean' },
    only: { type: 'string', multiple: true },
    'memory-mb': { type: 'string', default: '3072' },
    help: { type: 'boolean' },
  } as const;
  try {
    return parseArgs({ allowPositionals: true, options });
  } catch (error) {
    return exitWithUsage(messageOf(error));
  }
}

function exitWithUsage(problem: string): never {
  console.error(`${problem}\n${usage}`);
  return process.exit(2);
}

async function checkScenarios(): Promise<Outcome[]> {
  const reports = await runJob({ scenarios, memoryMbMax }, (report) => {
    console.log(`${report.scenario}: ${formatCounts([report])}`);
    if (isProblem(report)) console.log(`FAIL ${formatProblem(report)}`);
  });
  console.log(`in all: ${formatCounts(reports)}`);
  return scenarios.map((_, i) => {
    const report = reports[i];
    if (report === undefined) return 'skipped';
    return isProblem(report) ? 'failed' : 'passed';
  });
}

/** A scenario that cannot fill its slots would pass without having checked much. */
function isProblem({ counts, error, failure, scenario }: Report): boolean {
  const isVacuous = counts.decidedSlots < scenarioNamed(scenario).slotsMax;
  return error !== undefined || failure !== undefined || isVacuous;
}

function formatProblem({ counts, error, failure, scenario }: Report): string {
  if (error !== undefined) return error;
  if (failure === undefined) return `no execution decides more than ${counts.decidedSlots} slots`;
  const { invariant, message, steps } = failure;
  return `${message}
The rule is that ${invariants[invariant]}.
No trace is shorter than this one. Paste it into tools/explorer/replay.test.ts:

${formatTrace(scenario, steps)}
`;
}

function formatCounts(reports: readonly Report[]): string {
  const total = (pick: (report: Report) => number): string =>
    Math.round(reports.reduce((sum, report) => sum + pick(report), 0)).toLocaleString('en');
  return [
    `${total(({ counts }) => counts.states)} states`,
    `${total(({ counts }) => counts.transitions)} transitions`,
    `${total(({ counts }) => counts.replicaStates)} replica states`,
    `${total(({ counts }) => counts.replicaEvents)} replica events`,
    `${total(({ seconds }) => seconds)} s`,
  ].join(', ');
}

async function checkMutants(only: readonly string[] | undefined): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  const remaining = mutants.filter(({ file }) => exploredFiles.test(file)).values();
  const checkRemaining = async (): Promise<void> => {
    for (const mutant of remaining) {
      const { file, name, unexplored } = mutant;
      if (only !== undefined && !only.some((text) => `${file} ${name}`.includes(text))) continue;
      if (only === undefined && unexplored !== undefined) {
        console.log(`${name} → skipped: ${unexplored}`);
        outcomes.push('skipped');
      } else outcomes.push(await checkMutant(mutant, { isSelected: only !== undefined }));
    }
  };
  // Only two at a time, because each search may take gigabytes.
  await Promise.all([checkRemaining(), checkRemaining()]);
  return outcomes;
}

/** A contract may only restate the mutated line, so prefer a violation of any other invariant. */
async function checkMutant(mutant: Mutant, { isSelected = false }): Promise<Outcome> {
  const job = { memoryMbMax, mutant, looksBeyondContracts: true };
  const { scenario } = mutant;
  const searched = isSelected || scenario === undefined ? scenarios : [scenarioNamed(scenario)];
  const reports = await runJob({ ...job, scenarios: searched });
  if (searched === smallScenarios && reports.every(({ failure }) => failure === undefined))
    reports.push(...(await runJob({ ...job, scenarios: largeScenarios })));
  const report = reports.findLast(({ failure }) => failure !== undefined);
  if (report?.failure === undefined) {
    const errors = reports.flatMap(({ error }) => error ?? []);
    console.log([`FAIL ${mutant.name} → not found`, ...errors].join('; '));
    return 'failed';
  }
  const { invariant, steps } = report.failure;
  const where = steps.length === 0 ? 'the setup' : `step ${steps.length}`;
  console.log(`${mutant.name} → ${invariant}, in ${where} of ${report.scenario}`);
  if (isSelected) console.log(formatProblem(report));
  return 'passed';
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
