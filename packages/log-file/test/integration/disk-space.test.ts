/** Tests how a log behaves on a full disk, and how it reports free space. */
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import type { FileLogStore } from '../../src/file-log-store.ts';
import { type FileSystem, createFileSystem } from '../../src/format/file-system.ts';
import { mountSkipReason, resizeMount, mountTmpfs } from '../mounts.ts';
import {
  append,
  contextWithClock,
  eventually,
  KiB,
  MiB,
  openAndRecover,
  openFileLog,
  range,
  formatRecords,
  smallOptions,
  writers,
  createTempDirectory,
  createManualTimers,
  vote,
} from '../fixture.ts';

/** The long delay keeps timed sync markers from using space at unpredictable moments. */
const options = { ...smallOptions, syncMarkerDelayMs: 60_000 };
const full = { code: 'RSL_STORAGE_FULL' };

/** Simulates a disk on which no segment can be allocated while `full` is set. */
class FillableDisk {
  full = false;
  drafts = 0;
  readonly files: FileSystem;
  constructor() {
    const real = createFileSystem('none');
    this.files = {
      ...real,
      open: (file, mode) => {
        if (mode === 'create' && file.includes('draft') && this.full) {
          this.drafts += 1;
          throw Object.assign(new Error('ENOSPC: no space left'), { code: 'ENOSPC' });
        }
        return real.open(file, mode);
      },
    };
  }
}

/** Appends votes starting at `from` until one does not fit, and returns its slot. */
async function fill(log: FileLogStore, from: number, length = 9_000): Promise<number> {
  for (let slot = from; ; slot += 1) {
    try {
      await append(log, [vote(slot, 1, length)]);
    } catch (error) {
      expect(error).toMatchObject(full);
      return slot;
    }
  }
}

