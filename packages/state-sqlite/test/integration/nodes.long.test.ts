/** Runs the store in real nodes, through backups and damage. */
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type MemberAddresses, restoreBackup, silentLogger, startNode } from '@rsl/node';
import { SqliteStore } from '@rsl/state-sqlite';
import getPort from 'get-port';
import { expect, onTestFinished, test } from 'vitest';
import { createFolder, machine, TestStore } from '../fixture.ts';

const patiently = { timeoutMs: 60_000 };
const freeAddress = async (): Promise<string> => `127.0.0.1:${await getPort()}`;
const fileOf = (dataDir: string): string => join(dataDir, 'state.sqlite');
/** Starts no thread, which would take long to load the sources. */
const log = { sync: 'none' } as const;
const marker = 'a row to damage';
const setUp = ['CREATE TABLE t (a)', `INSERT INTO t VALUES ('${marker}')`];

/** Leaves it to the handlers to find damage. */
class UnscannedStore extends SqliteStore {
  override watch(): void {}
}

async function start(dataDir: string, id: number, members: MemberAddresses, Store = SqliteStore) {
  const store = () => new Store(fileOf(dataDir));
  const options = { machine, store, log, id, members, dataDir, logger: silentLogger };
  const node = await startNode({ ...options, isolation: 'inline' });
  onTestFinished(() => node.close());
  return node;
}

/** Overwrites the page that holds the marker. */
function damage(file: string): void {
  const bytes = readFileSync(file);
  const page = bytes.indexOf(marker) & ~4_095;
  writeFileSync(file, bytes.fill(0xff, page, page + 4_096));
}

test('a backup restores added and generated columns and a full-text index', async () => {
  const folder = createFolder();
  const node = await start(join(folder, 'old'), 1, { 1: await freeAddress() });
  await node.createGroup(patiently);
  const statements = [
    'CREATE TABLE items (id INTEGER PRIMARY KEY, price, gross AS (price * 2))',
    'INSERT INTO items (price) VALUES (4)',
    "ALTER TABLE items ADD COLUMN note TEXT DEFAULT 'none'",
    'CREATE VIRTUAL TABLE search USING fts5(name)',
    "INSERT INTO search VALUES ('red fox')",
  ];
  await node.commands.run(statements, patiently);
  const { location } = await node.backup(join(folder, 'backups'), patiently);
  await restoreBackup({ backup: location, dataDir: join(folder, 'new') });
  const restored = await start(join(folder, 'new'), 1, { 1: await freeAddress() });
  await restored.createGroup(patiently);
  const rows = await restored.queries.all("SELECT * FROM items, search('fox')", patiently);
  expect(rows).toEqual([{ id: 1, price: 4, gross: 8, note: 'none', name: 'red fox' }]);
});

test('damage stops a node even if its handler catches it, and renewal repairs it', async () => {
  const folder = createFolder();
  const members = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() };
  const startMember = (id: number) => start(join(folder, `${id}`), id, members, UnscannedStore);
  const [first, , third] = await Promise.all([startMember(1), startMember(2), startMember(3)]);
  await first.createGroup(patiently);
  await third.commands.run(setUp, patiently);
  await third.close();
  const rows = [{ a: marker }];

  // The first repair deletes only the database, and the second all of the node's data.
  for (const deleted of [fileOf(join(folder, '3')), join(folder, '3')]) {
    damage(fileOf(join(folder, '3')));
    const damaged = await startMember(3);
    const failure = once(damaged, 'error');
    await damaged.queries.all('SELECT 1', patiently);
    expect(await first.commands.runAndCatch('SELECT * FROM t', patiently)).toEqual(rows);
    const message = expect.stringContaining('SQLITE_CORRUPT');
    expect(await failure).toMatchObject([{ code: 'RSL_STORAGE_FAILED', message }]);
    await damaged.close();

    rmSync(deleted, { recursive: true });
    const renewed = await startMember(3);
    expect(await renewed.queries.all('SELECT * FROM t', patiently)).toEqual(rows);
    const storeOfThird = () => first.status().members.find(({ id }) => id === 3)?.store;
    await expect.poll(storeOfThird).toBe(renewed.status().store);
    await renewed.close();
  }
});

test.each(['a query', 'the scan'])('damage that %s finds stops an idle node', async (finder) => {
  const [dataDir, members] = [createFolder(), { 1: await freeAddress() }];
  const first = await start(dataDir, 1, members);
  await first.createGroup(patiently);
  await first.commands.run(setUp, patiently);
  await first.close();
  damage(fileOf(dataDir));
  const damaged = await start(
    dataDir,
    1,
    members,
    finder === 'a query' ? UnscannedStore : undefined,
  );
  const failure = once(damaged, 'error');
  if (finder === 'a query') await damaged.queries.all('SELECT * FROM t', patiently).catch(() => {});
  const message = expect.stringMatching(/Move it and its -wal file away.*is back$/);
  expect(await failure).toMatchObject([{ code: 'RSL_STORAGE_FAILED', message }]);
  await damaged.close();

  rmSync(fileOf(dataDir));
  const repaired = await start(dataDir, 1, members);
  expect(await repaired.queries.all('SELECT * FROM t', patiently)).toEqual([{ a: marker }]);
});

test('a node rebuilds a database that holds only part of the slot of a migration', async () => {
  const [dataDir, members] = [createFolder(), { 1: await freeAddress() }];
  const first = await start(dataDir, 1, members);
  await first.createGroup(patiently);
  await first.commands.run(setUp, patiently);
  await first.close();
  const { db } = new TestStore(dataDir);
  db.beginMigration();
  db.run('DELETE FROM t');
  db.release();
  db.begin();
  await db.close();
  const restarted = await start(dataDir, 1, members);
  expect(await restarted.queries.all('SELECT * FROM t', patiently)).toEqual([{ a: marker }]);
});

test('a state on disk gets the engine thread, unless an option rules it out', async () => {
  const store = () => new SqliteStore(fileOf(createFolder()));
  const common = { machine, store, log, logger: silentLogger } as const;
  const countThreads = async (options: object): Promise<number> => {
    let count = 0;
    const onWorker = (): number => (count += 1);
    process.on('worker', onWorker);
    const node = await startNode({ ...common, dataDir: createFolder(), ...options });
    await node.close();
    process.off('worker', onWorker);
    return count;
  };
  const member = { id: 1, members: { 1: await freeAddress() } };
  const inline = await countThreads({ ...member, isolation: 'inline' });
  expect(await countThreads(member)).toBe(inline + 1);
  expect(await countThreads({ ...member, timings: { quiesceAfterMs: 60_000 } })).toBe(inline);
  expect(await countThreads({})).toBe(inline);
});

test('damage that a save finds fails every later call', async () => {
  const store = new TestStore();
  store.command(...setUp);
  await store.db.close();
  damage(store.file);
  await store.restart();
  expect(() => store.save()).toThrow('SQLITE_CORRUPT');
  expect(() => store.db.begin()).toThrow('SQLITE_CORRUPT');
});

test('a file that is not a database fails the start', async () => {
  const dataDir = createFolder();
  writeFileSync(fileOf(dataDir), 'not a database'.repeat(100));
  await expect(start(dataDir, 1, { 1: await freeAddress() })).rejects.toThrow('SQLITE_NOTADB');
});
