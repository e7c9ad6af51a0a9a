/** Inserts the rows of a snapshot into one table, several with each statement. */
import type Database from 'better-sqlite3';
import { quote } from './schema.ts';

/** A statement takes as many rows as have this many values. More would not make it faster. */
const valuesPerStatement = 100;

export class RowInserter {
  readonly #prepare: (rowCount: number) => Database.Statement;
  readonly #rowsPerStatement: number;
  #insertOne: Database.Statement | undefined;
  #insertSeveral: Database.Statement | undefined;

  /** `columns` are quoted names. */
  constructor(db: Database.Database, table: string, columns: readonly string[]) {
    // OR FAIL overrides a table's ON CONFLICT clause, which could drop a row silently. Unlike
    // OR ABORT, it keeps no journal for undoing the statement.
    const insert = `INSERT OR FAIL INTO ${quote(table)} (${columns.join()}) VALUES`;
    const row = `(${columns.map(() => 'coalesce(CAST(? AS TEXT), ?)').join()})`;
    this.#prepare = (rowCount) => db.prepare(`${insert} ${Array(rowCount).fill(row).join()}`);
    this.#rowsPerStatement = Math.ceil(valuesPerStatement / columns.length);
  }

  /** A row has two cells for each value: its bytes if it is text, and the value if it is not. */
  insert(rows: readonly unknown[][]): void {
    const count = this.#rowsPerStatement;
    let next = 0;
    for (; next + count <= rows.length; next += count)
      (this.#insertSeveral ??= this.#prepare(count)).run(...rows.slice(next, next + count));
    for (const row of rows.slice(next)) (this.#insertOne ??= this.#prepare(1)).run(row);
  }
}
