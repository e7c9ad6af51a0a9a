/** A machine with its state in SQLite. */
import { defineMachine, onDisk } from '@rsl/node';
import type { SqliteStore } from '@rsl/state-sqlite';

export const notes = defineMachine({
  module: import.meta.url,
  state: onDisk<SqliteStore>(),
  migrate: { 2: (db) => db.exec('CREATE TABLE notes (text TEXT)') },
  commands: { add: (db, text: string) => db.run('INSERT INTO notes VALUES (?)', text) },
});
