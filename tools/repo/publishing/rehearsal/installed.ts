/** Checks the behavior that depends on how the packages are packed and installed. */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import getPort from 'get-port';
import { Redis } from 'ioredis';
import { isSelfChecking } from '../../packages/quick-start-programs.ts';
import { root } from '../../packages/tarballs.ts';
import { Server, sh, waitFor } from './processes.ts';
import type { TutorialApp } from './tutorial-app.ts';

/** These load worker threads or addons, whose paths depend on the package manager. */
const pathDependent = ['blocking.mjs', 'lanes.mjs', 'nvm.mjs'];

export async function checkScripts(app: TutorialApp): Promise<void> {
  const files = new Map<string, string>();
  for (const folder of ['examples/quick-start', 'examples/many-groups']) {
    for (const name of readdirSync(join(root, folder)).filter((file) => file.endsWith('.mjs')))
      files.set(name, readFileSync(join(root, folder, name), 'utf8'));
  }
  // The scripts have their own folder, because some use the same data directory as the tutorial.
  const cwd = join(app.folder, 'scripts');
  mkdirSync(cwd);
  await app.write(new Map([...files].map(([name, code]) => [`scripts/${name}`, code])));
  const programs = [...files.keys()].filter((name) => isSelfChecking(name));
  for (const name of app.manager === 'npm' ? programs : pathDependent)
    await sh(`node ${name}`, cwd);
  // Compiling is slow, so it is tested only with pnpm's stricter layout of node_modules.
  if (app.manager === 'pnpm') await checkAddonRebuild(app, cwd);
}

/** Without a prebuilt addon, the error names a command that builds one. */
async function checkAddonRebuild(app: TutorialApp, cwd: string): Promise<void> {
  rmSync(join(app.folder, 'node_modules/@rsl/log-nvm/prebuilds'), { recursive: true });
  const failure = await sh('node nvm.mjs', cwd).catch(String);
  const command = /build it with "(node [^"]+)"/.exec(failure)?.[1];
  assert.ok(command !== undefined, `expected an error with a build command, got: ${failure}`);
  await sh(`${command} && node nvm.mjs`, cwd);
}

/** In both builds, a stack trace must name the line of the TypeScript source that made the call. */
export async function checkSourceMaps(app: TutorialApp): Promise<void> {
  const file = 'machine/src/define-machine.ts';
  const lines = readFileSync(join(root, 'packages', file), 'utf8').split('\n');
  const line = lines.findIndex((text) => text.includes('checkDefinition(')) + 1;
  const code = "import('@rsl/node').then((rsl) => rsl.defineMachine({}))";
  for (const build of ['production', 'development']) {
    const failure = app.sh(`node --enable-source-maps --conditions=${build} --eval "${code}"`);
    await assert.rejects(failure, new RegExp(`node_modules/@rsl/${file}:${line}:`));
  }
}

/** Runs a node on a log that `@rsl/node` does not bring, and which must therefore find its core. */
export async function checkNvmLog(app: TutorialApp): Promise<void> {
  const code = `
    import { nvmLog } from '@rsl/log-nvm';
    import { defineMachine, startNode } from '@rsl/node';
    const machine = defineMachine({ state: () => ({}), commands: { ping: () => 'pong' } });
    const log = nvmLog('log.nvm', { bytes: 2 ** 27 });
    const node = await startNode({ machine, dataDir: 'nvm-data', log });
    console.log(await node.commands.ping());
    await node.close();`;
  await app.write(new Map([['on-nvm.mjs', code]]));
  assert.equal(await app.sh('node on-nvm.mjs'), 'pong\n');
}

/** Two copies of `@rsl/machine` can share one core, so the check of core does not find them. */
export async function checkTwoMachinePackages(app: TutorialApp): Promise<void> {
  await app.sh(`${app.manager} add other-machine@npm:@rsl/machine`);
  const code = `
    import { startNode } from '@rsl/node';
    import { defineMachine } from 'other-machine';
    const machine = defineMachine({ state: () => ({}), commands: { noop() {} } });
    await (await startNode({ machine, dataDir: 'unused' })).close();`;
  await app.write(new Map([['two-machines.mjs', code]]));
  await assert.rejects(
    app.sh('node two-machines.mjs'),
    /two copies of @rsl\/machine.*other-machine/,
  );
}

/** Installs an older core next to the app's own, and passes it a log that uses the app's. */
export async function checkTwoCores(app: TutorialApp, oldVersion: string): Promise<void> {
  const [version] = app.versionsOf('@rsl/core');
  await app.sh(`${app.manager} add old-core@npm:@rsl/core@${oldVersion}`);
  const code = `
    import { fileLog } from '@rsl/log-file';
    import { defineMachine } from '@rsl/machine';
    import { startReplica } from 'old-core';
    import { tcp } from '@rsl/transport-tcp';
    const stateMachine = defineMachine({ state: () => ({}), commands: { noop() {} } }).create();
    const parts = { stateMachine, log: fileLog('unused'), transport: tcp('127.0.0.1:0') };
    await startReplica({ group: 'g', self: 1, isolation: process.argv[2], ...parts });`;
  await app.write(new Map([['two-cores.mjs', code]]));
  const message = new RegExp(`two copies.* ${version} in /\\S+core.* ${oldVersion} in /\\S+core`);
  await assert.rejects(app.sh('node two-cores.mjs'), message);
  await assert.rejects(app.sh('node two-cores.mjs thread'), message);
}

/** Starts a group of one with `npx @rsl/server`, and uses its Redis port and its dashboard. */
export async function checkServer(folder: string): Promise<void> {
  mkdirSync(folder);
  const address = async (): Promise<string> => `127.0.0.1:${await getPort()}`;
  await sh('npx --yes @rsl/server --version', folder);
  const [peer, client, admin] = await Promise.all([address(), address(), address()]);
  const flags = `--id 1 --members 1=${peer} --client ${client} --admin ${admin} --data data`;
  const server = new Server(`npx --yes @rsl/server start ${flags}`, folder);
  await sh(`npx --yes @rsl/server create-group --address ${peer}`, folder);
  const get = (path: string): Promise<Response> => fetch(`http://${admin}${path}`);
  await waitFor(async () => (await get('/readyz').catch(() => undefined))?.ok === true);
  const redis = new Redis(`redis://${client}`);
  try {
    await redis.set('fruit', 'apple');
    assert.equal(await redis.get('fruit'), 'apple');
  } finally {
    redis.disconnect();
  }
  assert.equal((await get('/dashboard.js')).status, 200);
  await server.kill();
}
