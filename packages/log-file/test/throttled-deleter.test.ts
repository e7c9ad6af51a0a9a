// The room of removed segments is given back in steps, and all of it.
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, test, type TestContext, vi } from 'vitest';
import {
  ThrottledDeleter,
  freeStepBytes,
  freeStepMs,
  pendingDeletesMax,
} from '../src/write/throttled-deleter.ts';
import { ThreadWriter } from '../src/write/writer.ts';
import type { FileTask } from '../src/format/file-system.ts';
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
} from './fixture.ts';

afterEach(() => void vi.restoreAllMocks());

/** All hole: it takes no room. */
function fileOf(directory: string, name: string, bytes: number): string {
  const file = path.join(directory, name);
  fs.writeFileSync(file, '');
  fs.truncateSync(file, bytes);
  return file;
}

/** The lengths of files that have no name in it any more, but are open. */
function heldIn(directory: string): number[] {
  return fs.readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      const link = `/proc/self/fd/${fd}`;
      const file = fs.readlinkSync(link);
      const isHeld = file.startsWith(`${directory}/`) && file.endsWith('(deleted)');
      return isHeld ? [fs.statSync(link).size] : [];
    } catch {
      return []; // Closed meanwhile.
    }
  });
}

function holding(...steps: number[]) {
  const time = { nowMs: 0 };
  const [directory, freeing] = [createTempDirectory(), new ThrottledDeleter(() => time.nowMs)];
  const goOnAt = (nowMs: number): number => {
    time.nowMs = nowMs;
    return freeing.runDueStep();
  };
  for (const [i, count] of steps.entries()) {
    const file = fileOf(directory, String(i), count * freeStepBytes);
    freeing.deleteFile(file, () => fs.rmSync(file));
  }
  const left = () => heldIn(directory).reduce((sum, bytes) => sum + bytes / freeStepBytes, 0);
  return { directory, freeing, goOnAt, left, time };
}

test('no segment leaves while the log is recovered; with the next write they do', async () => {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  const segments = () => fs.readdirSync(directory).filter((name) => name.endsWith('.log')).length;
  for (const slot of range(1, 30)) await append(log, [vote(slot, 1, 40 * KiB)]);
  log.truncate(30);
  // As the mark does that is written soon after a log is opened.
  const [records] = await Promise.all([recoverRecords(log), append(log, [vote(31)])]);
  expect(formatRecords(records)).toContain(formatRecords([vote(30, 1, 40 * KiB)])[0]);
  await append(log, [vote(32)]);
  await eventually(() => segments() <= 2);
  await log.close();
});

const needsLinux = ({ skip }: TestContext): void =>
  skip(process.platform !== 'linux', 'listing open files needs /proc');

