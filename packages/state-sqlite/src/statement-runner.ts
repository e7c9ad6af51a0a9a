/**
 * Runs the application's statements so that their effects depend only on the database's contents,
 * and not on what this connection has done since it was opened.
 */
import { ApplicationError } from '@rsl/core';
import { chargeScan, chargeSteps, findLimitError } from '@rsl/machine/internal';
import type Database from 'better-sqlite3';
import { largestRowIdError, largestRowIdMessage } from './errors.ts';
import { checkHiddenColumns, moduleOf } from './full-text-rules.ts';
import {
  forgetOwnStatements,
  holdsRows,
  ownStatement,
  quote,
  readLayout,
  readSchema,
  rowIdNames,
  type SchemaEntry,
} from './schema.ts';
import { syntaxOf, tokenize, withoutQuotes } from './sql-tokens.ts';
import { isUndoneOnError } from './statement-journal.ts';
import { checkStatement, namesRank, type StatementFacts } from './statement-rules.ts';
import { analyzeText, mixWrite, type StatementText } from './write-checksum.ts';

interface Prepared extends StatementFacts {
  readonly statement: Database.Statement;
  /** Set by the first write. */
  text?: StatementText;
  /** The successful runs within a savepoint, outside migrations. */
  writeCount: number;
  needsSavepoint: boolean;
}

interface LastWrite {
  readonly prepared: Prepared;
  readonly values: readonly unknown[];
  result: unknown;
}

/** Executes a statement. For a write, returns its rows, or how many rows it has changed. */
export type Execute<T> = (statement: Database.Statement, isData: boolean) => T;

const preparedStatementsMax = 500;
/** Finding out whether a statement needs a savepoint takes about as long as this many of them. */
const writesBeforeAnalysis = 500;
/** Once a table has this row ID, SQLite picks new ones at random, or reports a full disk. */
export const largestRowId = '9223372036854775807';
/** Even a skipped row raises an AUTOINCREMENT counter, so leave more room than a statement uses. */
const counterMax = '9000000000000000000';
export const counterExcess = `max(rowid, ifnull(CAST(seq AS INTEGER), 0)) > ${counterMax}`;
/** Only a release that commit 0fd7b2993 of RSL has stored is limited by its steps. */
const statementSteps = 500;

function chargeRows<T>(result: T): T {
  if (Array.isArray(result)) chargeScan(result.length, 5 * result.length);
  return result;
}

export class StatementRunner {
  readonly #db: Database.Database;
  readonly #prepared = new Map<string, Prepared>();
  /** Each finds a row ID or a counter that is too large, in a table that can have no triggers. */
  #rowIdChecks: Database.Statement[] = [];
  #fullTextTables: string[] = [];
  #fullTextReads: Database.Statement[] = [];
  #hasTriggerWithRank = false;
  /** The connection may have cached a schema or FTS5 settings that a rollback would undo. */
  #hasCachedChanges = false;
  /** True while the savepoint of a statement is open. */
  #isInStatement = false;
  /** True while a statement runs, and after a stack overflow or the time limit has ended one. */
  #mayBeInterrupted = false;
  /** The rows that are being read. Until they end, the connection accepts no other statement. */
  cursor: Iterator<unknown> | undefined;
  isMigrating = false;
  /** True if a statement has written since `begin`. */
  hasWritten = false;
  #writeChecksum = 0;
  /** A write that has taken effect, and that `#writeChecksum` does not include yet. */
  #lastWrite: LastWrite | undefined;

  constructor(db: Database.Database) {
    this.#db = db;
  }

