// Past the page cache a log is the same log.
import fs from 'node:fs';
import path from 'node:path';
import { silentLogger } from '@rsl/core';
import { logStoreCases } from '@rsl/core/conformance';
import { directFlag } from '@rsl/storage/direct-io';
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
  range,
  formatRecords,
  vote,
} from '../fixture.ts';
import { openGroup, createSharedLog } from '../shared/fixture.ts';

const direct = { direct: true, segmentBytes: 256 * KiB, writeBytesMax: 64 * KiB } as const;

/** Asked in another way than the log does: a log that never goes past the cache must not skip. */
function isPossible(): boolean {
  const { O_CREAT, O_WRONLY } = fs.constants;
  let fd: number | undefined;
  try {
    fd = fs.openSync(path.join(createDirectoryOnDisk(), 'a'), O_CREAT | O_WRONLY | directFlag);
    fs.writeSync(fd, 'no block');
  } catch {
    // Where that is taken, these tests could not fail.
    if (fd !== undefined) return true;
  } finally {
    if (fd !== undefined) fs.closeSync(fd);
  }
  return false;
}

const possible = isPossible();
const needsDirectWrites = ({ skip }: TestContext): void =>
  skip(!possible, 'TMPDIR must be on a disk that supports O_DIRECT');

/** Of the one segment that this process has open for writing. */
function flagsIn(directory: string): { isDirect: boolean; isSynced: boolean } {
  const all = fs.readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      const file = fs.readlinkSync(`/proc/self/fd/${fd}`);
      if (!file.startsWith(`${directory}/`) || !file.endsWith('.log')) return [];
      const info = fs.readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8');
      return [Number.parseInt(/flags:\s+(\d+)/.exec(info)?.[1] ?? '', 8)];
    } catch {
      return []; // That of the listing itself.
    }
  });
  const written = all.filter((flags) => (flags & fs.constants.O_RDWR) !== 0);
  expect(written).toHaveLength(1);
  const has = (flag: number): boolean => ((written[0] as number) & flag) !== 0;
  return { isDirect: has(directFlag), isSynced: has(fs.constants.O_DSYNC) };
}

describe.each(['thread', 'inline'] as const)('written by: %s', (sync) => {
  beforeEach(needsDirectWrites);

  // A thread takes long to start for each of them, and writes from the same memory.
  for (const { name, run } of sync === 'inline' ? logStoreCases : []) {
    test(name, () => {
      const directory = createDirectoryOnDisk();
      return run(() => fileLog(directory, { ...direct, sync }).open(createContext()));
    });
  }

  test('a value that is larger than a write, and than a segment', async () => {
    const directory = createDirectoryOnDisk();
    const { log } = await openAndRecover(directory, { ...direct, sync });
    const votes = [vote(1, 1, 100 * KiB + 1), vote(2, 1, MiB + 1), vote(3)];
    for (const one of votes) await append(log, [one]);
    await log.close();
    const again = await openAndRecover(directory, { ...direct, sync: 'inline' });
    expect(formatRecords(again.records)).toEqual(formatRecords(votes));
    await again.log.close();
  });

  // No loss of power in a virtual machine notices: what reaches its disk counts as durable there.
  test.each([true, false])('every segment is synced all the same (S1); direct: %s', async (is) => {
    const directory = createDirectoryOnDisk();
    const { log } = await openAndRecover(directory, { ...direct, sync, direct: is });
    for (const slot of range(1, 4)) {
      expect(flagsIn(directory)).toEqual({ isDirect: is, isSynced: true });
      await append(log, [vote(slot, 1, 200 * KiB)]);
    }
    await log.close();
  });

  test('a reader that has cached what lay ahead sees what is written there later', async () => {
    const directory = createDirectoryOnDisk();
    const { log } = await openAndRecover(directory, { ...direct, sync, segmentBytes: 2 * MiB });
    const votes = range(1, 300).map((slot) => vote(slot, 1, 100 + 53 * slot));
    await append(log, votes.slice(0, 1));
    for (let slot = 1; slot < votes.length; slot += 1) {
      const next = append(log, votes.slice(slot, slot + 1));
      const [read] = await Promise.all([log.read(slot, slot, MiB), next]);
      expect(read.map((one) => one.value.bytes.length)).toEqual([100 + 53 * slot]);
    }
    await log.close();
    const again = await openAndRecover(directory, { ...direct, sync: 'inline', direct: false });
    expect(formatRecords(again.records)).toEqual(formatRecords(votes));
    await again.log.close();
  });
});

describe('one group of a shared log', () => {
  beforeEach(needsDirectWrites);

  for (const { name, run } of logStoreCases) {
    test(name, () => {
      const shared = createSharedLog(createDirectoryOnDisk(), { ...direct, sync: 'inline' });
      return run(() => openGroup(shared, 'test'));
    });
  }
});

test('the zeros of the next segment go past the cache as well', async (context) => {
  needsDirectWrites(context);
  const real = createFileSystem('durable');
  const open = vi.fn<FileSystem['open']>(real.open);
  const options = { ...direct, sync: 'inline' } as const;
  const { log } = await openAndRecover(createDirectoryOnDisk(), options, { ...real, open });
  open.mockClear();
  for (const slot of range(1, 3)) await append(log, [vote(slot, 1, 200 * KiB)]);
  const created = open.mock.calls.filter(([, how]) => how === 'create');
  expect(new Set(created.map(([, , isDirect]) => isDirect))).toEqual(new Set([true]));
  await log.close();
});

test('a medium that takes no direct writes is written through the cache, and that is told', async ({
  skip,
}) => {
  const directory = mountRamfs() ?? skip(mountSkipReason);
  const warn = vi.fn();
  const context = createContext({ logger: { ...silentLogger, warn } });
  const { log } = await openAndRecover(directory, direct, undefined, context);
  for (const slot of range(1, 3)) await append(log, [vote(slot, 1, 200 * KiB)]);
  expect(flagsIn(directory)).toEqual({ isDirect: false, isSynced: true });
  expect(warn.mock.calls).toEqual([[{ directory }, expect.stringContaining('page cache is used')]]);
  await log.close();
});

test.each([{ direct: 'yes' }, { direct: true, sync: 'none' }])('%o is refused', (options) => {
  expect(() => fileLog('somewhere', options as FileLogOptions)).toThrow(/direct/);
});
