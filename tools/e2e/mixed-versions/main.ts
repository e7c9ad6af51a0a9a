/**
 * Upgrades a group from each released commit to the working tree and back, once with rsl-server
 * and once with an application of the library. See docs/internals/testing.md.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { exitWithUsageError, printCounts } from '../suite.ts';
import { applicationSubject } from './application-subject.ts';
import { buildRevision, findCommit, findReleasedCommits } from './revision.ts';
import { Scenario } from './scenario.ts';
import { createServerSubject } from './server-subject.ts';

const { positionals: names, values } = parseArgs({
  allowPositionals: true,
  options: { from: { type: 'string' }, short: { type: 'boolean', default: false } },
});
const unknown = names.find((name) => name !== 'rsl-server' && name !== 'application');
if (unknown !== undefined)
  exitWithUsageError(`Expected "rsl-server", "application" or --from REV, got "${unknown}".`);

const { commits, skipped } =
  values.from === undefined ? findReleasedCommits() : { commits: [values.from], skipped: 0 };
const runs = commits
  .map((name) => buildRevision(findCommit(name)))
  .flatMap((earlier) =>
    [createServerSubject(earlier), applicationSubject].map((subject) => ({ earlier, subject })),
  )
  .filter(({ subject }) => names.length === 0 || names.includes(subject.name));
const directory = mkdtempSync(join(tmpdir(), 'rsl-mixed-versions-'));
let scenario: Scenario | undefined;
let passed = 0;

function checkMembers(): void {
  for (const member of scenario?.allMembers ?? []) member.checkForProblems();
}

// Whatever fails first ends the test, instead of leaving the current step to wait for its timeout.
const monitor = setInterval(checkMembers, 250);
process.on('uncaughtException', (error) => {
  // A member's problem is the likely cause of any other error.
  try {
    checkMembers();
    console.error('FAILED:', error);
  } catch (memberError) {
    console.error('FAILED:', (memberError as Error).message);
  }
  console.error(`The members' logs and data are in ${directory}.`);
  printCounts({ passed, failed: 1, skipped });
  process.exit(1);
});
process.on('SIGTERM', () => process.exit(143));
process.on('exit', () => {
  for (const { server } of scenario?.allMembers ?? []) server.signal('SIGKILL');
});

for (const { earlier, subject } of runs) {
  const folder = join(directory, `${subject.name}-${earlier.name}`);
  mkdirSync(folder);
  scenario = new Scenario(subject, earlier, folder);
  await scenario.run(values.short ? 'short' : 'full');
  checkMembers();
  passed += 1;
}
clearInterval(monitor);
rmSync(directory, { recursive: true });
printCounts({ passed, skipped });
