/** The statements that a store accepts and refuses, and what it saves. */
import fs, { statSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { testMachine } from '@rsl/machine';
import { SqliteStore } from '@rsl/state-sqlite';
import Database from 'better-sqlite3';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createFolder, machine, TestStore } from '../fixture.ts';

const largest = '9223372036854775807';
const schema = `
  CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, a UNIQUE); -- A comment; with a semicolon.
  CREATE TABLE changes (a, b DEFAULT ';');
  CREATE TRIGGER copy AFTER INSERT ON t BEGIN
    INSERT INTO changes (a) VALUES (CASE WHEN new.a THEN 1 END); SELECT 1;
  END;;
  CREATE VIRTUAL TABLE f USING fts5(a);
  INSERT INTO t (a) VALUES ('now')`;

function createStore(script = schema): TestStore {
  const store = new TestStore();
  store.db.exec(script);
  store.command();
  return store;
}

test('SQL that could differ between replicas fails, and has no effect', () => {
  const store = createStore();
  const before = store.save();
  const refused = [
    ['BEGIN', 'COMMIT', '/**/ end', 'SAVEPOINT s', 'RELEASE handler', 'ROLLBACK', '; COMMIT'],
    ["ATTACH ':memory:' AS m", 'VACUUM', 'ANALYZE', 'REINDEX', 'EXPLAIN SELECT 1'],
    ['PRAGMA foreign_keys = OFF', 'PRAGMA temp.user_version = 1', 'PRAGMA optimize'],
    ...['random()', '"randomblob"(1)', 'changes()', 'total_changes()', 'last_insert_rowid()']
      .concat('current_timestamp', 'date()', 'date(a) FROM t', "time(0, 'LocalTime')")
      .concat("strftime('%s')", "unixepoch('subsec')", "date(x'6e6f770078')", 'sqlite_version()')
      .concat('* FROM dbstat', "* FROM 'dbstat'", '* FROM \ufeffdbstat', '* FROM pragma_page_count')
      .concat('* FROM sqlite_schema', 'rootpage FROM sqlite_master', '* FROM [_rsl_position]')
      .map((rest) => `SELECT ${rest}`),
    'exp ln log log2 log10 sin cos tan asin acos atan sinh cosh tanh asinh acosh atanh'
      .split(' ')
      .map((name) => `SELECT ${name}(id) FROM t`),
    ['log', 'pow', 'POWER', '"atan2"'].map((name) => `UPDATE t SET a = ${name}(2, id)`),
    ['AS (sin(a))', 'DEFAULT (exp(1))', 'CHECK (ln(a))'].flatMap((clause) => [
      `CREATE TABLE x (a, b ${clause})`,
      `ALTER TABLE t ADD b ${clause}`,
    ]),
    'ALTER TABLE t ADD CONSTRAINT k CHECK (cos(id) < 2)',
    'CREATE INDEX x ON t (pow(id, 2))',
    'CREATE INDEX x ON t (id) WHERE tan(id)',
    'CREATE TRIGGER x AFTER DELETE ON t BEGIN SELECT log(old.id); END',
    'CREATE TABLE x AS SELECT 1 FROM t JOIN changes ON sin(id)',
    'CREATE TEMP TABLE x (a)',
    'CREATE TABLE IF NOT EXISTS "TEMP".x (a)',
    'CREATE VIRTUAL TABLE temp.x USING fts5(a)',
    'CREATE VIRTUAL TABLE x USING rtree(id, a, b)',
    'CREATE VIRTUAL TABLE x USING fts5(name, content=dbstat)',
    'CREATE TABLE x (a DEFAULT CURRENT_TIMESTAMP)',
    "CREATE TABLE x (a DEFAULT (strftime('%s', 'now')))",
    'CREATE VIEW x AS SELECT random()',
    'CREATE TABLE x (a UNIQUE ON CONFLICT ROLLBACK)',
    'CREATE TABLE x (a REFERENCES t DEFERRABLE INITIALLY DEFERRED)',
    'CREATE TABLE x (rowid, oid, _rowid_)',
    `CREATE TABLE x (${Array.from({ length: 1_000 }, (_, i) => `c${i}`).join()})`,
    "INSERT OR ROLLBACK INTO t (a) VALUES ('now')",
    `INSERT INTO t (id) VALUES (${largest}), (NULL)`,
    `UPDATE t SET id = ${largest}`,
    `UPDATE changes SET oid = ${largest}`,
    `INSERT INTO f (rowid, a) VALUES (${largest}, 'x')`,
    `UPDATE sqlite_sequence SET seq = ${largest}`,
    `INSERT INTO t VALUES (${largest}, 'now') ON CONFLICT DO NOTHING`,
    `INSERT OR IGNORE INTO t VALUES (${largest} - 1, 'now'), (NULL, 'now'), (NULL, 'new')`,
    `UPDATE t SET id = ${largest} - 1`,
    `INSERT INTO sqlite_sequence (rowid, name, seq) VALUES (${largest} - 1, 'x', NULL)`,
    ["content=''", 'c=t', 'columnsize=0'].map(
      (one) => `CREATE VIRTUAL TABLE x USING fts5(a, ${one})`,
    ),
    ['f', 'a, f', "x.'f'", '1 IS DISTINCT FROM f', 'abs("F")', 'f = 2'].map(
      (column) => `SELECT ${column} FROM f AS x`,
    ),
    'SELECT 1 FROM t, f ORDER BY 1, f',
    'CREATE TABLE x AS SELECT f FROM f',
    'CREATE VIEW x AS SELECT f FROM f',
    "CREATE TABLE x (a DEFAULT '\ud83d')",
    'SELECT name FROM temp.sqlite_master',
    'ALTER TABLE t ADD CONSTRAINT k CHECK (unixepoch(a) > 5)',
    'WITH RECURSIVE r AS (SELECT 1 UNION ALL SELECT 1 FROM r) SELECT zeroblob(9e6) FROM r',
  ].flat();
  for (const sql of refused) {
    // The exception is caught here, so only the statement itself is undone.
    const unsupported = expect.objectContaining({ code: 'unsupported-sql' });
    expect(() => store.db.all(sql), sql).toThrow(unsupported);
    store.command();
    expect(store.save(), sql).toEqual(before);
  }
});

