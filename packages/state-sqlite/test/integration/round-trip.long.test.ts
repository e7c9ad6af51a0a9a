/** A store that has restarted or loaded a snapshot behaves like one that executed every command. */
import Database from 'better-sqlite3';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createFolder, type Statement, TestStore } from '../fixture.ts';

const { constantFrom: pick, oneof, tuple } = fc;
/** Builds SQL from a template whose placeholders are arbitraries. */
const sql = (parts: TemplateStringsArray, ...holes: fc.Arbitrary<unknown>[]) =>
  tuple(...holes).map((values) => String.raw({ raw: parts }, ...values));

const table = pick('t', 't', 'u', '"v ""w"');
const column = pick('a', 'b', 'c');
const name = pick('n1', 'n2', 'n3', 'n4', 'n5');
const type = pick('ANY', 'ANY', 'ANY', 'TEXT', 'REAL', 'INT', 'TEXT COLLATE NOCASE');
const small = fc.integer({ min: -1, max: 6 });
const word = pick("'red fox'", "'red'", "'Fox hen hen'", "'1.0'");
const hex = fc.uint8Array({ maxLength: 6 }).map((bytes) => Buffer.from(bytes).toString('hex'));
const value = oneof(
  small,
  word,
  pick('NULL', '-0.0', '1.0', '9e999', '9223372036854775807', '-9223372036854775808', "''", "x''"),
  fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  sql`x'${hex}'`,
  sql`CAST(x'${hex}' AS TEXT)`,
);
const generated = sql`ANY AS (${pick('length(b)', 'a || b', 'abs(b)', "b ->> '$'")})`;
const nullDefault = pick('ANY NOT NULL DEFAULT -NULL');
const reference = sql`REFERENCES ${table} (a) ON DELETE ${pick('CASCADE', 'SET NULL')}`;
const shape = oneof(
  sql`(a ${type}, b ${type}, c ${type} ${pick('', 'UNIQUE', 'UNIQUE ON CONFLICT REPLACE')})`,
  sql`(a INTEGER PRIMARY KEY ${pick('', 'AUTOINCREMENT', 'DESC')}, b ${type}, c ANY)
    ${pick('', 'STRICT')}`,
  sql`(a ${type}, b ${type}, c,
    PRIMARY KEY (${pick('a', 'b DESC, a', 'a COLLATE NOCASE')})) WITHOUT ROWID`,
  sql`(a UNIQUE, b, c ${generated} ${pick('STORED', 'VIRTUAL')}, rowid DEFAULT 7)`,
  sql`(a INTEGER PRIMARY KEY, b, c ${reference})`,
);
const fullText = pick('', ', prefix=2', ', detail=column', ', tokenize=porter');
const createTable = sql`CREATE TABLE ${table} ${shape}`;
const createFullText = sql`CREATE VIRTUAL TABLE f USING fts5(b ${fullText})`;
const definition = oneof(
  createTable,
  createFullText,
  sql`CREATE ${pick('', 'UNIQUE')} INDEX ${name} ON ${table}
    (${pick('a', 'b', 'b DESC', 'b, a', 'length(b)')}) ${pick('', '', 'WHERE a > 1')}`,
  sql`CREATE TRIGGER ${name} ${pick('BEFORE', 'AFTER')} ${pick('INSERT', 'UPDATE', 'DELETE')}
    ON ${table} BEGIN INSERT INTO log (entry) VALUES (${small}); END`,
  sql`CREATE VIEW ${name} AS SELECT a, b FROM ${table}`,
  sql`ALTER TABLE ${table} ADD COLUMN ${name}
    ${oneof(sql`${type} DEFAULT ${oneof(small, word)}`, generated, nullDefault)}`,
  sql`ALTER TABLE ${table}
    ${oneof(sql`RENAME TO ${table}`, sql`RENAME c TO ${name}`, sql`DROP c`)}`,
  oneof(sql`DROP TABLE ${oneof(table, pick('f'))}`, sql`DROP ${pick('INDEX', 'TRIGGER')} ${name}`),
  sql`PRAGMA user_version = ${small}`,
);
const change = oneof(
  {
    weight: 5,
    arbitrary: sql`INSERT INTO ${table} (a, b) VALUES (${oneof(small, value)}, ${value})`,
  },
  sql`INSERT INTO ${table} (b) VALUES (${value}) RETURNING a`,
  sql`UPDATE ${table} SET ${column} = ${value} WHERE a > ${small} RETURNING a`,
  sql`DELETE FROM ${table} WHERE a > ${small}`,
  sql`INSERT INTO f (rowid, b) VALUES (${small}, ${word})`,
  sql`DELETE FROM f WHERE rowid = ${small}`,
  sql`INSERT INTO f (f, rank) VALUES (${pick("'merge', 4", "'rebuild', NULL", "'pgsz', 32")})`,
  sql`SELECT a, b FROM ${table} WHERE ${column} > ${small}`,
  sql`SELECT rowid, rank FROM f WHERE f MATCH ${pick("'red'", "'fox OR hen'")} ORDER BY rank`,
);
const statement = oneof(definition, { weight: 2, arbitrary: change });
const commands = fc.array(fc.array(statement, { minLength: 1, maxLength: 2 }), {
  minLength: 30,
  maxLength: 50,
});

