/** A module for `--machine` with a state on disk. */
import { defineMachine, onDisk } from '@rsl/node';
import { SqliteStore } from '../../state-sqlite/src/index.ts';

export const notes = defineMachine({
  state: onDisk<SqliteStore>(),
  migrate: { 2: (db) => db.exec('CREATE TABLE notes (text TEXT)') },
  commands: { add: (db, text: string) => db.get('INSERT INTO notes VALUES (?) RETURNING 1', text) },
});

export const directories: string[] = [];

export function store(directory: string): SqliteStore {
  directories.push(directory);
  return new SqliteStore(`${directory}/notes.sqlite`);
}
