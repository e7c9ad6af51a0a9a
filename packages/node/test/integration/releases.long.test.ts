/** Tests the copies that a node makes of its machine's code, and the guards in them. */
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { log, machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { defineMachine, restoreBackup, startHost, withReleases } from '@rsl/node';
import { replay } from '@rsl/snapshot/offline';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { CopyFiles } from '@rsl/releases/src/copies/copy-files.ts';

const fee = (amount: number) => ({ 'fee.js': `export const fee = ${amount};` });
const charging = machineSource('fee', "import { fee } from './fee.js';");
const installed = (name: string, code: string) => ({
  [`node_modules/${name}/package.json`]:
    '{ "type": "module", "exports": { "import": "./main.js" } }',
  [`node_modules/${name}/main.js`]: code,
});

describe('a copy', () => {
  test('replays its own slots after its source files have changed', async () => {
    const app = new TestApp();
    const first = await app.runOnce(charging, fee(1));
    expect(await app.runOnce(charging, fee(2))).toMatchObject({ values: [1, 2] });
    expect(await app.runOnce(charging, fee(1))).toMatchObject({ values: [1, 2, 1], id: first.id });
    expect(app.listCopies()).toHaveLength(2);
  });

  test('has an ID that ignores the folder, comments and line ends', async () => {
    const source = machineSource('`a\nb`');
    const edited = `/*! Licence */\n${source.replace('return value', '// Why.\nreturn  value')}`;
    const { id } = await new TestApp().runOnce(source);
    expect(id).toMatch(/^[0-9a-f]{16}$/);
    const app = new TestApp();
    expect((await app.runOnce(machineSource('`a\nc`'))).id).not.toBe(id);
    expect((await app.runOnce(edited.replaceAll('\n', '\r\n'))).id).toBe(id);
  });

  test('contains linked packages and #imports, and imports external packages', async () => {
    const app = new TestApp();
    app.write({
      'package.json': '{ "type": "module", "imports": { "#own": "./own.js" } }',
      'own.js': "export const own = 'own text';",
      'lib/package.json': '{ "type": "module", "main": "main.js" }',
      'lib/main.js': "import inner from 'inner'; export const linked = ['linked text', inner];",
      'node_modules/common/index.js': "module.exports = () => 'common text';",
      ...installed('modern', "export default await 'modern text'; export const named = 1;"),
    });
    app.write(installed('inner', "export default 'inner text';"), join(app.folder, 'lib'));
    app.link('node_modules/lib', join(app.folder, 'lib'));
    const head = `import { own } from '#own'; import { linked } from 'lib';
      import common from 'common'; import modern, { named } from 'modern';
      import required from './old.cjs';`;
    const source = machineSource(
      '[own, ...linked, common(), required(), modern, named]',
      head,
      "external: ['inner', 'common', 'modern'],",
    );
    const { id, value } = await app.runOnce(source, {
      'old.cjs': "module.exports = require('common');",
    });
    const texts = ['own', 'linked', 'inner', 'common', 'common', 'modern'];
    expect(value).toEqual([...texts.map((name) => `${name} text`), 1]);
    const copy = new CopyFiles(app.dataDir).read(String(id));
    expect(copy?.code.match(/\w+ text/g)).toEqual(['own text', 'linked text']);
  });

  test('can import a JSON file of an installed package', async () => {
    const app = new TestApp();
    app.write({ 'node_modules/rates/fees.json': '{ "fee": 4 }' });
    const head = "import fees from 'rates/fees.json' with { type: 'json' };";
    expect((await app.runOnce(machineSource('fees.fee', head))).value).toBe(4);
  });

  test('uses the running library if tsx has converted that to CommonJS', async () => {
    const app = new TestApp();
    app.write({
      'package.json': '{}',
      'machine.ts': machineSource('5'),
      'main.ts': `import { withReleases } from '@rsl/node'; import { machine } from './machine';
        withReleases(machine, 'data').then(() => console.log('loaded'));`,
    });
    const tsx = pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href;
    expect((await app.exec('--import', tsx, 'main.ts')).stdout).toBe('loaded\n');
  });

  test('finds its machine among those of the module and of imported files', async () => {
    const head = `import './other.js';
      defineMachine({ module: import.meta.url, state: () => ({}), commands: { run: () => 2 } });`;
    const files = { 'other.js': machineSource('1') };
    expect((await new TestApp().runOnce(machineSource('3', head), files)).value).toBe(3);
  });

  test('finds its machine in a module that was evaluated before, as by a hot reload', async () => {
    const app = new TestApp();
    const { file } = await app.deploy(machineSource('3'));
    const empty = { state: () => ({}), commands: {} };
    const module = pathToFileURL(file).href;
    const again = defineMachine({ module, ...empty });
    const node = await app.startMachine(again as never);
    expect(await node.replica.propose({ name: 'run', args: undefined })).toBe(3);

    // A function may define another machine at each call.
    const factory = machineSource('fee').replace('const machine =', 'const create = (fee) =>');
    const other = await app.deploy(`${factory} export const machine = create(1);`);
    const second = defineMachine({ module: pathToFileURL(other.file).href, ...empty });
    await expect(app.startMachine(second as never)).rejects.toThrow('at its top level');
  });

  test('tells two machines apart in a module that was evaluated before', async () => {
    const app = new TestApp();
    const other = `export const other = defineMachine({
      module: import.meta.url, state: () => ({}), commands: { run: () => 2 } });`;
    const module = pathToFileURL((await app.deploy(machineSource('3', other))).file).href;
    const define = () => defineMachine({ module, state: () => ({}), commands: {} });
    define(); // An earlier edit of the module had only one machine.
    await Promise.resolve();
    const results = [];
    for (const machine of [define(), define()]) {
      const dataDir = join(app.folder, `data${results.length}`);
      const node = await app.startMachine(machine as never, { dataDir });
      results.push(await node.replica.propose({ name: 'run', args: undefined }));
    }
    expect(results).toEqual([2, 3]);
  });

  test('reports errors with the lines of the source files', async () => {
    const app = new TestApp();
    const source = machineSource('fail()', "import { fail } from './fail.js';");
    const files = { 'fail.js': "export function fail() {\n\n  throw new TypeError('bug');\n}" };
    const { file, machine } = await app.deploy(source, files);
    const stacks: unknown[] = [];
    const note = ({ err }: { err?: Error }): void => void stacks.push(err?.stack);
    const logger = { ...app.logger, warn: note, error: note };
    const node = await app.startMachine(machine, { logger });
    await expect(node.commands.run()).rejects.toThrow('bug');
    expect(stacks.join()).toContain(`${join(file, '../fail.js')}:3:`);
    expect(stacks.join()).toContain(`${file}:8:`);
  });

  test.each([
    ['"index":0', '"index":1'],
    ['"format":1', '"format":3'],
    ['"map":"', '"map":"A'],
  ])('is rewritten if %s is corrupt and the node has its code', async (intact, corrupt) => {
    const app = new TestApp();
    const { id } = await app.runOnce(charging, fee(1));
    const file = join(app.dataDir, 'releases', `${id}.json`);
    const text = fs.readFileSync(file, 'utf8');
    fs.writeFileSync(file, text.replace(intact, corrupt));
    expect((await app.runOnce(charging, fee(1))).values).toEqual([1, 1]);
    expect(app.warnings).toContain('ignoring a corrupt copy of a release');
    expect(fs.readFileSync(file, 'utf8')).toBe(text);
  });

  test('is never run if it is corrupt', async () => {
    const app = new TestApp();
    const { id } = await app.runOnce(charging, fee(1));
    const file = join(app.dataDir, 'releases', `${id}.json`);
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('"index":0', '"index":1'));
    await expect(app.start(charging, fee(2))).rejects.toMatchObject({
      code: 'RSL_RELEASE_MISSING',
      message: expect.stringContaining(String(id)),
    });
    expect(app.warnings).toContain('ignoring a corrupt copy of a release');
  });

  test('is pruned if it is unused, and not among the 16 most recently used', () => {
    const app = new TestApp();
    const files = new CopyFiles(app.dataDir);
    const ids = Array.from({ length: 18 }, (_, index) => {
      const id = String(index).padStart(16, '0');
      files.save({ id, code: '', index, requests: {}, map: '' });
      fs.utimesSync(join(app.dataDir, 'releases', `${id}.json`), index, index);
      return id;
    });
    files.prune(new Set(ids.slice(0, 1)));
    expect(new Set(files.list(app.logger).keys())).toEqual(new Set([ids[0], ...ids.slice(3)]));
  });

  test('is not part of a backup, which other code can restore', async () => {
    const app = new TestApp();
    const node = await app.start(machineSource("'secret code'.length"));
    await node.commands.run();
    const backup = (await node.backup(join(app.folder, 'backups'))).location;
    expect(fs.readFileSync(backup, 'latin1')).not.toContain('secret code');
    const other = new TestApp();
    await restoreBackup({ backup, dataDir: other.dataDir });
    expect((await other.runOnce(machineSource('0'))).values).toEqual([11, 0]);
  });

  test('serves an offline replay', async () => {
    const app = new TestApp();
    await app.runOnce(charging, fee(1));
    const { machine } = await app.deploy(charging, fee(2));
    const stateMachine = (await withReleases(machine, app.dataDir)).create();
    await replay({ log: await openDecidedLog(join(app.dataDir, 'log')), stateMachine });
    expect(stateMachine.state).toEqual({ values: [1] });
    expect(app.listCopies()).toHaveLength(1);
  });

  test("is made once for all groups of a host, and stored in each group's directory", async () => {
    const app = new TestApp();
    const { file, machine } = await app.deploy(charging, fee(1));
    const members = { 1: `127.0.0.1:${await freePort()}` };
    const host = await startHost({ id: 1, members, dataDir: app.dataDir, log, logger: app.logger });
    onTestFinished(() => host.close());
    const inodes = new Set<number>();
    for (const group of ['a', 'b']) {
      const node = await host.startNode({ group, machine });
      fs.rmSync(file, { force: true });
      await node.createGroup();
      expect(await node.commands.run()).toBe(1);
      const name = `${node.status().release?.own}.json`;
      inodes.add(fs.statSync(join(host.directoryOf(group), 'releases', name)).ino);
    }
    expect(inodes.size).toBe(1);
  });
});

