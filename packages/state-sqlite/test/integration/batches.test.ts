/** A node saves and loads rows in batches. Its snapshots have the bytes of single rows. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { SqliteStore, type SqlValue } from '@rsl/state-sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { createFolder, machine, type Statement, TestStore } from '../fixture.ts';

/** The library sees only the single items of this store. */
class WrappedStore extends SqliteStore {
  override *save(): Generator<unknown> {
    yield* super.save();
  }
}

async function open(file: string, Store = SqliteStore) {
  const instance = machine.create({ store: () => new Store(file) });
  onTestFinished(() => instance.close?.());
  await instance.open?.();
  return instance;
}

async function chunksOf(file: string, Store = SqliteStore): Promise<Uint8Array[]> {
  const instance = await open(file, Store);
  const chunks = [...(instance.save(1) as Iterable<Uint8Array>)];
  await instance.close?.();
  return chunks;
}

/** Returns the chunks of the snapshot. */
async function checkRoundTrip(...statements: Statement[]): Promise<Uint8Array[]> {
  const original = new TestStore();
  expect(original.command(...statements)).toBeInstanceOf(Array);
  const items = original.save();
  await original.db.close();
  const chunks = await chunksOf(original.file);
  const single = await chunksOf(original.file, WrappedStore);
  expect(Buffer.concat(chunks).equals(Buffer.concat(single))).toBe(true);
  const folder = createFolder();
  const loaded = await open(join(folder, 'state.sqlite'));
  await loaded.load(
    (async function* () {
      yield* chunks;
    })(),
    1,
  );
  await loaded.close?.();
  assert.deepEqual(new TestStore(folder).save(), items);
  return chunks;
}

const numbersTo = (count: number): string =>
  `WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s LIMIT ${count})`;

const invalidTexts =
  'ff 80 c3 41c3 c080 e282 e08080 eda080 eda0bdedb880 f09f98 f4908080 f888808080';
const texts = ['', ...`00 410042 efbbbf41 efbfbd efbfbf c280 f09f9880 ${invalidTexts}`.split(' ')];
const floats = [0, -0, 1, -200, 0.1, 2 ** 53, 2 ** 63, 5e-324, Number.MAX_VALUE, -Infinity];
const integers = [0n, -1n, 2n ** 53n + 1n, 2n ** 63n - 1n, -(2n ** 63n)];

test('every kind of value is kept in a column of every affinity', async () => {
  const insert = (value: string, ...parameters: SqlValue[]): Statement => [
    `INSERT INTO t SELECT v, v, v, v, v FROM (SELECT ${value} AS v)`,
    ...parameters,
  ];
  const values = [
    ...texts.flatMap((hex) => [insert(`x'${hex}'`), insert(`CAST(x'${hex}' AS TEXT)`)]),
    ...floats.map((value) => insert('CAST(? AS REAL)', value)),
    ...[null, ...integers].map((value) => insert('?', value)),
    ...[2_048, 2_049, 300_000].flatMap((length) => [
      insert(`zeroblob(${length})`),
      insert('?', 'é'.repeat(length / 2)),
    ]),
  ];
  await checkRoundTrip(
    'CREATE TABLE t (a, b TEXT, c INTEGER, d REAL, e NUMERIC)',
    ...values,
    'INSERT INTO t (rowid) VALUES (-9223372036854775808), (9223372036854775806)',
    "ALTER TABLE t ADD f DEFAULT 'added'",
    // Only a long run of rows is loaded with one statement.
    'CREATE TABLE u (a)',
    `${numbersTo(3)} INSERT INTO u SELECT a FROM s, t
      WHERE ifnull(octet_length(a), 0) < 99 AND a IS NOT 0`,
  );
});

test('a chunk has many rows, and a bounded size', async () => {
  const chunks = await checkRoundTrip(
    'CREATE TABLE t (id INTEGER PRIMARY KEY, a TEXT)',
    `${numbersTo(6_000)} INSERT INTO t SELECT i, printf('%.*c', i % 99, 'x') FROM s`,
  );
  expect(chunks.length).toBeLessThan(12);
  expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(200 * 1024);
});

test('a table can have 999 columns', async () => {
  const columns = Array.from({ length: 999 }, (_, i) => `c${i} DEFAULT ${i}`);
  await checkRoundTrip(
    `CREATE TABLE t (${columns.join()})`,
    "INSERT INTO t (c1) VALUES ('a'), (2)",
  );
});

test.each([
  ['a TEXT, b, PRIMARY KEY (a COLLATE NOCASE DESC)', ['c', 'B', 'a']],
  ['a TEXT, b, UNIQUE (a DESC), PRIMARY KEY (a)', ['c', 'a', 'B']],
  ['a TEXT, b INTEGER PRIMARY KEY DESC', ['B', 'c', 'a']],
])('rows follow the key, although another index covers them: %s', async (columns, order) => {
  const statements = [
    `CREATE TABLE t (${columns}) WITHOUT ROWID`,
    'CREATE INDEX other ON t (b, a)',
    "INSERT INTO t VALUES ('a', 1), ('B', 3), ('c', 2)",
  ];
  await checkRoundTrip(...statements);
  const store = new TestStore();
  store.command(...statements);
  const rows = store.save().filter(Array.isArray);
  expect(rows.map(([text]) => String(text))).toEqual(order);
});
