/**
 * `npm run check -- nvm-model`: checks the C++ core of @rsl/log-nvm against simulated crashes and
 * device corruption, fuzzes it, and then inserts bugs that the checker must find.
 *   --small      fewer rounds and half of the bugs; the halves alternate daily
 *   --rounds N   the number of checker rounds; each takes about half a second
 *   --seed N     the first seed
 *   --only NAME  only the bugs whose name contains NAME
 *   --layout     regenerates native/layout.h from src/layout.ts
 */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import { compile, includeFlag } from '@rsl/addon/build';
import { generateLayoutHeader } from '../layout-header.ts';
import { type Edit, mutants } from './mutants.ts';

const packageFolder = fileURLToPath(new URL('../../', import.meta.url));
const core = 'native';
const run = promisify(execFile);
/** The checker stops at the first violation, so only a bug that is missed uses all of these. */
const roundsPerBugMax = '100';
const counts = { passed: 0, failed: 0, skipped: 0 };

const { values: options } = parseArgs({
  options: {
    small: { type: 'boolean', default: false },
    rounds: { type: 'string' },
    seed: { type: 'string', default: '1' },
    only: { type: 'string' },
    layout: { type: 'boolean', default: false },
  },
});

/** The result of a checker run. If there is a violation, `output` starts with it. */
interface Verdict {
  readonly isViolated: boolean;
  readonly output: string;
}

if (options.layout) writeFileSync(join(packageFolder, core, 'layout.h'), generateLayoutHeader());
else {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-nvm-'));
  try {
    if (options.only === undefined) {
      counts[await checkCore(folder)] += 1;
      counts[await fuzz(folder)] += 1;
    }
    // If the unchanged core fails, every inserted bug would seem to be found.
    if (counts.failed === 0) await checkMutants(folder);
    console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
    process.exitCode = counts.failed === 0 && counts.passed > 0 ? 0 : 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function checkCore(folder: string): Promise<keyof typeof counts> {
  const rounds = options.rounds ?? (options.small ? '25' : '300');
  if (!/^[1-9]\d*$/.test(rounds)) throw new Error(`--rounds must be at least 1, got ${rounds}`);
  // The bugs are inserted without contracts, so that the checker itself must find them.
  const flags = ['-DRSL_CONTRACTS'];
  const { isViolated, output } = await runChecker(join(folder, 'core'), [], rounds, flags);
  console.log(output);
  return isViolated ? 'failed' : 'passed';
}

/** Opens fuzzed logs under libFuzzer and sanitizers. Reports a skip if clang++ is missing. */
async function fuzz(folder: string): Promise<keyof typeof counts> {
  const program = join(folder, 'fuzz');
  const flags = ['-std=c++17', '-O1', '-g', '-fsanitize=fuzzer,address,undefined'];
  const strict = '-fno-sanitize-recover=all';
  try {
    await run('clang++', [
      ...flags,
      strict,
      includeFlag,
      join(packageFolder, 'test/crash-model/fuzz.cc'),
      '-o',
      program,
    ]);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    const result = process.env['RSL_REQUIRE_ALL'] === '1' ? 'failed' : 'skipped';
    console.log(`Fuzzing ${result}: cannot find clang++ (on Debian: clang and libclang-rt-dev).`);
    return result;
  }
  try {
    const runs = `-runs=${options.small ? 60_000 : 360_000}`;
    const { stderr } = await run(program, [runs, '-verbosity=1', `-seed=${options.seed}`], {
      cwd: folder,
      maxBuffer: 64 * 1024 * 1024,
    });
    console.log(`fuzzing: ${/Done .*/.exec(stderr)?.[0] ?? stderr}, no memory errors`);
    return 'passed';
  } catch (error) {
    console.log(`VIOLATION fuzzing: ${String((error as { stderr?: unknown }).stderr)}`);
    return 'failed';
  }
}

/** Counts each bug as a test case. Compiles the next bug while the previous one is checked. */
async function checkMutants(folder: string): Promise<void> {
  const today = new Date().getDate();
  const names = Object.keys(mutants)
    .filter((name) => name.includes(options.only ?? ''))
    .filter((_, i) => !options.small || i % 2 === today % 2);
  const report = async (name: string, verdict: Promise<Verdict>): Promise<void> => {
    const { isViolated, output } = await verdict;
    counts[isViolated ? 'passed' : 'failed'] += 1;
    console.log(`${name.padEnd(48)} ${isViolated ? output : 'NOT DETECTED'}`);
  };
  let previousReport = Promise.resolve();
  for (const [i, name] of names.entries()) {
    const verdict = runChecker(join(folder, `bug-${i}`), mutants[name] ?? [], roundsPerBugMax, [
      '-O1',
      '-w',
    ]);
    await previousReport;
    previousReport = report(name, verdict);
  }
  await previousReport;
}

/** Applies `edits` to a copy of the core, then compiles and runs the checker against it. */
async function runChecker(
  folder: string,
  edits: readonly Edit[],
  rounds: string,
  flags: readonly string[] = [],
): Promise<Verdict> {
  for (const directory of [core, 'test/crash-model']) {
    cpSync(join(packageFolder, directory), join(folder, directory), { recursive: true });
  }
  for (const [file, from, to] of edits) applyEdit(join(folder, core, file), from, to);
  const program = join(folder, 'checker');
  compile({
    sources: [join(folder, 'test/crash-model/checker.cc')],
    output: program,
    flags,
  });
  try {
    return {
      isViolated: false,
      output: (await run(program, [rounds, options.seed])).stdout.trim(),
    };
  } catch (error) {
    const stdout = String((error as { stdout?: unknown }).stdout);
    const start = stdout.indexOf('VIOLATION ');
    if (start < 0) throw error;
    return { isViolated: true, output: stdout.slice(start).trim() };
  }
}

function applyEdit(file: string, from: string, to: string): void {
  const parts = readFileSync(file, 'utf8').split(from);
  if (parts.length !== 2)
    throw new Error(`${file}: expected one match, found ${parts.length - 1}: ${from}`);
  writeFileSync(file, parts.join(to));
}
