/** Tests the behavior on each system, with the platform and the system calls replaced. */
import fs from 'node:fs';
import os from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import * as platform from './index.ts';

const runOn = (name: NodeJS.Platform) => vi.spyOn(os, 'platform').mockReturnValue(name);
const errorWith = (code: string) => Object.assign(new Error(code), { code });
const failWith = (code: string) => (): never => {
  throw errorWith(code);
};

function createDirectory(): string {
  const directory = fs.mkdtempSync(join(os.tmpdir(), 'rsl-platform-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  return directory;
}

describe('syncing a directory', () => {
  test('opens it for writing on Windows, which refuses to flush it otherwise', () => {
    runOn('win32');
    const open = vi.spyOn(fs, 'openSync').mockReturnValue(1_000);
    const fsync = vi.spyOn(fs, 'fsyncSync').mockReturnValue();
    const close = vi.spyOn(fs, 'closeSync').mockReturnValue();
    platform.syncDirectorySync('log');
    expect(open.mock.calls).toEqual([['log', 'r+']]);
    expect([fsync.mock.calls, close.mock.calls]).toEqual([[[1_000]], [[1_000]]]);
  });

  test.each(['linux', 'darwin', 'win32'] as const)('reports a failure on %s', async (name) => {
    runOn(name);
    vi.spyOn(fs, 'openSync').mockImplementationOnce(failWith('EIO'));
    vi.spyOn(fs.promises, 'open').mockRejectedValueOnce(errorWith('EIO'));
    expect(() => platform.syncDirectorySync('log')).toThrow('EIO');
    await expect(platform.syncDirectory('log')).rejects.toThrow('EIO');
  });
});

test.each([
  ['linux', 0],
  ['darwin', 1],
  ['win32', 1],
] as const)('on %s, a durable write needs %i flushes', async (name, count) => {
  runOn(name);
  const file = join(createDirectory(), 'file');
  const fd = fs.openSync(file, 'w');
  const flushedContents: string[] = [];
  vi.spyOn(fs, 'fdatasync').mockImplementation((_, done) => {
    flushedContents.push(fs.readFileSync(file, 'utf8'));
    done(null);
  });
  await platform.writeDurably(fd, Buffer.from('marker')).finally(() => fs.closeSync(fd));
  expect(flushedContents).toEqual(Array(count).fill('marker'));
});

describe('locking a file', () => {
  test.each([
    ['darwin', 'EAGAIN'],
    ['win32', 'EBUSY'],
  ] as const)('on %s, %s means that the lock is held', async (name, code) => {
    runOn(name);
    vi.spyOn(fs, 'openSync').mockReturnValueOnce(1_000).mockImplementation(failWith(code));
    expect(await platform.lockFile('lock')).toBe(1_000);
    expect(await platform.lockFile('lock')).toBe('held');
  });

  test('waits on Windows for a scanner to close the file', async () => {
    runOn('win32');
    const open = vi.spyOn(fs, 'openSync').mockImplementation(failWith('EBUSY'));
    open.mockImplementationOnce(failWith('EBUSY')).mockReturnValueOnce(1_000);
    expect(await platform.lockFile('lock')).toBe(1_000);
  });

  test('does not count as a lock if the flag is ignored', async () => {
    runOn('darwin');
    vi.spyOn(fs, 'openSync').mockReturnValueOnce(1_000).mockReturnValueOnce(1_001);
    const close = vi.spyOn(fs, 'closeSync').mockReturnValue();
    expect(await platform.lockFile('lock')).toBeUndefined();
    expect(close.mock.calls).toEqual([[1_001], [1_000]]);
  });
});

describe('a change to a file that is open elsewhere', () => {
  const variants = [
    ['blocking', async (change: () => void) => platform.retryIfOpenSync(change)],
    ['asynchronous', (change: () => void) => platform.retryIfOpen(async () => change())],
  ] as const;

  test.each(variants)('is repeated on Windows until it succeeds; %s', async (_, retry) => {
    runOn('win32');
    const change = vi.fn().mockImplementationOnce(failWith('EPERM'));
    await retry(change.mockImplementationOnce(failWith('EBUSY')));
    expect(change).toHaveBeenCalledTimes(3);
  });

  test('fails in the end on Windows', () => {
    runOn('win32');
    vi.spyOn(Atomics, 'wait').mockReturnValue('timed-out');
    expect(() => platform.retryIfOpenSync(failWith('EPERM'))).toThrow('EPERM');
  });

  test.each(variants)('fails at once elsewhere; %s', async (_, retry) => {
    runOn('darwin');
    const change = vi.fn(failWith('EPERM'));
    await expect(retry(change)).rejects.toThrow('EPERM');
    expect(change).toHaveBeenCalledOnce();
  });
});

test('free space is counted in fragments, where Node reports their size', () => {
  const stats = { type: 0, bsize: 2 ** 20, blocks: 100, bfree: 9, bavail: 8, files: 0, ffree: 0 };
  expect(platform.freeBytesOf(stats)).toBe(8 * 2 ** 20);
  expect(platform.freeBytesOf({ ...stats, frsize: 4_096 })).toBe(8 * 4_096);
  expect(platform.freeBytesOf({ ...stats, blocks: 0 })).toBe(Number.MAX_SAFE_INTEGER);
});

describe('a boot', () => {
  test.each(['darwin', 'win32'] as const)('is recognized by its time on %s', (name) => {
    runOn(name);
    const now = vi.spyOn(Date, 'now').mockReturnValue(1e12);
    const uptime = vi.spyOn(os, 'uptime').mockReturnValue(30);
    const bootId = platform.readBootId();
    now.mockReturnValue(1e12 + 3_600_900);
    uptime.mockReturnValue(3_630);
    expect(platform.isCurrentBoot(bootId)).toBe(true);
    uptime.mockReturnValue(3_590); // The machine rebooted ten seconds after the first reading.
    expect(platform.isCurrentBoot(bootId)).toBe(false);
  });

  test('is never recognized on Linux without /proc', () => {
    runOn('linux');
    vi.spyOn(fs, 'readFileSync').mockImplementation(failWith('ENOENT'));
    expect(platform.isCurrentBoot(platform.readBootId())).toBe(false);
  });
});

describe('replacing a file', () => {
  test.each([false, true])('keeps the old file after a failure (isShared: %s)', (isShared) => {
    const directory = createDirectory();
    const file = join(directory, 'settings');
    platform.replaceFile(file, 'old', { isShared });
    vi.spyOn(fs, 'renameSync').mockImplementationOnce(failWith('EIO'));
    expect(() => platform.replaceFile(file, 'new', { isShared })).toThrow('EIO');
    expect(fs.readdirSync(directory)).toEqual(['settings']);
    expect(fs.readFileSync(file, 'utf8')).toBe('old');
  });

  test('accepts a directory that cannot be synced only for a shared file', () => {
    runOn('linux');
    const directory = createDirectory();
    const { openSync } = fs;
    vi.spyOn(fs, 'openSync').mockImplementation((path, ...rest) =>
      path === directory ? failWith('EACCES')() : openSync(path, ...rest),
    );
    platform.replaceFile(join(directory, 'users'), 'new', { isShared: true });
    expect(() => platform.replaceFile(join(directory, 'state'), 'new')).toThrow('EACCES');
  });

  test('overwrites the temporary file that a crash has left behind', () => {
    const directory = createDirectory();
    fs.writeFileSync(join(directory, 'settings.new'), 'incomplete');
    platform.replaceFile(join(directory, 'settings'), 'new');
    expect(fs.readdirSync(directory)).toEqual(['settings']);
    expect(fs.readFileSync(join(directory, 'settings'), 'utf8')).toBe('new');
  });

  test('follows a link to a shared file', ({ skip }) => {
    if (process.platform === 'win32') skip('needs symbolic links to files');
    const [link, target] = [join(createDirectory(), 'link'), join(createDirectory(), 'users')];
    fs.writeFileSync(target, 'old');
    fs.symlinkSync(target, link);
    const synced: number[] = [];
    vi.spyOn(fs, 'fsyncSync').mockImplementation((fd) => synced.push(fs.fstatSync(fd).ino));
    platform.replaceFile(link, 'new', { isShared: true });
    expect(fs.readFileSync(target, 'utf8')).toBe('new');
    expect(synced.at(-1)).toBe(fs.statSync(dirname(target)).ino);
  });
});
