/**
 * Stored logs are replayed, so a statement must keep the outcome that it had in a released commit.
 * SQLite 3.55 changes several of these.
 */
import { expect, test } from 'vitest';
import { TestStore } from '../fixture.ts';

const sql = (message: string) => ({ code: 'sql', message });
const defaultsToNull = (column: string) => ({
  code: 'constraint',
  message: `the NOT NULL column ${column} defaults to NULL`,
});
const literalNull = sql('Cannot add a NOT NULL column with default value NULL');
const reference = sql('Cannot add a REFERENCES column with non-NULL default value');
const failedCheck = { code: 'constraint', message: 'constraint failed' };
const accepted = [[]];

// Sessions keep the message, and a handler can read it.
test.each([
  ['main."T" ADD b NOT NULL DEFAULT -NULL', defaultsToNull('"b"')],
  ['t ADD COLUMN B NOT NULL DEFAULT (CAST(NULL AS TEXT))', defaultsToNull('"B"')],
  ['t ADD "B""c" DEFAULT (+NULL) NOT NULL', defaultsToNull('"B""c"')],
  ['t ADD b NOT NULL', literalNull],
  ['t ADD b NOT NULL DEFAULT ((NULL))', literalNull],
  ['t ADD b NOT NULL DEFAULT +NULL', literalNull],
  ['t ADD b NOT NULL DEFAULT -NULL CHECK (a > 0)', sql('NOT NULL constraint failed')],
  ['typed ADD b INT NOT NULL DEFAULT -NULL', sql('NOT NULL constraint failed')],
  ['t ADD b NOT NULL DEFAULT -NULL REFERENCES t', reference],
  ['t ADD b DEFAULT -NULL REFERENCES t ON DELETE SET DEFAULT', reference],
  ['t ADD b DEFAULT NULL REFERENCES t', accepted],
  ['t ADD b NOT NULL DEFAULT 0', accepted],
  ['empty ADD b NOT NULL DEFAULT -NULL REFERENCES t', accepted],
  ['t ADD CHECK (n > 0)', failedCheck],
  ['t ADD CONSTRAINT c CHECK (n > 0)', failedCheck],
  ['t ADD CHECK (n IS NULL OR (n > 0))', accepted],
])('ALTER TABLE %s has the outcome that it had in commit 1cecdd406', (change, outcome) => {
  const store = new TestStore();
  store.command('CREATE TABLE t (a PRIMARY KEY, n)', 'INSERT INTO t VALUES (1, NULL)');
  store.command('CREATE TABLE typed (a INT) STRICT', 'INSERT INTO typed VALUES (1)');
  store.command('CREATE TABLE empty (a)');
  expect(store.command(`ALTER TABLE ${change}`)).toEqual(outcome);
});

test('a row that is older than a column keeps the text of its default', () => {
  const store = new TestStore();
  store.command('CREATE TABLE t (a)', 'INSERT INTO t VALUES (1)');
  store.command('ALTER TABLE t ADD price TEXT DEFAULT 0.00');
  expect(store.command('SELECT price FROM t')).toEqual([[{ price: '0.00' }]]);
});

test('a strict integer column accepts -0', () => {
  const store = new TestStore();
  store.command('CREATE TABLE t (n INTEGER) STRICT');
  expect(store.command('INSERT INTO t VALUES (-0.0) RETURNING n')).toEqual([[{ n: 0 }]]);
});
