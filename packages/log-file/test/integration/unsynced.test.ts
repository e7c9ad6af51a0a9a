// A log that is not synced: what a process leaves is there, what a machine leaves is refused.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { createFileSystem } from '../../src/format/file-system.ts';
import { sharedFileLog } from '../../src/index.ts';
import { inspectLog } from '../../src/inspect/index.ts';
import type { FileLogOptions } from '../../src/options.ts';
import {
  append,
  createContext,
  openAndRecover,
  openFileLog,
  formatRecord,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';

const unsynced: FileLogOptions = { ...smallOptions, sync: 'none' };
const markOf = (directory: string): string => path.join(directory, 'unsynced');

/** With one vote in it, as a process leaves it that was killed. */
async function abandoned(): Promise<string> {
  const directory = createTempDirectory();
  const file = new URL('../child.ts', import.meta.url);
  const child = fork(file, ['abandon', directory], { execArgv: process.execArgv });
  let said = '';
  while (said !== 'appended') [said] = (await once(child, 'message')) as [string];
  child.kill('SIGKILL');
  await once(child, 'exit');
  return directory;
}

/** As if the machine had lost power while the log was open, and everything was on the medium. */
const losePower = (directory: string): void =>
  fs.writeFileSync(markOf(directory), '00000000-0000-4000-8000-000000000000\n');

describe('a log that is not synced', () => {
  test.each(['none', 'thread'] as const)(
    'has what was durable when its process is killed, whoever opens it next: %s',
    async (sync) => {
      const directory = await abandoned();
      const { log, records } = await openAndRecover(directory, { ...smallOptions, sync });
      expect(formatRecords(records)).toEqual([formatRecord(vote(1))]);
      // Once it is synced, a machine may stop as it likes.
      expect(fs.existsSync(markOf(directory))).toBe(sync === 'none');
      await log.close();
      expect(fs.existsSync(markOf(directory))).toBe(false);
    },
    30_000,
  );

  test('is refused for good when the machine has started anew', async () => {
    // Votes may be gone that were counted, and nothing in the log says so (P1).
    const directory = createTempDirectory();
    await (await openAndRecover(directory, unsynced)).log.close();
    expect(await inspectLog(directory)).toMatchObject({ mayHaveLostWrites: false });
    losePower(directory);
    expect(await inspectLog(directory)).toMatchObject({ mayHaveLostWrites: true, damage: [] });
    for (const sync of ['none', 'inline', 'thread'] as const) {
      const opening = openFileLog(directory, { ...smallOptions, sync });
      await expect(opening).rejects.toMatchObject({ code: 'RSL_LOG_UNSYNCED' });
    }
  });

  test('is like any other once it was closed', async () => {
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, unsynced);
    await append(log, [vote(1)]);
    expect(fs.existsSync(markOf(directory))).toBe(true);
    await log.close();
    const again = await openAndRecover(directory);
    expect(formatRecords(again.records)).toEqual([formatRecord(vote(1))]);
    await again.log.close();
  });

  test('that has failed is not vouched for when it is closed (S4)', async () => {
    const directory = createTempDirectory();
    const files = createFileSystem('none');
    let isFailing = false;
    const { log } = await openAndRecover(directory, unsynced, {
      ...files,
      write(fd, bytes, position) {
        if (isFailing) throw Object.assign(new Error('EIO: i/o error'), { code: 'EIO' });
        files.write(fd, bytes, position);
      },
    });
    isFailing = true;
    await expect(append(log, [vote(1)])).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
    await log.close();
    expect(fs.existsSync(markOf(directory))).toBe(true);
  });

  test('is refused once a sync has failed, for the next one would not say so (S4)', async () => {
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, unsynced);
    const failure = Object.assign(new Error('EIO: i/o error, fsync'), { code: 'EIO' });
    vi.spyOn(fs.promises, 'open').mockRejectedValueOnce(failure);
    await expect(log.close()).rejects.toThrow(/fsync/);
    await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_UNSYNCED' });
  });

  test('of another replica is left as it is', async () => {
    const directory = createTempDirectory();
    await (await openAndRecover(directory)).log.close();
    const other = openFileLog(directory, unsynced, undefined, createContext({ self: 2 }));
    await expect(other).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
    expect(fs.existsSync(markOf(directory))).toBe(false);
  });

  test('of many groups has the same guard', async () => {
    const directory = createTempDirectory();
    const open = () => sharedFileLog(directory, unsynced).group().open(createContext());
    const log = await open();
    expect(fs.existsSync(markOf(directory))).toBe(true);
    await log.close();
    expect(fs.existsSync(markOf(directory))).toBe(false);
    losePower(directory);
    await expect(open()).rejects.toMatchObject({ code: 'RSL_LOG_UNSYNCED' });
  });
});
