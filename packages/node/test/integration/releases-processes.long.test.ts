/** Runs applications as they are deployed: in their own processes, on the production build. */
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { log, machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { buildSync } from 'esbuild';
import { expect, test } from 'vitest';

const head = "import { fee } from './fee.ts';";
const source = machineSource('fee + (Date.now() - context.timeMs) + ":" + Math.random()', head);
const main = `
  import { startNode } from '@rsl/node';
  import { machine } from './machine.ts';
  const log = ${JSON.stringify(log)};
  const node = await startNode({ machine, dataDir: 'data', log });
  await node.commands.run(process.argv[2]);
  console.log(JSON.stringify(await node.queries.read()));
  await node.close();`;
const plainMain = main.replace('machine.ts', 'machine.js');

function bundle(app: TestApp, entryPoints: string[], external: string[]): void {
  buildSync({
    absWorkingDir: app.folder,
    entryPoints,
    outdir: 'dist',
    bundle: true,
    splitting: true,
    minify: true,
    format: 'esm',
    platform: 'node',
    external,
    logLevel: 'error',
  });
}

/** Deploys two fees in a row. The second run must replay the first one's command exactly. */
async function expectDeploys(app: TestApp, run: () => Promise<{ stdout: string }>): Promise<void> {
  const deploy = async (fee: number): Promise<string[]> => {
    app.write({ 'fee.ts': `export const fee: number = ${fee};` });
    return JSON.parse((await run()).stdout);
  };
  const [first] = await deploy(1);
  expect(first).toMatch(/^1:0\./);
  expect(await deploy(2)).toEqual([first, expect.stringMatching(/^2:0\./)]);
}

function createApp(): TestApp {
  const app = new TestApp();
  app.write({ 'machine.ts': source, 'main.ts': main });
  return app;
}

test('sources run under tsx, with the paths of tsconfig.json and JSON files', async () => {
  const app = createApp();
  app.write({
    'tsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./*"] } } }',
    'machine.ts': source.replace('./fee.ts', '@/sum.js'),
    'zero.json': '0',
    'sum.ts': `import zero from './zero.json'; import * as part from './fee';
      export const fee = part.fee + zero;`,
  });
  const tsx = createRequire(import.meta.url).resolve('tsx');
  await expectDeploys(app, () => app.exec('--import', pathToFileURL(tsx).href, 'main.ts'));
});

test('compiled output runs, and its source maps lead to the sources', async () => {
  const app = createApp();
  app.write({ 'machine.ts': source.replace('fee.ts', 'fee.js'), 'main.ts': plainMain });
  const run = () => {
    const entryPoints = ['main.ts', 'machine.ts', 'fee.ts'];
    buildSync({ absWorkingDir: app.folder, entryPoints, outdir: 'dist', sourcemap: true });
    return app.exec('dist/main.js');
  };
  await expectDeploys(app, run);
  app.write({ 'fee.ts': '\n\nexport const fee = performance.now();' });
  await expect(run()).rejects.toThrow(`${join(app.folder, 'fee.ts')}:3:`);
});

test('a bundle runs if the machine is a separate entry, and @rsl/* is external', async () => {
  const app = createApp();
  await expectDeploys(app, () => {
    bundle(app, ['main.ts', 'machine.ts'], ['@rsl/*']);
    return app.exec('dist/main.js');
  });
});

test.each([
  ['the start of the node', ['@rsl/*'], 'also starts a node'],
  ['the library', [], 'includes the code of the @rsl packages'],
])('a bundle is refused if it has the machine and %s', async (_, external, message) => {
  const app = createApp();
  app.write({ 'fee.ts': 'export const fee = 1;' });
  bundle(app, ['main.ts'], external);
  await expect(app.exec('dist/main.js')).rejects.toMatchObject({
    stderr: expect.stringMatching(new RegExp(`module .*${message}.*--packages=external`)),
  });
  expect(fs.existsSync(app.dataDir)).toBe(false);
});

test('a removed package fails the start only while an earlier release needs it', async () => {
  const app = new TestApp();
  const install = { 'node_modules/old/index.js': 'module.exports = 1;' };
  const uninstall = (): void =>
    fs.rmSync(join(app.folder, 'node_modules/old'), { recursive: true });
  const machine = machineSource('old', "import old from 'old';", "external: ['old'],");
  app.write({ ...install, 'main.js': plainMain, 'machine.js': machine });
  await app.exec('main.js');
  uninstall();
  const saving = plainMain.replace('await node.close', 'await node.snapshots.saveNow(); $&');
  app.write({ 'main.js': saving, 'machine.js': machineSource('2') });
  await expect(app.exec('main.js')).rejects.toThrow(/earlier release .* package old .*install it/s);
  expect(app.listCopies()).toHaveLength(1);
  app.write(install);
  await app.exec('main.js');
  uninstall();
  expect((await app.exec('main.js')).stdout).toBe('[1,2,2]\n');
});