  /** Returns one of the store's own statements, to which no rules apply. */
  own(source: string): Database.Statement {
    return ownStatement(this.#db, source);
  }

  begin(): void {
    this.own('SAVEPOINT handler').run();
    this.#hasCachedChanges = this.hasWritten = false;
    this.#writeChecksum = 0;
    this.#lastWrite = undefined;
  }

  /** Discards the changes since `begin`. The time limit may have ended a statement anywhere. */
  rollBack(): void {
    this.#isInStatement = this.hasWritten = false;
    this.undoFailedStatement();
    this.#rollBackTo('handler');
  }

  closeCursor(): void {
    this.cursor?.return?.();
    this.cursor = undefined;
  }

  /**
   * Undoes the last statement if it has thrown. A stack overflow can interrupt this too, so the
   * next statement and the end of the call run it again.
   */
  undoFailedStatement(): void {
    this.closeCursor();
    // At a statement's first row, the driver compiles a function that builds rows. If that is
    // interrupted, the next run of the statement calls a null pointer.
    if (this.#mayBeInterrupted) {
      this.#prepared.clear();
      forgetOwnStatements(this.#db);
    }
    this.#mayBeInterrupted = true;
    // A fault of the disk may have ended the whole transaction.
    if (this.#isInStatement && this.#db.inTransaction) this.#rollBackTo('statement');
    this.#isInStatement = this.#mayBeInterrupted = false;
  }

  #rollBackTo(savepoint: 'handler' | 'statement'): void {
    this.own(`ROLLBACK TO ${savepoint}`).run();
    try {
      if (this.#hasCachedChanges) this.reloadSchema();
    } catch (cause) {
      if (findLimitError(cause) !== undefined) throw cause;
      // This schema has loaded before, so the error must not become a statement's.
      throw new Error(`the schema no longer loads: ${(cause as Error).message}`, { cause });
    }
    this.own(`RELEASE ${savepoint}`).run();
  }

  /**
   * Passes the statement to `use`. If this throws, the statement has had no effect. Any later call
   * can overflow the stack and throw, so `use` must return the finished result.
   */
  run<T>(source: string, values: readonly unknown[], use: Execute<T>): T {
    this.undoFailedStatement();
    this.updateChecksum();
    this.#mayBeInterrupted = true;
    let result: T;
    try {
      const prepared = this.#prepare(source);
      chargeSteps(statementSteps);
      if (prepared.statement.readonly) result = chargeRows(use(prepared.statement, false));
      else {
        const write: LastWrite = { prepared, values, result: undefined };
        write.result = result = this.#write(prepared, values, use);
        this.#lastWrite = write;
      }
    } catch (error) {
      this.#mayBeInterrupted = error instanceof RangeError;
      this.undoFailedStatement();
      throw error;
    }
    this.#mayBeInterrupted = false;
    try {
      // Do this now, because the handler may change a buffer that it has bound.
      this.updateChecksum();
    } catch {
      // The stack is full, but the write cannot be undone. It remains in `#lastWrite`.
    }
    return result;
  }

  #write<T>(prepared: Prepared, values: readonly unknown[], use: Execute<T>): T {
    const { kind, statement } = prepared;
    this.hasWritten = true;
    // A migration has foreign keys off, so it runs another program than the one that was analyzed.
    if (!prepared.needsSavepoint && !this.isMigrating) return use(statement, true);
    const changesSchema = kind !== 'data' && kind !== 'pragma';
    const hasFullText = this.#fullTextTables.length > 0;
    const mayConfigure = hasFullText && (prepared.namesRank || this.#hasTriggerWithRank);
    this.#hasCachedChanges ||= changesSchema || mayConfigure;
    this.own('SAVEPOINT statement').run();
    this.#isInStatement = true;
    // A connection learns the version of an FTS5 table's settings only from a read, and forgets
    // it whenever SQLite reloads the schema. A `rebuild` would then store the version 0.
    for (const read of this.#fullTextReads) read.get();
    if (kind === 'alter') this.#dropRowIdTriggers();
    const result = use(statement, kind === 'data');
    // A savepoint makes FTS5 write what it has buffered. Its segments then depend only on the
    // statements, and its errors belong to this one.
    if (hasFullText || changesSchema) this.own('SAVEPOINT flush').run();
    if (changesSchema) this.reloadSchema();
    if (this.#rowIdChecks.some((check) => check.get())) throw largestRowIdError();
    if (prepared.addsColumn) this.#checkAddedColumn(statement.source);
    const hasChecks = hasFullText || this.#rowIdChecks.length > 0;
    if (!hasChecks && !this.isMigrating && ++prepared.writeCount === writesBeforeAnalysis)
      prepared.needsSavepoint = !isUndoneOnError(statement, values);
    this.own('RELEASE statement').run();
    this.#isInStatement = false;
    return result;
  }

  /** Returns the checksum of the statements that have written since `begin`. */
  updateChecksum(): number {
    if (this.#lastWrite === undefined) return this.#writeChecksum;
    const { prepared, result, values } = this.#lastWrite;
    const text = (prepared.text ??= analyzeText(prepared.statement.source));
    // RETURNING gives one row for each changed row.
    const changedRows = Array.isArray(result) ? result.length : Number(result);
    this.#writeChecksum = mixWrite(this.#writeChecksum, { text, values, changedRows });
    this.#lastWrite = undefined;
    return this.#writeChecksum;
  }

  #prepare(source: string): Prepared {
    const cached = this.#prepared.get(source);
    if (cached !== undefined) return cached;
    // Check first, because preparing some pragmas already executes them.
    const { isMigrating } = this;
    const facts = checkStatement(source, { fullTextTables: this.#fullTextTables, isMigrating });
    const statement = this.#db.prepare(source).safeIntegers();
    const prepared = { ...facts, statement, writeCount: 0, needsSavepoint: true };
    // A pragma's result, and whether a DROP … IF EXISTS writes, are fixed when it is prepared.
    if (facts.kind !== 'data') return prepared;
    const [oldest = ''] = this.#prepared.keys();
    if (this.#prepared.size >= preparedStatementsMax) this.#prepared.delete(oldest);
    this.#prepared.set(source, prepared);
    return prepared;
  }

  /** A load computes and checks the column for each row, which ALTER TABLE does not. */
  #checkAddedColumn(source: string): void {
    const db = this.#db;
    const tokens = tokenize(source);
    const altered = withoutQuotes(tokens[syntaxOf(tokens[3]) === '.' ? 4 : 2]?.text ?? '');
    for (const table of readSchema(db).filter(holdsRows)) {
      if (withoutQuotes(table.name) !== altered) continue;
      const { computed, notNull } = readLayout(db, table);
      const select = (what: string): unknown =>
        db
          .prepare(`SELECT ${what} FROM ${quote(table.name)} LIMIT 1`)
          .pluck()
          .get();
      for (const column of computed) select(`count(${column})`);
      // All rows have the default. The planner would assume that `IS NULL` is false.
      const column = notNull.find((one) => select(one) === null);
      if (column !== undefined)
        throw new ApplicationError('constraint', `the NOT NULL column ${column} defaults to NULL`);
    }
  }

  /**
   * Makes SQLite parse the schema again, as after a restart. Changing the schema in place can leave
   * its indexes, triggers and foreign keys in another order. Throws if a table could not be saved.
   */
  reloadSchema(): void {
    const db = this.#db;
    db.exec('PRAGMA writable_schema = RESET');
    this.#prepared.clear();
    const schema = readSchema(db);
    const virtual = schema.filter(({ tree, type }) => type === 'table' && tree === null);
    // A table that cannot be opened then fails the change that broke it, or else the start.
    for (const { name } of virtual) db.prepare(`SELECT 1 FROM ${quote(name)}`);
    this.#fullTextTables = virtual
      .filter(({ sql }) => moduleOf(tokenize(sql ?? '')) === 'fts5')
      .map(({ name }) => name);
    this.#fullTextReads = this.#fullTextTables.map((name) =>
      db.prepare(`SELECT 1 FROM ${quote(name)} WHERE rowid = 0`).pluck(),
    );
    this.#hasTriggerWithRank = false;
    for (const { sql, type } of this.#fullTextTables.length > 0 ? schema : []) {
      if (type !== 'trigger' && type !== 'view') continue;
      const tokens = tokenize(sql ?? '');
      checkHiddenColumns(tokens, this.#fullTextTables);
      this.#hasTriggerWithRank ||= type === 'trigger' && namesRank(tokens);
    }
    this.#limitRowIds(schema.filter(holdsRows));
  }

  #limitRowIds(tables: readonly SchemaEntry[]): void {
    const limited = new Set(this.own('SELECT tbl_name FROM sqlite_temp_schema').pluck().all());
    this.#rowIdChecks = [];
    for (const table of tables.filter(({ name }) => !limited.has(name))) {
      const { primaryKey, rowId } = readLayout(this.#db, table);
      if (rowId === undefined) continue;
      const name = quote(table.name);
      const addCheck = (condition: string): number =>
        this.#rowIdChecks.push(
          this.#db.prepare(`SELECT 1 FROM ${name} WHERE ${condition}`).pluck(),
        );
      const owner = /^([^]*)_(data|idx|content|docsize|config)$/.exec(table.name)?.[1];
      // SQLite allows no triggers on its own tables, nor on those of FTS5.
      if (table.name === 'sqlite_sequence') addCheck(counterExcess);
      else if (this.#fullTextTables.some((one) => one === owner))
        addCheck(`${rowId} = ${largestRowId}`);
      else {
        const hasCounter = tokenize(table.sql ?? '').some(
          (one) => syntaxOf(one) === 'autoincrement',
        );
        const events = ['AFTER INSERT', `AFTER UPDATE OF ${[...rowIdNames, ...primaryKey].join()}`];
        const excess = hasCounter ? `> ${counterMax}` : `= ${largestRowId}`;
        for (const [i, event] of [...events, ...(hasCounter ? ['BEFORE INSERT'] : [])].entries())
          this.#db.exec(`CREATE TEMP TRIGGER ${quote(`_rsl_${i}_${table.name}`)}
            ${event} ON main.${name} WHEN new.${rowId} ${excess}
            BEGIN SELECT RAISE(ABORT, '${largestRowIdMessage}'); END`);
      }
    }
  }

  /** The triggers that refuse the largest row ID name tables and columns, which ALTER changes. */
  #dropRowIdTriggers(): void {
    for (const name of this.own('SELECT name FROM sqlite_temp_schema').pluck().all())
      this.#db.exec(`DROP TRIGGER temp.${quote(name as string)}`);
  }
}
