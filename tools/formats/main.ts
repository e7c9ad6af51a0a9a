/**
 * `npm run fixtures -- COMMIT`: adds the folder of a released commit, which that commit's own code
 * writes in a temporary checkout. See docs/reference/compatibility.md.
 */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { extractCommit, findCommit, workingTree } from '../e2e/mixed-versions/revision.ts';
import { exitWithUsageError } from '../e2e/suite.ts';
import { digestOf, readOnlyCommit, releasedCommits, versionsFolder } from './versions.ts';

const onSources = ['--conditions=@rsl/source', '--import', './tools/repo/build/run-sources.mjs'];

function run(cwd: string, program: string, ...args: string[]): void {
  const { status } = spawnSync(program, args, { cwd, stdio: 'inherit' });
  if (status !== 0) throw new Error(`"${program} ${args.join(' ')}" failed in ${cwd}`);
}

/** The driver of the first two released commits has no binary in its package. */
function buildSqlite(checkout: string): void {
  const setUp = './tools/repo/native/sqlite-setup.ts';
  if (!fs.existsSync(join(checkout, setUp))) return;
  const script = `import('${setUp}').then(({ setup }) => setup())`;
  run(checkout, process.execPath, ...onSources, '--eval', script);
}

function writeFolder(commit: string, checkout: string, folder: string): void {
  extractCommit(commit, checkout);
  const { packageManager } = JSON.parse(fs.readFileSync(join(checkout, 'package.json'), 'utf8'));
  const pnpm = ['exec', '--yes', `--package=${packageManager}`, '--', 'pnpm'];
  const filters = ['--filter=!@rsl/stryker', '--filter=!@rsl/fuzz'];
  run(checkout, 'npm', ...pnpm, 'install', '--frozen-lockfile', ...filters);
  buildSqlite(checkout);
  const write = (file: string, ...args: string[]): void =>
    run(checkout, process.execPath, ...onSources, `tools/formats/${file}`, folder, ...args);

  // The first two released commits hold the result of `write-basics.ts`, and lack `programs`.
  const basics = join(checkout, 'tools/formats/versions/1');
  if (fs.existsSync(basics)) {
    fs.cpSync(basics, folder, { recursive: true });
    const programs = 'tools/formats/programs';
    fs.cpSync(join(workingTree.root, programs), join(checkout, programs), { recursive: true });
    const link = join(checkout, 'tools/node_modules/@rsl/state-sqlite');
    fs.symlinkSync(join(checkout, 'packages/state-sqlite'), link);
  } else {
    run(checkout, 'npm', 'run', 'build');
    fs.mkdirSync(folder);
    // The servers start faster from the build.
    process.env['RSL_PROGRAMS'] = 'production';
    write('write-basics.ts');
  }
  write('programs/write-data.ts');
  if (!commit.startsWith(readOnlyCommit)) write('programs/write-shapes.ts');
}

const { positionals } = parseArgs({ allowPositionals: true });
if (positionals.length !== 1) exitWithUsageError('Usage: npm run fixtures -- COMMIT');
const commit = findCommit(positionals[0] as string);
const name = commit.slice(0, 9);
const target = join(versionsFolder, name);
if (fs.existsSync(target))
  exitWithUsageError(`${target} exists, and the fixtures of a released commit never change.`);

const temp = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'rsl-fixtures-')));
try {
  const [checkout, folder] = [join(temp, 'checkout'), join(temp, 'folder')];
  fs.mkdirSync(checkout);
  writeFolder(commit, checkout, folder);
  fs.cpSync(folder, target, { recursive: true });
} finally {
  fs.rmSync(temp, { recursive: true, force: true });
}
console.log(
  releasedCommits.includes(name)
    ? `${name} is already released, so the tests accept only its original folder, which git has.`
    : `Append ['${name}', '${digestOf(target)}'] to releasedDigests in tools/formats/versions.ts.`,
);
