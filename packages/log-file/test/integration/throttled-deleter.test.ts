/** Tests that the space of deleted segments is freed gradually and completely. */
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, test, type TestContext, vi } from 'vitest';
import {
  ThrottledDeleter,
  deleteStepBytes,
  deleteStepMs,
  pendingDeletesMax,
} from '../../src/write/throttled-deleter.ts';
import { ThreadWriter } from '../../src/write/writer.ts';
import type { FileTask } from '../../src/format/file-system.ts';
import {
  append,
  eventually,
  KiB,
  MiB,
  openAndRecover,
  range,
  recoverRecords,
  formatRecords,
  createTempDirectory,
  vote,
} from '../fixture.ts';

afterEach(() => void vi.restoreAllMocks());

/** Creates a sparse file, which takes no disk space. */
function createSparseFile(directory: string, name: string, bytes: number): string {
  const file = path.join(directory, name);
  fs.writeFileSync(file, '');
  fs.truncateSync(file, bytes);
  return file;
}

/** Returns the sizes of the files that were deleted from `directory` but are still open. */
function deletedFileSizes(directory: string): number[] {
  return fs.readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      const link = `/proc/self/fd/${fd}`;
      const file = fs.readlinkSync(link);
      const isDeleted = file.startsWith(`${directory}/`) && file.endsWith('(deleted)');
      return isDeleted ? [fs.statSync(link).size] : [];
    } catch {
      return []; // The descriptor was closed after the listing.
    }
  });
}

/** Deletes one file per argument; each argument is a file size in steps of `deleteStepBytes`. */
function deleteFiles(...steps: number[]) {
  const time = { nowMs: 0 };
  const [directory, deleter] = [createTempDirectory(), new ThrottledDeleter(() => time.nowMs)];
  const stepAt = (nowMs: number): number => {
    time.nowMs = nowMs;
    return deleter.runDueStep();
  };
  for (const [i, count] of steps.entries()) {
    const file = createSparseFile(directory, String(i), count * deleteStepBytes);
    deleter.deleteFile(file, () => fs.rmSync(file));
  }
  const stepsLeft = () =>
    deletedFileSizes(directory).reduce((sum, bytes) => sum + bytes / deleteStepBytes, 0);
  return { directory, deleter, stepAt, stepsLeft, time };
}

test('does not reclaim segments during recovery, but does with the next write', async () => {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  const countSegments = () =>
    fs.readdirSync(directory).filter((name) => name.endsWith('.log')).length;
  for (const slot of range(1, 30)) await append(log, [vote(slot, 1, 40 * KiB)]);
  log.truncate(30);
  // The append stands in for the sync marker that is written soon after a log is opened.
  const [records] = await Promise.all([recoverRecords(log), append(log, [vote(31)])]);
  expect(formatRecords(records)).toContain(formatRecords([vote(30, 1, 40 * KiB)])[0]);
  await append(log, [vote(32)]);
  await eventually(() => countSegments() <= 2);
  await log.close();
});

const needsLinux = ({ skip }: TestContext): void =>
  skip(process.platform !== 'linux', 'listing open files needs /proc');