describe('a full disk (S5)', () => {
  test('rejects an append that does not fit, and accepts it once there is space', async () => {
    const disk = new FillableDisk();
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, options, disk.files);
    disk.full = true;
    const slot = await fill(log, 1);
    expect(slot).toBeGreaterThan(6);
    // The rejected append is not stored, and the log has not failed.
    await append(log, []);
    expect(await log.read(slot, slot, 1)).toEqual([]);
    await expect(append(log, [vote(slot, 1, 9_000)])).rejects.toMatchObject({
      ...full,
      message: expect.stringContaining('free up disk space'),
    });
    disk.full = false;
    await append(log, [vote(slot, 1, 9_000)]);
    await log.close();
    const reopened = await openAndRecover(directory, options);
    expect(formatRecords(reopened.records)).toEqual(
      formatRecords(range(1, slot).map((n) => vote(n, 1, 9_000))),
    );
    await reopened.log.close();
  });

  test('also rejects the appends made before the rejection was reported', async () => {
    // A small later append may assume that the rejected one is durable.
    const disk = new FillableDisk();
    const { log } = await openAndRecover(createTempDirectory(), options, disk.files);
    disk.full = true;
    const slot = await fill(log, 1);
    const order: string[] = [];
    let error: unknown;
    await new Promise<void>((resolve) => {
      log.append([vote(slot, 1, 9_000)], (reason) => {
        error = reason;
        order.push('large');
        // The caller has seen the rejection, so this append is attempted.
        log.append([vote(slot, 1, 1)], (later) => {
          order.push(`later ${String(later?.code)}`);
          resolve();
        });
      });
      log.append([vote(slot + 1, 1, 1)], (reason) => order.push(`small ${reason === error}`));
      log.append([], (reason) => order.push(`barrier ${reason === error}`));
    });
    expect(error).toMatchObject(full);
    expect(order).toEqual(['large', 'small true', 'barrier true', 'later undefined']);
    expect((await log.read(slot, slot + 1, 1)).map((value) => value.slot)).toEqual([slot]);
    await log.close();
  });

  test('deletes the last spare to make room for an append that is larger than it', async () => {
    const limits = { ...options, segmentBytes: 64 * KiB, storeBytesMax: 256 * KiB };
    const { log } = await openAndRecover(createTempDirectory(), limits);
    await append(log, [vote(1, 1, 150 * KiB)]);
    expect(await log.read(1, 1, 1e9)).toHaveLength(1);
    await log.close();
  });

  test('stores the appends that precede the rejected one', async () => {
    const disk = new FillableDisk();
    const { log } = await openAndRecover(createTempDirectory(), options, disk.files);
    disk.full = true;
    const appends = range(1, 40).map((slot) => append(log, [vote(slot, 1, 9_000)]));
    const results = await Promise.allSettled(appends);
    const stored = results.findIndex(({ status }) => status === 'rejected');
    expect(stored).toBeGreaterThan(6);
    for (const result of results.slice(stored)) {
      expect(result).toMatchObject({ status: 'rejected', reason: full });
    }
    expect(await log.read(1, 40, 1e9)).toHaveLength(stored);
    await log.close();
  });

  test('frees space by truncation, using a reserved block to record it', async () => {
    const disk = new FillableDisk();
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, options, disk.files);
    disk.full = true;
    let slot = await fill(log, 1);
    for (const _ of range(1, 5)) {
      log.truncate(slot);
      const next = await fill(log, slot);
      expect(next).toBeGreaterThan(slot + 4);
      slot = next;
    }
    await log.close();
    const reopened = await openAndRecover(directory, options, disk.files);
    expect(reopened.log.info().firstSlot).toBeGreaterThan(20);
    await reopened.log.close();
  });

  test('does not spend the reserved block on a truncation that frees nothing', async () => {
    const disk = new FillableDisk();
    const { context, fireTimers } = createManualTimers();
    const { log } = await openAndRecover(createTempDirectory(), options, disk.files, context);
    disk.full = true;
    // Each append takes two blocks, so that only the sync marker reserve remains.
    const slot = await fill(log, 1, 7_000);
    for (const before of [2, 3, 4]) {
      log.truncate(before);
      fireTimers();
      await append(log, []);
      await expect(append(log, [vote(slot, 1, 9_000)])).rejects.toMatchObject(full);
    }
    log.truncate(slot);
    await append(log, [vote(slot, 1, 9_000)]);
    await log.close();
  });

  test('frees a segment only after a concurrent read finishes', async () => {
    const disk = new FillableDisk();
    const { log } = await openAndRecover(createTempDirectory(), options, disk.files);
    disk.full = true;
    const slot = await fill(log, 1);
    const reading = log.read(1, slot - 1, 1e9);
    log.truncate(slot);
    await expect(append(log, [vote(slot, 1, 9_000)])).rejects.toMatchObject(full);
    expect(await reading).toHaveLength(slot - 1);
    await append(log, [vote(slot, 1, 9_000)]);
    await log.close();
  });

  test('frees a segment that a read had delayed, even if nothing is appended', async () => {
    const { context } = createManualTimers();
    let nowMs = 0;
    const clock = { ...context.clock, nowMs: () => nowMs };
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, options, undefined, { ...context, clock });
    for (const slot of range(1, 3)) await append(log, [vote(slot, 1, 40_000)]);
    const reading = log.read(1, 3, 1e9);
    log.truncate(3);
    await append(log, [vote(4)]);
    await reading;
    await eventually(() => {
      nowMs += 1_000;
      log.info();
      return !fs.existsSync(path.join(directory, '0000000001.log'));
    });
    await log.close();
  });

  test('still writes a sync marker on close', async () => {
    // Without the marker, corruption in the last group would look like a torn write.
    const disk = new FillableDisk();
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, options, disk.files);
    disk.full = true;
    const slot = await fill(log, 1, 100);
    await log.close();
    const last = vote(slot - 1, 1, 100);
    const bytes = last.kind === 'vote' ? last.vote.value.bytes : new Uint8Array(0);
    const file = path.join(directory, '0000000002.log');
    const stored = fs.readFileSync(file);
    stored[stored.indexOf(bytes)] = 255;
    fs.writeFileSync(file, stored);
    const reopened = await openAndRecover(directory, options, disk.files);
    expect([...reopened.log.info().damaged.keys()]).toEqual([slot - 1]);
    await reopened.log.close();
  });

  test('deletes a draft that could not be completed', async () => {
    const real = createFileSystem('none');
    let failing = false;
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, options, {
      ...real,
      rename(from, to) {
        if (failing && to.includes('spare')) {
          throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
        }
        real.rename(from, to);
      },
    });
    failing = true;
    await fill(log, 1);
    expect(fs.readdirSync(directory).filter((name) => name.startsWith('draft'))).toEqual([]);
    await log.close();
  });
});