describe('the start fails and creates nothing if the module', () => {
  const plain = machineSource('1');
  const starting = (call: string, names = '{ startNode }'): string =>
    `${plain} import ${names} from '@rsl/node'; if (process.argv[9]) ${call}({ machine });`;
  const factory = plain.replace('export const machine =', 'export const create = () =>');

  // Each case replaces the file after its import, because Node could not import all of them.
  test.each([
    ['is gone', undefined, /cannot be copied: ENOENT.*deploy that file/],
    ['has a syntax error', `${plain} }`, /cannot be copied: index.js:16: Unexpected/],
    ['uses top-level await', `${plain} await 1;`, /index.js:16: it uses top-level await/],
    ['imports a computed name', machineSource('import(argument)'), /by a literal name/],
    ['requires a computed name', machineSource('require(argument)'), /by a literal name/],
    ['starts a node', starting('startNode'), /also starts a node/],
    ['awaits a node', starting('await startNode'), /also starts a node/],
    ['starts a host', starting('rsl.startHost', '* as rsl'), /also starts a node/],
    ['only has a factory', factory, /at its top level.*local to a node to startNode/],
    ['reads the clock', `${plain} Date.now();`, /top-level code called Date.now\(\)/],
    ['reads the environment', `${plain} console.log(process.env.A);`, /read process.env/],
  ])('%s', async (_, source, message) => {
    const app = new TestApp();
    const { file, machine } = await app.deploy(plain);
    if (source === undefined) fs.rmSync(file);
    else fs.writeFileSync(file, source);
    await expect(app.startMachine(machine)).rejects.toMatchObject({
      code: 'RSL_INVALID_MACHINE',
      message: expect.stringMatching(message),
    });
    expect(fs.existsSync(app.dataDir)).toBe(false);
  });
});

