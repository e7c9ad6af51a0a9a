/** Reads an ordinary database as the items of a snapshot, if every replica could run it. */
import { messageOf } from '@rsl/core/protocol';
import type Database from 'better-sqlite3';
import { largestRowIdError, unsupportedError } from './errors.ts';
import { moduleOf } from './full-text-rules.ts';
import { openUnchanged } from './ownership.ts';
import {
  holdsRows,
  isApplicationEntry,
  quote,
  readLayout,
  readSchema,
  type SchemaEntry,
} from './schema.ts';
import { saveItems } from './snapshot.ts';
import { tokenize } from './sql-tokens.ts';
import { checkStatement } from './statement-rules.ts';
import { counterExcess, largestRowId } from './statement-runner.ts';

/** The store's own two tables and their index come first in its schema. */
const firstEntryId = 4;

/** Reads `file` in one transaction, and does not change it. */
export async function* importItems(file: string): AsyncGenerator<unknown> {
  const db = openUnchanged(file);
  try {
    db.exec('PRAGMA query_only = ON; PRAGMA cell_size_check = ON; BEGIN');
    // The statistics of ANALYZE are left out, because a store never updates them.
    const schema = readSchema(db)
      .filter(({ name }) => !name.startsWith('sqlite_stat'))
      .map((entry, i) => ({ ...entry, id: firstEntryId + i }));
    checkDatabase(db, schema);
    yield* saveItems(db, { schema });
  } finally {
    db.close();
  }
}

function checkDatabase(db: Database.Database, schema: readonly SchemaEntry[]): void {
  if (schema.length === 0) throw new Error('it has no tables');
  if (db.pragma('encoding', { simple: true }) !== 'UTF-8')
    throw unsupportedError('UTF-16', 'convert it with `sqlite3 OLD .dump | sqlite3 NEW`');
  const reserved = db
    .prepare(`SELECT name FROM sqlite_schema WHERE NOT ${isApplicationEntry}
      AND tbl_name NOT IN ('_rsl_position', '_rsl_work')`)
    .pluck()
    .get() as string | undefined;
  if (reserved !== undefined) throw unsupportedError(`the name ${reserved}`, 'rename it');
  const fullTextTables = schema
    .filter(({ sql, tree }) => tree === null && moduleOf(tokenize(sql ?? '')) === 'fts5')
    .map(({ name }) => name);
  for (const entry of schema) {
    if (entry.sql === null) continue;
    try {
      if (entry.name !== 'sqlite_sequence')
        checkStatement(entry.sql, { fullTextTables, isMigrating: true });
      if (holdsRows(entry)) checkRowIds(db, entry);
    } catch (cause) {
      const advice = 'Change that in a copy of the database, and import the copy';
      throw new Error(`in the ${entry.type} ${entry.name}, ${messageOf(cause)}. ${advice}`, {
        cause,
      });
    }
  }
  // A load trusts its rows, and a violation would fail every later migration.
  const verdict = db.pragma('quick_check(1)', { simple: true });
  if (verdict !== 'ok') throw new Error(`${String(verdict)}; repair it first`);
  type Violation = { table: string; parent: string };
  const violation = db.prepare<[], Violation>('PRAGMA foreign_key_check').get();
  if (violation === undefined) return;
  const problem = `a row of ${violation.table} refers to a row that ${violation.parent} lacks`;
  throw new Error(`${problem}; correct the rows that PRAGMA foreign_key_check lists`);
}

function checkRowIds(db: Database.Database, table: SchemaEntry): void {
  const { rowId } = readLayout(db, table);
  if (rowId === undefined) return;
  const excess = table.name === 'sqlite_sequence' ? counterExcess : `${rowId} = ${largestRowId}`;
  if (db.prepare(`SELECT 1 FROM ${quote(table.name)} WHERE ${excess}`).get())
    throw largestRowIdError();
}
