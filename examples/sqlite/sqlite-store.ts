/** Keeps a machine's state in SQLite. Every table in the schema must have a primary key `id`. */
import { mkdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ApplicationError, type EffectStore, type StoredPosition } from '@rsl/node';
import Database from 'better-sqlite3';

/** An item of a snapshot: the name of a table, and the columns of one row. */
export type Row = [table: string, ...columns: unknown[]];

const listTables = `SELECT name FROM sqlite_schema
  WHERE type = 'table' AND name NOT IN ('position', 'effects') AND name NOT GLOB 'sqlite_*'
  ORDER BY name`;

export class SqliteStore {
  readonly #file: string;
  readonly #schema: string;
  readonly #statements = new Map<string, Database.Statement>();
  #db: Database.Database | undefined;
  /** An error that the other replicas may not have had, such as a full disk. */
  #failure: Error | undefined;

  constructor(file: string, schema: string) {
    // A snapshot lacks the counters of AUTOINCREMENT, and a load would fire the triggers again.
    const [unsupported] = /\b(AUTOINCREMENT|CREATE\s+TRIGGER)\b/i.exec(schema) ?? [];
    if (unsupported !== undefined)
      throw new Error(`${unsupported} would make the replicas differ; remove it from the schema`);
    this.#file = file;
    this.#schema = schema;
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
      CREATE TABLE IF NOT EXISTS effects (key TEXT PRIMARY KEY, value BLOB);
      ${this.#schema}; COMMIT; BEGIN`);
    const position = this.sql<StoredPosition>('SELECT slot, version, history FROM position').get();
    return position ?? { slot: 0, version: 1 };
  }

  /** Returns a prepared statement whose rows have the type `R`. */
  sql<R = unknown>(source: string): Database.Statement<unknown[], R> {
    if (this.#db === undefined) throw new Error(`${this.#file} is not open`);
    const statement = this.#statements.get(source) ?? this.#db.prepare(source);
    this.#statements.set(source, statement);
    return statement as Database.Statement<unknown[], R>;
  }

  /** Runs a command's statements, and undoes them if it throws. Other commands share the slot. */
  atomically<T>(run: () => T): T {
    try {
      return this.#withSavepoint(run);
    } catch (error) {
      if (!(error instanceof Database.SqliteError)) throw error;
      if (/^SQLITE_(CONSTRAINT|MISMATCH)/.test(error.code))
        throw new ApplicationError('constraint', error.message);
      this.#failure ??= error;
      throw error;
    }
  }

  #withSavepoint<T>(run: () => T): T {
    // SQLite may have ended the transaction after the failure, so a statement would commit itself.
    if (this.#failure !== undefined) throw this.#failure;
    this.sql('SAVEPOINT command').run();
    try {
      return run();
    } catch (error) {
      if (this.#db?.inTransaction === true) this.sql('ROLLBACK TO command').run();
      throw error;
    } finally {
      if (this.#db?.inTransaction === true) this.sql('RELEASE command').run();
    }
  }

  /** Holds the pending side effects. `save` omits them, as the library puts them in snapshots. */
  readonly effects: EffectStore = {
    values: () => this.sql<Uint8Array>('SELECT value FROM effects').pluck().all(),
    set: (key, value) => this.#write('REPLACE INTO effects VALUES (?, ?)', key, value),
    delete: (key) => this.#write('DELETE FROM effects WHERE key = ?', key),
    clear: () => this.#write('DELETE FROM effects'),
  };

  #write(source: string, ...values: unknown[]): void {
    if (this.#failure !== undefined) throw this.#failure;
    this.sql(source).run(...values);
  }

  commit({ history, slot, version }: StoredPosition): void {
    // Stop the node instead of storing a slot in which a command failed only here.
    if (this.#failure !== undefined) throw this.#failure;
    this.sql('REPLACE INTO position VALUES (1, ?, ?, ?)').run(slot, version, history ?? null);
    this.sql('COMMIT').run();
    this.sql('BEGIN').run();
  }

  /**
   * Yields the rows in key order, because replicas compare their snapshots. The pages of the file
   * would not do: they differ between a replica that has loaded a snapshot and one that has not.
   */
  *save(): Generator<Row> {
    // A transaction on a connection of its own sees none of the later commits.
    const view = new Database(this.#file, { readonly: true });
    try {
      view.exec('BEGIN');
      for (const table of view.prepare<[], string>(listTables).pluck().all()) {
        const select = view.prepare<[], unknown[]>(`SELECT * FROM "${table}" ORDER BY id`);
        for (const columns of select.raw().safeIntegers().iterate()) yield [table, ...columns];
      }
    } finally {
      view.close();
    }
  }

  async load(rows: AsyncIterable<Row>): Promise<void> {
    // Start from a new file, because deleting gigabytes of rows would block the event loop.
    this.close();
    // Delete the main file first. Without its WAL, it could hold half of a checkpoint.
    for (const suffix of ['', '-wal', '-shm']) await rm(this.#file + suffix, { force: true });
    this.open();
    for await (const [table, ...columns] of rows)
      this.sql(`INSERT INTO "${table}" VALUES (${columns.map(() => '?').join()})`).run(columns);
  }

  /** Closes the database, which rolls back the open transaction. */
  close(): void {
    this.#statements.clear();
    this.#db?.close();
    this.#db = undefined;
  }
}
