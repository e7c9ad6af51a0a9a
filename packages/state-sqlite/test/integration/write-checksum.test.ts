/** Tests the checksum of a call's writes, which replicas store and compare. */
import type { SqlDatabase } from '@rsl/state-sqlite';
import { expect, test } from 'vitest';
import { TestStore } from '../fixture.ts';

type Call = (db: SqlDatabase) => unknown;

function createStore(rows = '(1), (2)'): TestStore {
  const store = new TestStore();
  store.command('CREATE TABLE t (a UNIQUE)', `INSERT INTO t VALUES ${rows}`);
  return store;
}

function checksumOf(call: Call, { db } = createStore()): number {
  db.begin();
  call(db.facade);
  const checksum = db.writeChecksum();
  db.rollBack();
  return checksum;
}

const insert = 'INSERT INTO t VALUES (?)';

test.each<[string, (db: SqlDatabase, value: string) => unknown]>([
  ['run', (db, value) => db.run(insert, value)],
  ['get', (db, value) => db.get(insert, value)],
  ['all', (db, value) => db.all(insert, value)],
  ['get with RETURNING', (db, value) => db.get(`${insert} RETURNING 1`, value)],
  ['all with RETURNING', (db, value) => db.all(`${insert} RETURNING 1`, value)],
  ['exec', (db, value) => db.exec(`SELECT 1; INSERT INTO t VALUES ('${value}')`)],
  ['a schema change', (db, value) => db.exec(`CREATE TABLE ${value} (a)`)],
  ['a pragma', (db, value) => db.exec(`PRAGMA user_version = ${value.charCodeAt(0)}`)],
  ['WITH', (db, value) => db.run('WITH v AS (SELECT ?) INSERT INTO t SELECT * FROM v', value)],
  ['a blob', (db, value) => db.run(insert, Buffer.from(value))],
  ...[':é', '@é', '$é'].map((name): [string, (db: SqlDatabase, value: string) => unknown] => [
    `the parameter ${name}`,
    (db, value) => db.run(`INSERT INTO t VALUES (${name})`, { é: value }),
  ]),
  ['a numbered parameter', (db, value) => db.run('INSERT INTO t VALUES (?1)', { 1: value })],
])('covers a write through %s', (_, write) => {
  const [x, sameX, y] = ['x', 'x', 'y'].map((value) => checksumOf((db) => write(db, value)));
  expect(x).toBe(sameX);
  expect(x).not.toBe(y);
});

test('tells apart the types of values', () => {
  const store = createStore();
  const values = [null, 3, 3.5, '3', 2n ** 60n, 2n ** 60n + 1n, Buffer.from('3')];
  const checksums = values.map((value) => checksumOf((db) => db.run(insert, value), store));
  expect(new Set(checksums).size).toBe(values.length);
});

test.each<[string, Call]>([
  ['run', (db) => db.run('DELETE FROM t WHERE a > 0')],
  ['exec', (db) => db.exec('DELETE FROM t WHERE a > 0')],
  ['get with RETURNING', (db) => db.get('DELETE FROM t WHERE a > 0 RETURNING 1')],
])('covers the number of rows that %s has changed', (_, call) => {
  expect(checksumOf(call)).not.toBe(checksumOf(call, createStore('(1)')));
});

test('ignores reads, failed statements and unused fields', () => {
  const named = 'INSERT INTO t VALUES (:a)';
  const noisy = checksumOf((db) => {
    db.all('SELECT * FROM t WHERE a = ?', 1);
    expect(() => db.run(insert, 1)).toThrow('UNIQUE');
    db.run(named, { unused: 'x', a: 3 });
  });
  expect(noisy).toBe(checksumOf((db) => db.run(named, { a: 3 })));
});

test('depends on neither an undone call, a restart nor a load, and never changes', async () => {
  const call: Call = (db) => {
    db.exec('CREATE TABLE IF NOT EXISTS t (a); DROP TABLE IF EXISTS u; CREATE TABLE u (a, b)');
    db.run('INSERT INTO u VALUES (?, :b), (?, ?)', 'é', 0.5, Buffer.of(1), { b: 2n ** 60n });
    db.get('UPDATE t SET a = a + ? RETURNING a', 10);
  };
  const store = createStore();
  const checksums = [checksumOf(call, store), checksumOf(call, store)];
  await store.restart();
  checksums.push(
    checksumOf(call, store),
    checksumOf(call, await new TestStore().load(store.save())),
  );
  expect([...new Set(checksums)]).toEqual([-2_142_435_041]);
});
