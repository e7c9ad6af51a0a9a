/** A store needs no other writable folder than its own. */
import { rmSync, watch, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createFolder, TestStore } from '../fixture.ts';

/** These rows exceed the cache of 16 MB, so a sort spills to a file. */
const rows = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 200)
  SELECT printf('%.*c', 100000, 'x') || i AS a FROM n`;

/** A temporary file has no name in its folder, but Linux reports the writes to it as `#INODE`. */
function createsFileIn(folder: string, run: () => unknown): Promise<boolean> {
  const names: string[] = [];
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const watcher = watch(folder, (_, name) => {
    names.push(String(name));
    if (name === 'end') resolve(names.some((one) => /^(#\d+$|etilqs_)/.test(one)));
  });
  onTestFinished(() => watcher.close());
  run();
  writeFileSync(join(folder, 'end'), '');
  return promise;
}

function createStore(): TestStore {
  const store = new TestStore(join(createFolder(), "it's"));
  store.command('CREATE TABLE t (a)', 'INSERT INTO t VALUES (zeroblob(200000))');
  return store;
}
const update = "UPDATE t SET a = printf('%.*c', 200000, 'x')";

test.each([
  ['the savepoint of an update', update],
  ['a sort', `SELECT count(*) FROM (${rows} GROUP BY a)`],
  ['a temporary index', `SELECT count(DISTINCT a) FROM (${rows})`],
])('%s uses the folder of the database, also after another store has gone', async (_, sql) => {
  const [store, other] = [createStore(), createStore()];
  await other.db.close();
  rmSync(dirname(other.file), { recursive: true });
  expect(await createsFileIn(dirname(store.file), () => store.command(sql))).toBe(true);
});

test('SQLITE_TMPDIR chooses another folder', async () => {
  const folder = createFolder();
  vi.stubEnv('SQLITE_TMPDIR', folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  const store = createStore();
  expect(await createsFileIn(folder, () => store.command(update))).toBe(true);
});