/** Reads a file without the store's code for snapshots, and checks its indexes. */
function dump(file: string): unknown {
  const db = new Database(file, { readonly: true });
  try {
    const all = (source: string) => db.prepare<[], unknown[]>(source).raw().safeIntegers().all();
    const quote = (text: unknown): string => `"${String(text).replaceAll('"', '""')}"`;
    const tables = all(`SELECT name, sql LIKE '%WITHOUT ROWID%' FROM sqlite_schema
      WHERE type = 'table' AND rootpage > 0 AND name <> '_rsl_position'`);
    const rows = tables.map(([tableName, lacksRowId]) => {
      expect(all(`PRAGMA integrity_check(${quote(tableName)})`)).toEqual([['ok']]);
      const cells = all(`PRAGMA table_xinfo(${quote(tableName)})`).map(
        ([, one]) => `${quote(one)}, hex(${quote(one)})`,
      );
      const select = `SELECT ${lacksRowId ? 0 : '_rowid_'}, ${cells.join()}`;
      return all(`${select} FROM ${quote(tableName)} NOT INDEXED`);
    });
    const schema = all('SELECT rowid, type, name, tbl_name, sql FROM sqlite_schema');
    return { schema, rows, version: all('PRAGMA user_version') };
  } finally {
    db.close();
  }
}

test('generated schemas and rows survive a snapshot, and later commands agree', async () => {
  const start = tuple(sql`CREATE TABLE t ${shape}`, sql`CREATE TABLE u ${shape}`, createFullText);
  const property = fc.asyncProperty(start, commands, commands, async (tables, before, after) => {
    const folder = createFolder();
    const [original, restarted] = [new TestStore(folder, '1'), new TestStore(folder, '2')];
    const log: Statement[] = ['CREATE TABLE log (id INTEGER PRIMARY KEY AUTOINCREMENT, entry)'];
    for (const command of [log, tables, ...before])
      expect(restarted.command(...command)).toEqual(original.command(...command));
    await restarted.restart();
    const restored = await new TestStore(folder, '3').load(original.save());
    expect(restored.save()).toEqual(original.save());
    expect(dump(restored.file)).toEqual(dump(original.file));
    for (const command of after) {
      const result = original.command(...command);
      expect(restarted.command(...command)).toEqual(result);
      expect(restored.command(...command)).toEqual(result);
    }
    for (const store of [restarted, restored]) {
      expect(store.save()).toEqual(original.save());
      expect(dump(store.file)).toEqual(dump(original.file));
    }
    await Promise.all([original, restarted, restored].map(({ db }) => db.close()));
  });
  await fc.assert(property, {
    numRuns: process.env['RSL_LONG'] === '1' ? 100 : 12,
    endOnFailure: true,
  });
});
