/** Tests statements that run when the stack is nearly full. */
import { join } from 'node:path';
import { defineMachine, onDisk, testMachine } from '@rsl/machine';
import { type SqlDatabase, SqliteStore } from '@rsl/state-sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { createFolder } from '../fixture.ts';

const overflow = (db: SqlDatabase, sql: string): unknown => [db.all(sql), overflow(db, sql)];

/** Tries the statement with ever more room on the stack, until it succeeds. */
function retry(db: SqlDatabase, sql: string): unknown {
  try {
    return retry(db, sql);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return db.all(sql);
  }
}

async function start() {
  const file = join(createFolder(), 'state.sqlite');
  const machine = defineMachine({
    state: onDisk<SqliteStore>(),
    migrate: { 2: (db) => db.exec('CREATE TABLE t (n); INSERT INTO t VALUES (1), (2)') },
    commands: { overflow, count: (db) => db.all('SELECT n FROM t').length },
    queries: { overflow, retry },
  });
  const started = await testMachine(machine, { store: () => new SqliteStore(file) });
  onTestFinished(() => started.close());
  return started;
}

const statements = [
  'SELECT n FROM t',
  "SELECT date(n, 'unixepoch') FROM t",
  'INSERT INTO t VALUES (3) RETURNING n',
  'CREATE TABLE IF NOT EXISTS u (n)',
];

test.each(statements)('an overflow in a query leaves the database usable: %s', async (sql) => {
  const { commands, queries } = await start();
  await expect(queries.overflow(sql)).rejects.toMatchObject({ code: 'RSL_QUERY_FAILED' });
  await queries.retry(sql);
  expect(await commands.count()).toBe(2);
});

test.each(statements)('an overflow in a command stops the machine: %s', async (sql) => {
  const { commands } = await start();
  await expect(commands.overflow(sql)).rejects.toMatchObject({ code: 'RSL_STATE_MACHINE_FAILED' });
});
