/** FTS5 keeps a version of its settings in each connection, and writes it into the index. */
import { expect, test } from 'vitest';
import { createFolder, TestStore } from '../fixture.ts';

test.each([
  "INSERT INTO f (f) VALUES ('rebuild')",
  "INSERT INTO f (f) VALUES ('optimize')",
  "INSERT INTO f (f, rank) VALUES ('automerge', 2)",
  "INSERT INTO f (b) VALUES ('hen')",
  'DELETE FROM f',
])('after a restart or a load, %s writes the same index', async (statement) => {
  const folder = createFolder();
  const [original, restarted] = [new TestStore(folder, '1'), new TestStore(folder, '2')];
  for (const store of [original, restarted]) {
    store.command('CREATE VIRTUAL TABLE f USING fts5(b)', "INSERT INTO f (b) VALUES ('red fox')");
    store.command("INSERT INTO f (f, rank) VALUES ('pgsz', 32)");
  }
  await restarted.restart();
  const restored = await new TestStore(folder, '3').load(original.save());
  for (const store of [original, restarted, restored])
    expect(store.command(statement)).not.toHaveProperty('code');
  for (const store of [restarted, restored]) expect(store.save()).toEqual(original.save());
});