describe('freeing', () => {
  beforeEach(needsLinux);

  test('a step when one is due, and no burst after a long time', () => {
    const { directory, goOnAt, left } = holding(2, 3);
    expect([goOnAt(100), left()]).toEqual([freeStepMs, 4]);
    expect([goOnAt(101), left()]).toEqual([freeStepMs - 1, 4]);
    expect([goOnAt(100 + freeStepMs), left()]).toEqual([freeStepMs, 3]);
    expect([goOnAt(10_000), left()]).toEqual([freeStepMs, 2]);
    goOnAt(20_000);
    expect([goOnAt(30_000), heldIn(directory)]).toEqual([Infinity, []]);
  });

  test('a step that takes long is followed by a whole rest', () => {
    const { goOnAt, left, time } = holding(3);
    const { ftruncateSync } = fs;
    vi.spyOn(fs, 'ftruncateSync').mockImplementation((fd, bytes) => {
      time.nowMs += 100;
      ftruncateSync(fd, bytes);
    });
    goOnAt(0);
    expect([goOnAt(101), left()]).toEqual([freeStepMs - 1, 2]);
  });

  test('all at once when the medium gets short of room', () => {
    const { directory, goOnAt, left } = holding(2, 3);
    const said = fs.statfsSync(directory);
    const statfs = vi.spyOn(fs, 'statfsSync');
    statfs.mockReturnValue(Object.assign(said, { blocks: 100, bavail: 10 }));
    expect([goOnAt(0), left()]).toEqual([freeStepMs, 4]);
    statfs.mockReturnValue(Object.assign(said, { blocks: 100, bavail: 9 }));
    expect([goOnAt(100), left()]).toEqual([Infinity, 0]);
  });

  test('as much at once as is asked for', () => {
    const { directory, freeing, left } = holding(2, 3, 4);
    freeing.freeNow(6 * freeStepBytes);
    expect(left()).toBe(3);
    freeing.freeNow(Infinity);
    expect(heldIn(directory)).toEqual([]);
  });

  test('small files, and those beyond the bound, go at once', () => {
    const { directory, freeing } = holding(1, ...Array<number>(pendingDeletesMax + 1).fill(2));
    expect(heldIn(directory)).toEqual(Array(pendingDeletesMax).fill(2 * freeStepBytes));
    freeing.freeNow(Infinity);
  });

  test('a segment that has another name stays whole', () => {
    const { directory, freeing } = holding();
    const file = fileOf(directory, 'a', 3 * freeStepBytes);
    fs.linkSync(file, `${file}.backup`);
    freeing.deleteFile(file, () => fs.rmSync(file));
    freeing.runDueStep();
    expect(fs.statSync(`${file}.backup`).size).toBe(3 * freeStepBytes);
  });

  test('a segment whose name may come back is not cut (S1)', () => {
    const { directory, freeing } = holding();
    const file = fileOf(directory, 'a', 3 * freeStepBytes);
    const fd = fs.openSync(file, 'r');
    const removeWithoutSync = () => {
      fs.rmSync(file);
      throw new Error('EIO');
    };
    expect(() => freeing.deleteFile(file, removeWithoutSync)).toThrow('EIO');
    freeing.runDueStep();
    expect(heldIn(directory)).toEqual([3 * freeStepBytes]);
    fs.closeSync(fd);
  });
});

describe('the thread of the writer', () => {
  beforeEach(needsLinux);

  async function retired(bytes: number) {
    const [directory, writer] = [createTempDirectory(), new ThreadWriter('durable')];
    const run = (task: FileTask) => new Promise((resolve) => writer.run(task, resolve));
    const file = fileOf(directory, 'a', bytes);
    expect(await run({ kind: 'retire', file, spare: undefined })).toBeUndefined();
    expect(fs.readdirSync(directory)).toEqual([]);
    return { directory, writer, run };
  }

  test('frees by itself while nothing is asked of it', async () => {
    const { directory, writer } = await retired(4 * MiB);
    await eventually(() => heldIn(directory).length === 0);
    await writer.close();
  });

  test('frees all before it tells of a failure', async () => {
    const { directory, writer, run } = await retired(4_096 * MiB);
    const missing = path.join(directory, 'missing');
    expect(await run({ kind: 'rename', from: missing, to: missing })).toBeInstanceOf(Error);
    expect(heldIn(directory)).toEqual([]);
    await writer.close();
  });

  test('frees as much as it takes anew, and the rest when it ends', async () => {
    // Its steps alone take longer than a test may.
    const bytes = 4_096 * MiB;
    const { directory, writer, run } = await retired(bytes);
    const [draft, file] = [path.join(directory, 'draft'), path.join(directory, 'spare')];
    const fromMs = performance.now();
    const [before = 0] = heldIn(directory);
    await run({ kind: 'prepare', draft, file, bytes: 32 * MiB });
    const [after = 0] = heldIn(directory);
    const stepsMax = 2 + (performance.now() - fromMs) / freeStepMs;
    expect(before - after).toBeGreaterThanOrEqual(32 * MiB);
    expect(before - after).toBeLessThanOrEqual(32 * MiB + stepsMax * freeStepBytes);
    await writer.close();
    expect(heldIn(directory)).toEqual([]);
  });
});
