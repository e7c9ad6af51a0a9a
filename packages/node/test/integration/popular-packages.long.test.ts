/** Tests releases with real packages from the registry. */
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { deserialize } from 'node:v8';
import { freePort } from '@rsl/fixtures/free-port.ts';
import {
  appFiles,
  install,
  namesWith,
  npmInstall,
  run,
  uses,
  versionsOf,
} from '@rsl/fixtures/node/popular-packages.ts';
import { machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { connect, type Machine, type RslClient } from '@rsl/node';
import { expect, test } from 'vitest';
import { Server, serverSource } from '../server-process.ts';

type Calls<Name extends string> = Record<Name, (name: string, options: object) => Promise<unknown>>;
type Shop = Machine<unknown, Calls<'run' | 'refuse'>, Calls<'results' | 'allow' | 'rounding'>>;

test('popular packages work as in plain Node, or fail their command', async () => {
  const app = new TestApp();
  const folder = await install(app, Object.keys(uses));
  app.write({ ...appFiles('ROUND_UP'), 'server.js': serverSource }, folder);
  const ids = [1, 2, 3];
  const addresses = await Promise.all(ids.map(async () => `127.0.0.1:${await freePort()}`));
  const members = Object.fromEntries(addresses.map((address, i) => [i + 1, address]));
  const servers = new Map<number, Server>();
  async function restart(id: number): Promise<void> {
    await servers.get(id)?.stop();
    servers.set(id, new Server(folder, { id, members, dataDir: `data/${id}` }));
    await servers.get(id)?.nextReply();
  }
  async function on<T>(id: number, use: (client: RslClient<Shop>) => Promise<T>): Promise<T> {
    const client = connect<Shop>({ addresses: addresses.slice(id - 1, id), connectTo: 'any' });
    try {
      return await use(client);
    } finally {
      await client.close();
    }
  }
  const history: unknown[] = [];
  async function useAll({ commands, queries }: RslClient<Shop>): Promise<void> {
    const results: unknown[] = [];
    for (const name of namesWith('works')) results.push(await commands.run(name, patiently));
    await run(folder, process.execPath, 'plain.js', JSON.stringify(results));
    expect(results).toEqual(deserialize(fs.readFileSync(join(folder, 'expected'))));
    history.push(...results);
    for (const name of namesWith('refused')) {
      // This fills the package's pool of random bytes, on one member only.
      expect(await queries.allow(name, patiently)).toBeTruthy();
      for (let i = 0; i < 2; i += 1)
        await expect(commands.refuse(name, patiently), name).rejects.toMatchObject({
          code: 'RSL_COMMAND_EXCEPTION',
        });
    }
    for (const id of ids)
      expect(await on(id, (client) => client.queries.results('', patiently))).toEqual(history);
  }

  await Promise.all(ids.map(restart));
  await servers.get(1)?.call('createGroup', patiently);
  await on(1, useAll);
  // The name of the package is also the call's argument, which the log hides.
  expect(servers.get(1)?.stderr).toMatch(/refuse called crypto.*in the package \[argument\]/);

  // Member 2 restarts from the snapshot of a backup, and member 3 from its log.
  await servers.get(2)?.call('backup', 'backups', patiently);
  for (const id of [2, 3]) await restart(id);
  await on(2, useAll);

  app.write(appFiles('ROUND_DOWN'), folder);
  await run(folder, 'npm', ...npmInstall, 'zod@3.25.76');
  for (const id of ids) await restart(id);
  const rounding = () => on(3, ({ queries }) => queries.rounding('', patiently));
  await expect.poll(rounding).toBe('ROUND_DOWN');
  await on(3, useAll);
  for (const server of servers.values()) {
    await server.stop();
    expect(server.stdout).toMatch(/"price":"10.12".*"msg":"from a handler"/);
  }
});

test('the advice for a refusal inside a popular package can be followed', async () => {
  const app = new TestApp();
  const names = ['yjs', 'minisearch', 'lru-cache', 'lodash'];
  const folder = await install(app, names);
  for (const name of names) app.link(`node_modules/${name}`, join(folder, 'node_modules', name));
  const head = `${names.map((name) => uses[name]?.head).join(';')};
    const squares = new LRUCache({ max: 9, ttl: 9, memoMethod: (n) => n * n });
    const calls = {
      doc: () => new Y.Doc().getText().length,
      mergeUpdates: (updates) => Y.mergeUpdates(updates),
      cache: () => squares.memo(3) && squares.memo(3),
      search(autoVacuum) {
        const index = new MiniSearch({ fields: ['text'], autoVacuum });
        for (let id = 0; id < 30; id += 1) index.add({ id, text: 'word' });
        for (let id = 1; id < 30; id += 1) index.discard(id);
        return index.search('word').length;
      },
      set: (path) => void _.set({ at: new Date(0) }, path, 1),
      merge: (json) => void _.merge({}, JSON.parse(json)),
    };
    const call = ([name, argument]) => calls[name](argument);`;
  const sourceWith = (line: string): string =>
    machineSource('call(argument)', head, `${line} queries: { read: (_, one) => call(one) },`);
  const node = await app.start(sourceWith(''));
  const { commands, queries } = node;

  await expect(commands.run(['doc'])).rejects.toThrow(/yjs uses.*in the caller.*Do not list/);
  const Y = createRequire(join(folder, 'index.js'))('yjs');
  const doc = new Y.Doc();
  doc.getText().insert(0, 'text');
  const update = Y.encodeStateAsUpdate(doc);
  expect(await commands.run(['mergeUpdates', [update, update]])).toEqual(update);

  await expect(commands.run(['search', true])).rejects.toThrow(/package minisearch.*options/);
  expect(await commands.run(['search', false])).toBe(1);

  await commands.run(['merge', '{"__proto__":{"a":1},"constructor":{"prototype":{"a":1}}}']);
  expect('a' in {} || 'a' in Reflect.get(Date.prototype, 'getTime')).toBe(false);

  for (const call of [commands.run, queries.read])
    await expect(call(['cache'])).rejects.toThrow('list lru-cache under `external`');
  await node.close();
  const next = await app.start(sourceWith("external: ['lru-cache'],"));
  for (const call of [next.commands.run, next.queries.read]) expect(await call(['cache'])).toBe(9);
});

const printId = `import { withReleases } from '@rsl/node';
  import { machine } from './machine.js';
  console.log((await withReleases(machine, 'data')).create().releases.own);`;

test('npm, pnpm and pnpm deploy give the same release', async () => {
  const app = new TestApp();
  const dependencies = versionsOf(['ajv', 'joi', 'lodash', 'pino', 'yup', 'zod']);
  const imports = Object.keys(dependencies)
    .map((name) => `import '${name}';`)
    .join('');
  const manifest = (name: string, more: object): string =>
    JSON.stringify({
      name,
      version: '1.0.0',
      type: 'module',
      main: 'index.js',
      dependencies,
      ...more,
    });
  const workspace = (range: string) => ({
    'package.json': '{ "private": true, "workspaces": ["shop", "libs/*"] }',
    'pnpm-workspace.yaml': 'packages: [shop, libs/*]',
    'libs/prices/package.json': manifest('@acme/pricing', {}),
    'libs/prices/index.js': `${imports} export default () => process.env.PRICE;`,
    'shop/package.json': manifest('shop', {
      dependencies: { ...dependencies, '@acme/pricing': range },
    }),
    'shop/machine.js': machineSource(
      'price',
      `${imports} import price from '@acme/pricing';`,
      "external: ['pino'],",
    ),
    'shop/id.js': printId,
  });
  // pnpm ignores versions that are less than a day old, and npm must install the same ones.
  const npm = ['npm', ...npmInstall, '--min-release-age=1'] as const;
  const installs = {
    hoisted: npm,
    nested: [...npm, '--install-strategy=nested'],
    pnpm: ['pnpm', 'install', '--no-frozen-lockfile'],
  } as const;
  for (const [name, [program, ...args]] of Object.entries(installs)) {
    app.write(workspace(program === 'npm' ? '*' : 'workspace:*'), join(app.folder, name));
    await run(join(app.folder, name), program, ...args);
  }
  await run(join(app.folder, 'pnpm'), 'pnpm', '--filter=shop', 'deploy', '--prod', '../deployed');
  const releases = [];
  for (const folder of ['hoisted/shop', 'nested/shop', 'pnpm/shop', 'deployed'])
    releases.push((await app.exec(join(folder, 'id.js'))).stdout);
  releases.push((await app.exec('--conditions=development', 'deployed/id.js')).stdout);
  expect([...new Set(releases)]).toEqual([expect.stringMatching(/^[0-9a-f]{16}\n$/)]);
});

test('the heap and the folder of releases do not grow in 100 deploys', async () => {
  const app = new TestApp();
  const names = ['zod', 'lodash', 'date-fns'];
  const folder = await install(app, names);
  const head = names.map((name) => `${uses[name]?.head};`).join('');
  // All deploys are in one process, which finds more leaks than restarts would.
  const main = `import fs from 'node:fs';
    import { defineMachine, silentLogger, startNode } from '@rsl/node';
    const source = fs.readFileSync('machine.js', 'utf8');
    const samples = [];
    for (let i = 101; i <= 200; i += 1) {
      fs.writeFileSync('machine.js', source.replace('NUMBER', i));
      const machine = defineMachine({ module: 'machine.js', state: () => ({}), commands: {} });
      const node = await startNode({ machine, dataDir: 'data', logger: silentLogger });
      if ((await node.commands.run()) !== i) throw new Error('the deploy had no effect');
      await node.backup('backups');
      gc();
      const sizes = fs.readdirSync('data/releases')
        .map((name) => fs.statSync('data/releases/' + name).size);
      samples.push({ heap: process.memoryUsage().heapUsed, disk: sizes.reduce((a, b) => a + b) });
      await node.close();
    }
    console.log(JSON.stringify([samples[19], samples[99]]));`;
  const expression = 'z.int().parse(_.sum([NUMBER, +fns.addDays(0, 0)]))';
  app.write({ 'machine.js': machineSource(expression, head), 'main.js': main }, folder);
  const { stdout } = await run(folder, process.execPath, '--expose-gc', 'main.js');
  const [early, late] = JSON.parse(stdout);
  expect(late.disk / early.disk).toBeCloseTo(1, 3);
  expect(late.heap / early.heap).toBeLessThan(1.15);
});