describe('bytesFree', () => {
  test('reports the space that remains under storeBytesMax', async () => {
    const storeBytesMax = 8 * 64 * KiB;
    const { log } = await openAndRecover(createTempDirectory(), { ...options, storeBytesMax });
    const first = log.info().bytesFree;
    expect(first).toBeLessThanOrEqual(storeBytesMax);
    expect(first).toBeGreaterThan(storeBytesMax - 64 * KiB);
    let before = first;
    let slot = 1;
    for (; ; slot += 1) {
      try {
        await append(log, [vote(slot, 1, 4_000)]);
      } catch (error) {
        expect(error).toMatchObject({ ...full, message: expect.stringContaining('storeBytesMax') });
        break;
      }
      const { bytesFree, bytesUsed } = log.info();
      expect(bytesFree).toBeLessThanOrEqual(before);
      expect(bytesUsed).toBeLessThanOrEqual(storeBytesMax);
      before = bytesFree;
    }
    // A 4,000-byte value takes two blocks; segment headers and carry-over groups add overhead.
    expect(slot * 8_192).toBeGreaterThan(first * 0.8);
    expect(log.info().bytesFree).toBeLessThan(2 * 8_192);
    log.truncate(slot);
    await append(log, [vote(slot, 1, 4_000)]);
    expect(log.info().bytesFree).toBeGreaterThan(first / 2);
    await log.close();
  });

  test('excludes space that the disk reports as free but fails to allocate', async () => {
    // A user quota has this effect. A leader that trusted the report would fill up its log.
    const disk = new FillableDisk();
    const { log } = await openAndRecover(createTempDirectory(), options, disk.files);
    disk.full = true;
    let slot = await fill(log, 1);
    expect(log.info().bytesFree).toBeLessThan(64 * KiB);
    log.truncate(slot);
    slot = await fill(log, slot);
    expect(log.info().bytesFree).toBeLessThan(64 * KiB);
    disk.full = false;
    await append(log, [vote(slot, 1, 9_000)]);
    expect(log.info().bytesFree).toBeGreaterThan(64 * KiB);
    await log.close();
  });

  test('counts pending appends as used space', async () => {
    const storeBytesMax = 4 * MiB;
    const { log } = await openAndRecover(createTempDirectory(), { ...options, storeBytesMax });
    const before = log.info().bytesFree;
    const appends = range(1, 10).map((slot) => append(log, [vote(slot, 1, 100_000)]));
    expect(log.info().bytesFree).toBeLessThanOrEqual(before - 1_000_000);
    await Promise.all(appends);
    await log.close();
  });
});

