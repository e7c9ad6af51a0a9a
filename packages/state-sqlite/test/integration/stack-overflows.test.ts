/** Tests statements that run when the stack is nearly full. */
import { join } from 'node:path';
import { defineMachine, onDisk, testMachine } from '@rsl/machine';
import { type SqlDatabase, SqliteStore } from '@rsl/state-sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { createFolder, TestStore } from '../fixture.ts';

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

/** Calls `run` with ever more room on the stack, and returns once it has succeeded. */
function runOnFullStack(run: () => unknown): void {
  try {
    runOnFullStack(run);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    run();
  }
}

test('a statement whose first row has overflowed the stack can run again', () => {
  const store = new TestStore();
  store.command('CREATE TABLE t (n)');
  const select = () => store.db.all('SELECT n FROM t');
  store.db.begin();
  // This prepares the statement. The driver compiles the code for its rows at the first one.
  select();
  store.db.run('INSERT INTO t VALUES (1)');
  runOnFullStack(select);
  expect(select()).toEqual([{ n: 1 }]);
});

// A frequent write runs without a savepoint.
test.each([
  ['a write', '', 1],
  ['a write that returns rows', 'RETURNING rowid', 1],
  ['a frequent write', '', 600],
])('%s takes effect only if it returns, however full the stack is', (_, suffix, earlierWrites) => {
  const insert = (db: SqlDatabase) =>
    db.all(`INSERT INTO t VALUES (@bytes) ${suffix}`, { bytes: Uint8Array.of(1) });
  const outcomeOf = (call: (run: () => unknown) => void) => {
    const store = new TestStore();
    const { db } = store;
    store.command('CREATE TABLE t (bytes)');
    db.begin();
    for (let i = 0; i < earlierWrites; i += 1) insert(db);
    // Each unused argument shifts the frames by one word.
    for (let words = 0; words < 16; words += 1)
      Reflect.apply(call, undefined, [() => insert(db), ...Array<number>(words).fill(0)]);
    return { checksum: db.writeChecksum(), ...db.get('SELECT count(*) AS rows FROM t') };
  };
  expect(outcomeOf(runOnFullStack)).toEqual(outcomeOf((run) => run()));
});
