import fs from 'node:fs';
import { defaultLimits } from '@rsl/core';
import { expect, test } from 'vitest';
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

test('a file system without persistent memory: the mode says so, and why', async () => {
  const log = await openLog(createTempFilePath(), { bytes: MiB });
  expect(log.info().mode).toMatch(/^nvm, msync: no persistent memory is mapped here \(.+\)$/);
  await log.close();
  const assumed = await openLog(createTempFilePath());
  expect(assumed.info().mode).toMatch(/^nvm, pmem assumed, cl(wb|flush(opt)?)$/);
  await assumed.close();
});

test('requirePmem: an error instead, and nothing is left behind', async () => {
  const file = createTempFilePath();
  await expect(openLog(file, { bytes: MiB, requirePmem: true })).rejects.toMatchObject({
    code: 'RSL_DEVICE_UNAVAILABLE',
    message: expect.stringContaining('-o dax'),
  });
  expect(fs.readdirSync(file.slice(0, -'/log'.length))).toEqual([]);
});

test('a log in which no leader would ever take a command is refused (S5)', async () => {
  const file = createTempFilePath();
  const user = createContext({ limits: defaultLimits });
  const tooSmall = { code: 'RSL_INVALID_OPTION', option: 'bytes' };
  await expect(openLog(file, testOptions, user)).rejects.toMatchObject(tooSmall);
  // Also one that was made when less was reserved.
  await (await openLog(file)).close();
  await expect(openLog(file, testOptions, user)).rejects.toMatchObject(tooSmall);
});

test('of many that make it at the same time one has it, and no draft is left', async () => {
  const file = createTempFilePath();
  const all = await Promise.allSettled(Array.from({ length: 6 }, () => openLog(file)));
  const logs = all.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  expect(logs).toHaveLength(1);
  for (const result of all) {
    if (result.status === 'rejected') {
      expect(result.reason).toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
    }
  }
  expect(fs.readdirSync(file.slice(0, -'/log'.length))).toEqual(['log']);
  await logs[0]?.close();
});

test('a log of another group or replica is refused (S8)', async () => {
  const file = createTempFilePath();
  await (await openLog(file)).close();
  const wrong = { code: 'RSL_WRONG_STORE' };
  await expect(openLog(file, testOptions, createContext({ group: 'x' }))).rejects.toMatchObject(
    wrong,
  );
  await expect(openLog(file, testOptions, createContext({ self: 2 }))).rejects.toMatchObject(wrong);
  await (await openLog(file)).close();
});

test('what is no log is refused, and stays as it is (S6)', async () => {
  for (const content of [Buffer.alloc(0), Buffer.alloc(MiB), Buffer.from('something else')]) {
    const file = createTempFilePath();
    fs.writeFileSync(file, content);
    await expect(openLog(file)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
    expect(fs.readFileSync(file).equals(content)).toBe(true);
  }
});

test.each([true, false])(
  'a file that was cut off is an error, no signal (%s)',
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

test('a copy is told from the original until the operator says it was moved (S2a)', async () => {
  const file = createTempFilePath();
  const log = await openLog(file);
  await append(log, [vote(1)]);
  await log.close();
  fs.copyFileSync(file, `${file}.copy`);
  fs.renameSync(`${file}.copy`, file);
  for (const [moved, copied] of [
    [false, 'files'],
    [true, 'no'],
    [false, 'no'],
  ] as const) {
    const again = await openLog(file, { ...testOptions, moved });
    expect(await recoverRecords(again)).toEqual([vote(1)]);
    expect(again.info().copied).toBe(copied);
    await again.close();
  }
});