test('exact math functions run, and a table may be named like a refused one', () => {
  const { db } = createStore(`CREATE TABLE log (exp PRIMARY KEY, power REFERENCES log (exp));
    CREATE INDEX sin ON log (power); INSERT INTO log (exp) VALUES (sqrt(16) + mod(7, 4))`);
  expect(db.all('SELECT floor(exp) AS a FROM log')).toEqual([{ a: 7 }]);
});

test('a handler gets only the methods that run SQL', async () => {
  const file = join(createFolder(), 'state.sqlite');
  await using tested = await testMachine(machine, { store: () => new SqliteStore(file) });
  expect(await tested.queries.members()).toEqual(['run', 'get', 'all', 'exec']);
});

test('a NOT NULL column whose default is NULL is refused', () => {
  const store = createStore();
  for (const value of ['-NULL', '(CAST(NULL AS TEXT))']) {
    const result = store.command(`ALTER TABLE main."T" ADD b NOT NULL DEFAULT ${value}`);
    expect(result).toMatchObject({ code: 'constraint' });
  }
  expect(store.command('ALTER TABLE t ADD b NOT NULL DEFAULT 0')).toEqual([[]]);
});

test('the usual full-text statements run', () => {
  const store = createStore(`${schema}; ALTER TABLE f RENAME TO g; ALTER TABLE g RENAME TO f;
    CREATE TRIGGER sync AFTER INSERT ON t BEGIN
      DELETE FROM f WHERE rowid = new.id; INSERT INTO f (rowid, a) VALUES (new.id, new.a);
    END;
    INSERT INTO t (a) VALUES ('fox'); INSERT INTO main.f (f) VALUES ('optimize');
    UPDATE OR REPLACE f SET a = 'red fox'`);
  const select = `SELECT highlight(f, 0, '[', ']') AS a FROM t, f
    WHERE f MATCH 'fox' AND f.rowid = t.id ORDER BY bm25(f)`;
  expect(store.command(select)).toEqual([[{ a: 'red [fox]' }]]);
  expect(store.command("SELECT bm25(f) FROM f('*id')")).toMatchObject({
    message: 'no such cursor',
  });
  expect(store.command('ALTER TABLE f RENAME TO a')).toMatchObject({ code: 'sql' });
});

