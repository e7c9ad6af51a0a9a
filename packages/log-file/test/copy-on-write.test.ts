/** Tests a log on a full copy-on-write volume, where even an overwrite or a rename needs space. */
import fs from 'node:fs';
import os from 'node:os';
import { expect, test } from 'vitest';
import { createFileSystem, type FileSystem } from '../src/format/file-system.ts';
import { createSharedFileLog, resolveSharedOptions } from '../src/shared/shared-file-log.ts';
import {
  append,
  createContext,
  createTempDirectory,
  eventually,
  formatRecords,
  openAndRecover,
  range,
  smallOptions,
  vote,
} from './fixture.ts';

const noSpace = { code: 'ENOSPC' };
/** Node has no name for this error. */
const noQuota = { code: 'UNKNOWN', errno: -os.constants.errno.EDQUOT };

/** Fails the calls that `disk.failing` names. A failed write leaves garbage in its whole range. */
function createDisk(fields: object = noSpace) {
  const real = createFileSystem('none');
  const disk = { failing: '', failures: 0 };
  const fail = (syscall: string): never => {
    disk.failures += 1;
    throw Object.assign(new Error('no space'), { ...fields, syscall });
  };
  const files: FileSystem = {
    ...real,
    write(fd, bytes, position) {
      if (disk.failing !== 'write') return real.write(fd, bytes, position);
      real.write(fd, new Uint8Array(bytes.length).fill(0xa5), position);
      fail('write');
    },
    rename: (from, to) =>
      disk.failing === 'rename' && to.endsWith('.log') ? fail('rename') : real.rename(from, to),
    syncDirectory: () => {
      if (disk.failing === 'fsync') fail('fsync');
    },
  };
  return Object.assign(disk, { files });
}

const hasSpare = (directory: string) =>
  fs.readdirSync(directory).some((name) => name.startsWith('spare'));

async function openLog(disk: ReturnType<typeof createDisk>) {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory, smallOptions, disk.files);
  await eventually(() => hasSpare(directory));
  return { directory, log };
}

async function readBack(directory: string) {
  const { log, records } = await openAndRecover(directory, smallOptions);
  await log.close();
  return formatRecords(records);
}

/** These fill more than one segment. */
const votes = range(1, 12).map((slot) => vote(slot, 1, 9_000));

test.each([
  ['write', noSpace],
  ['write', noQuota],
  ['rename', noSpace],
])('waits while a %s fails with %o, and then stores every append', async (call, fields) => {
  const disk = createDisk(fields);
  const { directory, log } = await openLog(disk);
  disk.failing = call;
  let isSettled = false;
  const appends = Promise.all(votes.map((record) => append(log, [record]))).finally(() => {
    isSettled = true;
  });
  await eventually(() => log.info().bytesFree === 0);
  const { steps } = log.ioProgress();
  // The retries count as progress, so that the replica does not stop as if the disk hung.
  await eventually(() => log.ioProgress().steps > steps + 1);
  if (call === 'write') expect(hasSpare(directory)).toBe(false);
  expect(isSettled).toBe(false);
  disk.failing = '';
  await appends;
  expect(log.info().bytesFree).toBeGreaterThan(0);
  await log.close();
  expect(await readBack(directory)).toEqual(formatRecords(votes));
});

test('a close fails the waiting append, and keeps the acknowledged ones', async () => {
  const disk = createDisk();
  const { directory, log } = await openLog(disk);
  await append(log, [vote(1)]);
  disk.failing = 'write';
  const waiting = append(log, [vote(2)]).catch((error: Error) => error.message);
  await eventually(() => log.info().bytesFree === 0);
  await log.close();
  expect(await waiting).toContain('the disk is full; free up space, then restart');
  expect(await readBack(directory)).toEqual(formatRecords([vote(1)]));
});

test('a failed sync of the directory is not repeated, and stops the log (S4)', async () => {
  const disk = createDisk();
  const { log } = await openLog(disk);
  disk.failing = 'fsync';
  await expect(Promise.all(votes.map((record) => append(log, [record])))).rejects.toMatchObject({
    code: 'RSL_STORAGE_FAILED',
    message: expect.stringContaining('the disk is full'),
  });
  expect(disk.failures).toBe(1);
  await log.close();
});

test('a shared log waits too, and its groups can close meanwhile', async () => {
  const disk = createDisk();
  const directory = createTempDirectory();
  const options = resolveSharedOptions(directory, smallOptions);
  const shared = createSharedFileLog(directory, options, { files: disk.files });
  const open = (group: string) => shared.group().open(createContext({ group }));
  const [a, b] = [await open('a'), await open('b')];
  disk.failing = 'write';
  const appends = Promise.all([append(a, [vote(1)]), append(b, [vote(1)])]);
  await eventually(() => b.info().bytesFree === 0);
  await a.close();
  for (const group of ['a', 'new'])
    await expect(open(group)).rejects.toMatchObject({ code: 'RSL_STORAGE_FULL' });
  disk.failing = '';
  await appends;
  await append(b, [vote(2)]);
  const reopened = await open('a');
  expect(reopened.info().lastSlot).toBe(1);

  disk.failing = 'write';
  const waiting = append(b, [vote(3)]).catch((error: unknown) => error);
  await Promise.all([reopened.close(), b.close()]);
  expect(await waiting).toMatchObject({ code: 'RSL_STORAGE_FAILED' });
});
