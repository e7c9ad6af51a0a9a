/**
 * `npm run nvm`: the core of @rsl/log-nvm against crashes and damage, and then with bugs in it, all
 * of which must be noticed. `-- --small`: a minute, with half of the bugs, the others tomorrow;
 * `-- --seconds 600`, `-- --seed 7`; `-- --only NAME`: some of the bugs and nothing else;
 * `-- --layout` writes what C++ knows of the format anew.
 */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import { compile } from '@rsl/addon/build';
import { layoutHeader } from '../../src/layout.ts';
import { type Edit, mutants } from './mutants.ts';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const core = 'packages/log-nvm/native';
const run = promisify(execFile);

const { values: options } = parseArgs({
  options: {
    small: { type: 'boolean', default: false },
    seconds: { type: 'string' },
    seed: { type: 'string', default: '1' },
    only: { type: 'string' },
    layout: { type: 'boolean', default: false },
  },
});

/** What the checker has said; the first line is the violation if it has found one. */
interface Verdict {
  readonly isViolated: boolean;
  readonly said: string;
}

if (options.layout) writeFileSync(join(root, core, 'layout.h'), layoutHeader());
else {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-nvm-'));
  try {
    const isSound = (await checkCore(folder)) && (await fuzz(folder)) && (await breakCore(folder));
    process.exitCode = isSound ? 0 : 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function checkCore(folder: string): Promise<boolean> {
  if (options.only !== undefined) return true;
  const seconds = options.seconds ?? (options.small ? '10' : '120');
  const { isViolated, said } = await check(join(folder, 'core'), [], seconds);
  console.log(said);
  return !isViolated;
}

/** Opens what libFuzzer makes of a log, under sanitizers; skipped, and said, without clang++. */
async function fuzz(folder: string): Promise<boolean> {
  if (options.only !== undefined) return true;
  const program = join(folder, 'fuzz');
  const flags = ['-std=c++17', '-O1', '-g', '-fsanitize=fuzzer,address,undefined'];
  const strict = '-fno-sanitize-recover=all';
  try {
    await run('clang++', [
      ...flags,
      strict,
      join(root, 'packages/log-nvm/test/crash-model/fuzz.cc'),
      '-o',
      program,
    ]);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    console.log('fuzzing: skipped, there is no clang++ (Debian: clang and libclang-rt-dev)');
    return true;
  }
  try {
    const seconds = `-max_total_time=${options.small ? 5 : 30}`;
    const { stderr } = await run(program, [seconds, '-verbosity=1', `-seed=${options.seed}`], {
      cwd: folder,
      maxBuffer: 64 * 1024 * 1024,
    });
    console.log(`fuzzing: ${/Done .*/.exec(stderr)?.[0] ?? stderr}, no error of memory`);
    return true;
  } catch (error) {
    console.log(`VIOLATION fuzzing: ${String((error as { stderr?: unknown }).stderr)}`);
    return false;
  }
}

/** True if every bug was noticed. One is compiled while the one before is looked for. */
async function breakCore(folder: string): Promise<boolean> {
  const today = new Date().getDate();
  const names = Object.keys(mutants)
    .filter((name) => name.includes(options.only ?? ''))
    .filter((_, i) => !options.small || i % 2 === today % 2);
  let missed = 0;
  const report = async (name: string, verdict: Promise<Verdict>): Promise<void> => {
    const { isViolated, said } = await verdict;
    if (!isViolated) missed += 1;
    console.log(`${name.padEnd(48)} ${isViolated ? said : 'NOT NOTICED'}`);
  };
  let before = Promise.resolve();
  for (const [i, name] of names.entries()) {
    const verdict = check(join(folder, `bug-${i}`), mutants[name] ?? [], '3', ['-O1', '-w']);
    await before;
    before = report(name, verdict);
  }
  await before;
  console.log(`${names.length - missed} of ${names.length} bugs noticed`);
  return missed === 0;
}

/** Compiles a copy of core and checker with these edits, and runs it. */
async function check(
  folder: string,
  edits: readonly Edit[],
  seconds: string,
  flags: readonly string[] = [],
): Promise<Verdict> {
  for (const part of [core, 'packages/log-nvm/test/crash-model']) {
    cpSync(join(root, part), join(folder, part), { recursive: true });
  }
  for (const [file, from, to] of edits) edit(join(folder, core, file), from, to);
  const program = join(folder, 'checker');
  compile({
    sources: [join(folder, 'packages/log-nvm/test/crash-model/checker.cc')],
    output: program,
    flags,
  });
  try {
    return { isViolated: false, said: (await run(program, [seconds, options.seed])).stdout.trim() };
  } catch (error) {
    const said = String((error as { stdout?: unknown }).stdout);
    const at = said.indexOf('VIOLATION ');
    if (at < 0) throw error;
    return { isViolated: true, said: said.slice(at).trim() };
  }
}

function edit(file: string, from: string, to: string): void {
  const parts = readFileSync(file, 'utf8').split(from);
  if (parts.length !== 2) throw new Error(`${file}: ${parts.length - 1} times, not once: ${from}`);
  writeFileSync(file, parts.join(to));
}
