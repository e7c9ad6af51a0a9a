/**
 * Installs the packed tarballs in an empty folder, with npm and with pnpm and without approving any
 * install script, and runs the quick-start programs. Prints a JSON summary as the last line.
 */
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { withTempDir, packages, packTarballs, root, run, StepTimer } from './tarballs.ts';
import { checkAddonRebuild } from './without-addon.ts';

const programs = [
  'quick-start/memory',
  'quick-start/fencing-token',
  'quick-start/account',
  'quick-start/client',
  'quick-start/stream',
  'quick-start/blocking',
  'many-groups/groups',
  'quick-start/nvm',
  'quick-start/lanes',
  'quick-start/files',
];

withTempDir('quick-start', (folder) => {
  const tarballs = packTarballs(folder);
  const timer = new StepTimer();
  timer.time('npm', () => runWithNpm(join(folder, 'npm'), tarballs));
  timer.time('pnpm', () => runWithPnpm(join(folder, 'pnpm'), tarballs));
  const examples = [...programs, 'quick-start/files again'];
  console.log(JSON.stringify({ packages, examples, seconds: timer.secondsByStep }));
});

function runWithNpm(cwd: string, tarballs: ReadonlyMap<string, string>): void {
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  run('npm', ['install', '--no-audit', '--no-fund', ...tarballs.values()], cwd);
  runPrograms(cwd);
}

/** pnpm would look for dependencies between the packages in the registry, so override them. */
function runWithPnpm(cwd: string, tarballs: ReadonlyMap<string, string>): void {
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  const overrides = Object.fromEntries([...tarballs].map(([name, path]) => [name, `file:${path}`]));
  writeFileSync(join(cwd, 'pnpm-workspace.yaml'), JSON.stringify({ overrides }));
  run('pnpm', ['add', ...tarballs.values()], cwd);
  runPrograms(cwd);
}

function runPrograms(cwd: string): void {
  for (const program of programs) {
    copyFileSync(join(root, 'examples', `${program}.mjs`), join(cwd, `${basename(program)}.mjs`));
  }
  for (const program of [...programs, 'quick-start/files']) {
    console.log(run(process.execPath, [`${basename(program)}.mjs`], cwd).trim());
  }
  checkAddonRebuild(cwd, 'nvm.mjs');
}
