/** Runs the store in processes of its own, on the production build. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import Database from 'better-sqlite3';
import { expect, onTestFinished, test } from 'vitest';

const machine = `import { defineMachine, onDisk } from '@rsl/node';
  export const machine = defineMachine({
    module: import.meta.url,
    state: onDisk(),
    migrate: { 2: (db) => db.exec('CREATE TABLE t (id INTEGER PRIMARY KEY)') },
    commands: {
      add: (db, isIdle) => isIdle || db.get('INSERT INTO t VALUES (NULL) RETURNING id').id,
      hang(db, isIdle) {
        if (isIdle) return;
        db.run('INSERT INTO t VALUES (NULL)');
        db.get('WITH RECURSIVE r AS (SELECT 1 UNION ALL SELECT 1 FROM r) SELECT count(*) FROM r');
      },
    },
  });`;

const main = `import { startNode } from '@rsl/node';
  import { SqliteStore } from '@rsl/state-sqlite';
  import { machine } from './machine.js';
  const [dataDir, commands, ...slots] = process.argv.slice(2);
  const store = () => new SqliteStore(dataDir + '/state.sqlite');
  const log = { segmentBytes: 256 * 1024 };
  const node = await startNode({ machine, dataDir, store, log, skip: slots.map(Number) });
  const call = (name, isIdle) => node.commands[name](isIdle, { timeoutMs: 60_000 });
  const names = commands.split(',');
  // A skip blocks all of its slot's handlers, until this node has reported the guilty one.
  const isBlock = (error) => error.code === 'RSL_SLOT_SKIPPED' || Promise.reject(error);
  if (slots.length > 0) while (await call('add', true).then(() => false, isBlock));
  // Calls share a slot only once they are known to be quick.
  if (names.length > 1) for (let i = 0; i < 40; i += 1) await call(names[i % 2], true);
  console.log(...(await Promise.all(names.map((name) => call(name)))));
  await node.close();`;

async function createAppWithRow(): Promise<TestApp> {
  const app = new TestApp();
  app.link('node_modules/@rsl/state-sqlite', join(import.meta.dirname, '../..'));
  app.write({ 'machine.js': machine, 'main.js': main });
  await app.exec('main.js', 'data', 'add');
  return app;
}

test('`rsl recover --store sqlite` needs no module', async () => {
  const app = await createAppWithRow();
  const rsl = packagePath('rsl', 'dist/production/main.js');
  await app.exec(rsl, 'recover', '--data=data', '--to=new', '--yes', '--store=sqlite');
  expect(await app.exec('main.js', 'new', 'add')).toMatchObject({ stdout: '2\n' });
});

test('`rsl export --sqlite` turns a backup into a database file, without the code', async () => {
  const app = await createAppWithRow();
  const rsl = (...args: string[]) =>
    app.exec(packagePath('rsl', 'dist/production/main.js'), ...args);
  await app.exec('main.js', 'data', 'add');
  await rsl('replay', '--data=data', '--to=backup', '--store=sqlite');
  for (const name of ['data', 'machine.js']) rmSync(join(app.folder, name), { recursive: true });
  expect((await rsl('export', 'backup')).stderr).toContain('pass --sqlite FILE');
  await rsl('export', 'backup', '--sqlite=out/shop.db');
  expect(readdirSync(join(app.folder, 'out'))).toEqual(['shop.db']);
  await expect(rsl('export', 'backup', '--sqlite=out/shop.db')).rejects.toThrow('shop.db exists');
  const db = new Database(join(app.folder, 'out/shop.db'));
  onTestFinished(() => void db.close());
  expect(db.prepare('SELECT id FROM t').pluck().all()).toEqual([1, 2]);
  expect(db.pragma('integrity_check', { simple: true })).toBe('ok');
});

test('an endless statement is named and skipped, and only it stays blocked', async () => {
  const app = await createAppWithRow();
  const readMarker = () => readFileSync(join(app.dataDir, 'executing-slot'), 'utf8');
  const stuck = app.exec('main.js', 'data', 'add,hang');
  const ended = stuck.catch((error: unknown) => error);
  try {
    await expect.poll(readMarker, { timeout: 60_000 }).toMatch(/^(\d+) \1 1 live\n\["hang"/);
  } finally {
    stuck.child.kill('SIGKILL');
    await ended;
  }
  const slot = Number.parseInt(readMarker(), 10);
  const { stderr, stdout } = await app.exec('main.js', 'data', 'add', `${slot}`);
  expect(stderr).toContain(`has ended in slot ${slot}, in hang`);
  expect(stdout).toBe('2\n');
  // This start does not execute the skipped slot, so the block must come from the database.
  await expect(app.exec('main.js', 'data', 'hang')).rejects.toThrow('RSL_SLOT_SKIPPED');
  expect(await app.exec('main.js', 'data', 'add')).toMatchObject({ stdout: '3\n' });
});
