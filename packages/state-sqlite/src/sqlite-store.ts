/** Keeps a machine's state in a SQLite file, and gives its handlers deterministic SQL. */
import { constants } from 'node:buffer';
import { chmodSync, existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import {
  InvalidOptionError,
  isRslError,
  RslError,
  type StateOwner,
  type StoredPosition,
} from '@rsl/core';
import { checkPath } from '@rsl/core/protocol';
import { incompleteResetHistory } from '@rsl/core/internal';
import type { Store, WorkStore } from '@rsl/machine';
import { batchesOf, inBatches, RowBatch } from '@rsl/machine/internal';
import Database from 'better-sqlite3';
import { Checkpointer } from './checkpointer.ts';
import { DamageScanner } from './damage-scanner.ts';
import { faultError, isFileFault, toStatementError, unsupportedError } from './errors.ts';
import { replaceFunctions } from './functions.ts';
import { importItems } from './import.ts';
import { checkFile, tryClaim, writeOwner } from './ownership.ts';
import { checkForeignKeys } from './schema.ts';
import { type Item, ItemLoader, openView, saveItems, type SaveOptions } from './snapshot.ts';
import { splitStatements } from './sql-tokens.ts';
import { bindParameters, readRow, type SqlParameter, type SqlValue } from './sql-values.ts';
import { type Execute, StatementRunner } from './statement-runner.ts';
import { temporaryFolderSetter } from './temporary-files.ts';

interface Connection {
  readonly db: Database.Database;
  readonly runner: StatementRunner;
  readonly checkpointer: Checkpointer;
  readonly setTemporaryFolder: () => void;
}

/** Another version may choose other query plans, and so return rows in another order. */
const sqliteVersion = '3.53.4';
/** The driver takes SQLite's limit on lengths from V8, and SQLITE_TOOBIG fails a statement. */
const stringLengthMax = 2 ** 29 - 24;
/** Bounds the rows of one statement, which may be endless, long before they fill the heap. */
const resultBytesMax = 256 * 1024 * 1024;
const cellBytes = 32;
const fileSuffixes = ['', '-wal', '-shm'];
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
 * Migrations run with foreign keys off, and fail with `constraint` if they leave one violated.
 *
 * An error of the disk or a damaged file stops the node with RSL_STORAGE_FAILED, even if the
 * handler catches it.
 */
export class SqliteStore implements Store {
  readonly #file: string;
  #connection: Connection | undefined;
  /** False during a load, which also has a connection. */
  #isOpen = false;
  #position = emptyPosition;
  #owner: StateOwner | undefined;
  /** The owner that the next commit records, because the file names none yet. */
  #unrecordedOwner: StateOwner | undefined;
  /** True until the end of the slot or query. After that, another store may change the folder. */
  #hasSetTemporaryFolder = false;
  /** Once this is set, every call throws it, so a handler cannot hide a fault by catching it. */
  #fault: Error | undefined;
  #onFault: ((error: Error) => void) | undefined;
  #scanner: DamageScanner | undefined;
  /** True from the end of a migration that has written, until its changes are committed. */
  #hasUncommittedMigration = false;
  /** The saves that have begun, and have neither ended nor been canceled. */
  readonly #saves = new Set<Generator<unknown>>();

  /** `open` refuses any other version. */
  readonly runtimeParts: readonly string[] = [`SQLite ${sqliteVersion}`];

  /** Keeps handlers from ending the transaction, which would stop every replica. */
  readonly facade: SqlDatabase = Object.freeze({
    run: this.run.bind(this),
    get: this.get.bind(this),
    all: this.all.bind(this),
    exec: this.exec.bind(this),
  });

  /** Creates `file` and its folder at the start, for their owner only. Put it in `dataDir`. */
  constructor(file: string) {
    if (typeof file !== 'string' || file.trim() === '' || file === ':memory:')
      throw new InvalidOptionError('file', `expected the path of a file, got "${String(file)}"`);
    checkPath('file', file.trim());
    this.#file = resolve(file.trim());
  }

  /** The absolute path of the database. */
  get location(): string {
    return this.#file;
  }

  /** Runs one statement. Returns how many rows it has itself inserted, updated or deleted. */
  run(sql: string, ...parameters: SqlParameter[]): number {
    const values = bindParameters(parameters);
    return this.#execute(sql, values, (statement, isData) =>
      countChanges(statement, values, isData),
    );
  }

  /** Runs one statement, and returns its first row, with a field for each column. */
  get<Row = Record<string, SqlValue>>(sql: string, ...parameters: SqlParameter[]): Row | undefined {
    const values = bindParameters(parameters);
    const result = this.#execute(sql, values, (statement, isData) =>
      // A write reports some violations only after its last row.
      statement.reader && statement.readonly
        ? readRow(statement.get(...values))
        : this.#readAll(statement, values, isData),
    );
    const row: unknown = Array.isArray(result) ? result[0] : result;
    return (typeof row === 'number' ? undefined : row) as Row | undefined;
  }

  /** Runs one statement, and returns all of its rows. */
  all<Row = Record<string, SqlValue>>(sql: string, ...parameters: SqlParameter[]): Row[] {
    const values = bindParameters(parameters);
    const rows = this.#execute(sql, values, (statement, isData) =>
      this.#readAll(statement, values, isData),
    );
    return typeof rows === 'number' ? [] : (rows as Row[]);
  }

  /** Runs statements that are separated by semicolons, such as those of a migration. */
  exec(script: string): void {
    for (const sql of splitStatements(script)) this.all(sql);
  }

  /** For a statement without columns, returns how many rows it has changed. */
  #readAll(statement: Database.Statement, values: unknown[], isData: boolean): unknown[] | number {
    if (!statement.reader) return countChanges(statement, values, isData);
    const { runner } = this.#connected();
    const rows = readRows((runner.cursor = statement.iterate(...values)));
    runner.cursor = undefined;
    return rows;
  }

  #execute<T>(sql: string, values: readonly unknown[], use: Execute<T>): T {
    // An offline edit runs statements without `begin`.
    this.#commitMigrationEarly();
    const { runner } = this.#connected();
    try {
      return runner.run(sql, values, use);
    } catch (error) {
      throw this.#statementErrorOrFault(error);
    }
  }

  #statementErrorOrFault(error: unknown): unknown {
    const statementError = this.#connected().db.inTransaction ? toStatementError(error) : undefined;
    return statementError ?? this.#fail(error);
  }

  #connected(): Connection {
    if (this.#fault !== undefined) throw this.#fault;
    if (this.#connection !== undefined) return this.#connection;
    throw new RslError('RSL_CLOSED', `${this.#file} is not open; use the store only in handlers`);
  }

  #fail(cause: unknown): Error {
    return (this.#fault ??= faultError(this.#file, cause));
  }

  #failInBackground(cause: unknown): Error {
    const fault = this.#fail(cause);
    this.#onFault?.(fault);
    return fault;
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

  /**
   * Opens the file. Leaves it unchanged, and throws RSL_WRONG_STATE, if it holds data of another
   * program or of another member than `owner`. Throws RSL_STORAGE_UNUSABLE if this account cannot
   * write it, and RSL_STORAGE_FAILED if it is damaged or no database.
   */
  open(owner?: StateOwner): StoredPosition {
    checkVersion();
    checkLengthLimit();
    try {
      checkFile(this.#file, owner);
    } catch (cause) {
      throw isRslError(cause) ? cause : faultError(this.#file, cause);
    }
    this.#owner = owner;
    return this.#open();
  }

  #open(): StoredPosition {
    try {
      const { db, runner } = this.#connect();
      db.pragma('foreign_keys = ON');
      runner.reloadSchema();
      db.exec('BEGIN');
      const select = runner.own('SELECT slot, version, history FROM _rsl_position WHERE id = 1');
      const row = select.get() as StoredPosition | undefined;
      this.#position = row ? { ...row, history: row.history ?? undefined } : emptyPosition;
      this.#isOpen = true;
      if (this.#onFault !== undefined) this.watch(this.#onFault);
      return this.#position;
    } catch (cause) {
      this.#disconnect();
      throw isRslError(cause, 'RSL_WRONG_STATE') ? cause : faultError(this.#file, cause);
    }
  }

  #connect(): Connection {
    createPrivateFile(this.#file);
    const db = new Database(this.#file);
    const setTemporaryFolder = temporaryFolderSetter(this.#file);
    const [runner, checkpointer] = [new StatementRunner(db), new Checkpointer(db)];
    this.#connection = { db, runner, checkpointer, setTemporaryFolder };
    setTemporaryFolder();
    replaceFunctions(db);
    db.exec(setUp);
    const owner = this.#owner;
    this.#unrecordedOwner = owner === undefined || tryClaim(db, owner) ? undefined : owner;
    return this.#connection;
  }

  /** Starts to look for damage in the background. Also reports the damage that a save finds. */
  watch(onFault: (error: Error) => void): void {
    this.#onFault = onFault;
    this.#scanner?.stop();
    if (this.#fault !== undefined) onFault(this.#fault);
    else if (this.#isOpen)
      this.#scanner = new DamageScanner(this.#file, (cause) => this.#failInBackground(cause));
  }

  /** Opens the savepoint of a call. */
  begin(): void {
    this.#commitMigrationEarly();
    if (!this.#hasSetTemporaryFolder) this.#guard(this.#connected().setTemporaryFolder);
    this.#hasSetTemporaryFolder = true;
    this.#guard((runner) => runner.begin());
  }

  /** Like `begin`, with foreign keys off, so that dropping a table deletes no rows of others. */
  beginMigration(): void {
    this.#commitMigrationEarly();
    this.#commitAndSetForeignKeys('OFF');
    this.begin();
    this.#connected().runner.isMigrating = true;
  }

  /** Throws an `ApplicationError` if the migrations have left a foreign key violated. */
  checkMigration(): void {
    const { db, runner } = this.#connected();
    try {
      if (runner.hasWritten) checkForeignKeys(db);
    } catch (error) {
      throw this.#statementErrorOrFault(error);
    }
  }

  /** Covers the text, the parameters and the changed row count of each write since `begin`. */
  writeChecksum(): number {
    return this.#connected().runner.updateChecksum();
  }

  /** Keeps the changes of a call. */
  release(): void {
    this.#guard((runner) => runner.undoFailedStatement());
    this.#write('RELEASE handler');
    this.#endCall();
  }

  /** Discards the changes of a call. */
  rollBack(): void {
    this.#hasSetTemporaryFolder = false;
    this.#guard((runner) => runner.rollBack());
    this.#endCall();
  }

  #endCall(): void {
    const { runner } = this.#connected();
    if (!runner.isMigrating) return;
    runner.isMigrating = false;
    if (runner.hasWritten) this.#hasUncommittedMigration = true;
    else this.#commitAndSetForeignKeys('ON');
  }

  /** SQLite ignores this pragma within a transaction. */
  #commitAndSetForeignKeys(value: 'ON' | 'OFF'): void {
    const { db } = this.#connected();
    this.#guard(() => db.exec(`COMMIT; PRAGMA foreign_keys = ${value}; BEGIN`));
    this.#hasUncommittedMigration = false;
  }

  /**
   * A timer or a hook in the slot of a migration needs foreign keys, which only a commit can turn
   * on. That commit holds part of a slot, so it gets a position that matches no log. If the node
   * crashes before the slot ends, it then rebuilds the database, and does not migrate it twice.
   */
  #commitMigrationEarly(): void {
    if (!this.#hasUncommittedMigration) return;
    const { slot, version } = this.#position;
    // Slot 0 would claim that the database is empty.
    if (slot === 0) this.commit({ slot: 1, version, history: incompleteResetHistory });
    else this.commit({ slot, version, history: 'incomplete migration' });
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
    const owner = this.#unrecordedOwner;
    if (owner !== undefined) this.#guard(() => writeOwner(this.#connected().db, owner));
    this.#unrecordedOwner = undefined;
    this.#hasSetTemporaryFolder = false;
    if (this.#hasUncommittedMigration) this.#commitAndSetForeignKeys('ON');
    else {
      this.#write('COMMIT');
      this.#write('BEGIN');
    }
    this.#position = position;
    this.#scanner?.onCommit();
    // The check belongs here, because a save that has stalled asks for no more items.
    if (this.#saves.size === 0 || !this.#connected().checkpointer.isWalTooLarge) return;
    for (const items of this.#saves) items.return(undefined);
    this.#saves.clear();
  }

  /**
   * Yields the committed schema and rows. If it finds the file damaged, the node stops. Throws
   * RSL_STORAGE_FULL if the writes during the save take more space than remains free on the disk.
   */
  save(): Generator<unknown> {
    return Object.assign(this.#save({}), {
      [inBatches]: () => this.#save({ batch: new RowBatch() }),
    });
  }

  *#save(options: SaveOptions): Generator<unknown> {
    const items = this.#readItems(options);
    this.#saves.add(items);
    try {
      yield* items;
      if (this.#saves.has(items)) return;
    } finally {
      this.#saves.delete(items);
    }
    const problem = `the save was canceled, because ${this.#file}-wal outgrew the free space`;
    const advice = 'keep that file, which shrinks by itself, and free or add space, or write less';
    throw new RslError('RSL_STORAGE_FULL', `${problem}; ${advice}`);
  }

  *#readItems(options: SaveOptions): Generator<unknown> {
    const { checkpointer } = this.#connected();
    checkpointer.onSaveStart();
    let view: Database.Database | undefined;
    try {
      view = openView(this.#file);
      yield* saveItems(view, options);
    } catch (error) {
      throw isFileFault(error) ? this.#failInBackground(error) : error;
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
    for (const suffix of fileSuffixes) await rm(this.#file + suffix, { force: true });
    const { db } = this.#connect();
    // The rows have passed their checks before, and a row may precede the one that it refers to.
    db.unsafeMode().exec('PRAGMA foreign_keys = OFF; PRAGMA ignore_check_constraints = ON; BEGIN');
    const loader = new ItemLoader(db);
    for await (const item of batchesOf(items)) loader.add(item as Item);
    loader.writeSchema();
    // Before the load, the library has committed a position that marks the data as incomplete.
    this.commit(this.#position);
    this.#disconnect();
    this.#open();
  }

  /**
   * Replaces the database with the contents of the ordinary database `file`, which is only read.
   * This is for `rsl import`. Never call it on the store of a node, which would then diverge.
   */
  importFrom(file: string): Promise<void> {
    return this.load(importItems(file));
  }

  /** Closes the file, and discards the uncommitted changes. */
  async close(): Promise<void> {
    const thread = this.#connection?.checkpointer.idle;
    if (thread !== undefined) await thread;
    this.#disconnect();
  }

  #disconnect(): void {
    this.#scanner?.stop();
    this.#isOpen = this.#hasUncommittedMigration = false;
    this.#connection?.runner.closeCursor();
    this.#connection?.db.close();
    this.#connection = undefined;
  }
}

/** SQLite gives its other files the mode of the main one. */
function createPrivateFile(file: string): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  // Do not open an existing file, because closing it would release this process's locks on it.
  if (!existsSync(file)) writeFileSync(file, '', { flag: 'a', mode: 0o600 });
  for (const suffix of fileSuffixes) {
    try {
      if (statSync(file + suffix).isFile()) chmodSync(file + suffix, 0o600);
    } catch {
      // The file does not exist yet, or another account owns it and has chosen to share it.
    }
  }
}

/** After any other statement than one of data, SQLite reports the count of an earlier one. */
function countChanges(statement: Database.Statement, values: unknown[], isData: boolean): number {
  const { changes } = statement.run(...values);
  return isData ? changes : 0;
}

function readRows(cursor: Iterable<unknown>): unknown[] {
  const rows: unknown[] = [];
  let bytes = 0;
  for (const row of cursor as Iterable<Record<string, unknown>>) {
    bytes += cellBytes;
    for (const name in row) bytes += cellBytes + ((row[name] as string | null)?.length ?? 0);
    if (bytes > resultBytesMax)
      throw unsupportedError('a result of over 256 MiB', 'read it in parts, with LIMIT');
    rows.push(readRow(row));
  }
  return rows;
}

function checkLengthLimit(): void {
  if (constants.MAX_STRING_LENGTH === stringLengthMax) return;
  const problem =
    `every replica must limit SQLite's values to ${stringLengthMax} bytes, but this runtime ` +
    `limits them to ${constants.MAX_STRING_LENGTH}`;
  throw new RslError('RSL_UNSUPPORTED_ENVIRONMENT', `${problem}; use a 64-bit build of Node`);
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
