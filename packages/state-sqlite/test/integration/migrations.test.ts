/** Migrations run with foreign keys off, and everything else with them on. */
import { join } from 'node:path';
import { defineMachine, onDisk, testMachine } from '@rsl/machine';
import { SqliteStore } from '@rsl/state-sqlite';
import { expect, test } from 'vitest';
import { createFolder, TestStore } from '../fixture.ts';

const schemaWith = (action = 'CASCADE') => `
  CREATE TABLE users (id INTEGER PRIMARY KEY, email TEXT NOT NULL);
  CREATE TABLE orders (user REFERENCES users ON DELETE ${action});
  INSERT INTO users VALUES (1, 'a'); INSERT INTO orders VALUES (1)`;
const rebuild = `CREATE TABLE users2 (id INTEGER PRIMARY KEY, email TEXT);
  INSERT INTO users2 SELECT * FROM users; DROP TABLE users; ALTER TABLE users2 RENAME TO users`;
const withPragmas = `PRAGMA defer_foreign_keys = ON; PRAGMA foreign_keys = OFF; ${rebuild};
  PRAGMA foreign_key_check; PRAGMA foreign_keys = ON`;
const addOrphan = 'INSERT INTO orders VALUES (2)';

function migrate(script: string, action?: string) {
  const machine = defineMachine({
    state: onDisk<SqliteStore>(),
    migrate: { 2: (db) => db.exec(schemaWith(action)), 3: (db) => db.exec(script) },
    commands: { all: (db, sql: string) => db.all(sql) },
  });
  const file = join(createFolder(), 'state.sqlite');
  return testMachine(machine, { store: () => new SqliteStore(file) });
}

function beginMigration(script: string): TestStore {
  const store = new TestStore();
  store.db.exec(schemaWith());
  store.db.commit({ slot: 7, version: 2, history: 'seven' });
  store.db.beginMigration();
  store.db.exec(script);
  return store;
}

test.each(['CASCADE', 'SET NULL', 'RESTRICT'])(
  'a rebuild keeps the rows that refer to the table with ON DELETE %s',
  async (action) => {
    for (const script of [rebuild, withPragmas]) {
      await using tested = await migrate(script, action);
      expect(await tested.commands.all('SELECT * FROM orders')).toEqual([{ user: 1 }]);
      await expect(tested.commands.all(addOrphan)).rejects.toMatchObject({ code: 'constraint' });
    }
  },
);

test.each([
  ['DELETE FROM users', 'row 1 of orders refers to a row that users lacks'],
  ['DROP TABLE users', 'a row that users lacks'],
  [rebuild.replace('PRIMARY KEY', ''), 'foreign key mismatch'],
])('a migration that breaks a foreign key fails (%#)', async (script, message) => {
  await expect(migrate(script)).rejects.toThrow(message);
});

test.each([
  ['release', withPragmas, 'incomplete migration'],
  ['release', 'PRAGMA defer_foreign_keys = ON', 'seven'],
  ['rollBack', withPragmas, 'seven'],
] as const)('a timer that follows a %s has foreign keys (%#)', async (end, script, history) => {
  const { db } = beginMigration(script);
  db[end]();
  db.begin();
  expect(() => db.run(addOrphan)).toThrow('FOREIGN KEY');
  // After a crash at this point, a migrated database must not pass for that of the previous slot.
  await db.close();
  expect(db.open()).toEqual({ slot: 7, version: 2, history });
});

test('a crash before the end of its slot undoes a migration', async () => {
  const { db } = beginMigration(rebuild);
  db.release();
  await db.close();
  expect(db.open().history).toBe('seven');
  expect(() => db.run('UPDATE users SET email = NULL')).toThrow('NOT NULL');
});

test('an error advises removing a pragma only if no statement can depend on it', () => {
  const { db } = new TestStore();
  expect(() => db.exec('PRAGMA journal_mode = WAL')).toThrow('remove the statement');
  expect(() => db.exec('PRAGMA foreign_keys = OFF')).toThrow('to a migration');
  expect(() => db.exec('PRAGMA case_sensitive_like = ON')).toThrow('rewrite any SQL');
  expect(() => db.exec('PRAGMA main.user_version = 2')).toThrow('write PRAGMA user_version');
});
