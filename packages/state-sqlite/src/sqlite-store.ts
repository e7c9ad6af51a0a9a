/** Keeps a machine's state in a SQLite file, and gives its handlers deterministic SQL. */
import { mkdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { InvalidOptionError, RslError, type StoredPosition } from '@rsl/core';
import type { Store, WorkStore } from '@rsl/machine';
import Database from 'better-sqlite3';
import { Checkpointer } from './checkpointer.ts';
import { faultError, isDamage, toStatementError, unsupportedError } from './errors.ts';
import { replaceFunctions } from './functions.ts';
import { type Item, ItemLoader, saveItems } from './snapshot.ts';
import { splitStatements } from './sql-tokens.ts';
import { bindParameters, readRow, type SqlParameter, type SqlValue } from './sql-values.ts';
import { StatementRunner } from './statement-runner.ts';

interface Connection {
  readonly db: Database.Database;
  readonly runner: StatementRunner;
  readonly checkpointer: Checkpointer;
}

/** Another version may choose other query plans, and so return rows in another order. */
const sqliteVersion = '3.53.2';
/** Bounds the rows of one statement, which may be endless, long before they fill the heap. */
const resultBytesMax = 256 * 1024 * 1024;
const cellBytes = 32;
const emptyPosition: StoredPosition = { slot: 0, version: 1 };

// WAL mode lets a save read while commands write. A power loss may undo the latest commits, which
// is safe, because the node then executes their slots again.
const setUp = `
  PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA journal_size_limit = 8388608;
  PRAGMA checkpoint_fullfsync = ON; PRAGMA cell_size_check = ON;
  BEGIN;
  CREATE TABLE IF NOT EXISTS _rsl_position (id INTEGER PRIMARY KEY, slot, version, history);
  CREATE TABLE IF NOT EXISTS _rsl_work (key TEXT PRIMARY KEY, value BLOB);
  COMMIT`;

/** What the handlers of a machine get as their state, if it is in a `SqliteStore`. */
export type SqlDatabase = Pick<SqliteStore, 'run' | 'get' | 'all' | 'exec'>;

/**
 * A state in SQLite. Declare it with `state: onDisk<SqliteStore>()`, and give each node its own,
 * with `store: () => new SqliteStore(file)`.
 *
 * Handlers get `run`, `get`, `all` and `exec`; the other members are for the library. A statement
 * that fails has no effect, and throws an `ApplicationError` with one of these codes:
 *
 * - `constraint`: it violates a constraint.
 * - `unsupported-sql`: its effect could differ between replicas, or could not be saved.
 * - `sql`: any other error in the statement, such as a missing table.
 *
 * An error of the disk or a damaged file stops the node with RSL_STORAGE_FAILED, even if the
 * handler catches it.
 */
export class SqliteStore implements Store {
  readonly #file: string;
  #connection: Connection | undefined;
  #position = emptyPosition;
  /** Once this is set, every call throws it, so a handler cannot hide a fault by catching it. */
  #fault: Error | undefined;
  /** The saves that have begun, and have neither ended nor been canceled. */
  readonly #saves = new Set<Generator<unknown>>();

  /** Keeps handlers from ending the transaction, which would stop every replica. */
  readonly facade: SqlDatabase = Object.freeze({
    run: this.run.bind(this),
    get: this.get.bind(this),
    all: this.all.bind(this),
    exec: this.exec.bind(this),
  });

  /** Creates `file` and its folder when the node starts. Put it in the node's `dataDir`. */
  constructor(file: string) {
    if (typeof file !== 'string' || file.trim() === '' || file === ':memory:')
      throw new InvalidOptionError('file', `expected the path of a file, got "${String(file)}"`);
    this.#file = resolve(file.trim());
  }

  /** Runs one statement. Returns how many rows it has itself inserted, updated or deleted. */
  run(sql: string, ...parameters: SqlParameter[]): number {
    const values = bindParameters(parameters);
    return this.#execute(sql, (statement, isData) => {
      const { changes } = statement.run(...values);
      return isData ? changes : 0;
    });
  }

  /** Runs one statement, and returns its first row, with a field for each column. */
  get<Row = Record<string, SqlValue>>(sql: string, ...parameters: SqlParameter[]): Row | undefined {
    const values = bindParameters(parameters);
    const row = this.#execute(sql, (statement) =>
      // A write reports some violations only after its last row.
      statement.reader && statement.readonly
        ? statement.get(...values)
        : readAll(statement, values)[0],
    );
    return readRow(row) as Row | undefined;
  }

  /** Runs one statement, and returns all of its rows. */
  all<Row = Record<string, SqlValue>>(sql: string, ...parameters: SqlParameter[]): Row[] {
    const values = bindParameters(parameters);
    return this.#execute(sql, (statement) => readAll(statement, values)).map(readRow) as Row[];
  }

  /** Runs statements that are separated by semicolons, such as those of a migration. */
  exec(script: string): void {
    for (const sql of splitStatements(script)) this.all(sql);
  }

  #execute<T>(sql: string, use: (statement: Database.Statement, isData: boolean) => T): T {
    const { db, runner } = this.#connected();
    try {
      return runner.run(sql, use);
    } catch (error) {
      const statementError = db.inTransaction ? toStatementError(error) : undefined;
      throw statementError ?? this.#fail(error);
    }
  }

  #connected(): Connection {
    if (this.#fault !== undefined) throw this.#fault;
    if (this.#connection !== undefined) return this.#connection;
    throw new RslError('RSL_CLOSED', `${this.#file} is not open; use the store only in handlers`);
  }

  #fail(cause: unknown): Error {
    return (this.#fault ??= faultError(this.#file, cause));
  }

  /** Runs the store's own statements, of which any error is a fault. */
  #guard<T>(run: (runner: StatementRunner) => T): T {
    const { runner } = this.#connected();
    try {
      return run(runner);
    } catch (error) {
      throw this.#fail(error);
    }
  }

  #write(sql: string, ...values: unknown[]): void {
    this.#guard((runner) => runner.own(sql).run(...values));
  }

  /** Opens the file. Throws RSL_STORAGE_FAILED if that fails. */
  open(): StoredPosition {
    checkVersion();
    try {
      const { db, runner } = this.#connect();
      db.pragma('foreign_keys = ON');
      runner.reloadSchema();
      db.exec('BEGIN');
      const select = runner.own('SELECT slot, version, history FROM _rsl_position');
      const row = select.get() as StoredPosition | undefined;
      this.#position = row ? { ...row, history: row.history ?? undefined } : emptyPosition;
      return this.#position;
    } catch (cause) {
      this.#disconnect();
      throw new RslError('RSL_STORAGE_FAILED', faultError(this.#file, cause).message, { cause });
    }
  }

  #connect(): Connection {
    mkdirSync(dirname(this.#file), { recursive: true });
    const db = new Database(this.#file);
    this.#connection = { db, runner: new StatementRunner(db), checkpointer: new Checkpointer(db) };
    replaceFunctions(db);
    db.exec(setUp);
    return this.#connection;
  }

  /** Opens the savepoint of a call. */
  begin(): void {
    this.#guard((runner) => runner.begin());
  }

  /** Keeps the changes of a call. */
  release(): void {
    this.#write('RELEASE handler');
  }

  /** Discards the changes of a call. */
  rollBack(): void {
    this.#guard((runner) => runner.rollBack('handler'));
  }

  /** True for the error that stops this node. */
  isStoreFault(exception: unknown): boolean {
    return this.#fault !== undefined && exception === this.#fault;
  }

  /** Holds timers and side effects. `save` omits them, as the library puts them in snapshots. */
  readonly work: WorkStore = {
    values: () =>
      this.#guard((runner) => runner.own('SELECT value FROM _rsl_work').pluck().all() as Buffer[]),
    set: (key, value) => this.#write('REPLACE INTO _rsl_work VALUES (?, ?)', key, value),
    delete: (key) => this.#write('DELETE FROM _rsl_work WHERE key = ?', key),
    clear: () => this.#write('DELETE FROM _rsl_work'),
  };

  /** Commits all changes together with `position`. */
  commit(position: StoredPosition): void {
    const { history = null, slot, version } = position;
    this.#write('REPLACE INTO _rsl_position VALUES (1, ?, ?, ?)', slot, version, history);
    this.#write('COMMIT');
    this.#write('BEGIN');
    this.#position = position;
    // The check belongs here, because a save that has stalled asks for no more items.
    if (this.#saves.size === 0 || !this.#connected().checkpointer.isWalTooLarge) return;
    for (const items of this.#saves) items.return(undefined);
    this.#saves.clear();
  }

  /**
   * Yields the committed schema and rows. If it finds the file damaged, the node stops. Throws
   * RSL_STORAGE_FULL if the writes during the save take more space than remains free on the disk.
   */
  *save(): Generator<unknown> {
    const items = this.#readItems();
    this.#saves.add(items);
    try {
      yield* items;
      if (this.#saves.has(items)) return;
    } finally {
      this.#saves.delete(items);
    }
    const problem = `the save was canceled, because ${this.#file}-wal outgrew the free space`;
    throw new RslError('RSL_STORAGE_FULL', `${problem}; free or add space, or write less`);
  }

  *#readItems(): Generator<unknown> {
    const { checkpointer } = this.#connected();
    checkpointer.onSaveStart();
    let view: Database.Database | undefined;
    try {
      // A transaction on a connection of its own sees none of the later commits.
      view = new Database(this.#file, { readonly: true });
      view.exec('PRAGMA cell_size_check = ON; BEGIN');
      yield* saveItems(view);
    } catch (error) {
      throw isDamage(error) ? this.#fail(error) : error;
    } finally {
      view?.close();
      checkpointer.onSaveEnd();
    }
  }

  /** Replaces the database with the items that `save` has yielded. */
  async load(items: AsyncIterable<unknown>): Promise<void> {
    // Start from a new file, because deleting gigabytes of rows would block the event loop.
    await this.close();
    // Delete the main file first. Without its WAL, it could hold half of a checkpoint.
    for (const suffix of ['', '-wal', '-shm']) await rm(this.#file + suffix, { force: true });
    const { db } = this.#connect();
    // The rows have passed their checks before, and a row may precede the one that it refers to.
    db.unsafeMode().exec('PRAGMA foreign_keys = OFF; PRAGMA ignore_check_constraints = ON; BEGIN');
    const loader = new ItemLoader(db);
    for await (const item of items) loader.add(item as Item);
    loader.writeSchema();
    // Before the load, the library has committed a position that marks the data as incomplete.
    this.commit(this.#position);
    this.#disconnect();
    this.open();
  }

  /** Closes the file, and discards the uncommitted changes. */
  async close(): Promise<void> {
    const thread = this.#connection?.checkpointer.idle;
    if (thread !== undefined) await thread;
    this.#disconnect();
  }

  #disconnect(): void {
    this.#connection?.db.close();
    this.#connection = undefined;
  }
}

function readAll(statement: Database.Statement, values: unknown[]): unknown[] {
  const rows: unknown[] = [];
  if (!statement.reader) {
    statement.run(...values);
    return rows;
  }
  let bytes = 0;
  for (const row of statement.iterate(...values) as Iterable<Record<string, unknown>>) {
    bytes += cellBytes;
    for (const name in row) bytes += cellBytes + ((row[name] as string | null)?.length ?? 0);
    if (bytes > resultBytesMax)
      throw unsupportedError('a result of over 256 MiB', 'read it in parts, with LIMIT');
    rows.push(row);
  }
  return rows;
}

function checkVersion(): void {
  const db = new Database(':memory:');
  const actual = db.prepare('SELECT sqlite_version()').pluck().get();
  db.close();
  if (actual === sqliteVersion) return;
  const problem = `every replica must run SQLite ${sqliteVersion}, but this is ${String(actual)}`;
  const advice = 'install the version of better-sqlite3 that @rsl/state-sqlite depends on';
  throw new RslError('RSL_UNSUPPORTED_ENVIRONMENT', `${problem}; ${advice}`);
}