describe('a small file system', () => {
  for (const writer of ['inline', 'thread'] as const) {
    test(`fills up, and accepts appends again once space is freed: ${writer}`, async ({ skip }) => {
      const mountPoint = mountTmpfs('size=600k') ?? skip(mountSkipReason);
      const largeOptions = { ...options, ...writers[writer], segmentBytes: 128 * KiB };
      const { log } = await openAndRecover(mountPoint, largeOptions);
      const slot = await fill(log, 1);
      expect(slot).toBeGreaterThan(20);
      expect(log.info().bytesFree).toBeLessThan(9_000);
      await expect(append(log, [vote(slot, 1, 9_000)])).rejects.toMatchObject(full);
      expect(await log.read(1, slot, 1e9)).toHaveLength(slot - 1);
      // Grow the file system without reopening the log.
      resizeMount(mountPoint, '1200k');
      const next = await fill(log, slot);
      expect(next).toBeGreaterThan(slot + 10);
      await log.close();

      const reopened = await openAndRecover(mountPoint, largeOptions);
      expect(reopened.records).toHaveLength(next - 1);
      reopened.log.truncate(next);
      await append(reopened.log, [vote(next, 1, 9_000)]);
      await reopened.log.close();
    });
  }

  test('uses small segments, and leaves the space that snapshots need', async ({ skip }) => {
    const mountPoint = mountTmpfs('size=16m') ?? skip(mountSkipReason);
    const context = { ...contextWithClock(() => 0) };
    context.limits = { ...context.limits, logReserveBytes: 64 * KiB };
    const log = await openFileLog(mountPoint, {}, undefined, context);
    // A spare can count as used while it is being preallocated, so wait for the only one.
    await eventually(() => log.info().bytesUsed === 2 * MiB);
    const volume = String(fs.statSync(mountPoint).dev);
    const before = log.info().bytesFree;
    expect(before).toBeGreaterThan(14 * MiB);
    log.leaveSpaceForSnapshots('another volume', 3 * MiB);
    expect(log.info().bytesFree).toBe(before);
    log.leaveSpaceForSnapshots(volume, 2 * MiB);
    expect(log.info().bytesFree).toBe(before - 2 * MiB);
    await log.close();
  });

  test('deletes spares to make room for a large append', async ({ skip }) => {
    const mountPoint = mountTmpfs('size=16m') ?? skip(mountSkipReason);
    const { log } = await openAndRecover(mountPoint, {});
    log.leaveSpaceForSnapshots(String(fs.statSync(mountPoint).dev), 2 * MiB);
    // This append is larger than a segment, and fits only if spares are deleted.
    await eventually(() => log.info().bytesUsed >= 12 * MiB);
    await append(log, [vote(1, 1, 6 * MiB)]);
    await log.close();
  });

  test('deletes a spare if other programs have left no space for a snapshot', async ({ skip }) => {
    const mountPoint = mountTmpfs('size=1m') ?? skip(mountSkipReason);
    const context = { ...contextWithClock(() => 0) };
    context.limits = { ...context.limits, logReserveBytes: 64 * KiB };
    const first = await openFileLog(mountPoint, options, undefined, context);
    await eventually(() => first.info().bytesUsed === 3 * 64 * KiB);
    await first.close();
    expect(() => fs.writeFileSync(path.join(mountPoint, 'other'), new Uint8Array(MiB))).toThrow();
    const log = await openFileLog(mountPoint, options, undefined, context);
    await log.recover(() => {});
    log.leaveSpaceForSnapshots(String(fs.statSync(mountPoint).dev), 32 * KiB);
    await eventually(() => fs.statfsSync(mountPoint).bavail > 0);
    await append(log, [vote(1, 1, 40_000)]);
    await log.close();
  });

  test('does not count the space that a save has just taken as free (S5)', async ({ skip }) => {
    const mountPoint = mountTmpfs('size=16m') ?? skip(mountSkipReason);
    const context = { ...contextWithClock(() => 0) };
    context.limits = { ...context.limits, logReserveBytes: 64 * KiB };
    const log = await openFileLog(mountPoint, {}, undefined, context);
    await eventually(() => log.info().bytesUsed === 2 * MiB);
    const volume = String(fs.statSync(mountPoint).dev);
    log.leaveSpaceForSnapshots(volume, 12 * MiB);
    const before = log.info().bytesFree;
    fs.writeFileSync(path.join(mountPoint, 'draft'), new Uint8Array(4 * MiB));
    log.leaveSpaceForSnapshots(volume, 8 * MiB);
    expect(log.info().bytesFree).toBe(before);
    await log.close();
  });

  test('regains its reserve with larger spares if only one inode is free', async ({ skip }) => {
    const mountPoint = mountTmpfs('size=16m,nr_inodes=40') ?? skip(mountSkipReason);
    let nowMs = 0;
    const open = (logReserveBytes: number) => {
      const context = contextWithClock(() => nowMs);
      const limits = { ...context.limits, logReserveBytes };
      return openFileLog(mountPoint, {}, undefined, { ...context, limits });
    };
    const first = await open(64 * KiB);
    await eventually(() => first.info().bytesUsed === 2 * MiB);
    await first.close();
    // The lock takes two inodes, because tmpfs counts a hard link as one.
    for (let i = 0; fs.statfsSync(mountPoint).ffree > 3; i += 1)
      fs.writeFileSync(path.join(mountPoint, `other-${i}`), '');
    const log = await open(4 * MiB);
    await log.recover(() => {});
    log.leaveSpaceForSnapshots(String(fs.statSync(mountPoint).dev), MiB);
    await eventually(() => {
      nowMs += 1_000;
      return log.info().bytesFree > 5 * MiB && fs.statfsSync(mountPoint).ffree === 1;
    });
    await log.close();
  });

  test('tracks the space that other files use and release', async ({ skip }) => {
    const mountPoint = mountTmpfs('size=4m') ?? skip(mountSkipReason);
    let nowMs = 0;
    const log = await openFileLog(
      mountPoint,
      options,
      undefined,
      contextWithClock(() => nowMs),
    );
    await log.recover(() => {});
    const before = log.info().bytesFree;
    expect(before).toBeGreaterThan(3 * MiB);
    fs.writeFileSync(path.join(mountPoint, 'other'), new Uint8Array(3 * MiB));
    // `info` only starts a poll of the disk; a later call returns the result.
    nowMs += 1_000;
    await eventually(() => log.info().bytesFree <= before - 3 * MiB + 64 * KiB);
    fs.rmSync(path.join(mountPoint, 'other'));
    nowMs += 1_000;
    await eventually(() => log.info().bytesFree >= before);
    await log.close();
  });
});
