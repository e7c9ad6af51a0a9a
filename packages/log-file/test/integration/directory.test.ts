/** Tests the checks made when a log is opened: identity, directory permissions and options. */
import fs from 'node:fs';
import path from 'node:path';
import { defaultOptions } from '../../src/options.ts';
import { defaultLimits } from '@rsl/core';
import { describe, expect, test } from 'vitest';
import { prepareDirectory } from '../../src/format/directory.ts';
import { type FileSystem, createFileSystem } from '../../src/format/file-system.ts';
import { fileLog } from '../../src/index.ts';
import {
  mountSkipReason,
  createImmutableDirectory,
  mountReadOnly,
  resizeMount,
  mountTmpfs,
} from '../mounts.ts';
import {
  append,
  createContext,
  KiB,
  MiB,
  openAndRecover,
  openFileLog,
  range,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';

test('lets two processes probe the same directory concurrently', () => {
  // Both probes run before either process has the lock, so they must not interfere. The loser must
  // get RSL_STORAGE_LOCKED, not RSL_STORAGE_UNUSABLE.
  const directory = createTempDirectory();
  const real = createFileSystem('durable');
  const outerProbe: FileSystem = {
    ...real,
    open(file, mode) {
      let fd = -1;
      const innerProbe: FileSystem = {
        ...real,
        close(innerFd) {
          real.close(innerFd);
          fd = real.open(file, mode);
        },
      };
      prepareDirectory(directory, innerProbe);
      return fd;
    },
  };
  expect(() => prepareDirectory(directory, outerProbe)).not.toThrow();
  expect(fs.readdirSync(directory)).toEqual([]);
});

describe('store identity (S8)', () => {
  test('rejects a different group or replica, and reports both values', async () => {
    const directory = createTempDirectory();
    await (await openAndRecover(directory)).log.close();
    const openAs = (overrides: Parameters<typeof createContext>[0]) =>
      openFileLog(directory, smallOptions, undefined, createContext(overrides));
    await expect(openAs({ group: 'other' })).rejects.toMatchObject({
      code: 'RSL_WRONG_STORE',
      message: expect.stringMatching(/group "test", not "other"/),
    });
    await expect(openAs({ self: 7 })).rejects.toMatchObject({
      code: 'RSL_WRONG_STORE',
      message: expect.stringMatching(/replica 1, not 7/),
    });
  });

  test('treats an unreadable identity as corruption, never as an empty store', async () => {
    const directory = createTempDirectory();
    await (await openAndRecover(directory)).log.close();
    const file = path.join(directory, 'identity');
    const original = fs.readFileSync(file, 'utf8');
    for (const text of ['', '{', 'null', '[]', '{"format":1}', original.replace('test', 'tess')]) {
      fs.writeFileSync(file, text);
      await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT', file });
    }
  });

  test('rejects a segment of another store', async () => {
    const [target, other] = [createTempDirectory(), createTempDirectory()];
    for (const directory of [target, other]) await (await openAndRecover(directory)).log.close();
    const name = '0000000001.log';
    fs.copyFileSync(path.join(other, name), path.join(target, name));
    await expect(openFileLog(target)).rejects.toMatchObject({
      code: 'RSL_LOG_CORRUPT',
      offset: 16,
    });
  });

  test('opens after a crash at any step of creating the store', async () => {
    const reference = createTempDirectory();
    await (await openAndRecover(reference)).log.close();
    const calls = countCalls(createTempDirectory());
    for (let callsMax = 0; callsMax < (await calls); callsMax++) {
      const directory = createTempDirectory();
      await expect(openFileLog(directory, smallOptions, failAfter(callsMax))).rejects.toThrow();
      const { log } = await openAndRecover(directory);
      await append(log, [vote(1)]);
      await log.close();
      expect((await openAndRecover(directory)).records).toEqual([vote(1)]);
    }
  });
});

/** Counts the file system calls made by opening an empty directory. */
async function countCalls(directory: string): Promise<number> {
  const counter = { calls: 0 };
  const log = await openFileLog(directory, smallOptions, failAfter(Infinity, counter));
  const { calls } = counter;
  await log.close();
  return calls;
}

/** Returns a file system that fails every call after the first `callsMax`. */
function failAfter(callsMax: number, counter = { calls: 0 }): ReturnType<typeof createFileSystem> {
  const files = createFileSystem('durable');
  const wrap =
    <A extends unknown[], R>(call: (...args: A) => R) =>
    (...args: A): R => {
      if (counter.calls++ >= callsMax)
        throw Object.assign(new Error('EIO: injected failure'), { code: 'EIO' });
      return call(...args);
    };
  const { open, write, close, rename, remove, syncDirectory } = files;
  return {
    open: wrap(open),
    write: wrap(write),
    close,
    rename: wrap(rename),
    remove: wrap(remove),
    syncDirectory: wrap(syncDirectory),
  };
}

describe('an unusable path', () => {
  test('is rejected with an error that names the path', async () => {
    const directory = createTempDirectory();
    const file = path.join(directory, 'file');
    fs.writeFileSync(file, '');
    for (const unusable of [file, path.join(file, 'log'), '/proc/rsl/log', '/sys/rsl']) {
      await expect(openFileLog(unusable), unusable).rejects.toMatchObject({
        code: 'RSL_STORAGE_UNUSABLE',
        message: expect.stringContaining(unusable),
      });
    }
  });
});

describe('a restricted file system', () => {
  test('rejects a read-only file system', async ({ skip }) => {
    const mountPoint = mountTmpfs('ro') ?? skip(mountSkipReason);
    await expect(openFileLog(mountPoint)).rejects.toMatchObject({
      code: 'RSL_STORAGE_UNUSABLE',
      message: expect.stringContaining('read-only'),
    });
  });

  test('rejects an existing store on a read-only mount, even for root', async ({ skip }) => {
    const directory = createTempDirectory();
    await (await openAndRecover(directory)).log.close();
    const mountPoint = mountReadOnly(directory) ?? skip(mountSkipReason);
    await expect(openFileLog(mountPoint)).rejects.toMatchObject({
      code: 'RSL_STORAGE_UNUSABLE',
      message: expect.stringContaining('read-only'),
    });
    // The failed open left the store intact and unlocked.
    await (await openAndRecover(directory)).log.close();
  });

  test('rejects an immutable directory', async ({ skip }) => {
    const directory =
      createImmutableDirectory() ?? skip('chattr +i needs root and a file system such as ext4');
    await expect(openFileLog(directory)).rejects.toMatchObject({
      code: 'RSL_STORAGE_UNUSABLE',
      message: expect.stringContaining('check owner and mode'),
    });
  });

  test("rejects another user's store", async ({ skip }) => {
    skip(process.getuid?.() !== 0, 'acting as another user needs root');
    const directory = createTempDirectory();
    await (await openAndRecover(directory)).log.close();
    process.seteuid?.(65_534);
    try {
      await expect(openFileLog(directory)).rejects.toMatchObject({
        code: 'RSL_STORAGE_UNUSABLE',
        message: expect.stringContaining('chown -R 65534'),
      });
    } finally {
      process.seteuid?.(0);
    }
    await (await openAndRecover(directory)).log.close();
  });

  test('fails to create a store on a full disk, and succeeds later', async ({ skip }) => {
    const mountPoint = mountTmpfs('size=512k') ?? skip(mountSkipReason);
    const options = { ...smallOptions, segmentBytes: 1 * MiB };
    await expect(openFileLog(mountPoint, options)).rejects.toMatchObject({
      code: 'RSL_STORAGE_FULL',
    });
    expect(fs.readdirSync(mountPoint).filter((name) => !name.startsWith('lock'))).toEqual([]);
    resizeMount(mountPoint, '8m');
    const { log } = await openAndRecover(mountPoint, options);
    await log.close();
  });
});

describe('options', () => {
  test('rejects invalid options before opening anything', () => {
    const invalid: [string, object][] = [
      ['directory', {}],
      ['segmentBytes', { segmentBytes: 1 }],
      ['segmentBytes', { segmentBytes: 64 * KiB + 1 }],
      ['segmentBytes', { segmentBytes: '64' }],
      ['waitingBytesMax', { waitingBytesMax: 256 * MiB }],
      ['storeBytesMax', { segmentBytes: 1 * MiB, storeBytesMax: 3 * MiB - 1 }],
      ['moved', { moved: 'yes' }],
      ['sync', { sync: 'sometimes' }],
      ['bytesInSegments', { bytesInSegments: 1 }],
    ];
    for (const [option, options] of invalid) {
      expect(() => fileLog(option === 'directory' ? '' : '/tmp/x', options)).toThrow(
        expect.objectContaining({ code: 'RSL_INVALID_OPTION', option }),
      );
    }
  });

  test('allows more waiting bytes than a replica can queue', () => {
    const { frameBytesMax, logQueueBytesMax } = defaultLimits;
    expect(defaultOptions.waitingBytesMax).toBeGreaterThan(logQueueBytesMax + frameBytesMax);
  });

  test('stops the log when pending appends exceed waitingBytesMax', async () => {
    const { log } = await openAndRecover(createTempDirectory(), {
      ...smallOptions,
      waitingBytesMax: 1 * MiB,
    });
    const results = await Promise.allSettled(
      range(1, 4).map((slot) => append(log, [vote(slot, 1, 400_000)])),
    );
    expect(results[3]).toMatchObject({
      status: 'rejected',
      reason: {
        code: 'RSL_STORAGE_FAILED',
        message: expect.stringContaining('waitingBytesMax, 1048576'),
        cause: { code: 'RSL_OVERLOADED' },
      },
    });
    await log.close();
  });

  test('allows segmentBytes to change between opens', async () => {
    const directory = createTempDirectory();
    let slot = 0;
    for (const segmentBytes of [64 * KiB, 256 * KiB, 128 * KiB, 64 * KiB]) {
      const { log, records } = await openAndRecover(directory, { ...smallOptions, segmentBytes });
      expect(records).toHaveLength(slot);
      for (const _ of range(1, 12)) await append(log, [vote(++slot, 1, 15_000)]);
      await log.close();
    }
  });
});
