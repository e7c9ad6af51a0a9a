/** The modes of a store's files, and the background scan for damage to them. */
import { chmodSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { realTimers } from '@rsl/core/protocol';
import Database from 'better-sqlite3';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createFolder, TestStore } from '../fixture.ts';

const isWindows = process.platform === 'win32';

test('only the owner can read the files, also after a load', async ({ skip }) => {
  skip(isWindows, 'needs POSIX files');
  const folder = join(createFolder(), 'new');
  const store = new TestStore(folder);
  const modes = () =>
    ['.', ...readdirSync(folder)].map((name) => statSync(join(folder, name)).mode & 0o777);
  const expected = [0o700, 0o600, 0o600, 0o600];
  expect(modes()).toEqual(expected);
  await store.load(store.save());
  expect(modes()).toEqual(expected);
  chmodSync(store.file, 0o644);
  await store.restart();
  expect(modes()).toEqual(expected);
});

/** Returns a store that has been scanned, and has loaded a snapshot since `watch`. */
async function startWatching() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  vi.spyOn(realTimers, 'setTimeout').mockImplementation(setTimeout);
  vi.spyOn(realTimers, 'clearTimeout').mockImplementation(clearTimeout);
  onTestFinished(() => void vi.useRealTimers().restoreAllMocks());
  const store = new TestStore();
  store.db.exec(`CREATE TABLE t (a, b); CREATE INDEX i ON t (a);
    INSERT INTO t VALUES (1, zeroblob(20000));
    CREATE VIRTUAL TABLE f USING fts5(a); INSERT INTO f VALUES ('fox')`);
  store.command();
  const faults: string[] = [];
  store.db.watch(({ message }) => faults.push(message));
  await store.load(store.save());
  const scan = (): string[] => {
    for (let i = 0; i < 50; i += 1) vi.advanceTimersToNextTimer();
    return faults;
  };
  expect(scan()).toEqual([]);
  return { scan, store };
}

test.each([
  ['t', 'leaf', 0xff],
  ['i', 'leaf', 0],
  ['t', 'overflow', 0],
  ['t', 'overflow', 0xff],
  ['f_data', 'leaf', 0x55],
])('an idle store finds damage in %s: a %s page of bytes %d', async (name, type, byte) => {
  const { scan, store } = await startWatching();
  const other = new Database(store.file, { readonly: true });
  const select = other.prepare('SELECT pageno FROM dbstat WHERE name = ? AND pagetype = ?');
  const end = 4_096 * (select.pluck().get(name, type) as number);
  other.close();
  writeFileSync(store.file, readFileSync(store.file).fill(byte, end - 4_096, end));
  expect(scan()).toEqual([expect.stringContaining('the file is damaged')]);
  expect(() => store.db.begin()).toThrow('SQLITE_CORRUPT');
});

test('an idle store finds that its file is gone', async ({ skip }) => {
  skip(isWindows, 'needs POSIX files');
  const { scan, store } = await startWatching();
  rmSync(store.file);
  expect(scan()).toEqual([expect.stringContaining('has been deleted')]);
});

test('a scan does not make the write-ahead log grow, and ends with the store', async () => {
  const { store } = await startWatching();
  let nowMs = 0;
  const now = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 10));
  onTestFinished(() => now.mockRestore());
  store.db.watch(() => {});
  vi.advanceTimersToNextTimer(); // Reads one page.
  for (let i = 0; i < 16; i += 1) store.command('INSERT INTO t VALUES (2, zeroblob(1e6))');
  expect(statSync(`${store.file}-wal`).size).toBeLessThan(9e6);
  await store.db.close();
  expect(vi.getTimerCount()).toBe(0);
});

test('a scan that writes have interrupted rests as long as one that has finished', async () => {
  const { store } = await startWatching();
  let nowMs = 0;
  const now = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 1_000));
  onTestFinished(() => now.mockRestore());
  store.db.watch(() => {});
  vi.advanceTimersToNextTimer(); // Reads one page, in two seconds.
  store.command('INSERT INTO t VALUES (2, zeroblob(5e6))');
  now.mockClear();
  vi.advanceTimersByTime(399_000);
  expect(now).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1_000);
  expect(now).toHaveBeenCalled();
});
