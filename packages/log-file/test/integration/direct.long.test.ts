/** Tests that a log behaves the same with direct I/O. */
import fs from 'node:fs';
import path from 'node:path';
import { silentLogger } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { logStoreCases } from '@rsl/testing';
import { directFlag } from '@rsl/platform';
import { beforeEach, describe, expect, test, type TestContext, vi } from 'vitest';
import { fileLog, type FileLogOptions } from '../../src/index.ts';
import { type FileSystem, createFileSystem } from '../../src/format/file-system.ts';
import { mountSkipReason, mountRamfs } from '../mounts.ts';
import {
  append,
  createContext,
  createDirectoryOnDisk,
  KiB,
  MiB,
  openAndRecover,
  openFileLog,
  range,
  formatRecords,
  vote,
  writers,
} from '../fixture.ts';
import { openGroup, createSharedLog } from '../shared/fixture.ts';

const direct = withInternalOptions({
  direct: true,
  segmentBytes: 256 * KiB,
  writeBytesMax: 64 * KiB,
});

/** Independent of the log's own probe, so that a broken probe cannot make these tests skip. */
function probeDirectIo(): boolean {
  const { O_CREAT, O_WRONLY } = fs.constants;
  let fd: number | undefined;
  try {
    fd = fs.openSync(path.join(createDirectoryOnDisk(), 'a'), O_CREAT | O_WRONLY | directFlag());
    fs.writeSync(fd, 'unaligned');
  } catch {
    // The unaligned write must fail; otherwise these tests could not catch alignment bugs.
    if (fd !== undefined) return true;
  } finally {
    if (fd !== undefined) fs.closeSync(fd);
  }
  return false;
}

const isSupported = probeDirectIo();
const needsDirectWrites = ({ skip }: TestContext): void =>
  skip(!isSupported, 'TMPDIR must be on a disk that supports O_DIRECT');

/** Returns the open flags of the only segment that this process has open for writing. */
function readSegmentFlags(directory: string): { isDirect: boolean; isSynced: boolean } {
  const allFlags = fs.readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      const file = fs.readlinkSync(`/proc/self/fd/${fd}`);
      if (!file.startsWith(`${directory}/`) || !file.endsWith('.log')) return [];
      const info = fs.readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8');
      return [Number.parseInt(/flags:\s+(\d+)/.exec(info)?.[1] ?? '', 8)];
    } catch {
      return []; // The descriptor that readdirSync used is already closed.
    }
  });
  const writable = allFlags.filter((flags) => (flags & fs.constants.O_RDWR) !== 0);
  expect(writable).toHaveLength(1);
  const has = (flag: number): boolean => ((writable[0] as number) & flag) !== 0;
  return { isDirect: has(directFlag()), isSynced: has(fs.constants.O_DSYNC) };
}

describe.each(['thread', 'inline'] as const)('direct I/O with the %s writer', (kind) => {
  const writer = writers[kind];
  beforeEach(needsDirectWrites);

  // Starting a thread for each case is slow, and the thread writes from the same buffers.
  for (const { name, run } of kind === 'inline' ? logStoreCases : []) {
    test(name, () => {
      const directory = createDirectoryOnDisk();
      return run((owner) => openFileLog(directory, direct, undefined, createContext(owner)));
    });
  }

  test('stores values larger than a write and larger than a segment', async () => {
    const directory = createDirectoryOnDisk();
    const { log } = await openAndRecover(directory, { ...direct, ...writer });
    const votes = [vote(1, 1, 100 * KiB + 1), vote(2, 1, MiB + 1), vote(3)];
    for (const record of votes) await append(log, [record]);
    await log.close();
    const reopened = await openAndRecover(directory, direct);
    expect(formatRecords(reopened.records)).toEqual(formatRecords(votes));
    await reopened.log.close();
  });

  // A simulated power failure cannot check this: a VM treats whatever reaches its disk as durable.
  test.each([true, false])(
    'opens every segment with O_DSYNC (S1); direct: %s',
    async (isDirect) => {
      const directory = createDirectoryOnDisk();
      const { log } = await openAndRecover(directory, { ...direct, ...writer, direct: isDirect });
      for (const slot of range(1, 4)) {
        expect(readSegmentFlags(directory)).toEqual({ isDirect, isSynced: true });
        await append(log, [vote(slot, 1, 200 * KiB)]);
      }
      await log.close();
    },
  );

  test('reads new writes even after read-ahead has cached their blocks', async () => {
    const directory = createDirectoryOnDisk();
    const { log } = await openAndRecover(directory, {
      ...direct,
      ...writer,
      segmentBytes: 2 * MiB,
    });
    const votes = range(1, 300).map((slot) => vote(slot, 1, 100 + 53 * slot));
    await append(log, votes.slice(0, 1));
    for (let slot = 1; slot < votes.length; slot += 1) {
      const next = append(log, votes.slice(slot, slot + 1));
      const [read] = await Promise.all([log.read(slot, slot, MiB), next]);
      expect(read.map((stored) => stored.value.bytes.length)).toEqual([100 + 53 * slot]);
    }
    await log.close();
    const reopened = await openAndRecover(directory, { ...direct, direct: false });
    expect(formatRecords(reopened.records)).toEqual(formatRecords(votes));
    await reopened.log.close();
  });
});

describe('direct I/O in a shared log', () => {
  beforeEach(needsDirectWrites);

  for (const { name, run } of logStoreCases) {
    test(name, () => {
      const shared = createSharedLog(createDirectoryOnDisk(), direct);
      return run((owner) => openGroup(shared, 'test', owner));
    });
  }
});

test('preallocates segments with direct I/O', async (context) => {
  needsDirectWrites(context);
  const real = createFileSystem('durable');
  const open = vi.fn<FileSystem['open']>(real.open);
  const { log } = await openAndRecover(createDirectoryOnDisk(), direct, { ...real, open });
  open.mockClear();
  for (const slot of range(1, 3)) await append(log, [vote(slot, 1, 200 * KiB)]);
  const created = open.mock.calls.filter(([, mode]) => mode === 'create');
  expect(new Set(created.map(([, , isDirect]) => isDirect))).toEqual(new Set([true]));
  await log.close();
});

test('falls back to the page cache with a warning if O_DIRECT is unsupported', async ({ skip }) => {
  const directory = mountRamfs() ?? skip(mountSkipReason);
  const warn = vi.fn();
  const context = createContext({ logger: { ...silentLogger, warn } });
  const { log } = await openAndRecover(directory, direct, undefined, context);
  for (const slot of range(1, 3)) await append(log, [vote(slot, 1, 200 * KiB)]);
  expect(readSegmentFlags(directory)).toEqual({ isDirect: false, isSynced: true });
  expect(warn.mock.calls).toEqual([
    [{ directory }, expect.stringContaining('using the page cache')],
  ]);
  await log.close();
});

test.each([{ direct: 'yes' }, { direct: true, sync: 'none' }])('rejects %o', (options) => {
  expect(() => fileLog('somewhere', options as FileLogOptions)).toThrow(/direct/);
});
