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

/** Stands for the reader's database. The suite never crashes it, so it needs no transactions. */
export class Database {
  readonly path: string;
  #rows = new Map<string, string>();
  #position: StoredPosition | undefined;

  constructor(path: string) {
    this.path = path;
  }

  begin(): void {}
  commit(): void {}
  put(key: string, value: string): void {
    this.#rows.set(key, value);
  }
  rowsInKeyOrder(): Row[] {
    return [...this.#rows].toSorted(([a], [b]) => (a < b ? -1 : 1));
  }
  replaceRows(rows: readonly Row[]): void {
    this.#rows = new Map(rows);
  }
  readPosition(): StoredPosition | undefined {
    return this.#position;
  }
  writePosition(position: StoredPosition): void {
    this.#position = position;
  }
}