test('a failed write reloads the schema only if it may have configured FTS5', () => {
  const store = createStore();
  const pragma = vi.spyOn(Database.prototype, 'pragma');
  onTestFinished(() => pragma.mockRestore());
  const duplicate = "INSERT INTO t (a) VALUES ('now')";
  store.command("INSERT INTO f VALUES ('fox')", duplicate);
  expect(pragma).not.toHaveBeenCalled();
  store.command("INSERT INTO f (f, rank) VALUES ('rank', 'missing()')", duplicate);
  store.command("INSERT INTO f VALUES ('fox')");
  expect(store.command("SELECT a FROM f('fox') ORDER BY rank")).toEqual([[{ a: 'fox' }]]);
});

test('a table that is named like a part of an fts5vocab table keeps its rules', async () => {
  const store = createStore(`${schema}; CREATE TABLE x_data (a);
    CREATE VIRTUAL TABLE x USING fts5vocab(f, row);
    CREATE TABLE s (a); INSERT INTO s (rowid, a) VALUES (50, 1)`);
  const restored = await new TestStore().load(store.save());
  const copy = ['INSERT INTO x_data SELECT * FROM s', 'SELECT rowid FROM x_data'];
  expect(restored.command(...copy)).toEqual(store.command(...copy));
});

test('a lone surrogate is bound as U+FFFD', () => {
  const row = createStore().db.get('SELECT hex(?) AS a', '\ud83d😀');
  expect(row).toEqual({ a: 'EFBFBDF09F9880' });
});

test('a failed allocation is a fault, and a wrong argument is not', () => {
  const { db } = createStore();
  expect(() => db.all('SELECT ?')).toThrow(RangeError);
  vi.spyOn(Database.prototype, 'prepare').mockImplementationOnce(() => {
    throw new RangeError('Array buffer allocation failed');
  });
  onTestFinished(() => void vi.restoreAllMocks());
  expect(() => db.all('SELECT 1')).toThrow('allocation failed');
  expect(() => db.begin()).toThrow('allocation failed');
});

test('a generated column that fails for an existing row is refused', () => {
  const result = createStore().command("ALTER TABLE t ADD COLUMN b AS (a ->> '$.b')");
  expect(result).toEqual({ code: 'sql', message: 'malformed JSON' });
});

test('values keep their types, and date functions work on given times', () => {
  const { db } = createStore();
  const select = 'SELECT typeof(?) AS a, typeof(?) AS b, ? AS c, :d AS d';
  const row = { a: 'integer', b: 'real', c: 2n ** 60n, d: 3 };
  expect(db.get(select, 1, 1.5, 2n ** 60n, { d: 3n })).toEqual(row);
  db.exec("DELETE FROM t; CREATE INDEX day ON t (date(a, 'unixepoch'))");
  expect(db.run('INSERT INTO t (a) VALUES (?), (?)', 86_400, 0)).toBe(2);
  expect(db.all("SELECT id FROM t WHERE date(a, 'unixepoch') = '1970-01-02'")).toEqual([{ id: 2 }]);
  expect(db.get("SELECT name FROM sqlite_schema WHERE type = 'trigger'")).toEqual({ name: 'copy' });
});

test('a failed statement changes nothing, even with OR FAIL', () => {
  const { db } = createStore();
  const insert = () => db.run("INSERT OR FAIL INTO t (a) VALUES ('new'), ('now')");
  expect(insert).toThrow(expect.objectContaining({ code: 'constraint' }));
  expect(db.all('SELECT a FROM t')).toEqual([{ a: 'now' }]);
});

test.each(["UPDATE f_data SET block = x'ffffffffffffff' WHERE id = 10", 'DELETE FROM f_config'])(
  'a damaged full-text index is a fault: %s',
  async (damage) => {
    const store = createStore();
    await store.db.close();
    new Database(store.file).unsafeMode().exec(damage).close();
    const use = async (): Promise<unknown> => {
      await store.restart();
      return store.command("INSERT INTO f VALUES ('fox')");
    };
    await expect(use()).rejects.toThrow('the file is damaged');
  },
);

