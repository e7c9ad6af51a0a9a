/** `testMachine` starts from the backup of a state in SQLite. */
import { join } from 'node:path';
import {
  defineMachine,
  effect,
  onDisk,
  silentLogger,
  startNode,
  testMachine,
  timer,
} from '@rsl/node';
import { SqliteStore } from '@rsl/state-sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { createFolder } from '../fixture.ts';

const patiently = { timeoutMs: 60_000 };

const define = (later = {}) =>
  defineMachine({
    state: onDisk<SqliteStore>(),
    migrate: { 2: (db) => db.exec('CREATE TABLE users (name TEXT)'), ...later },
    effects: { greet: effect<string>() },
    timers: { remove: timer<string>() },
    commands: {
      add(db, name: string, { effects, timers }) {
        db.run('INSERT INTO users (name) VALUES (?)', name);
        effects.greet(name);
        timers.after(3_600_000).remove(name);
      },
      remove: (db, name: string) => db.run('DELETE FROM users WHERE name = ?', name),
    },
    queries: { all: (db) => db.all('SELECT * FROM users') },
  });

test('a test has the rows and pending work of a backup, and overwrites no database', async () => {
  const folder = createFolder();
  const [dataDir, backup] = [join(folder, 'data'), join(folder, 'backups')];
  const store = () => new SqliteStore(join(dataDir, 'state.sqlite'));
  const node = await startNode({
    machine: define(),
    dataDir,
    store,
    holdEffects: true,
    logger: silentLogger,
  });
  onTestFinished(() => node.close());
  await node.commands.add('ann', patiently);
  await node.backup(backup, patiently);
  await node.close();

  const next = define({ 3: (db: SqliteStore) => db.exec('ALTER TABLE users ADD age DEFAULT 5') });
  const options = { backup, store: () => new SqliteStore(join(folder, 'test.sqlite')) };
  const tested = await testMachine(next, options);
  onTestFinished(() => tested.close());
  expect(await tested.queries.all()).toEqual([{ name: 'ann', age: 5 }]);
  await tested.restart();
  expect(tested.effects).toMatchObject([{ name: 'greet', payload: 'ann' }]);
  await tested.advanceTime(3_600_000);
  expect(await tested.queries.all()).toEqual([]);
  await tested.close();

  for (const used of [options, { backup, store }])
    await expect(testMachine(next, used)).rejects.toMatchObject({ code: 'RSL_WRONG_STATE' });
});
