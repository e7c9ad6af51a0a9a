/** The parts that excerpts of state machines leave out, which the conformance suite has to run. */
import type { StoredPosition } from '@rsl/core';

export interface Payment {
  readonly account: string;
  readonly amount: number;
}

interface Balances {
  readonly balances: Map<string, number>;
}

export function add({ balances }: Balances, account: string, amount: number): number {
  const balance = (balances.get(account) ?? 0) + amount;
  balances.set(account, balance);
  return balance;
}

export const deposit = (state: Balances, { account, amount }: Payment): number =>
  add(state, account, amount);

export function transfer(state: Balances, payment: Payment & { to: string }): void {
  add(state, payment.account, -payment.amount);
  add(state, payment.to, payment.amount);
}

export type Row = [key: string, value: string];

export class SqliteError extends Error {
  readonly code: string = 'SQLITE_ERROR';
}

/** Stands for the reader's database. The suite never crashes it, so it needs only savepoints. */
export class Database {
  readonly path: string;
  #rows = new Map<string, string>();
  #rowsAtSavepoint = this.#rows;
  #position: StoredPosition | undefined;

  constructor(path: string) {
    this.path = path;
  }

  open(): StoredPosition {
    return this.#position ?? { slot: 0, version: 1 };
  }
  commit(position: StoredPosition): void {
    this.#position = position;
  }
  exec(sql: string): void {
    if (sql.startsWith('SAVEPOINT')) this.#rowsAtSavepoint = new Map(this.#rows);
    else if (sql.startsWith('ROLLBACK TO')) this.#rows = this.#rowsAtSavepoint;
  }
  put(key: string, value: string): void {
    this.#rows.set(key, value);
  }
  deleteAll(): void {
    this.#rows = new Map();
  }
  beginRead(): { rowsInKeyOrder(): Iterable<Row>; close(): void } {
    const rows = [...this.#rows].toSorted(([a], [b]) => (a < b ? -1 : 1));
    return { rowsInKeyOrder: () => rows, close() {} };
  }
  close(): void {}
}
