/** Tests that an unsynced log survives a process crash, but is rejected after a machine crash. */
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
const flagFileOf = (directory: string): string => path.join(directory, 'unsynced');

/** Returns the directory of an unsynced log whose process was killed after appending one vote. */
async function createKilledLog(): Promise<string> {
  const directory = createTempDirectory();
  const file = new URL('../child.ts', import.meta.url);
  const child = fork(file, ['unsynced', directory], { execArgv: process.execArgv });
  let message = '';
  while (message !== 'appended') [message] = (await once(child, 'message')) as [string];
  child.kill('SIGKILL');
  await once(child, 'exit');
  return directory;
}

/** Simulates a reboot while the log was open, by writing another boot ID to the flag file. */
const simulateReboot = (directory: string): void =>
  fs.writeFileSync(flagFileOf(directory), '00000000-0000-4000-8000-000000000000\n');

describe('an unsynced log', () => {
  test.each(['none', 'thread'] as const)(
    'recovers acknowledged appends after its process is killed; reopened with sync: %s',
    async (sync) => {
      const directory = await createKilledLog();
      const { log, records } = await openAndRecover(directory, { ...smallOptions, sync });
      expect(formatRecords(records)).toEqual([formatRecord(vote(1))]);
      // Opening in a durable mode syncs the files, which clears the flag.
      expect(fs.existsSync(flagFileOf(directory))).toBe(sync === 'none');
      await log.close();
      expect(fs.existsSync(flagFileOf(directory))).toBe(false);
    },
    30_000,
  );

  test('is rejected permanently after a reboot', async () => {
    // Votes that a quorum counted may be lost, and the records themselves cannot show that.
    const directory = createTempDirectory();
    await (await openAndRecover(directory, unsynced)).log.close();
    expect(await inspectLog(directory)).toMatchObject({ mayHaveLostWrites: false });
    simulateReboot(directory);
    expect(await inspectLog(directory)).toMatchObject({ mayHaveLostWrites: true, damage: [] });
    for (const sync of ['none', 'thread'] as const) {
      const opening = openFileLog(directory, { ...smallOptions, sync });
      await expect(opening).rejects.toMatchObject({ code: 'RSL_LOG_UNSYNCED' });
    }
  });

  test('opens normally after a clean close', async () => {
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, unsynced);
    await append(log, [vote(1)]);
    expect(fs.existsSync(flagFileOf(directory))).toBe(true);
    await log.close();
    const reopened = await openAndRecover(directory);
    expect(formatRecords(reopened.records)).toEqual([formatRecord(vote(1))]);
    await reopened.log.close();
  });

  test('stays flagged as unsynced if it is closed after a failed write (S4)', async () => {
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
    expect(fs.existsSync(flagFileOf(directory))).toBe(true);
  });

  test('is rejected after a failed fsync, because a retry would hide the error (S4)', async () => {
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, unsynced);
    const failure = Object.assign(new Error('EIO: i/o error, fsync'), { code: 'EIO' });
    vi.spyOn(fs.promises, 'open').mockRejectedValueOnce(failure);
    await expect(log.close()).rejects.toThrow(/fsync/);
    await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_UNSYNCED' });
  });

  test("does not flag another replica's directory", async () => {
    const directory = createTempDirectory();
    await (await openAndRecover(directory)).log.close();
    const other = openFileLog(directory, unsynced, undefined, createContext({ self: 2 }));
    await expect(other).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
    expect(fs.existsSync(flagFileOf(directory))).toBe(false);
  });

  test('has the same protection when it is shared', async () => {
    const directory = createTempDirectory();
    const open = () => sharedFileLog(directory, unsynced).group().open(createContext());
    const log = await open();
    expect(fs.existsSync(flagFileOf(directory))).toBe(true);
    await log.close();
    expect(fs.existsSync(flagFileOf(directory))).toBe(false);
    simulateReboot(directory);
    await expect(open()).rejects.toMatchObject({ code: 'RSL_LOG_UNSYNCED' });
  });
});
