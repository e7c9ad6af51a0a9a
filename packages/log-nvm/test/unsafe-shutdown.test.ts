/** Tests an NVM log whose memory reports that a power failure may have lost writes. */
import fs from 'node:fs';
import { silentLogger } from '@rsl/core';
import { emptyMembership, type LogRecord, type LogStore } from '@rsl/core/protocol';
import { expect, test, vi } from 'vitest';
import { growNvmLog, lockNvmLog } from '../src/index.ts';
import { layout } from '../src/layout.ts';
import { FakeSysfs } from './fake-sysfs.ts';
import { append, createContext, createTempFilePath, MiB, openLog } from './fixture.ts';
import { recoverRecords, testOptions, vote } from './fixture.ts';

const decidedThrough: LogRecord = { kind: 'decided-through', slot: 1 };

function configurationOf(log: LogStore, voters: number): LogRecord {
  const members = Array.from({ length: voters }, (_, i) => {
    const store = i === 0 ? log.info().store : `${i}`.padStart(16, '0');
    return { id: i + 1, store, role: 'voter' as const, addresses: {} };
  });
  const membership = { ...emptyMembership, group: 'ab'.repeat(16), number: 1, members };
  return { kind: 'configuration', membership };
}

/** Creates a log with a decided and an undecided vote, on the modules 0 and 1. */
async function setUp({ voters = 3, driver = 'nfit', isOnVolume = false, hasCounts = true } = {}) {
  const [file, sysfs] = [createTempFilePath(), new FakeSysfs()];
  for (const module of [0, 1, 2]) sysfs.setCount(module, hasCounts ? 7 : undefined, driver);
  sysfs.place(file, [0, 1], { isOnVolume });
  const warnings: string[] = [];
  const warn = (fields: object, text: string) => warnings.push(`${text} ${JSON.stringify(fields)}`);
  const open = (options = {}) => {
    const context = createContext({ logger: { ...silentLogger, warn } });
    return openLog(file, { ...testOptions, sysfs: sysfs.path, ...options }, context);
  };
  const readStore = async (options = {}) => {
    const log = await open(options);
    const { store } = log.info();
    await log.close();
    return store;
  };
  const log = await open();
  const { store } = log.info();
  await append(log, [configurationOf(log, voters), vote(1), decidedThrough, vote(2)]);
  await log.close();
  return { file, sysfs, store, warnings, open, readStore };
}

const versionsOf = (file: string): number[] =>
  [layout.superblockAAt, layout.superblockBAt].map((at) =>
    fs.readFileSync(file).readUInt32LE(at + 8),
  );

test.each([{}, { driver: 'cxl' }, { isOnVolume: true }])(
  'becomes a new acceptor, once, if a count has changed (%o)',
  async (variant) => {
    const { sysfs, store, warnings, open, readStore } = await setUp(variant);
    sysfs.setCount(2, 8, variant.driver);
    expect([await readStore(), warnings]).toEqual([store, []]);

    sysfs.setCount(1, 8, variant.driver);
    const log = await open();
    const newStore = log.info().store;
    expect(newStore).not.toBe(store);
    expect((await recoverRecords(log)).slice(1)).toEqual([vote(1), decidedThrough]);
    await log.close();
    expect(await readStore()).toBe(newStore);
    expect(warnings).toEqual([expect.stringMatching(/unsafe shutdown may have.*serial-1/)]);
  },
);

test('keeps the undecided votes for a recovery, in case a majority was affected', async () => {
  const { file, sysfs, readStore } = await setUp();
  sysfs.setCount(0, 8);
  await readStore();
  const locked = await lockNvmLog(file);
  expect(await locked.openSurvivorLog()).toMatchObject({ knownThrough: 1, decidedThrough: 2 });
  await locked.release();
});

test.each([1, 2])('refuses to open unchanged if %i voters cannot renew it', async (voters) => {
  const { file, sysfs, open } = await setUp({ voters });
  sysfs.setCount(0, 8);
  const before = fs.readFileSync(file);
  const message = expect.stringContaining('rsl recover');
  await expect(open()).rejects.toMatchObject({ code: 'RSL_LOG_UNSYNCED', message });
  expect(fs.readFileSync(file).equals(before)).toBe(true);
});

test('warns without a count, and raises the format version only to record one', async () => {
  const { file, sysfs, store, warnings, readStore } = await setUp({ hasCounts: false });
  expect(warnings).toEqual([expect.stringMatching(/^cannot read the unsafe.*nmem0, nmem1/)]);
  expect(versionsOf(file)).toEqual([1, 1]);
  for (const module of [0, 1]) sysfs.setCount(module, 7);
  expect(await readStore()).toBe(store);
  expect(versionsOf(file)).toEqual([2, 2]);
  await growNvmLog(file, 2 * MiB);
  expect(versionsOf(file)).toEqual([2, 2]);
  sysfs.setCount(0, 8);
  expect(await readStore()).not.toBe(store);
});

test('notices a change after a start that could not read the count', async () => {
  const { sysfs, store, readStore } = await setUp();
  sysfs.setCount(0, 8);
  expect(await readStore({ sysfs: createTempFilePath() })).toBe(store);
  expect(await readStore()).not.toBe(store);
});

test.each([1, 2])('notices a change although read %i of the count fails', async (failing) => {
  const { sysfs, store, readStore } = await setUp();
  sysfs.setCount(0, 8);
  const { readFileSync } = fs;
  let reads = 0;
  const spy = vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) => {
    if (String(path).endsWith('nmem0/nfit/dirty_shutdown') && ++reads === failing)
      throw new Error('EMFILE');
    return readFileSync(path, options);
  });
  await readStore().finally(() => spy.mockRestore());
  expect(await readStore()).not.toBe(store);
});

test('notices a change if the device is then mounted without DAX', async () => {
  const { sysfs, store, readStore } = await setUp();
  sysfs.setCount(0, 8);
  expect(await readStore({ assumePmem: false })).not.toBe(store);
});

test('follows a log that moves to other modules', async () => {
  const { file, sysfs, store, readStore } = await setUp();
  sysfs.setCount(2, 40);
  sysfs.place(file, [2]);
  expect(await readStore()).toBe(store);
  sysfs.setCount(0, 8);
  expect(await readStore()).toBe(store);
  sysfs.setCount(2, 41);
  expect(await readStore()).not.toBe(store);
});
