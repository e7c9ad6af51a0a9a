/**
 * `npm run check -- contracts`: fails if no test reaches a contract, or if docs/internals/contracts.md is out
 * of date.
 *
 *   --write            updates docs/internals/contracts.md instead of comparing it
 *   --reports FOLDER   uses what both test tiers wrote under RSL_CONTRACT_REPORTS=FOLDER,
 *                      instead of running the tests
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { ContractReport } from '../test/record-contracts.ts';
import * as source from '../conventions/source-files.ts';
import { renderContractsDocument, parseDocumentedTests } from './document.ts';
import {
  collectTestCoverage,
  readReports,
  findUncoveredContracts,
  findUnknownContracts,
} from './test-coverage.ts';
import { loadMutantsByContract } from './mutants.ts';
import { scanContracts, shippedFiles } from './scan.ts';

const document = 'docs/internals/contracts.md';

const { values: options } = parseArgs({
  options: { write: { type: 'boolean', default: false }, reports: { type: 'string' } },
});

const { contracts, problems: written } = scanContracts(shippedFiles().map(source.parse));
const tests = collectTestCoverage(
  options.reports === undefined ? heard() : readReports(options.reports),
);
const faults = [
  ...written,
  ...findUncoveredContracts(contracts, tests),
  ...findUnknownContracts(contracts, tests),
];
const mutants = loadMutantsByContract(join(source.root, 'tools/mutants/results.json'));
const path = join(source.root, document);
const there = existsSync(path) ? readFileSync(path, 'utf8') : '';
const text = renderContractsDocument(contracts, {
  tests,
  mutants,
  previous: parseDocumentedTests(there),
});

if (options.write) writeFileSync(path, text);
else faults.push(...differences(text));
for (const fault of faults) console.error(fault);
console.log(`${contracts.length} contracts in ${tests.length} tests, ${faults.length} faults`);
process.exitCode = faults.length === 0 && contracts.length > 0 ? 0 : 1;

/** Runs both test tiers and records which contracts they reach. */
function heard(): readonly ContractReport[] {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-contracts-'));
  const env = { ...process.env, RSL_CONTRACT_REPORTS: folder };
  const options = { cwd: source.root, stdio: 'inherit', env } as const;
  const havePassed = [[], ['--integration']].every(
    (tier) => spawnSync('npm', ['test', '--', ...tier], options).status === 0,
  );
  const reports = readReports(folder);
  rmSync(folder, { recursive: true });
  if (!havePassed) {
    console.error('the tests failed, so nothing is known of the contracts');
    process.exit(1);
  }
  return reports;
}

/** The first line of the document that should be another. */
function differences(wanted: string): readonly string[] {
  if (wanted === there) return [];
  const [lines, known] = [wanted.split('\n'), there.split('\n')];
  const at = lines.findIndex((line, i) => line !== known[i]);
  const wrong = `${document} is not what \`npm run check -- contracts --write\` writes`;
  return at === -1 ? [`${wrong}: it goes on`] : [`${wrong}; line ${at + 1} should be ${lines[at]}`];
}
