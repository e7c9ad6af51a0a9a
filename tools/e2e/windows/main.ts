/**
 * `npm run e2e -- windows [name]`: follows the README and the tutorial on the Windows build of Node
 * under Wine, in a folder with a long path and spaces. Wine shows that the Windows code paths run.
 * It says nothing about NTFS, or about what survives a power loss.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pWaitFor from 'p-wait-for';
import { connectAndSend } from '../../cluster/connection.ts';
import { createPortReplacer, freePortRange } from '../../cluster/ports.ts';
import { withoutSlowWarnings } from '../../repo/packages/quick-start-programs.ts';
import {
  packTarballs,
  smallPackages,
  root,
  run,
  withTempDir,
} from '../../repo/packages/tarballs.ts';
import { describeMissingMicromamba } from '../../repo/runtimes/install.ts';
import { describeMissingPrograms, printCounts, skipSuite } from '../suite.ts';
import { installEsbuild, type WindowsProcess, Wine } from './wine.ts';

type Check = (wine: Wine, cwd: string) => Promise<void>;

const serverMain = '../node_modules/@rsl/server/dist/production/main.js';
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

/** Saves the files with CRLF line ends, as an editor on Windows does, and with free ports. */
async function save(cwd: string, files: ReadonlyMap<string, string>): Promise<void> {
  const replacePorts = await createPortReplacer(files.values());
  for (const [name, code] of files)
    writeFileSync(join(cwd, name), replacePorts(code).replaceAll('\n', '\r\n'));
}

/** Returns the code blocks of a page that begin with the name of their file. */
function programsOf(page: string): Map<string, string> {
  const blocks = read(page).matchAll(/^```[jt]s\n(\/\/ (\S+\.(?:ts|mjs)):[^]*?)^```$/gm);
  return new Map([...blocks].map(([, code = '', name = '']) => [name, code]));
}

const checkReadme: Check = async (wine, cwd) => {
  await save(cwd, programsOf('README.md'));
  const output = /^```text\n([^]*?)^```$/m.exec(read('README.md'))?.[1];
  assert.equal(withoutSlowWarnings(await wine.run(cwd, 'main.mjs')), output);
};

const checkTutorial: Check = async (wine, cwd) => {
  await save(cwd, programsOf('docs/tutorial.md'));
  const start = (...args: string[]) => wine.start(cwd, 'server.ts', ...args);
  const findLeader = async (servers: WindowsProcess[]) => {
    const leads = ({ output }: WindowsProcess) => output.includes('is the leader');
    await pWaitFor(() => servers.some(leads), { interval: 100, timeout: 120_000 });
    return servers.find(leads);
  };
  const expectApples = async (count: number) =>
    assert.equal(await wine.run(cwd, 'client.ts'), `apples: ${count}\npears: sold-out\n`);

  const leader = await findLeader([start('1'), start('2'), start('3', 'create-group')]);
  await expectApples(2);
  await start('1').waitFor(/RSL_STORAGE_LOCKED/);
  await leader?.kill();
  await expectApples(4);
  await wine.killAll();
  await findLeader([start('1'), start('2'), start('3')]);
  await expectApples(6);
};

const checkSimulator: Check = async (wine, cwd) => {
  await save(cwd, programsOf('docs/tutorial.md'));
  assert.match(await wine.run(cwd, 'stock.test.ts'), /pass 1\b/);
  assert.ok(!existsSync('/rsl-simulated-disk'), 'the simulator wrote to the real disk');
  const printTraces = `import { Simulation } from '@rsl/simulator';
    for (let seed = 1; seed <= 4; seed++)
      console.log((await new Simulation({ seed, durationMs: 10_000 }).run()).traceHash);`;
  await save(cwd, new Map([['traces.mjs', printTraces]]));
  assert.equal(await wine.run(cwd, 'traces.mjs'), run(process.execPath, ['traces.mjs'], cwd));
};

const checkStorage: Check = async (wine, cwd) => {
  await save(cwd, new Map([['storage.mjs', read('tools/e2e/windows/storage.mjs')]]));
  await wine.run(cwd, 'storage.mjs');
};

const checkServer: Check = async (wine, cwd) => {
  const firstPort = await freePortRange(6);
  const ids = [1, 2, 3];
  const members = ['--members', ids.map((id) => `${id}=127.0.0.1:${firstPort + id - 1}`).join()];
  const portOf = (id: number) => firstPort + id + 2;
  const address = (id: number) => ['--address', `127.0.0.1:${firstPort + id - 1}`];
  const client = (id: number) => ['--client', `127.0.0.1:${portOf(id)}`];
  const send = (id: number, ...args: string[]) =>
    connectAndSend({ host: '127.0.0.1', port: portOf(id) }, args, 60_000);
  const start = (id: number) => {
    const options = ['--id', `${id}`, '--data', `${id}`, '--log-format', 'json', ...client(id)];
    return wine.start(cwd, serverMain, 'start', ...members, ...options).waitFor(/"event":"ready"/);
  };
  const admin = (...args: string[]) => wine.run(cwd, serverMain, ...args);

  await Promise.all(ids.map(start));
  await admin('create-group', ...address(1));
  assert.equal(await send(1, 'SET', 'greeting', 'hello'), 'OK');
  assert.equal(await send(2, 'EVAL', "return redis.call('APPEND', 'greeting', '!')", '0'), 6);
  await wine.killAll();
  await Promise.all(ids.map(start));
  assert.equal(await send(3, 'GET', 'greeting'), 'hello!');
  assert.match(await admin('status', ...address(2)), /leader/);
  await admin('inspect', 'log', '1/log');
};

/** The output includes the release's ID, which must be the same as on this system. */
const checkPackages: Check = async (wine, cwd) => {
  writeFileSync(join(cwd, 'deploy.mjs'), read('tools/repo/runtimes/programs/deploy.mjs'));
  for (const fee of [1, 2]) {
    const args = (folder: string) => ['deploy.mjs', JSON.stringify({ fee, folder, isPlain: true })];
    assert.equal(await wine.run(cwd, ...args('wine')), run(process.execPath, args('host'), cwd));
  }
};

const checks: Record<string, Check> = {
  packages: checkPackages,
  readme: checkReadme,
  tutorial: checkTutorial,
  simulator: checkSimulator,
  storage: checkStorage,
  'rsl-server': checkServer,
};

const missing = describeMissingPrograms({ wine: 'wine wine64' }) ?? describeMissingMicromamba();
if (missing !== undefined) skipSuite('windows', missing);
const [, , only = ''] = process.argv;
const counts = { passed: 0, failed: 0 };

await withTempDir('windows', async (folder) => {
  const project = join(folder, 'My Documents', 'a project with a long name '.repeat(4).trim());
  mkdirSync(project, { recursive: true });
  writeFileSync(join(project, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  const tarballs = packTarballs(folder, ['server'], smallPackages).values();
  run('npm', ['install', '--no-audit', '--no-fund', ...tarballs], project);
  installEsbuild(project);
  const wine = new Wine(folder);
  for (const [name, check] of Object.entries(checks).filter(([key]) => key.includes(only))) {
    mkdirSync(join(project, name));
    try {
      await check(wine, join(project, name));
      console.log(`passed ${name}`);
      counts.passed += 1;
    } catch (error) {
      console.log(`FAILED ${name}:`, error);
      counts.failed += 1;
    }
    await wine.killAll();
  }
  wine.close();
});
if (counts.failed > 0 || counts.passed === 0) process.exitCode = 1;
printCounts(counts);