describe('ThrottledDeleter', () => {
  beforeEach(needsLinux);

  test('runs one step when due, and does not burst after a long pause', () => {
    const { directory, stepAt, stepsLeft } = deleteFiles(2, 3);
    expect([stepAt(100), stepsLeft()]).toEqual([deleteStepMs, 4]);
    expect([stepAt(101), stepsLeft()]).toEqual([deleteStepMs - 1, 4]);
    expect([stepAt(100 + deleteStepMs), stepsLeft()]).toEqual([deleteStepMs, 3]);
    expect([stepAt(10_000), stepsLeft()]).toEqual([deleteStepMs, 2]);
    stepAt(20_000);
    expect([stepAt(30_000), deletedFileSizes(directory)]).toEqual([Infinity, []]);
  });

  test('waits a full interval after a slow step', () => {
    const { stepAt, stepsLeft, time } = deleteFiles(3);
    const { ftruncateSync } = fs;
    vi.spyOn(fs, 'ftruncateSync').mockImplementation((fd, bytes) => {
      time.nowMs += 100;
      ftruncateSync(fd, bytes);
    });
    stepAt(0);
    expect([stepAt(101), stepsLeft()]).toEqual([deleteStepMs - 1, 2]);
  });

  test('frees everything at once when the disk is low on space', () => {
    const { directory, stepAt, stepsLeft } = deleteFiles(2, 3);
    const stats = fs.statfsSync(directory);
    const statfs = vi.spyOn(fs, 'statfsSync');
    statfs.mockReturnValue(Object.assign(stats, { blocks: 100, bavail: 10 }));
    expect([stepAt(0), stepsLeft()]).toEqual([deleteStepMs, 4]);
    statfs.mockReturnValue(Object.assign(stats, { blocks: 100, bavail: 9 }));
    expect([stepAt(100), stepsLeft()]).toEqual([Infinity, 0]);
  });

  test('frees a requested number of bytes immediately', () => {
    const { directory, deleter, stepsLeft } = deleteFiles(2, 3, 4);
    deleter.freeNow(6 * deleteStepBytes);
    expect(stepsLeft()).toBe(3);
    deleter.freeNow(Infinity);
    expect(deletedFileSizes(directory)).toEqual([]);
  });

  test('does not throttle small files, or files beyond pendingDeletesMax', () => {
    const { directory, deleter } = deleteFiles(1, ...Array<number>(pendingDeletesMax + 1).fill(2));
    expect(deletedFileSizes(directory)).toEqual(Array(pendingDeletesMax).fill(2 * deleteStepBytes));
    deleter.freeNow(Infinity);
  });

  test('does not truncate a segment that has another hard link', () => {
    const { directory, deleter } = deleteFiles();
    const file = createSparseFile(directory, 'a', 3 * deleteStepBytes);
    fs.linkSync(file, `${file}.backup`);
    deleter.deleteFile(file, () => fs.rmSync(file));
    deleter.runDueStep();
    expect(fs.statSync(`${file}.backup`).size).toBe(3 * deleteStepBytes);
  });

  test('does not truncate a segment whose deletion is not durable (S1)', () => {
    const { directory, deleter } = deleteFiles();
    const file = createSparseFile(directory, 'a', 3 * deleteStepBytes);
    const fd = fs.openSync(file, 'r');
    const removeWithoutSync = () => {
      fs.rmSync(file);
      throw new Error('EIO');
    };
    expect(() => deleter.deleteFile(file, removeWithoutSync)).toThrow('EIO');
    deleter.runDueStep();
    expect(deletedFileSizes(directory)).toEqual([3 * deleteStepBytes]);
    fs.closeSync(fd);
  });
});

describe('the writer thread', () => {
  beforeEach(needsLinux);

  async function retireFile(bytes: number) {
    const [directory, writer] = [createTempDirectory(), new ThreadWriter('durable')];
    const run = (task: FileTask) => new Promise((resolve) => writer.run(task, resolve));
    const file = createSparseFile(directory, 'a', bytes);
    expect(await run({ kind: 'retire', file, spare: undefined })).toBeUndefined();
    expect(fs.readdirSync(directory)).toEqual([]);
    return { directory, writer, run };
  }

  test('frees space in the background while idle', async () => {
    const { directory, writer } = await retireFile(4 * MiB);
    await eventually(() => deletedFileSizes(directory).length === 0);
    await writer.close();
  });

  test('frees all pending space before reporting a failure', async () => {
    const { directory, writer, run } = await retireFile(4_096 * MiB);
    const missing = path.join(directory, 'missing');
    expect(await run({ kind: 'rename', from: missing, to: missing })).toBeInstanceOf(Error);
    expect(deletedFileSizes(directory)).toEqual([]);
    await writer.close();
  });

  test('frees as much as it preallocates, and the rest on close', async () => {
    // At the throttled rate, freeing this much would outlast the test.
    const bytes = 4_096 * MiB;
    const { directory, writer, run } = await retireFile(bytes);
    const [temp, file] = [path.join(directory, 'draft'), path.join(directory, 'spare')];
    const startedMs = performance.now();
    const [before = 0] = deletedFileSizes(directory);
    await run({ kind: 'preallocate', temp, file, bytes: 32 * MiB });
    const [after = 0] = deletedFileSizes(directory);
    const stepsMax = 2 + (performance.now() - startedMs) / deleteStepMs;
    expect(before - after).toBeGreaterThanOrEqual(32 * MiB);
    expect(before - after).toBeLessThanOrEqual(32 * MiB + stepsMax * deleteStepBytes);
    await writer.close();
    expect(deletedFileSizes(directory)).toEqual([]);
  });
});
