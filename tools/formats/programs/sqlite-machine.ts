/** The machine of work-fixture.ts whose state is in SQLite. */
import { defineMachine, effect, onDisk } from '@rsl/node';
import type { SqlDatabase, SqliteStore } from '@rsl/state-sqlite';
import { effects, timers, workCommands } from './work-definition.ts';

const schema = `
  CREATE TABLE notes (id INTEGER PRIMARY KEY AUTOINCREMENT, text TEXT);
  CREATE INDEX notes_by_text ON notes (text);
  CREATE VIRTUAL TABLE words USING fts5(text);
  CREATE TRIGGER index_words AFTER INSERT ON notes
    BEGIN INSERT INTO words (text) VALUES (new.text); END;
  CREATE TABLE totals (sum INTEGER, big INTEGER, real REAL, bytes BLOB);
  INSERT INTO totals VALUES (0, 9007199254740993, 0.1, x'00ff')`;

/** The release before `sqliteMachine`, which lacks its effect and so sets it aside. */
export const firstSqliteMachine = defineMachine({
  module: import.meta.url,
  state: onDisk<SqliteStore>(),
  effects: { retired: effect<string>() },
  commands: { begin: (_, text: string, context) => context.effects.retired(text) },
});

export const sqliteMachine = defineMachine({
  module: import.meta.url,
  state: onDisk<SqliteStore>(),
  migrate: { 2: (db) => db.exec(schema) },
  effects,
  timers,
  commands: {
    ...workCommands((db: SqlDatabase, text) => db.run('INSERT INTO notes VALUES (NULL, ?)', text)),
    add: (db, { amount }: { amount: number }) =>
      db.get<{ sum: number }>('UPDATE totals SET sum = sum + ? RETURNING sum', amount)?.sum,
  },
  queries: {
    describe: (db) => ({
      notes: db.all<{ text: string }>('SELECT text FROM notes ORDER BY id').map(({ text }) => text),
      ...db.get<{ sum: number }>('SELECT sum, big, real, hex(bytes) AS bytes FROM totals'),
      found: db.all("SELECT text FROM words WHERE words MATCH 'snapshot'"),
    }),
  },
});
