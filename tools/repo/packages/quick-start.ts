/**
 * Installs the packed tarballs in an empty folder, with npm and with pnpm and without approving any
 * install script, and runs the quick-start programs. Prints a JSON summary as the last line.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import getPort from 'get-port';
import { withTempDir, packages, packTarballs, root, run, StepTimer } from './tarballs.ts';
import { checkAddonRebuild } from './without-addon.ts';

const paths = ['quick-start', 'many-groups'].flatMap((folder) =>
  readdirSync(join(root, 'examples', folder))
    .filter((name) => name.endsWith('.mjs'))
    .map((name) => join(root, 'examples', folder, name)),
);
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
    await checkServersAndClient(cwd);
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

/** The READMEs show fixed ports, which may be in use here, so each is replaced with a free one. */
async function copyPrograms(cwd: string): Promise<void> {
  const fixedPort = /(?<=127\.0\.0\.1:)[1-9]\d+/g;
  const freePorts = new Map<string, number>();
  for (const path of paths) {
    const code = readFileSync(path, 'utf8');
    for (const [port] of code.matchAll(fixedPort)) {
      if (!freePorts.has(port)) freePorts.set(port, await getPort());
    }
    const copy = code.replace(fixedPort, (port) => `${freePorts.get(port)}`);
    writeFileSync(join(cwd, basename(path)), copy);
  }
}

/** Follows the project README: runs the servers and the client, kills the servers, and repeats. */
async function checkServersAndClient(cwd: string): Promise<void> {
  for (const apples of [2, 4]) {
    const servers = ['1', '2', '3'].map((id) =>
      spawn(process.execPath, ['server.mjs', id], { cwd, stdio: ['ignore', 'ignore', 'inherit'] }),
    );
    const exits = servers.map((server) => once(server, 'exit'));
    try {
      const output = run(process.execPath, ['client.mjs'], cwd);
      assert.equal(output, `apples: ${apples}\npears: sold-out\n`);
    } finally {
      for (const server of servers) server.kill('SIGKILL');
    }
    for (const [, signal] of await Promise.all(exits)) assert.equal(signal, 'SIGKILL');
  }
}
