/** What a store keeps in its file and in snapshots. Later RSL versions must read both. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect, test } from 'vitest';
import { createFolder, TestStore } from '../fixture.ts';

test('reads the position and the pending work in a file of the first RSL version', async () => {
  const folder = createFolder();
  const file = new Database(join(folder, 'state.sqlite'));
  file.exec(`
    CREATE TABLE _rsl_position (id INTEGER PRIMARY KEY, slot, version, history);
    CREATE TABLE _rsl_work (key TEXT PRIMARY KEY, value BLOB);
    INSERT INTO _rsl_position VALUES (1, 7, 2, 'g/7/0000002a');
    INSERT INTO _rsl_work VALUES ('5', x'0102')`);
  file.close();
  const { db } = new TestStore(folder);
  expect([...db.work.values()]).toEqual([Buffer.of(1, 2)]);
  await db.close();
  expect(db.open()).toEqual({ slot: 7, version: 2, history: 'g/7/0000002a' });
});

const table = 'CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, a)';
const counters = 'CREATE TABLE sqlite_sequence(name,seq)';
const index = 'CREATE INDEX i ON t (a)';
const trigger = 'CREATE TRIGGER r AFTER DELETE ON t BEGIN SELECT 1; END';
const pieceBytes = 256 * 1024;

function entry(id: number, type: string, name: string, sql: string) {
  const tableName = type === 'table' ? name : 't';
  const tree = type === 'trigger' ? null : type;
  return { kind: 'entry', entry: { id, type, name, tableName, sql, tree } };
}
const row = (id: bigint, text: unknown, other: unknown) => [null, id, null, id, text, other];

const items = [
  { kind: 'header', format: 1, fields: [3, 0] },
  entry(4, 'table', 't', table),
  entry(5, 'table', 'sqlite_sequence', counters),
  entry(6, 'index', 'i', index),
  { kind: 'table', name: 't', columns: ['_rowid_', '"id"', '"a"'] },
  row(1n, null, null),
  row(2n, null, 2n),
  row(3n, null, 0.5),
  row(4n, Buffer.from('é'), null),
  row(5n, null, Buffer.of(0xff)),
  { kind: 'piece', bytes: Buffer.alloc(pieceBytes) },
  { kind: 'piece', bytes: Buffer.alloc(1) },
  row(6n, null, { pieces: 2 }),
  { kind: 'table', name: 'sqlite_sequence', columns: ['_rowid_', '"name"', '"seq"'] },
  [null, 1n, Buffer.from('t'), null, null, 6n],
  entry(7, 'trigger', 'r', trigger),
];

test('saves and loads the same items as the first RSL version', async () => {
  const store = new TestStore();
  const values = `(NULL), (2), (0.5), ('é'), (x'ff'), (zeroblob(${pieceBytes + 1}))`;
  store.command(table, index, trigger, `INSERT INTO t (a) VALUES ${values}`);
  store.command('PRAGMA user_version = 3');
  // `toEqual` would compare the large piece byte by byte, which is slow.
  assert.deepEqual(store.save(), items);
  assert.deepEqual((await new TestStore().load(items)).save(), items);
});
