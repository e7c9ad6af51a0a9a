/** I/O errors have a code of RSL, and neither a failed start nor `close` leaves anything open. */
import fs from 'node:fs';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import threads from 'node:worker_threads';
import { afterEach, expect, test, vi } from 'vitest';
import { ThreadWriter } from '../src/write/writer.ts';
import { append, createTempDirectory, decidedRecord } from './fixture.ts';
import { openAndRecover, openFileLog } from './fixture.ts';

afterEach(() => void vi.restoreAllMocks());

const throwIoError = (): never => {
  throw Object.assign(new Error('i/o error'), { code: 'EIO' });
};
const unusable = { code: 'RSL_STORAGE_UNUSABLE' };

test.each(['linkSync', 'unlinkSync'] as const)('%s fails while the lock is taken', async (call) => {
  const directory = createTempDirectory();
  const spy = vi.spyOn(fs, call).mockImplementation(throwIoError);
  await expect(openFileLog(directory)).rejects.toMatchObject(unusable);
  spy.mockRestore();
  await (await openFileLog(directory)).close();
});

test('a start does not keep the lock, whichever removal fails', async () => {
  const { unlinkSync } = fs;
  for (const failing of [1, 2, 3]) {
    const directory = createTempDirectory();
    let count = 0;
    const spy = vi
      .spyOn(fs, 'unlinkSync')
      .mockImplementation((file) =>
        String(file).includes('lock.') && ++count === failing ? throwIoError() : unlinkSync(file),
      );
    const log = await openFileLog(directory).catch(() => undefined);
    spy.mockRestore();
    await log?.close();
    await expect(openFileLog(directory).then((next) => next.close())).resolves.toBeUndefined();
  }
});

test('the writer is closed if the last segment cannot be opened for writing', async () => {
  const directory = createTempDirectory();
  await (await openFileLog(directory)).close();
  const { openSync } = fs;
  const channel = vi.spyOn(threads, 'MessageChannel'); // Created with the writer.
  const close = vi.spyOn(ThreadWriter.prototype, 'close');
  vi.spyOn(fs, 'openSync').mockImplementation((file, flags, mode) =>
    channel.mock.calls.length > 0 ? throwIoError() : openSync(file, flags, mode),
  );
  await expect(openFileLog(directory, { sync: 'thread' })).rejects.toMatchObject(unusable);
  expect(close).toHaveBeenCalledOnce();
});

test('a new log syncs the directories above it, even if they already exist', async () => {
  const parent = createTempDirectory();
  const directory = path.join(parent, 'data', 'log');
  fs.mkdirSync(directory, { recursive: true }); // As a start that was killed leaves it.
  const open = vi.spyOn(fs, 'openSync');
  await (await openFileLog(directory, {})).close();
  const opened = open.mock.calls.map(([file]) => file);
  expect(opened).toEqual(expect.arrayContaining([parent, path.join(parent, 'data')]));
});

test('close waits for a read that has a segment open', async () => {
  const { log } = await openAndRecover(createTempDirectory());
  await append(log, [decidedRecord(1, 10)]);
  const { open } = fs.promises;
  const events: string[] = [];
  vi.spyOn(fs.promises, 'open').mockImplementation(async (...args) => {
    // Far more passes of the event loop than closing an idle log needs.
    for (let pass = 0; pass < 5_000; pass += 1) await setImmediate();
    return open(...args);
  });
  await Promise.all([
    log.read(1, 1, 100).then(() => events.push('read')),
    log.close().then(() => events.push('closed')),
  ]);
  expect(events).toEqual(['read', 'closed']);
});

test('a read fails while the records are replayed, or later', async () => {
  const directory = createTempDirectory();
  const first = await openAndRecover(directory);
  await append(first.log, [decidedRecord(1, 10)]);
  await first.log.close();
  const log = await openFileLog(directory);
  vi.spyOn(fs.promises, 'open').mockImplementation(throwIoError);
  await expect(log.recover(() => {})).rejects.toMatchObject(unusable);
  await expect(log.read(1, 1, 100)).rejects.toMatchObject(unusable);
  await log.close();
});
