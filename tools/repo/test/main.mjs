// Runs vitest and ends with one line that counts every test: `N passed, N failed, N skipped`.
// Arguments go to vitest: `npm test -- --project core acceptor`. With --second-try, up to three
// files that fail run once more, alone: what a busy machine broke passes then, and is named.
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join, relative } from 'node:path';

const secondTry = '--second-try';
const secondTriesMax = 3;
const given = process.argv.slice(2);
const forVitest = given.filter((argument) => argument !== secondTry);

let vitest;
let toldToStop = false;
// The counts come after vitest has stopped, also when it was told to.
for (const signal of ['SIGTERM', 'SIGINT']) {
  process.on(signal, () => {
    toldToStop = true;
    if (signal === 'SIGTERM' || !process.stdin.isTTY) vitest.kill(signal);
  });
}

const first = await run(forVitest);
const { files } = first;
let { exitCode } = first;
let counted = count(files, exitCode);
const failing = files.filter((file) => file.status === 'failed');
if (given.includes(secondTry) && !toldToStop && isWorthATry()) await tryAgain();
console.log(`${counted.passed} passed, ${counted.failed} failed, ${counted.skipped} skipped`);
process.exitCode = exitCode === 0 && counted.failed > 0 ? 1 : exitCode;

/** Whether what failed is little, and none of it is a unit test: those need no quiet machine. */
function isWorthATry() {
  const isUnit = failing.some((file) => file.name.includes('/src/'));
  return failing.length > 0 && failing.length <= secondTriesMax && !isUnit;
}

async function tryAgain() {
  const names = failing.map((file) => relative(process.cwd(), file.name));
  console.log(`\nonce more, alone: ${names.join(', ')}`);
  const projects = forVitest.filter((argument, i) =>
    [argument, forVitest[i - 1]].includes('--project'),
  );
  const again = await run([...projects, ...names, '--maxWorkers=1']);
  if (again.exitCode !== 0 || again.files.length < failing.length) return;
  for (const name of names) console.log(`UNSTEADY: ${name} failed, then passed alone. Mend it.`);
  counted = count([...files.filter((file) => !failing.includes(file)), ...again.files], 0);
  exitCode = 0;
}

async function run(args) {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-test-'));
  const report = join(folder, 'report.json');
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`];
  const command = ['node_modules/vitest/vitest.mjs', 'run', ...reporters, ...args];
  vitest = spawn(process.execPath, command, { stdio: 'inherit' });
  const code = await new Promise((resolve) => {
    vitest.on('exit', (exit, signal) => resolve(exit ?? 128 + constants.signals[signal]));
  });
  const found = read(report);
  rmSync(folder, { recursive: true });
  return { exitCode: code, files: found };
}

function count(results, code) {
  const tests = results.flatMap((file) => file.assertionResults);
  const passed = tests.filter((test) => test.status === 'passed').length;
  const failedTests = tests.filter((test) => test.status === 'failed').length;
  // A file that failed outside its tests (it does not load, say) has no failed test to show.
  const hasFailedTest = (file) => file.assertionResults.some((test) => test.status === 'failed');
  const failedFiles = results.filter(
    (file) => file.status === 'failed' && !hasFailedTest(file),
  ).length;
  const failed = failedTests + failedFiles;
  return {
    passed,
    // Neither: an unhandled error, a coverage threshold, no report at all.
    failed: failed === 0 && code !== 0 ? 1 : failed,
    skipped: tests.length - passed - failedTests,
  };
}

function read(report) {
  try {
    return JSON.parse(readFileSync(report, 'utf8')).testResults;
  } catch {
    return [];
  }
}
