/**
 * Installs the packed tarballs in an empty folder, with npm and with pnpm and without approving any
 * install script, and runs the quick-start programs. Prints a JSON summary as the last line.
 */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { checkServersAndClient, copyPrograms, paths } from './quick-start-programs.ts';
import { withTempDir, packages, packTarballs, run, StepTimer } from './tarballs.ts';
import { checkAddonRebuild } from './without-addon.ts';

/** All other files are programs that check their own results. */
const parts = new Set(['client.mjs', 'local-group.mjs', 'server.mjs', 'stock.mjs']);
const programs = paths.map((path) => basename(path)).filter((name) => !parts.has(name));

await withTempDir('quick-start', async (folder) => {
  const tarballs = packTarballs(folder);
  const timer = new StepTimer();
  const [npm, pnpm] = [join(folder, 'npm'), join(folder, 'pnpm')];
  timer.time('npm', () => installWithNpm(npm, tarballs));
  timer.time('pnpm', () => installWithPnpm(pnpm, tarballs));
  for (const cwd of [npm, pnpm]) {
    await copyPrograms(cwd);
    await checkServersAndClient({ executable: process.execPath, args: [], cwd }, [2, 4]);
    assert.equal(run(process.execPath, ['files.mjs'], cwd), 'apples: 1\n');
    // Only these programs load worker threads or addons, whose paths depend on the installation.
    const selected = cwd === npm ? programs : ['blocking.mjs', 'lanes.mjs', 'nvm.mjs'];
    for (const program of selected) {
      console.log(`--- ${program}`);
      process.stdout.write(timer.time(program, () => run(process.execPath, [program], cwd)));
    }
    checkAddonRebuild(cwd, 'nvm.mjs');
  }
  assert.equal(run(process.execPath, ['files.mjs'], npm), 'apples: 3\n');
  console.log(JSON.stringify({ packages, examples: programs, seconds: timer.secondsByStep }));
});

function installWithNpm(cwd: string, tarballs: ReadonlyMap<string, string>): void {
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  run('npm', ['install', '--no-audit', '--no-fund', ...tarballs.values()], cwd);
}

/** pnpm would look for dependencies between the packages in the registry, so override them. */
function installWithPnpm(cwd: string, tarballs: ReadonlyMap<string, string>): void {
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  const overrides = Object.fromEntries([...tarballs].map(([name, path]) => [name, `file:${path}`]));
  writeFileSync(join(cwd, 'pnpm-workspace.yaml'), JSON.stringify({ overrides }));
  run('pnpm', ['add', ...tarballs.values()], cwd);
}
