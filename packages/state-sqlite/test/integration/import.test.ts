/** `rsl import` gives every member of a new group the rows of an ordinary database. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { defineMachine, onDisk, silentLogger, startNode } from '@rsl/node';
import { SqliteStore } from '@rsl/state-sqlite';
import Database from 'better-sqlite3';
import getPort from 'get-port';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createFolder, TestStore } from '../fixture.ts';

const patiently = { timeoutMs: 60_000 };
const users = 'CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT UNIQUE)';

const machine = defineMachine({
  state: onDisk<SqliteStore>(),
  migrate: {
    2: (db) => db.exec(users),
    3: (db) => db.exec('ALTER TABLE users ADD COLUMN age DEFAULT 5'),
  },
  commands: { add: (db, name: string) => db.run('INSERT INTO users (name) VALUES (?)', name) },
  queries: {
    all: (db) => db.all("SELECT users.* FROM users, search('fox') WHERE id = search.rowid"),
  },
});

test('three members start with the rows, and run only the later migrations', async () => {
  const app = new TestApp();
  app.link('node_modules/@rsl/state-sqlite', join(import.meta.dirname, '../..'));
  const source = join(app.folder, 'old/shop.db');
  app.write({ 'old/shop.db': '' });
  new Database(source)
    .exec(`PRAGMA journal_mode = WAL; ${users}; CREATE VIRTUAL TABLE search USING fts5(name);
      CREATE TRIGGER found AFTER INSERT ON users
        BEGIN INSERT INTO search (rowid, name) VALUES (new.id, new.name); END;
      INSERT INTO users (name) VALUES ('red fox'), ('gone'); DELETE FROM users WHERE id = 2;
      ANALYZE`)
    .close();
  const bytes = readFileSync(source);
  // As under a read-only root, the tools cannot use the system's temporary folder.
  const rsl = async (...args: string[]) => {
    vi.stubEnv('TMPDIR', join(app.folder, 'missing'));
    const running = app.exec(packagePath('rsl', 'dist/production/main.js'), ...args);
    vi.unstubAllEnvs();
    return running;
  };
  await rsl('import', source, '--migration=2', '--to=backup');
  expect(readFileSync(source).equals(bytes)).toBe(true);
  expect(readdirSync(join(app.folder, 'old'))).toEqual(['shop.db']);
  expect(readdirSync(app.folder).filter((name) => name.startsWith('rsl-'))).toEqual([]);

  const members: Record<number, string> = {};
  for (const id of [1, 2, 3]) members[id] = `127.0.0.1:${await getPort()}`;
  const nodes = await Promise.all(
    [1, 2, 3].map(async (id) => {
      const dataDir = join(app.folder, `${id}`);
      await rsl('restore', 'backup', `--data=${dataDir}`);
      const store = () => new SqliteStore(join(dataDir, 'state.sqlite'));
      const log = { sync: 'none', segmentBytes: 256 * 1024 } as const;
      const options = { machine, store, log, id, members, dataDir, logger: silentLogger };
      const node = await startNode({ ...options, isolation: 'inline' });
      onTestFinished(() => node.close());
      return node;
    }),
  );
  await nodes[0]?.createGroup(patiently);
  await nodes[0]?.commands.add('new fox', patiently);
  for (const node of nodes)
    expect(await node.queries.all(undefined, patiently)).toEqual([
      { id: 1, name: 'red fox', age: 5 },
      { id: 3, name: 'new fox', age: 5 },
    ]);
});

test.each([
  ['', 'has no tables'],
  ['CREATE TABLE t (a DEFAULT CURRENT_TIMESTAMP)', 'in the table t, current_timestamp'],
  ['CREATE VIRTUAL TABLE t USING rtree(id, a, b)', 'the module rtree'],
  ['CREATE TABLE _rsl_mine (a); CREATE TABLE t (a)', 'the name _rsl_mine'],
  ["PRAGMA encoding = 'UTF-16'; CREATE TABLE t (a)", 'UTF-16'],
  ['CREATE TABLE t (a); INSERT INTO t (rowid) VALUES (9223372036854775807)', 'the row ID'],
  [
    'PRAGMA ignore_check_constraints = ON; CREATE TABLE t (a CHECK (a)); INSERT INTO t VALUES (0)',
    'CHECK constraint failed',
  ],
  [
    'PRAGMA foreign_keys = OFF; CREATE TABLE t (a UNIQUE, b REFERENCES t (a));' +
      'INSERT INTO t VALUES (1, 2)',
    'refers to a row that t lacks',
  ],
])('refuses a database that replicas could not run: %s', async (sql, message) => {
  const file = join(createFolder(), 'old.db');
  new Database(file).exec(sql).close();
  await expect(new TestStore().db.importFrom(file)).rejects.toThrow(message);
});

test('reads the rows in the WAL of a running program, and creates no missing file', async () => {
  const [folder, store] = [createFolder(), new TestStore()];
  await expect(store.db.importFrom(join(folder, 'old.db'))).rejects.toThrow('ENOENT');
  expect(existsSync(join(folder, 'old.db'))).toBe(false);
  const db = new Database(join(folder, 'old.db'));
  onTestFinished(() => void db.close());
  db.exec('PRAGMA journal_mode = WAL; CREATE TABLE t (a); INSERT INTO t VALUES (1)');
  await store.db.importFrom(db.name);
  expect(store.command('SELECT a FROM t')).toEqual([[{ a: 1 }]]);
});
