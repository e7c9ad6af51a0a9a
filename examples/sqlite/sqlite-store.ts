/** Keeps a machine's state in SQLite. Every table in the schema must have a primary key `id`. */
import { mkdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ApplicationError, type Store, type StoredPosition, type WorkStore } from '@rsl/node';
import Database from 'better-sqlite3';

/** An item of a snapshot: a CREATE statement, or a table's name and the columns of one row. */
type Item = string | [table: string, ...columns: unknown[]];

type SchemaEntry = { type: string; name: string; sql: string };

/** Lists the machine's tables, and then its indexes and views. */
const listSchema = `SELECT type, name, sql FROM sqlite_schema
  WHERE name NOT IN ('position', 'pending_work') AND name NOT GLOB 'sqlite_*'
  ORDER BY type <> 'table', name`;

/** The errors that every replica gets for the same statement on the same rows. */
const deterministicErrors = /^SQLITE_(CONSTRAINT|MISMATCH|RANGE|TOOBIG|ERROR$)/;

/** Each node needs a file of its own. */
export class SqliteStore implements Store {
  readonly #file: string;
  readonly #statements = new Map<string, Database.Statement>();
  #db: Database.Database | undefined;

  constructor(file: string) {
    this.#file = file;
  }

  /** Opens the database, and begins the transaction that the next `commit` ends. */
  open(): StoredPosition {
    mkdirSync(dirname(this.#file), { recursive: true });
    this.#db = new Database(this.#file);
    // WAL mode lets a save read while commands write. A power loss may undo the latest commits,
    // which is safe, because the node then executes their slots again.
    this.#db.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL');
    // Foreign keys are not enforced, because `load` may insert a row before the one it refers to.
    this.#db.exec(`PRAGMA foreign_keys = OFF; BEGIN;
      CREATE TABLE IF NOT EXISTS position (id INTEGER PRIMARY KEY, slot, version, history);
      CREATE TABLE IF NOT EXISTS pending_work (key TEXT PRIMARY KEY, value BLOB);
      COMMIT; BEGIN`);
    const position = this.sql<StoredPosition>('SELECT slot, version, history FROM position').get();
    return position ?? { slot: 0, version: 1 };
  }

  /** Runs statements such as CREATE TABLE and ALTER TABLE. Call it in a migration. */
  changeSchema(statements: string): void {
    // A snapshot lacks the counters of AUTOINCREMENT, and a load would fire the triggers again.
    const [unsupported] = /\b(AUTOINCREMENT|CREATE\s+TRIGGER)\b/i.exec(statements) ?? [];
    if (unsupported !== undefined)
      throw new Error(`${unsupported} would make the replicas differ; remove it from the schema`);
    this.#connection.exec(statements);
  }

  get #connection(): Database.Database {
    if (this.#db === undefined) throw new Error(`${this.#file} is not open`);
    return this.#db;
  }

  /** Returns a prepared statement whose rows have the type `R`. */
  sql<R = unknown>(source: string): Database.Statement<unknown[], R> {
    const statement = this.#statements.get(source) ?? this.#connection.prepare(source);
    this.#statements.set(source, statement);
    return statement as Database.Statement<unknown[], R>;
  }

  /**
   * Runs a statement, and returns the number of rows that it changed. Throws an `ApplicationError`
   * if it violates a constraint.
   */
  run(source: string, ...values: unknown[]): number {
    try {
      return this.sql(source).run(...values).changes;
    } catch (error) {
      if (error instanceof Database.SqliteError && /^SQLITE_(CONSTRAINT|MISMATCH)/.test(error.code))
        throw new ApplicationError('constraint', error.message);
      throw error;
    }
  }

  /** The savepoint lets the library undo a command that throws, and keep the rest of its slot. */
  begin(): void {
    this.run('SAVEPOINT handler');
  }

  release(): void {
    this.run('RELEASE handler');
  }

  rollBack(): void {
    this.run('ROLLBACK TO handler');
    this.release();
  }

  /** An error such as SQLITE_FULL, IOERR, CORRUPT, NOMEM or BUSY may occur on only this node. */
  isStoreFault(error: unknown): boolean {
    return error instanceof Database.SqliteError && !deterministicErrors.test(error.code);
  }

  /** Holds timers and side effects. `save` omits them, as the library puts them in snapshots. */
  readonly work: WorkStore = {
    values: () => this.sql<Uint8Array>('SELECT value FROM pending_work').pluck().all(),
    set: (key, value) => void this.run('REPLACE INTO pending_work VALUES (?, ?)', key, value),
    delete: (key) => void this.run('DELETE FROM pending_work WHERE key = ?', key),
    clear: () => void this.run('DELETE FROM pending_work'),
  };

  commit({ history, slot, version }: StoredPosition): void {
    this.run('REPLACE INTO position VALUES (1, ?, ?, ?)', slot, version, history ?? null);
    this.run('COMMIT');
    this.run('BEGIN');
  }

  /**
   * Yields the schema, and then the rows in key order, because replicas compare their snapshots.
   * The pages of the file would not do: they differ on a replica that has loaded a snapshot.
   */
  *save(): Generator<Item> {
    // A transaction on a connection of its own sees none of the later commits.
    const view = new Database(this.#file, { readonly: true });
    try {
      view.exec('BEGIN');
      const schema = view.prepare<[], SchemaEntry>(listSchema).all();
      for (const { sql } of schema) yield sql;
      for (const { name: table } of schema.filter(({ type }) => type === 'table')) {
        const select = view.prepare<[], unknown[]>(`SELECT * FROM "${table}" ORDER BY id`);
        for (const columns of select.raw().safeIntegers().iterate()) yield [table, ...columns];
      }
    } finally {
      view.close();
    }
  }

  async load(items: AsyncIterable<Item>): Promise<void> {
    // Start from a new file, because deleting gigabytes of rows would block the event loop.
    this.close();
    // Delete the main file first. Without its WAL, it could hold half of a checkpoint.
    for (const suffix of ['', '-wal', '-shm']) await rm(this.#file + suffix, { force: true });
    this.open();
    for await (const item of items) {
      if (typeof item === 'string') this.changeSchema(item);
      else {
        const [table, ...columns] = item;
        this.sql(`INSERT INTO "${table}" VALUES (${columns.map(() => '?').join()})`).run(columns);
      }
    }
  }

  /** Closes the database, which rolls back the open transaction. */
  close(): void {
    this.#statements.clear();
    this.#db?.close();
    this.#db = undefined;
  }
}
