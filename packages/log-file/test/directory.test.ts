import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { prepareDirectory } from '../src/format/directory.ts';
import { type FileSystem, createFileSystem } from '../src/format/file-system.ts';
import { fileLog } from '../src/index.ts';
import {
  mountSkipReason,
  createImmutableDirectory,
  mountReadOnly,
  resizeMount,
  mountTmpfs,
} from './mounts.ts';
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
} from './fixture.ts';

test('two processes may look at the same directory at the same moment', () => {
  // Both come before either has the lock. The one that loses is told that the directory is locked,
  // not that it cannot be used: so neither look may get in the other's way.
  const directory = createTempDirectory();
  const real = createFileSystem('durable');
  const mine: FileSystem = {
    ...real,
    open(file, how) {
      let fd = -1;
      const theirs: FileSystem = {
        ...real,
        close(theirFd) {
          real.close(theirFd);
          fd = real.open(file, how);
        },
      };
      prepareDirectory(directory, theirs);
      return fd;
    },
  };
  expect(() => prepareDirectory(directory, mine)).not.toThrow();
  expect(fs.readdirSync(directory)).toEqual([]);
});

describe('whose the store is (S8)', () => {
  test('another group, replica or format is refused, and both are named', async () => {
    const directory = createTempDirectory();
    await (await openAndRecover(directory)).log.close();
    const openAs = (change: Parameters<typeof createContext>[0]) =>
      openFileLog(directory, smallOptions, undefined, createContext(change));
    await expect(openAs({ group: 'other' })).rejects.toMatchObject({
      code: 'RSL_WRONG_STORE',
      message: expect.stringMatching(/group "test", not "other"/),
    });
    await expect(openAs({ self: 7 })).rejects.toMatchObject({
      code: 'RSL_WRONG_STORE',
      message: expect.stringMatching(/replica 1, not 7/),
    });
    const file = path.join(directory, 'identity');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('"format":1', '"format":2'));
    await expect(openAs({})).rejects.toMatchObject({
      code: 'RSL_WRONG_STORE',
      message: expect.stringMatching(/format 2, not 1; open it with the version of/),
    });
  });

  test('an identity that cannot be read is damage, never an empty store', async () => {
    const directory = createTempDirectory();
    await (await openAndRecover(directory)).log.close();
    const file = path.join(directory, 'identity');
    const whole = fs.readFileSync(file, 'utf8');
    for (const text of ['', '{', 'null', '[]', '{"format":1}', whole.replace('test', 'tess')]) {
      fs.writeFileSync(file, text);
      await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT', file });
    }
  });

  test('a segment of another store is refused', async () => {
    const [mine, other] = [createTempDirectory(), createTempDirectory()];
    for (const directory of [mine, other]) await (await openAndRecover(directory)).log.close();
    const name = '0000000001.log';
    fs.copyFileSync(path.join(other, name), path.join(mine, name));
    await expect(openFileLog(mine)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT', offset: 16 });
  });

  test('a crash while the store is being made does not stop the next start', async () => {
    const model = createTempDirectory();
    await (await openAndRecover(model)).log.close();
    const calls = countCalls(createTempDirectory());
    for (let at = 0; at < (await calls); at++) {
      const directory = createTempDirectory();
      await expect(openFileLog(directory, smallOptions, stoppingAt(at))).rejects.toThrow();
      const { log } = await openAndRecover(directory);
      await append(log, [vote(1)]);
      await log.close();
      expect((await openAndRecover(directory)).records).toEqual([vote(1)]);
    }
  });
});

/** How many calls an opening of an empty directory makes. */
async function countCalls(directory: string): Promise<number> {
  const counted = { calls: 0 };
  const log = await openFileLog(directory, smallOptions, stoppingAt(Infinity, counted));
  const { calls } = counted;
  await log.close();
  return calls;
}

/** Files whose call number `at` and all later ones fail. */
function stoppingAt(at: number, counted = { calls: 0 }): ReturnType<typeof createFileSystem> {
  const files = createFileSystem('durable');
  const step =
    <A extends unknown[], R>(call: (...given: A) => R) =>
    (...given: A): R => {
      if (counted.calls++ >= at) throw Object.assign(new Error('EIO: stopped'), { code: 'EIO' });
      return call(...given);
    };
  const { open, write, close, rename, remove, syncDirectory } = files;
  return {
    open: step(open),
    write: step(write),
    close,
    rename: step(rename),
    remove: step(remove),
    syncDirectory: step(syncDirectory),
  };
}

