/**
 * `npm run check -- old-programs [paths…]`: runs the README, the tutorial and the examples of each
 * released commit on today's packages. Only their port numbers are changed.
 */
import { join } from 'node:path';
import { findReleasedCommits } from '../../e2e/mixed-versions/revision.ts';
import { exitWithUsageError, printCounts } from '../../e2e/suite.ts';
import { packTarballs, root, withTempDir } from '../packages/tarballs.ts';
import { checkEntry, checkOutcome, intendedBreaks } from './intended-breaks.ts';
import { extractPrograms } from './programs.ts';

const paths = process.argv.slice(2);
const isSelected = (name: string): boolean =>
  paths.length === 0 || paths.some((path) => name.startsWith(path));
const { commits, skipped } = findReleasedCommits();
const counts = { passed: 0, failed: 0, skipped };

await withTempDir('old-programs', async (folder) => {
  let tarballs: ReadonlyMap<string, string> | undefined;
  const pack = (): ReadonlyMap<string, string> => (tarballs ??= packTarballs(folder, ['server']));
  const programsByCommit = new Map<string, string[]>();
  for (const commit of commits) {
    const programs = await extractPrograms(commit, join(folder, commit), pack);
    programsByCommit.set(commit, [...programs.keys()]);
    for (const [name, program] of programs) {
      if (!isSelected(name)) continue;
      const listed = intendedBreaks.find((one) => one.commit === commit && one.program === name);
      const startedMs = performance.now();
      const failure = await program().then(() => undefined, describeFailure);
      const seconds = Math.round((performance.now() - startedMs) / 1_000);
      const title = `${name} of ${commit}${listed ? ', an intended break' : ''} (${seconds} s)`;
      report(title, checkOutcome(failure, listed));
    }
  }
  // Without a commit's files, an entry for it cannot be told from a mistake.
  for (const listed of intendedBreaks.filter((one) => !skipped || commits.includes(one.commit)))
    report(`the entry for ${listed.program}`, checkEntry(listed, root, programsByCommit));
});
if (counts.passed + counts.failed + skipped === 0)
  exitWithUsageError('No program has such a path. Try README.md, docs or examples/bank.');
if (counts.failed > 0) {
  console.log('Fix the packages, or see tools/repo/old-programs/intended-breaks.ts.');
  process.exitCode = 1;
}
printCounts(counts);

/** The error of a command includes its stderr, but compilers and test runners write to stdout. */
function describeFailure({ message, stdout = '' }: Error & { stdout?: string }): string {
  return `${message}\n${stdout}`.trim();
}

function report(title: string, problem: string | undefined): void {
  console.log(problem === undefined ? `passed ${title}` : `FAIL ${title}: ${problem}`);
  counts[problem === undefined ? 'passed' : 'failed'] += 1;
}
