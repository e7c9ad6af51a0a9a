/** A replica that is composed by hand gets from `@rsl/releases` what a node gets. */
import fs from 'node:fs';
import { join } from 'node:path';
import { log, machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { keepReleases } from '@rsl/releases';
import { expect, test } from 'vitest';

const sourceOf = (expression: string, head = ''): string =>
  machineSource(expression, head).replace('@rsl/node', '@rsl/machine');
const withoutModule = sourceOf('1').replace('module: import.meta.url,', '');

const importLine = "import { keepReleases } from '@rsl/releases';";
const importSnapshots = "import { fileSnapshots, snapshots } from '@rsl/snapshot';";
const kept = '(await keepReleases(machine, { dataDir })).create()';

interface Program {
  readonly head?: string;
  /** The expression that creates the state machine. */
  readonly create?: string;
  readonly logFactory?: string;
  readonly tail?: string;
}

/** Starts a group of one, calls `run` under the new release, and prints all values. */
const mainOf = ({
  head = importLine,
  create = kept,
  logFactory = `fileLog(dataDir + '/log', ${JSON.stringify(log)})`,
  tail = '',
}: Program): string => `${head}
  import { setTimeout as sleep } from 'node:timers/promises';
  import { startReplica } from '@rsl/core';
  import { fileLog } from '@rsl/log-file';
  import { MemoryDisk, memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
  import { machine } from './machine.js';
  const [dataDir, disk, patiently] = ['data', new MemoryDisk(), ${JSON.stringify(patiently)}];
  async function run(stateMachine, snapshots) {
    const transport = memoryTransport(new MemoryNetwork(), 'a');
    const parts = { log: ${logFactory}, transport, snapshots };
    const replica = await startReplica({ group: 'default', self: 1, stateMachine, ...parts });
    if (replica.status().members.length === 0)
      await replica.createGroup([{ id: 1, addresses: { memory: 'a' } }], patiently);
    while (replica.status().release.active !== stateMachine.releases.own) await sleep(10);
    await stateMachine.commands(replica).run(undefined, patiently);
    console.log(JSON.stringify(await stateMachine.queries(replica).read(undefined, patiently)));
    await snapshots?.saveNow();
    await replica.close();
  }
  await run(${create});
  ${tail}`;

/** Creates an application in which `@rsl/node` is not installed. */
function createApp() {
  const app = new TestApp();
  fs.rmSync(join(app.folder, 'node_modules/@rsl/node'));
  for (const name of ['core', 'log-file', 'machine', 'releases', 'snapshot', 'testing'])
    app.link(`node_modules/@rsl/${name}`, packagePath(`@rsl/${name}`));
  function run(source: string, program: Program = {}) {
    app.write({ 'machine.js': source, 'main.js': mainOf(program) });
    return app.exec('main.js');
  }
  const refusalOf = (source: string, program?: Program): Promise<string> =>
    run(source, program).then(
      ({ stdout }) => expect.unreachable(`the program has printed ${stdout}`),
      ({ stderr }: { stderr: string }) => stderr,
    );
  return { app, refusalOf, run };
}

const bare: Program = { head: '', create: 'machine.create()' };

test('the first start is refused with the lines that make the machine deployable', async () => {
  const { app, refusalOf, run } = createApp();
  const refusal = await refusalOf(sourceOf('1'), bare);
  expect(fs.existsSync(app.dataDir)).toBe(false);

  const advice = /Run `npm install @rsl\/releases`, add `(.+?)`, and .*? with `(.+?)`/;
  const [, head = '', create = ''] = advice.exec(refusal) ?? expect.unreachable(refusal);
  expect(await run(sourceOf('1'), { head, create })).toMatchObject({ stdout: '[1]\n' });
  // The first command is replayed with the first release.
  expect(await run(sourceOf('2'), { head, create })).toMatchObject({ stdout: '[1,2]\n' });
});

test.each([
  ['the machine of offline tools', '(await releases.withReleases(machine, dataDir))'],
  ['a machine without a directory', '(await releases.keepReleases(machine, { dataDir: void 0 }))'],
])('a durable log refuses %s', async (_, machine) => {
  const head = "import * as releases from '@rsl/releases';";
  const refusal = await createApp().refusalOf(sourceOf('1'), {
    head,
    create: `${machine}.create()`,
  });
  expect(refusal).toContain("nothing keeps the code of the machine's module");
});

test('a log in memory needs no releases, and their lack is not blamed on `module`', async () => {
  const { app, refusalOf, run } = createApp();
  const inMemory = { ...bare, logFactory: 'memoryLog({ disk })' };
  expect(await run(sourceOf('1'), inMemory)).toMatchObject({ stdout: '[1]\n' });

  app.write({ 'next.js': sourceOf('2') });
  const tail = "await run((await import('./next.js')).machine.create());";
  const refusal = await refusalOf(sourceOf('1'), { ...inMemory, tail });
  expect(refusal).toContain('created without its earlier releases');
});

test('a machine without a module is told that it can never change', async () => {
  const { refusalOf, run } = createApp();
  expect(await refusalOf(withoutModule)).toContain('add `module: import.meta.url`');
  expect((await run(withoutModule, bare)).stderr).toContain('its code can never change');
});

// Commit 0fd7b2993 also ran the module of a composed replica without a copy.
test('data from a run without copies opens with the same code, and then deploys', async () => {
  const { refusalOf, run } = createApp();
  const create = `${kept}, snapshots({ store: fileSnapshots(dataDir + '/snapshots') })`;
  const saving = { head: `${importLine} ${importSnapshots}`, create };
  await run(withoutModule, bare);
  expect(await refusalOf(sourceOf('2'))).toContain('start with its code');
  expect(await run(sourceOf('1'), saving)).toMatchObject({ stdout: '[1,1]\n' });
  expect(await run(sourceOf('2'), saving)).toMatchObject({ stdout: '[1,1,2]\n' });
});

test.each([
  ['startReplica', '@rsl/core'],
  ['keepReleases', '@rsl/releases'],
])('a module is refused if it, or a file that it imports, calls %s', async (name, library) => {
  const { app, refusalOf } = createApp();
  const imported = `import { ${name} } from '${library}';`;
  const problem = 'also starts a node or a replica';
  const awaited = `${imported} if (process.argv[9]) await ${name}({});`;
  expect(await refusalOf(sourceOf('1', awaited))).toContain(problem);
  app.write({ 'start.js': `${imported} ${name}({}).catch(() => {});` });
  expect(await refusalOf(sourceOf('1', "import './start.js';"))).toContain(problem);
  expect(fs.existsSync(app.dataDir)).toBe(false);
});

test('a copy has the guards', async () => {
  const refusal = await createApp().refusalOf(sourceOf('setTimeout(() => {})'));
  expect(refusal).toMatch(/RSL_INVALID_MACHINE/);
  expect(refusal).toMatch(/called setTimeout/);
});

test('the watchdog ends a process that hangs in a slot, and leaves its marker', async () => {
  const { app, refusalOf } = createApp();
  const create = kept.replace('dataDir', 'dataDir, slotTimeoutMs: 1_000');
  const stderr = await refusalOf(sourceOf('(() => { for (;;); })()'), { create });
  expect(stderr).toContain('killing the process');
  expect(fs.readFileSync(join(app.dataDir, 'executing-slot'), 'utf8')).toContain('machine.js');
});

test('a second replica cannot use the same result of keepReleases', async () => {
  const head = `${importLine} let once;`;
  const create = '(once = await keepReleases(machine, { dataDir })).create()';
  const tail = 'await run(once.create());';
  const refusal = await createApp().refusalOf(sourceOf('1'), { head, create, tail });
  expect(refusal).toContain('call keepReleases again');
});

test('a copy that imports @rsl/node still runs once that package is uninstalled', async () => {
  const { app, run } = createApp();
  app.link('node_modules/@rsl/node', packagePath('@rsl/node'));
  await run(machineSource('1'));
  fs.rmSync(join(app.folder, 'node_modules/@rsl/node'));
  expect(await run(sourceOf('2'))).toMatchObject({ stdout: '[1,2]\n' });
});

test.each([
  ['dataDir', 'data'],
  ['dataDir', { dataDir: '' }],
  ['slotTimeoutMs', { dataDir: 'data', slotTimeoutMs: 999 }],
  ['hasWatchdog', { dataDir: 'data', hasWatchdog: 0 }],
  ['host.dataDir', { dataDir: 'data', host: {} }],
  ['watchdog', { dataDir: 'data', watchdog: false }],
])('keepReleases rejects an invalid %s: %j', async (option, options) => {
  const { machine } = await new TestApp().deploy(machineSource('1'));
  const error = { code: 'RSL_INVALID_OPTION', option };
  await expect(keepReleases(machine, options as never)).rejects.toMatchObject(error);
});