describe('a directory that cannot be used', () => {
  test('is named, with what to do', async () => {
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

describe('a medium of its own', () => {
  test('a read-only one', async ({ skip }) => {
    const at = mountTmpfs('ro') ?? skip(mountSkipReason);
    await expect(openFileLog(at)).rejects.toMatchObject({
      code: 'RSL_STORAGE_UNUSABLE',
      message: expect.stringContaining('read-only'),
    });
  });

  test('a store where nobody may write any more, root neither', async ({ skip }) => {
    const directory = createTempDirectory();
    await (await openAndRecover(directory)).log.close();
    const at = mountReadOnly(directory) ?? skip(mountSkipReason);
    await expect(openFileLog(at)).rejects.toMatchObject({
      code: 'RSL_STORAGE_UNUSABLE',
      message: expect.stringContaining('read-only'),
    });
    // Nothing was changed by that, and there is no lock left.
    await (await openAndRecover(directory)).log.close();
  });

  test('a store whose directory must not change', async ({ skip }) => {
    const directory =
      createImmutableDirectory() ?? skip('chattr +i needs root and a file system such as ext4');
    await expect(openFileLog(directory)).rejects.toMatchObject({
      code: 'RSL_STORAGE_UNUSABLE',
      message: expect.stringContaining('check owner and mode'),
    });
  });

  test('a store of somebody else', async ({ skip }) => {
    skip(process.getuid?.() !== 0, 'acting as another user needs root');
    const directory = createTempDirectory();
    await (await openAndRecover(directory)).log.close();
    process.seteuid?.(65_534);
    try {
      await expect(openFileLog(directory)).rejects.toMatchObject({
        code: 'RSL_STORAGE_UNUSABLE',
        message: expect.stringContaining('check owner and mode'),
      });
    } finally {
      process.seteuid?.(0);
    }
    await (await openAndRecover(directory)).log.close();
  });

  test('no room to make the store: RSL_STORAGE_FULL, and it can be made later', async ({
    skip,
  }) => {
    const at = mountTmpfs('size=512k') ?? skip(mountSkipReason);
    const options = { ...smallOptions, segmentBytes: 1 * MiB };
    await expect(openFileLog(at, options)).rejects.toMatchObject({ code: 'RSL_STORAGE_FULL' });
    expect(fs.readdirSync(at).filter((name) => !name.startsWith('lock'))).toEqual([]);
    resizeMount(at, '8m');
    const { log } = await openAndRecover(at, options);
    await log.close();
  });
});

describe('options', () => {
  test('are checked before anything is opened', () => {
    const wrong: [string, object][] = [
      ['directory', {}],
      ['segmentBytes', { segmentBytes: 1 }],
      ['segmentBytes', { segmentBytes: 64 * KiB + 1 }],
      ['segmentBytes', { segmentBytes: '64' }],
      ['writeBytesMax', { writeBytesMax: 128 * MiB }],
      ['waitingBytesMax', { waitingBytesMax: Number.NaN }],
      ['syncMarkerDelayMs', { syncMarkerDelayMs: 0 }],
      ['storeBytesMax', { segmentBytes: 1 * MiB, storeBytesMax: 3 * MiB - 1 }],
      ['moved', { moved: 'yes' }],
      ['sync', { sync: 'sometimes' }],
      ['segmentsBytes', { segmentsBytes: 1 }],
    ];
    for (const [option, options] of wrong) {
      expect(() => fileLog(option === 'directory' ? '' : '/tmp/x', options)).toThrow(
        expect.objectContaining({ code: 'RSL_INVALID_OPTION', option }),
      );
    }
  });

  test('a guard that a replica would run into on a slow disk is refused at the start', async () => {
    const directory = createTempDirectory();
    const opened = (waitingBytesMax: number) =>
      fileLog(directory, { ...smallOptions, waitingBytesMax }).open(createContext());
    const refusal = { code: 'RSL_INVALID_OPTION', option: 'waitingBytesMax' };
    await expect(opened(128 * MiB - 1)).rejects.toMatchObject(refusal);
    await (await opened(128 * MiB)).close();
  });

  test('what waits is bounded: beyond the guard the log stops', async () => {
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

  test('may be others at the next opening', async () => {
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
