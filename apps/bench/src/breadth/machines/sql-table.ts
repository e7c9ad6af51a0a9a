/** A machine with a table of rows in SQLite. Its handlers also run on a plain database. */
import { defineMachine, onDisk } from '@rsl/machine';
import type { SqlDatabase, SqliteStore } from '@rsl/state-sqlite';
import { makeRow, type Range } from './rows.ts';

export type Sql = Pick<SqlDatabase, 'all' | 'get' | 'run'>;

export const schema = 'CREATE TABLE rows (id INTEGER PRIMARY KEY, name TEXT, city TEXT, total INT)';

export const sqlCommands = {
  fill(db: Sql, { before, from }: Range): number {
    let count = 0;
    for (let id = from; id < before; id += 1) {
      const { city, name, total } = makeRow(id);
      count += db.run('REPLACE INTO rows VALUES (?, ?, ?, ?)', id, name, city, total);
    }
    return count;
  },
  update: (db: Sql, id: number): number =>
    db.run('UPDATE rows SET total = total + 1 WHERE id = ?', id),
};

export const sqlQueries = {
  row: (db: Sql, id: number): unknown => db.get('SELECT * FROM rows WHERE id = ?', id),
  page: (db: Sql, limit: number): unknown => db.all('SELECT * FROM rows LIMIT ?', limit),
  groups: (db: Sql, _unused: number): unknown =>
    db.all('SELECT city, sum(total) AS total FROM rows GROUP BY city'),
  sum(db: Sql, count: number): unknown {
    let sum = 0;
    for (let id = 0; id < count; id += 1)
      sum += (db.get('SELECT total FROM rows WHERE id = ?', id) as { total: number }).total;
    return sum;
  },
};

export const sqlTable = defineMachine({
  module: import.meta.url,
  state: onDisk<SqliteStore>(),
  migrate: { 2: (db) => db.exec(schema) },
  commands: sqlCommands,
  queries: sqlQueries,
});