test('the start says what to do if esbuild cannot run', async () => {
  const app = new TestApp();
  const { machine } = await app.deploy(machineSource('1'));
  const spawn = vi.spyOn(childProcess, 'spawn');
  onTestFinished(() => spawn.mockRestore());
  for (const [code, advice] of [
    ['ERR_ACCESS_DENIED', '--allow-child-process'],
    ['ENOEXEC', 'optional dependencies'],
  ] as const) {
    spawn.mockImplementation(() => {
      throw Object.assign(new Error('refused'), { code });
    });
    await expect(app.startMachine(machine)).rejects.toMatchObject({
      code: 'RSL_UNSUPPORTED_ENVIRONMENT',
      message: expect.stringContaining(advice),
    });
  }
});

test('a name like startNode in the machine is not taken for the start of a node', async () => {
  const source = machineSource('graph.startNode', 'const graph = { startNode: 4 };');
  expect((await new TestApp().runOnce(source)).value).toBe(4);
});

test('handlers get the time and random numbers of their context, and nothing else', async () => {
  const app = new TestApp();
  const head = `
    import nodeCrypto, { randomBytes } from 'node:crypto';
    import { performance as imported } from 'perf_hooks';
    import { env } from 'node:process';
    import { now } from 'clock';
    const { random } = Math;
    const sources = {
      times: (c) => [now(), +new Date(), globalThis.Date.now()].map((t) => t - c.timeMs),
      formatted(c) {
        const format = new Intl.DateTimeFormat('en', { fractionalSecondDigits: 3 });
        return format.format() === format.format(c.now);
      },
      origin: () => performance.timeOrigin,
      temporal: () => Temporal.Now.instant(),
      random: () => (console.log(), [Math.random(), random()]),
      performance: () => performance.now(),
      imported: () => imported.now(),
      hrtime: () => process.hrtime.bigint(),
      uuid: () => globalThis.crypto.randomUUID(),
      bytes: () => randomBytes(1),
      int: () => nodeCrypto.randomInt(2),
      env: () => process.env.HOME,
      importedEnv: () => env.HOME,
    };`;
  const temporal = 'Temporal' in globalThis ? ['temporal'] : [];
  app.write(installed('clock', 'export const now = () => Date.now();'));
  const { machine } = await app.deploy(machineSource('sources[argument](context)', head));
  const node = await app.startMachine(machine);
  expect(await node.commands.run('times')).toEqual([0, 0, 0]);
  expect(await node.commands.run('formatted')).toBe(true);
  const randoms = await node.commands.run('random');
  expect(new Set(randoms as number[]).size).toBe(2);
  for (const [names, advice] of [
    [['performance', 'origin', ...temporal, 'imported', 'hrtime'], 'use `now` or `timeMs`'],
    [['uuid', 'bytes', 'int'], 'use `random()`'],
    [['env', 'importedEnv'], 'pass the value as an argument'],
  ] as const)
    for (const name of names) await expect(node.commands.run(name)).rejects.toThrow(advice);
  const beforeMs = Date.now();
  expect(await node.queries.read('clock')).toBeGreaterThanOrEqual(beforeMs);
  // This query reads no state, so only its use of the clock makes a later slot run it again.
  const watch = node.watch.read('clock')[Symbol.asyncIterator]();
  const { value } = await watch.next();
  await node.commands.run('times');
  expect(await watch.next()).toEqual({ done: false, value: expect.toSatisfy((v) => v !== value) });
  await node.close();
  const restarted = await app.startMachine(machine);
  expect(await restarted.queries.read()).toEqual([[0, 0, 0], true, randoms, [0, 0, 0]]);
});
