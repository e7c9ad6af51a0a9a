/** Accounts and transfers in SQL tables, which may be larger than memory. */
import { ApplicationError, defineMachine, effect, onDisk } from '@rsl/node';
import type { SqlDatabase, SqliteStore } from '@rsl/state-sqlite';

const schema = `
  CREATE TABLE accounts (
    id INTEGER PRIMARY KEY, name TEXT NOT NULL, balance INTEGER NOT NULL CHECK (balance >= 0)
  ) STRICT;
  CREATE TABLE transfers (
    id INTEGER PRIMARY KEY, payer INTEGER, payee INTEGER, amount INTEGER NOT NULL CHECK (amount > 0)
  ) STRICT;
  CREATE INDEX transfers_by_payer ON transfers (payer)`;

type Account = { id: number; name: string; balance: number };
type Transfer = { from: number; to: number; amount: number };

function addToBalance(db: SqlDatabase, id: number, amount: number): void {
  if (db.run('UPDATE accounts SET balance = balance + ? WHERE id = ?', amount, id) === 0)
    throw new ApplicationError('unknown', `no account ${id}`);
}

export const accounts = defineMachine({
  module: import.meta.url,
  state: onDisk<SqliteStore>(),
  // A state on disk starts empty, at version 1. To change the tables later, add migration 3.
  migrate: { 2: (db) => db.exec(schema) },
  effects: { welcome: effect<string>() },
  commands: {
    add(db, account: Account, { effects }) {
      db.run('INSERT INTO accounts VALUES (:id, :name, :balance)', account);
      effects.welcome(account.name);
    },
    transfer(db, { from, to, amount }: Transfer) {
      db.run('INSERT INTO transfers VALUES (NULL, ?, ?, ?)', from, to, amount);
      addToBalance(db, to, amount);
      addToBalance(db, from, -amount); // If this fails, the two changes above are undone.
    },
  },
  // A query blocks the event loop, so each one uses an index and reads a bounded number of rows.
  queries: {
    balances: (db, afterId: number) =>
      db.all<Omit<Account, 'name'>>(
        'SELECT id, balance FROM accounts WHERE id > ? ORDER BY id LIMIT 1000',
        afterId,
      ),
    latestPayments: (db, payer: number) =>
      db.all<{ name: string; amount: number }>(
        `SELECT name, amount FROM transfers JOIN accounts ON accounts.id = payee
           WHERE payer = ? ORDER BY transfers.id DESC LIMIT 10`,
        payer,
      ),
  },
});
