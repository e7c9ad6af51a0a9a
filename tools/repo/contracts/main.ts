/**
 * `npm run check -- contracts`: fails if no test reaches a contract, or meets its condition.
 *
 *   --reports FOLDER   uses what both test tiers wrote under RSL_CONTRACT_REPORTS=FOLDER,
 *                      instead of running the tests
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { ContractReport } from '../test/record-contracts.ts';
import * as source from '../conventions/source-files.ts';
import {
  collectTestCoverage,
  readReports,
  findUncoveredContracts,
  findUnknownContracts,
} from './test-coverage.ts';
import { scanContracts, shippedFiles } from './scan.ts';

const { values: options } = parseArgs({ options: { reports: { type: 'string' } } });

const { contracts, problems: scanProblems } = scanContracts(shippedFiles().map(source.parse));
const tests = collectTestCoverage(
  options.reports === undefined ? runTestsWithReports() : readReports(options.reports),
);
const problems = [
  ...scanProblems,
  ...findUncoveredContracts(contracts, tests),
  ...findUnknownContracts(contracts, tests),
];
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
