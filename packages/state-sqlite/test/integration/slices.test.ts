/** Tests a machine of slices whose state is a database. */
import { join } from 'node:path';
import { defineMachine, defineSlice, onDisk, testMachine, timer } from '@rsl/machine';
import { type SqlDatabase, SqliteStore } from '@rsl/state-sqlite';
import { expect, expectTypeOf, test } from 'vitest';
import { createFolder } from '../fixture.ts';

const state = onDisk<SqliteStore>();
const writer = defineSlice(state, {
  timers: { insert: timer<string>() },
  commands: {
    plan: (_db, name: string, { timers }) => timers.after(1).insert(name),
    insert(db, name) {
      expectTypeOf(db).toEqualTypeOf<SqlDatabase>();
      db.run('INSERT INTO users VALUES (?)', name);
    },
  },
});
const reader = defineSlice(state, { queries: { users: (db) => db.all('SELECT * FROM users') } });

test("slices share the database that the machine's migrations create", async () => {
  const machine = defineMachine({
    state,
    slices: { reader, writer },
    migrate: { 2: (db) => db.exec('CREATE TABLE users (name TEXT)') },
  });
  const file = join(createFolder(), 'state.sqlite');
  await using tested = await testMachine(machine, { store: () => new SqliteStore(file) });
  await tested.commands.plan('ann');
  await tested.advanceTime(1);
  expect(await tested.queries.users()).toEqual([{ name: 'ann' }]);
});
