/** The log waits while no file descriptor is free, loses nothing, and then continues. */
import fs from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { createFileSystem, type FileSystem } from '../src/format/file-system.ts';
import { append, decidedRecord } from './fixture.ts';
import { createManualTimers, createTempDirectory, eventually } from './fixture.ts';
import { KiB, openAndRecover, smallOptions } from './fixture.ts';

afterEach(() => void vi.restoreAllMocks());

const shortage = (): Error => Object.assign(new Error('too many open files'), { code: 'EMFILE' });

/** Each call that needs a descriptor fails if `shouldFail`, given a name for that call. */
async function openFailingLog(shouldFail: (call: string) => boolean) {
  const directory = createTempDirectory();
  const real = createFileSystem('none');
  const state = { isArmed: false, failures: 0, isSynced: true };
  const check = (call: string): void => {
    if (!state.isArmed || !shouldFail(call)) return;
    state.failures += 1;
    throw shortage();
  };
  const files: FileSystem = {
    ...real,
    open(file, mode) {
      check(`open ${mode === 'create' ? 'new' : file}`);
      return real.open(file, mode);
    },
    rename(from, to) {
      real.rename(from, to);
      if (!to.includes('spare')) state.isSynced = false;
    },
    syncDirectory() {
      check('sync');
      state.isSynced = true;
    },
  };
  const { context, fireTimers } = createManualTimers();
  const { log } = await openAndRecover(directory, smallOptions, files, context);
  state.isArmed = true;
  const withTimers = async <T>(work: Promise<T>): Promise<T> => {
    let isSettled = false;
    const settle = () => (isSettled = true);
    work.then(settle, settle);
    await eventually(() => (fireTimers(), isSettled));
    return work;
  };
  return { directory, log, state, withTimers };
}

test('rotation, recycling and a change of ID survive a shortage at each step', async () => {
  const counts = new Map<string, number>();
  const { directory, log, state, withTimers } = await openFailingLog((call) => {
    const count = (counts.get(call) ?? 0) + 1;
    counts.set(call, count);
    return count % 2 === 1;
  });
  for (let slot = 1; slot <= 8; slot++) {
    await expect(withTimers(append(log, [decidedRecord(slot, 40 * KiB)]))).resolves.toBeUndefined();
    expect(state.isSynced).toBe(true);
    if (slot === 4) log.truncate(4);
  }
  const store = await withTimers(log.changeStoreId());
  expect(state.failures).toBeGreaterThan(20);
  state.isArmed = false;
  await log.close();
  const { log: reopened } = await openAndRecover(directory);
  expect(reopened.info()).toMatchObject({ store, firstSlot: 4, lastSlot: 8, damaged: new Map() });
  await reopened.close();
});

test('a read waits for a descriptor', async () => {
  const { log, withTimers } = await openFailingLog(() => false);
  await append(log, [decidedRecord(1, 10)]);
  const open = vi.spyOn(fs.promises, 'open').mockRejectedValueOnce(shortage());
  await expect(withTimers(log.read(1, 1, KiB))).resolves.toHaveLength(1);
  expect(open).toHaveBeenCalledTimes(2);
  await log.close();
});

test('closing does not wait for a descriptor, and keeps what was durable', async () => {
  const { directory, log, state } = await openFailingLog(() => true);
  await append(log, [decidedRecord(1, 40 * KiB)]);
  const waiting = append(log, [decidedRecord(2, 40 * KiB)]).catch((error: unknown) => error);
  await eventually(() => state.failures > 0);
  await log.close();
  expect(await waiting).toMatchObject({ code: 'RSL_STORAGE_FAILED' });
  const { log: reopened } = await openAndRecover(directory);
  expect(reopened.info()).toMatchObject({ lastSlot: 1, damaged: new Map() });
  await reopened.close();
});

test("a shortage while closing a log with sync: 'none' does not count as lost writes", async () => {
  const directory = createTempDirectory();
  const options = { ...smallOptions, sync: 'none' } as const;
  const { log } = await openAndRecover(directory, options);
  await append(log, [decidedRecord(1, 10)]);
  vi.spyOn(fs.promises, 'readdir').mockRejectedValueOnce(shortage());
  await expect(log.close()).rejects.toThrow('too many open files');
  const { log: reopened } = await openAndRecover(directory, options);
  expect(reopened.info().lastSlot).toBe(1);
  await reopened.close();
});
