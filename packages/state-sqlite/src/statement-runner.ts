/**
 * Runs the application's statements so that their effects depend only on the database's contents,
 * and not on what this connection has done since it was opened.
 */
import type Database from 'better-sqlite3';
import { largestRowIdError, largestRowIdMessage } from './errors.ts';
import { holdsRows, quote, readLayout, readSchema, rowIdNames } from './schema.ts';
import { tokenize } from './sql-tokens.ts';
import { checkStatement, type StatementFacts } from './statement-rules.ts';

interface Prepared extends StatementFacts {
  readonly statement: Database.Statement;
}

const preparedStatementsMax = 500;
/** Once a table has this row ID, SQLite picks new ones at random, or reports a full disk. */
const largestRowId = '9223372036854775807';
const largestCounter = `SELECT 1 FROM sqlite_sequence
  WHERE CAST(seq AS INTEGER) = ${largestRowId} OR rowid = ${largestRowId}`;

export class StatementRunner {
  readonly #db: Database.Database;
  readonly #prepared = new Map<string, Prepared>();
  readonly #own = new Map<string, Database.Statement>();
  /** Has an entry for each table of FTS5 that holds row IDs, which finds the largest row ID. */
  #fullTextChecks: Database.Statement[] = [];
  #hasFullText = false;
  /** The connection may have cached a schema or FTS5 settings that a rollback would undo. */
  #hasCachedChanges = false;
  /** An FTS5 table has the option `content`, so the application must keep its index in step. */
  hasExternalContent = false;

  constructor(db: Database.Database) {
    this.#db = db;
  }

  /** Returns one of the store's own statements, to which no rules apply. */
  own(source: string): Database.Statement {
    const statement = this.#own.get(source) ?? this.#db.prepare(source);
    this.#own.set(source, statement);
    return statement;
  }

  begin(): void {
    this.own('SAVEPOINT handler').run();
    this.#hasCachedChanges = false;
  }

  rollBack(savepoint: 'handler' | 'statement'): void {
    this.own(`ROLLBACK TO ${savepoint}`).run();
    this.own(`RELEASE ${savepoint}`).run();
    if (this.#hasCachedChanges) this.reloadSchema();
  }

  /** Passes the statement to `use`. If this throws, the statement has had no effect. */
  run<T>(source: string, use: (statement: Database.Statement, isData: boolean) => T): T {
    const prepared = this.#prepare(source);
    const { kind, statement } = prepared;
    if (statement.readonly) return use(statement, false);
    const changesSchema = kind !== 'data' && kind !== 'pragma';
    this.#hasCachedChanges ||= changesSchema || this.#hasFullText;
    this.own('SAVEPOINT statement').run();
    try {
      if (kind === 'alter') this.#dropRowIdTriggers();
      const result = use(statement, kind === 'data');
      // A savepoint makes FTS5 write what it has buffered. Its segments then depend only on the
      // statements, and its errors belong to this one.
      if (this.#hasFullText || changesSchema) this.own('SAVEPOINT flush').run();
      if (changesSchema) this.reloadSchema();
      this.#checkRows(prepared);
      this.own('RELEASE statement').run();
      return result;
    } catch (error) {
      // A fault of the disk may have ended the whole transaction.
      if (this.#db.inTransaction) this.rollBack('statement');
      throw error;
    }
  }

  #prepare(source: string): Prepared {
    const cached = this.#prepared.get(source);
    if (cached !== undefined) return cached;
    // Check first, because preparing some pragmas already executes them.
    const facts = checkStatement(source);
    const prepared = { ...facts, statement: this.#db.prepare(source).safeIntegers() };
    // A pragma's result, and whether a DROP … IF EXISTS writes, are fixed when it is prepared.
    if (facts.kind !== 'data') return prepared;
    const [oldest = ''] = this.#prepared.keys();
    if (this.#prepared.size >= preparedStatementsMax) this.#prepared.delete(oldest);
    this.#prepared.set(source, prepared);
    return prepared;
  }

  #checkRows({ addsGeneratedColumn, usesCounters }: Prepared): void {
    const hasCounters = (): boolean =>
      this.own("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_sequence'").get() !== undefined;
    if (usesCounters && hasCounters() && this.own(largestCounter).get()) throw largestRowIdError();
    if (this.#fullTextChecks.some((check) => check.get())) throw largestRowIdError();
    if (!addsGeneratedColumn) return;
    // A load computes the column for each row, and would fail on a row for which that fails here.
    for (const table of readSchema(this.#db).filter(holdsRows))
      for (const column of readLayout(this.#db, table).computed)
        this.#db.prepare(`SELECT count(${column}) FROM ${quote(table.name)}`).get();
  }

  /**
   * Makes SQLite parse the schema again, as after a restart. Changing the schema in place can leave
   * its indexes, triggers and foreign keys in another order. Throws if a table could not be saved.
   */
  reloadSchema(): void {
    const db = this.#db;
    db.pragma('writable_schema = RESET');
    this.#prepared.clear();
    const schema = readSchema(db);
    const virtual = schema.filter(({ tree, type }) => type === 'table' && tree === null);
    const isPartOfFullText = (name: string): boolean => {
      const owner = /^([^]*)_(data|idx|content|docsize|config)$/i.exec(name)?.[1]?.toLowerCase();
      return virtual.some((table) => table.name.toLowerCase() === owner);
    };
    this.#hasFullText = virtual.length > 0;
    this.hasExternalContent = virtual.some(({ sql }) => hasContentOption(sql ?? ''));
    this.#fullTextChecks = [];
    for (const table of schema.filter(holdsRows)) {
      const { primaryKey, rowId } = readLayout(db, table);
      if (rowId === undefined || table.name === 'sqlite_sequence') continue;
      const [name, isLargest] = [quote(table.name), `${rowId} = ${largestRowId}`];
      // SQLite allows no triggers on the tables of FTS5.
      if (isPartOfFullText(table.name)) {
        this.#fullTextChecks.push(db.prepare(`SELECT 1 FROM ${name} WHERE ${isLargest}`));
        continue;
      }
      const events = ['INSERT', `UPDATE OF ${[...rowIdNames, ...primaryKey].join()}`];
      for (const [i, event] of events.entries())
        db.exec(`CREATE TEMP TRIGGER IF NOT EXISTS ${quote(`_rsl_${i}_${table.name}`)}
          AFTER ${event} ON main.${name} WHEN new.${isLargest}
          BEGIN SELECT RAISE(ABORT, '${largestRowIdMessage}'); END`);
    }
  }

  /** The triggers that refuse the largest row ID name tables and columns, which ALTER changes. */
  #dropRowIdTriggers(): void {
    for (const name of this.own('SELECT name FROM sqlite_temp_schema').pluck().all())
      this.#db.exec(`DROP TRIGGER temp.${quote(name as string)}`);
  }
}

/** FTS5 accepts any prefix of an option's name. */
const hasContentOption = (sql: string): boolean =>
  tokenize(sql).some(({ text }, i, all) => 'content'.startsWith(text) && all[i + 1]?.text === '=');
