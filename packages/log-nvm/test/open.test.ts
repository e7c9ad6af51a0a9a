/** Tests the checks made when an NVM log is created or opened. */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { defaultLimits } from '@rsl/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { nvmLog } from '../src/index.ts';
import { layout } from '../src/layout.ts';
import {
  append,
  createContext,
  MiB,
  openLog,
  testOptions,
  recoverRecords,
  createTempFilePath,
  vote,
} from './fixture.ts';

test('reports the commit mode, and the reason for falling back to fdatasync', async () => {
  const log = await openLog(createTempFilePath(), { bytes: MiB });
  expect(log.info().mode).toMatch(/^nvm, fdatasync: not on persistent memory \(.+\)$/);
  await log.close();
  const assumed = await openLog(createTempFilePath());
  expect(assumed.info().mode).toMatch(/^nvm, pmem assumed, cl(wb|flush(opt)?)$/);
  await assumed.close();
});

test('fails without leaving a file if requirePmem cannot be met', async () => {
  const file = createTempFilePath();
  await expect(openLog(file, { bytes: MiB, requirePmem: true })).rejects.toMatchObject({
    code: 'RSL_DEVICE_UNAVAILABLE',
    message: expect.stringContaining('-o dax'),
  });
  expect(fs.readdirSync(file.slice(0, -'/log'.length))).toEqual([]);
});

test('rejects a log that is too small for logReserveBytes (S5)', async () => {
  const file = createTempFilePath();
  const defaultContext = createContext({ limits: defaultLimits });
  const tooSmall = { code: 'RSL_INVALID_OPTION', option: 'bytes' };
  await expect(openLog(file, testOptions, defaultContext)).rejects.toMatchObject(tooSmall);
  // The check also applies to an existing log that was created with a smaller reserve.
  await (await openLog(file)).close();
  await expect(openLog(file, testOptions, defaultContext)).rejects.toMatchObject(tooSmall);
});

test('lets exactly one of many concurrent creators open the log, and leaves no draft', async () => {
  const file = createTempFilePath();
  const results = await Promise.allSettled(Array.from({ length: 6 }, () => openLog(file)));
  const logs = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  expect(logs).toHaveLength(1);
  for (const result of results) {
    if (result.status === 'rejected') {
      expect(result.reason).toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
    }
  }
  expect(fs.readdirSync(file.slice(0, -'/log'.length))).toEqual(['log']);
  await logs[0]?.close();
});

test('rejects a log of another group or replica (S8)', async () => {
  const file = createTempFilePath();
  await (await openLog(file)).close();
  const wrongStore = { code: 'RSL_WRONG_STORE' };
  await expect(openLog(file, testOptions, createContext({ group: 'x' }))).rejects.toMatchObject(
    wrongStore,
  );
  await expect(openLog(file, testOptions, createContext({ self: 2 }))).rejects.toMatchObject(
    wrongStore,
  );
  await (await openLog(file)).close();
});

test('rejects a file that is not a log without modifying it (S6)', async () => {
  for (const content of [Buffer.alloc(0), Buffer.alloc(MiB), Buffer.from('something else')]) {
    const file = createTempFilePath();
    fs.writeFileSync(file, content);
    await expect(openLog(file)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
    expect(fs.readFileSync(file).equals(content)).toBe(true);
  }
});

test.each([true, false])(
  'reports a truncated file as an error instead of crashing (assumePmem: %s)',
  async (assumePmem) => {
    const file = createTempFilePath();
    const log = await openLog(file, { bytes: MiB, assumePmem });
    await append(log, [vote(1, 1, 5_000)]);
    fs.truncateSync(file, layout.retainedAt);
    await expect(log.read(1, 1, MiB)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
    await expect(append(log, [vote(2)])).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
    await log.close();
    await expect(openLog(file)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  },
);

test.each([true, false])(
  'a probe detects a truncated file (assumePmem: %s)',
  async (assumePmem) => {
    const file = createTempFilePath();
    const log = await openLog(file, { bytes: MiB, assumePmem });
    fs.truncateSync(file, layout.retainedAt);
    const error = await new Promise((resolve) =>
      log.probe ? log.probe(resolve) : resolve('none'),
    );
    expect(error).toMatchObject({ code: 'RSL_STORAGE_FAILED' });
    await log.close();
  },
);

test('reports a copy until it is opened with moved: true (S2a)', async () => {
  const file = createTempFilePath();
  const log = await openLog(file);
  await append(log, [vote(1)]);
  await log.close();
  fs.copyFileSync(file, `${file}.copy`);
  fs.renameSync(`${file}.copy`, file);
  for (const [moved, copied] of [
    [false, 'copied'],
    [true, 'original'],
    [false, 'original'],
  ] as const) {
    const reopened = await openLog(file, { ...testOptions, moved });
    expect(await recoverRecords(reopened)).toEqual([vote(1)]);
    expect(reopened.info().copyStatus).toBe(copied);
    await reopened.close();
  }
});

test('syncs the file and its directory, in case a killed process has not', async () => {
  const file = createTempFilePath();
  await (await openLog(file)).close();
  const synced: string[] = [];
  const { open } = fs.promises;
  const spy = vi.spyOn(fs.promises, 'open').mockImplementation(async (path, flags) => {
    const handle = await open(path, flags);
    return Object.assign(handle, { sync: async () => void synced.push(String(path)) });
  });
  onTestFinished(() => spy.mockRestore());
  await (await openLog(file)).close();
  expect(synced).toEqual([file, fs.realpathSync(dirname(file))]);
});

test('refuses a file in memory unless it is allowed', async ({ skip }) => {
  if (!fs.existsSync('/dev/shm')) skip('needs /dev/shm');
  const file = createTempFilePath();
  const refusal = { code: 'RSL_DEVICE_UNAVAILABLE', message: expect.stringContaining('reboot') };
  const open = (options = {}) => nvmLog(file, { bytes: MiB, ...options }).open(createContext());
  await expect(open()).rejects.toMatchObject(refusal);
  expect(fs.existsSync(file)).toBe(false);
  await (await open({ allowMemoryStorage: true })).close();
  await expect(open()).rejects.toMatchObject(refusal);
});
