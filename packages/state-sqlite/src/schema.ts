/** Reads the application's part of a database's schema. */
import { ApplicationError } from '@rsl/core';
import type Database from 'better-sqlite3';
import { unsupportedError } from './errors.ts';

/** A row of `sqlite_schema`, without the page number, which differs between replicas. */
export interface SchemaEntry {
  readonly id: number;
  readonly type: string;
  readonly name: string;
  readonly tableName: string;
  readonly sql: string | null;
  /** The kind of B-tree that holds the entry's rows. A WITHOUT ROWID table has an `index` tree. */
  readonly tree: 'table' | 'index' | null;
}

export interface TableLayout {
  /** A name of the row ID that no column hides. Is undefined for a WITHOUT ROWID table. */
  readonly rowId: string | undefined;
  /** The quoted names of the row ID, and of the columns that are not generated. */
  readonly stored: readonly string[];
  /** The stored columns whose declared type is not one of numbers. */
  readonly nonNumeric: readonly string[];
  readonly primaryKey: readonly string[];
  /** The generated columns that are computed when they are read. */
  readonly computed: readonly string[];
  readonly notNull: readonly string[];
}

/**
 * For each column and the row ID, a save selects two values, of which SQLite allows 2,000. It also
 * passes one value to a function, which can have 1,000 arguments.
 */
const columnsMax = 999;
/** The pragmas that hold data of the application. */
export const headerFields = ['user_version', 'application_id'];
export const rowIdNames = ['_rowid_', 'rowid', 'oid'];
/** The SQL condition for the entries of `sqlite_schema` that are not the store's own. */
export const isApplicationEntry = "tbl_name NOT GLOB '_rsl*'";

export const quote = (name: string): string => `"${name.replaceAll('"', '""')}"`;

const statementsByDb = new WeakMap<Database.Database, Map<string, Database.Statement>>();

/**
 * Prepares one of the store's own statements, once. The driver frees a statement only in a later
 * turn of the event loop, and each change of the schema visits all that exist.
 */
export function ownStatement(db: Database.Database, source: string): Database.Statement {
  let statements = statementsByDb.get(db);
  if (statements === undefined) statementsByDb.set(db, (statements = new Map()));
  let statement = statements.get(source);
  if (statement === undefined) statements.set(source, (statement = db.prepare(source)));
  return statement;
}

/** Makes `ownStatement` prepare its statements again. */
export const forgetOwnStatements = (db: Database.Database): void => void statementsByDb.delete(db);

export const readSchema = (db: Database.Database): SchemaEntry[] =>
  ownStatement(
    db,
    `SELECT rowid AS id, type, name, tbl_name AS tableName, sql,
         CASE WHEN rootpage = 0 THEN NULL
           WHEN type = 'index' OR EXISTS (SELECT 1 FROM pragma_index_info(entry.name)) THEN 'index'
           ELSE 'table' END AS tree
       FROM sqlite_schema AS entry WHERE ${isApplicationEntry} ORDER BY rowid`,
  ).all() as SchemaEntry[];

export const holdsRows = ({ tree, type }: SchemaEntry): boolean =>
  type === 'table' && tree !== null;

/** Throws if the rows of the table could not be saved. */
export function readLayout(db: Database.Database, { name, tree }: SchemaEntry): TableLayout {
  type Column = { name: string; type: string; pk: number; notnull: number; hidden: number };
  const columns = ownStatement(db, 'SELECT * FROM pragma_table_xinfo(?)').all(name) as Column[];
  if (columns.length > columnsMax) {
    const advice = `split it into tables of at most ${columnsMax} columns`;
    throw unsupportedError(`the table ${name} with ${columns.length} columns`, advice);
  }
  const isFree = (id: string): boolean => columns.every((one) => one.name.toLowerCase() !== id);
  const rowId = tree === 'table' ? rowIdNames.find(isFree) : undefined;
  if (tree === 'table' && rowId === undefined) {
    const reason = 'they hide its row IDs from snapshots; rename one';
    throw unsupportedError(`the table ${name} with the columns rowid, _rowid_ and oid`, reason);
  }
  const namesOf = (test: (column: Column) => boolean): string[] =>
    columns.filter(test).map((column) => quote(column.name));
  return {
    rowId,
    stored: [...(rowId === undefined ? [] : [rowId]), ...namesOf(({ hidden }) => hidden === 0)],
    nonNumeric: namesOf(({ hidden, type }) => hidden === 0 && !/INT|REAL|FLOA|DOUB/i.test(type)),
    primaryKey: namesOf(({ pk }) => pk > 0),
    computed: namesOf(({ hidden }) => hidden === 2),
    notNull: namesOf(({ notnull }) => notnull === 1),
  };
}

/** Throws an ApplicationError if a row refers to one that does not exist. */
export function checkForeignKeys(db: Database.Database): void {
  type Violation = { table: string; rowid: bigint | null; parent: string };
  const violation = db.prepare<[], Violation>('PRAGMA foreign_key_check').safeIntegers().get();
  if (violation === undefined) return;
  const { parent, rowid, table } = violation;
  throw new ApplicationError(
    'constraint',
    `FOREIGN KEY constraint failed: ${rowid === null ? 'a row' : `row ${rowid}`} of ${table} ` +
      `refers to a row that ${parent} lacks. To rebuild a table, copy all rows to a new one, ` +
      'drop the old one, and rename the new one. ON DELETE and ON UPDATE do not act in migrations',
  );
}