test('triggers and indexes have the same order before and after a restart', async () => {
  const store = createStore('CREATE TABLE t (a, b, c); CREATE TABLE log (entry)');
  for (const [i, key] of ['a', 'b', 'c'].entries()) {
    const log = `BEGIN INSERT INTO log VALUES (${i}); END`;
    store.command(`CREATE UNIQUE INDEX i${i} ON t (${key})`);
    store.command(`CREATE TRIGGER g${i} AFTER INSERT ON t ${log}`);
  }
  const insert = 'INSERT INTO t VALUES (1, 1, 1)';
  const observe = () => [
    store.command('DELETE FROM t', 'DELETE FROM log', insert, 'SELECT * FROM log'),
    store.command(insert),
  ];
  const before = observe();
  await store.restart();
  expect(observe()).toEqual(before);
});

test('the encoding of a snapshot keeps unusual values and large rows', async () => {
  const folder = createFolder();
  const store = () => new SqliteStore(join(folder, 'state.sqlite'));
  await using tested = await testMachine(machine, { store });
  const values = `-0.0, 1.0, 9e999, -9223372036854775808, 1, '', x'', CAST(x'efbbbf00ff' AS TEXT),
    printf('%.*c', 700000, 'x') || 'y', zeroblob(300000)`;
  const columns = 'abcdefghij'.split('');
  await tested.commands.run([
    `CREATE TABLE t (${columns.join()})`,
    `INSERT INTO t VALUES (${values})`,
  ]);
  const cells = columns.map((name) => `typeof(${name}), hex(${name})`);
  const select = `SELECT a, ${cells.join()} FROM t`;
  const before = await tested.queries.all(select);
  await tested.restart();
  expect(await tested.queries.all(select)).toEqual(before);
});

test('a save sees no later commit, and the file catches up on another thread', async () => {
  const store = createStore();
  const before = store.save();
  const items = store.db.save();
  const first = items.next().value;
  store.command('INSERT INTO changes (a) VALUES (zeroblob(9000000))');
  expect([first, ...items]).toEqual(before);
  expect(statSync(store.file).size).toBeLessThan(9e6);
  await expect.poll(() => statSync(store.file).size).toBeGreaterThan(9e6);
});

test('stalled saves fail once the WAL outgrows the free space, and the WAL shrinks', async () => {
  const store = createStore();
  const space = Object.assign(fs.statfsSync(store.file), { bsize: 1, frsize: 1, bavail: 12e6 });
  const statfs = vi.spyOn(fs, 'statfsSync').mockReturnValue(space);
  syncBuiltinESMExports();
  onTestFinished(() => {
    statfs.mockRestore();
    syncBuiltinESMExports();
  });
  const saves = [store.db.save(), store.db.save()];
  // Stop each save at a row, where its statement is still running.
  for (const items of saves) while (!Array.isArray(items.next().value));
  for (let i = 0; i < 2; i += 1) store.command('INSERT INTO changes (a) VALUES (zeroblob(7e6))');
  const walBytesAfterWrite = (): number => {
    store.command('UPDATE t SET a = a || 1');
    return statSync(`${store.file}-wal`).size;
  };
  await expect.poll(walBytesAfterWrite, { timeout: 60_000 }).toBeLessThan(9e6);
  for (const items of saves)
    expect(() => items.next()).toThrow(expect.objectContaining({ code: 'RSL_STORAGE_FULL' }));
  expect(store.save()[0]).toMatchObject({ kind: 'header' });
});

test.each(['run', 'get', 'all'] as const)(
  '%s refuses a value that would shift others',
  (method) => {
    const { db } = createStore();
    const call =
      (sql: string, ...values: unknown[]) =>
      () =>
        db[method](sql, ...(values as never[]));
    expect(call('SELECT ?, ?, ?', ['%', 'ann'], 'ben', [])).toThrow('parameter 1 is an array');
    expect(call('SELECT ?', [1])).toThrow('parameter 1 is an array');
    for (const object of [{}, new Date(0), new Map(), new ArrayBuffer(1)])
      expect(call('SELECT ?', object, 1)).toThrow('parameter 1 is an object');
    expect(call('SELECT :a', { a: [1] })).toThrow('can only bind');
    expect(call('SELECT ?', {})).toThrow('Too few');
    expect(call('SELECT :a', { a: 1, unused: [] })).not.toThrow();
  },
);
