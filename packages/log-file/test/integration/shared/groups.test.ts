/** Tests how replica groups share one log: batching, isolation, lifecycle and copy detection. */
import fs from 'node:fs';
import { RslError } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import type { LogStore } from '@rsl/core/protocol';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { type FileSystem, createFileSystem } from '../../../src/format/file-system.ts';
import { fileLog, sharedFileLog } from '../../../src/index.ts';
import { SharedStorage } from '../../../src/shared/shared-storage.ts';
import {
  append,
  createContext,
  eventually,
  KiB,
  openAndRecover,
  range,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../../fixture.ts';
import { openGroup, recoverGroup, createSharedLog } from '../../shared/fixture.ts';

const options = { ...smallOptions, segmentBytes: 1024 * KiB, syncMarkerDelayMs: 60_000 };

/** Counts writes, except those at offset 0. Writes fail while `disk.failing` is set. */
function createCountingFileSystem() {
  const real = createFileSystem('none');
  const disk = { writes: 0, failing: false };
  const files: FileSystem = {
    ...real,
    write(fd, bytes, position) {
      if (disk.failing) throw Object.assign(new Error('EIO: i/o error'), { code: 'EIO' });
      if (position > 0) disk.writes += 1;
      real.write(fd, bytes, position);
    },
  };
  return { files, disk };
}

const groupNames = (count: number): string[] => range(1, count).map((n) => `group ${n}`);

test('an append that is repeated after a rejection carries its truncation again (S5)', async () => {
  const log = await openGroup(createSharedLog(createTempDirectory()), 'a');
  const appended = vi.spyOn(SharedStorage.prototype, 'append');
  onTestFinished(() => appended.mockRestore());
  log.truncate(5);
  const records = [vote(5)];
  const full = new RslError('RSL_STORAGE_FULL', 'the disk is full');
  appended.mockImplementationOnce((_, done) => queueMicrotask(() => done(full)));
  await expect(append(log, records)).rejects.toBe(full);
  await append(log, records);
  const kinds = appended.mock.lastCall?.[0].records.map(({ kind }) => kind);
  expect(kinds).toEqual(['first-slot', 'vote']);
  await log.close();
});

describe('many groups in one log', () => {
  test("batches all groups' appends from one turn into a single write", async () => {
    const { files, disk } = createCountingFileSystem();
    const shared = createSharedLog(createTempDirectory(), options, files);
    const logs = await Promise.all(groupNames(100).map((group) => openGroup(shared, group)));
    await append(logs[0] as LogStore, [vote(1)]);
    const before = disk.writes;
    await Promise.all(logs.map((log, i) => append(log, [vote(2, 1, i)])));
    expect(disk.writes - before).toBe(1);
    for (const log of logs) await log.close();
  });

  test('creates the stores of concurrently opened groups in a single write', async () => {
    const { files, disk } = createCountingFileSystem();
    const shared = createSharedLog(createTempDirectory(), options, files);
    const first = await openGroup(shared, 'first');
    await append(first, [vote(1)]);
    const before = disk.writes;
    const logs = await Promise.all(groupNames(50).map((group) => openGroup(shared, group)));
    expect(disk.writes - before).toBe(1);
    expect(new Set(logs.map((log) => log.info().store)).size).toBe(50);
    for (const log of [first, ...logs]) await log.close();
  });

  test("recovers each group's own records, store ID and position", async () => {
    const directory = createTempDirectory();
    const shared = createSharedLog(directory, options);
    const infoByGroup = new Map<string, ReturnType<LogStore['info']>>();
    for (const [i, group] of groupNames(9).entries()) {
      const { log } = await recoverGroup(shared, group);
      for (const slot of range(1, i)) await append(log, [vote(slot, i, 50)]);
      infoByGroup.set(group, log.info());
      await log.close();
    }
    const reopened = createSharedLog(directory, options);
    const keepOpen = await openGroup(reopened, 'another');
    for (const [i, group] of groupNames(9).entries()) {
      const { log, records } = await recoverGroup(reopened, group);
      expect(formatRecords(records)).toEqual(
        formatRecords(range(1, i).map((slot) => vote(slot, i, 50))),
      );
      const { store, position, lastSlot } = infoByGroup.get(group) as ReturnType<LogStore['info']>;
      expect(log.info()).toMatchObject({ store, position, lastSlot, created: false });
      await log.close();
    }
    await keepOpen.close();
  });

  test("advances a group's position only with its own appends (S2a)", async () => {
    // Otherwise the appends of other groups would hide that a group was rolled back.
    const shared = createSharedLog(createTempDirectory(), options);
    const [a, b] = [await openGroup(shared, 'a'), await openGroup(shared, 'b')];
    await append(a, [vote(1)]);
    const { position } = a.info();
    for (const slot of range(1, 5)) await append(b, [vote(slot)]);
    expect(a.info().position).toBe(position);
    expect(b.info().position).toBeGreaterThan(position);
    for (const log of [a, b]) await log.close();
  });

  test('fails all groups with the same error when the disk fails (S4)', async () => {
    const { files, disk } = createCountingFileSystem();
    const shared = createSharedLog(createTempDirectory(), options, files);
    const logs = await Promise.all(groupNames(3).map((group) => openGroup(shared, group)));
    for (const log of logs) await append(log, [vote(1)]);
    disk.failing = true;
    const errors: unknown[] = [];
    const collectError = (log: LogStore) =>
      append(log, [vote(2)]).catch((e: unknown) => errors.push(e));
    await collectError(logs[0] as LogStore);
    for (const log of logs) await collectError(log);
    expect(new Set(errors).size).toBe(1);
    expect(errors[0]).toMatchObject({ code: 'RSL_STORAGE_FAILED' });
    for (const log of logs) await log.close();
    // The log can be reopened once all groups have closed it.
    disk.failing = false;
    const { log, records } = await recoverGroup(shared, 'group 2');
    expect(formatRecords(records)).toEqual(formatRecords([vote(1)]));
    await log.close();
  });
});

test('rejects an append that follows a rejected one, even if it would fit', async () => {
  const log = await openGroup(createSharedLog(createTempDirectory()), 'a');
  const full = new RslError('RSL_STORAGE_FULL', 'the disk is full');
  vi.spyOn(SharedStorage.prototype, 'checkCapacity').mockReturnValueOnce(full);
  const appends = [append(log, [vote(1)]), append(log, [vote(2)]), append(log, [])];
  const outcomes = await Promise.allSettled(appends);
  expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected']);
  await append(log, [vote(1)]);
  expect(log.info().lastSlot).toBe(1);
  await log.close();
});

test('rejects appends while the groups together have too many pending bytes', async () => {
  // No single queue is too long. A replica repeats a rejected append, and so rides out a stall.
  const shared = createSharedLog(
    createTempDirectory(),
    withInternalOptions({
      ...options,
      waitingBytesMax: 1024 * KiB,
    }),
  );
  const logs = await Promise.all(groupNames(12).map((group) => openGroup(shared, group)));
  const late = await openGroup(shared, 'late');
  const appends = logs.map((log) => append(log, [vote(1, 1, 90_000)]));
  expect(late.info().bytesFree).toBeGreaterThan(1024 * KiB);
  await expect(append(late, [vote(1)])).rejects.toMatchObject({ code: 'RSL_STORAGE_FULL' });
  await Promise.all(appends);
  await append(late, [vote(1)]);
  for (const log of [...logs, late]) await log.close();
});

describe('opening a shared log', () => {
  test('locks the directory from the first open until the last close', async () => {
    const directory = createTempDirectory();
    const shared = sharedFileLog(directory, options);
    expect(fs.readdirSync(directory)).toEqual([]);
    const [a, b] = await Promise.all([openGroup(shared, 'a'), openGroup(shared, 'b')]);
    const openAnother = () => openGroup(sharedFileLog(directory, options), 'c');
    await a.close();
    await expect(openAnother()).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
    await append(b, [vote(1)]);
    await b.close();
    await (await openAnother()).close();
  });

  test('succeeds while the last group is still closing', async () => {
    const shared = createSharedLog(createTempDirectory(), options);
    let log = await openGroup(shared, 'a');
    for (const slot of range(1, 3)) {
      await append(log, [vote(slot)]);
      const closing = log.close();
      const other = openGroup(shared, 'b');
      await closing;
      await (await other).close();
      log = await openGroup(shared, 'a');
    }
    expect(log.info()).toMatchObject({ lastSlot: 3, created: false });
    await log.close();
  });

  test('fails for all waiting groups, and can then be retried', async () => {
    const directory = createTempDirectory();
    const shared = createSharedLog(directory, options);
    const holder = await openGroup(createSharedLog(directory, options), 'a');
    const opens = groupNames(3).map((group) => openGroup(shared, group));
    for (const outcome of await Promise.allSettled(opens)) {
      expect(outcome).toMatchObject({ reason: { code: 'RSL_STORAGE_LOCKED' } });
    }
    await holder.close();
    const logs = await Promise.all(groupNames(3).map((group) => openGroup(shared, group)));
    for (const log of logs) await log.close();
  });

  test('rejects a group that is already open, or a different replica ID (S7, S8)', async () => {
    const shared = createSharedLog(createTempDirectory(), options);
    const log = await openGroup(shared, 'a');
    await expect(openGroup(shared, 'a')).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
    const other = await openGroup(shared, 'b');
    await log.close();
    await expect(openGroup(shared, 'a', { self: 2 })).rejects.toMatchObject({
      code: 'RSL_WRONG_STORE',
    });
    await (await openGroup(shared, 'a')).close();
    await other.close();
  });

  test("rejects a single replica's directory, and vice versa (S8)", async () => {
    const directory = createTempDirectory();
    await (await openGroup(createSharedLog(directory, options), 'test')).close();
    await expect(fileLog(directory, options).open(createContext())).rejects.toMatchObject({
      code: 'RSL_WRONG_STORE',
    });
    const single = createTempDirectory();
    await (await openAndRecover(single, options)).log.close();
    await expect(openGroup(createSharedLog(single, options), 'test')).rejects.toMatchObject({
      code: 'RSL_WRONG_STORE',
    });
  });

  test('requires storeBytesMax to leave room for commands beside the reserve', async () => {
    const shared = sharedFileLog('x', { segmentBytes: 64 * KiB, storeBytesMax: 1024 * KiB });
    await expect(openGroup(shared, 'a')).rejects.toThrow('twice the reserve');
  });

  test('requires storeBytesMax to allow four segments', () => {
    const storeBytesMax = 3 * 64 * KiB;
    expect(() => sharedFileLog('x', { segmentBytes: 64 * KiB, storeBytesMax })).toThrow(
      'at least 4 segments',
    );
  });
});

test("makes a group's truncation durable on close, even if the log stays open", async () => {
  const directory = createTempDirectory();
  const shared = createSharedLog(directory, options);
  const [a, b] = [await openGroup(shared, 'a'), await openGroup(shared, 'b')];
  await append(a, [vote(1), vote(2), vote(3)]);
  a.truncate(3);
  await a.close();
  const copy = createTempDirectory();
  for (const name of fs.readdirSync(directory)) {
    if (!name.startsWith('lock')) fs.copyFileSync(`${directory}/${name}`, `${copy}/${name}`);
  }
  const { log } = await recoverGroup(createSharedLog(copy, options), 'a');
  expect(log.info()).toMatchObject({ firstSlot: 3, lastSlot: 3 });
  await log.close();
  await b.close();
});

describe('copied files (S2a)', () => {
  test('are reported to each group on every open until that group is renewed', async () => {
    const directory = createTempDirectory();
    const shared = createSharedLog(directory, options);
    for (const group of groupNames(3)) {
      const { log } = await recoverGroup(shared, group);
      await append(log, [vote(1), { kind: 'decided-through', slot: 1 }]);
      await log.close();
    }
    const copy = createSharedLog(copyDirectory(directory), options);
    const readCopyStatuses = async () => {
      const statuses: string[] = [];
      for (const group of groupNames(3)) {
        const { log } = await recoverGroup(copy, group);
        statuses.push(log.info().copyStatus);
        await log.close();
      }
      return statuses;
    };
    expect(await readCopyStatuses()).toEqual(['copied', 'copied', 'copied']);
    const { log } = await recoverGroup(copy, 'group 2');
    const { store } = log.info();
    expect(await log.changeStoreId()).not.toBe(store);
    await log.close();
    expect(await readCopyStatuses()).toEqual(['copied', 'original', 'copied']);
  });

  test('are not reported after an open with moved: true', async () => {
    const directory = createTempDirectory();
    const { log } = await recoverGroup(createSharedLog(directory, options), 'a');
    const { store } = log.info();
    await log.close();
    const copy = copyDirectory(directory);
    const moved = await openGroup(createSharedLog(copy, { ...options, moved: true }), 'a');
    expect(moved.info()).toMatchObject({ copyStatus: 'original', store });
    await moved.close();
    const reopened = await openGroup(createSharedLog(copy, options), 'a');
    expect(reopened.info()).toMatchObject({ copyStatus: 'original', store });
    await reopened.close();
  });
});

function copyDirectory(directory: string): string {
  const copy = createTempDirectory();
  for (const name of fs.readdirSync(directory)) {
    if (!name.startsWith('lock')) fs.copyFileSync(`${directory}/${name}`, `${copy}/${name}`);
  }
  return copy;
}

test('serves many groups concurrently with a writer thread', async () => {
  const directory = createTempDirectory();
  const shared = sharedFileLog(directory, { segmentBytes: 1024 * KiB });
  const logs = await Promise.all(groupNames(20).map((group) => openGroup(shared, group)));
  let done = 0;
  for (const slot of range(1, 50)) {
    for (const log of logs) log.append([vote(slot)], () => void (done += 1));
  }
  await eventually(() => done === 1000);
  for (const log of logs) await log.close();
  const { log, records } = await recoverGroup(sharedFileLog(directory), 'group 7');
  expect(formatRecords(records)).toEqual(formatRecords(range(1, 50).map((slot) => vote(slot))));
  await log.close();
});
