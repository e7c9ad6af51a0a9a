/** Tests that the store stays usable wherever the time limit interrupts a resent query. */
import { join } from 'node:path';
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, onDisk } from '@rsl/machine';
import { type SqlDatabase, SqliteStore } from '@rsl/state-sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { createFolder } from '../fixture.ts';

function repeat(db: SqlDatabase, script: string): never {
  for (;;) db.exec(script);
}

const machine = defineMachine({
  state: onDisk<SqliteStore>(),
  migrate: { 2: (db) => db.exec('CREATE TABLE t (n)') },
  commands: { add: (db) => [db.run('INSERT INTO t VALUES (1)'), db.all('SELECT n FROM t').length] },
  queries: { repeat },
});

test.each([
  'WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r) SELECT n, n || n FROM r',
  "SELECT n, date('2020-01-01') FROM t",
  'INSERT INTO t VALUES (2) RETURNING n; DELETE FROM t WHERE n = 1',
  'CREATE TABLE u (n); DROP TABLE u',
])('an interrupted query leaves no trace: %s', async (args) => {
  const store = () => new SqliteStore(join(createFolder(), 'state.sqlite'));
  const instance = machine.create({ store, queryTimeoutMs: 30 });
  await instance.open?.();
  onTestFinished(() => instance.close?.());
  const solo = new Solo(instance);
  solo.switchTo();
  const query = instance.codec.encodeQuery?.({ name: 'repeat', args }) as Uint8Array;
  for (let count = 1; count <= 30; count += 1) {
    expect(instance.runResent((i) => [{ query }][i])[0]).toThrow('ran for more than 30 ms');
    expect(await solo.commands.add()).toEqual([1, count]);
  }
});
