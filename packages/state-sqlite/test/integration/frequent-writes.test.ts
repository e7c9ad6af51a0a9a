/** A frequent write may run without a savepoint. If it fails, it must still change nothing. */
import type { SqlValue } from '@rsl/state-sqlite';
import Database from 'better-sqlite3';
import { expect, test } from 'vitest';
import { isUndoneOnError } from '../../src/statement-journal.ts';
import { TestStore } from '../fixture.ts';

const table = (column = 'a UNIQUE') => `CREATE TABLE t (id INTEGER PRIMARY KEY, ${column})`;
const trigger = (action: string) =>
  `CREATE TRIGGER r AFTER INSERT ON t WHEN new.a = 'bad' BEGIN ${action}; END`;
const twoRows = 'INTO t (a) VALUES (NULL), (?)';
const twoIds = 'INSERT INTO t (id) VALUES (NULL), (?)';
const taken = "INSERT INTO t VALUES (1, 'bad')";
const parent = 'CREATE TABLE parent (id INTEGER PRIMARY KEY)';

/** Each statement succeeds for NULL, and fails for the last value once it has written a row. */
test.each([
  ['a constraint', [table(), taken], `INSERT ${twoRows}`, 'bad'],
  ['OR FAIL', [table(), taken], `INSERT OR FAIL ${twoRows}`, 'bad'],
  ['ON CONFLICT FAIL', [table('a UNIQUE ON CONFLICT FAIL'), taken], `INSERT ${twoRows}`, 'bad'],
  ['RAISE(FAIL)', [table(), trigger("SELECT RAISE(FAIL, 'no')")], `INSERT ${twoRows}`, 'bad'],
  ['a function', [table(), trigger("SELECT json('{')")], `INSERT ${twoRows}`, 'bad'],
  ['a refused function', [table()], 'INSERT INTO t (a) VALUES (NULL), (date(?))', 'now'],
  ['a foreign key', [parent, table('a REFERENCES parent')], `INSERT ${twoRows}`, 7],
  ['a row ID of text', [table()], twoIds, 'bad'],
  ['the largest row ID', [table()], twoIds, 2n ** 63n - 1n],
  [
    'a counter',
    ['CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT)', 'INSERT INTO t VALUES (1)'],
    "REPLACE INTO sqlite_sequence (rowid, name, seq) VALUES (1, 't', ?)",
    2n ** 63n - 1n,
  ],
  [
    'an update without a journal',
    [table(), 'INSERT INTO t (id) VALUES (1), (2)'],
    `UPDATE OR IGNORE t
      SET a = CASE id WHEN 1 THEN @v ELSE (SELECT 1 LIMIT 1 OFFSET ifnull(@v, 0)) END`,
    'bad',
  ],
])('a frequent statement that fails on %s changes nothing', (_, setUp, sql, bad) => {
  const store = new TestStore();
  const { db } = store;
  const run = (v: SqlValue) => db.run(sql, sql.includes('@v') ? { v } : v);
  expect(store.command(...setUp)).toBeInstanceOf(Array);
  db.begin();
  for (let i = 0; i < 510; i += 1) run(null);
  const read = () => JSON.stringify([db.all('SELECT * FROM t'), db.writeChecksum()]);
  const before = read();
  expect(() => run(bad)).toThrow(expect.objectContaining({ name: 'ApplicationError' }));
  expect(read()).toBe(before);
  db.release();
});

test('the checksum of a write does not depend on how often it has run', () => {
  const store = new TestStore();
  store.command(table());
  const checksums = Array.from({ length: 510 }, () => {
    store.db.begin();
    store.db.run('REPLACE INTO t VALUES (?, ?)', 1, 'a');
    store.db.release();
    return store.db.writeChecksum();
  });
  expect(new Set(checksums).size).toBe(1);
});

test('only a trigger that may abort makes a savepoint unnecessary', () => {
  const db = new Database(':memory:').exec(table());
  const isUndone = (sql: string) => isUndoneOnError(db.prepare(sql), [1]);
  expect(isUndone(`INSERT ${twoRows}`)).toBe(false);
  db.exec(trigger("SELECT RAISE(ABORT, 'no')"));
  expect(isUndone(`INSERT ${twoRows}`)).toBe(true);
  expect(isUndone(`INSERT ${twoRows} RETURNING id`)).toBe(false);
  db.close();
});
