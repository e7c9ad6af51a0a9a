/**
 * `npm run check -- contracts`: fails if a contract is not reached by any test, or if
 * docs/internals/contracts.md is out of date.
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
import { scanContracts, shippedFiles } from './scan.ts';

const document = 'docs/internals/contracts.md';

const { values: options } = parseArgs({
  options: { write: { type: 'boolean', default: false }, reports: { type: 'string' } },
});

const { contracts, problems: scanProblems } = scanContracts(shippedFiles().map(source.parse));
const tests = collectTestCoverage(
  options.reports === undefined ? runTestsWithReports() : readReports(options.reports),
);
const problems = [
  ...scanProblems,
  ...findUncoveredContracts(contracts, tests),
  ...findUnknownContracts(contracts, tests),
];
const path = join(source.root, document);
const currentText = existsSync(path) ? readFileSync(path, 'utf8') : '';
const expectedText = renderContractsDocument(contracts, {
  tests,
  previous: parseDocumentedTests(currentText),
});

if (options.write) writeFileSync(path, expectedText);
else problems.push(...describeDifference(expectedText));
for (const problem of problems) console.error(problem);
console.log(`${contracts.length} contracts in ${tests.length} tests, ${problems.length} problems`);
process.exitCode = problems.length === 0 && contracts.length > 0 ? 0 : 1;

/** Runs both test tiers and records which contracts they reach. */
function runTestsWithReports(): readonly ContractReport[] {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-contracts-'));
  const env = { ...process.env, RSL_CONTRACT_REPORTS: folder };
  const options = { cwd: source.root, stdio: 'inherit', env } as const;
  const havePassed = [[], ['--integration']].every(
    (tier) => spawnSync('npm', ['test', '--', ...tier], options).status === 0,
  );
  const reports = readReports(folder);
  rmSync(folder, { recursive: true });
  if (!havePassed) {
    console.error('cannot check contract coverage because the tests failed');
    process.exit(1);
  }
  return reports;
}

/** Describes the first line of the document that is out of date, if any. */
function describeDifference(expected: string): readonly string[] {
  if (expected === currentText) return [];
  const [expectedLines, currentLines] = [expected.split('\n'), currentText.split('\n')];
  const index = expectedLines.findIndex((line, i) => line !== currentLines[i]);
  const message = `${document} is out of date (run \`npm run check -- contracts --write\`)`;
  if (index === -1) return [`${message}: it has extra lines at the end`];
  return [`${message}: line ${index + 1} should be ${expectedLines[index]}`];
}
