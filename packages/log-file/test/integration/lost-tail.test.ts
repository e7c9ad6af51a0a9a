/** Tests a log whose newest records are zeroed, truncated, deleted or replaced with stale data. */
import fs from 'node:fs';
import path from 'node:path';
import { lostTailLogCases } from '@rsl/testing';
import { describe, expect, test } from 'vitest';
import { listDirectory, segmentFile } from '../../src/format/directory.ts';
import { endMarkerFiles, readEndMarkers } from '../../src/format/end-marker.ts';
import { inspectLog, openSurvivorLog } from '../../src/inspect/index.ts';
import { CrashFileSystem } from '../crash-file-system.ts';
import { append, createManualTimers, createTempDirectory, eventually, KiB } from '../fixture.ts';
import { openAndRecover, openFileLog, range, smallOptions, writers, vote } from '../fixture.ts';
import { createSharedLog, openGroup } from '../shared/fixture.ts';

const ballot = { configuration: 1, round: 3, proposer: 2 };
const segmentsOf = (directory: string): string[] =>
  listDirectory(directory).segments.map((sequence) => segmentFile(directory, sequence));
const fillFrom = (file: string, offset: number, byte = 0) =>
  fs.writeFileSync(file, fs.readFileSync(file).fill(byte, offset));

/** Each function destroys the data after `offset`. `before` is the file's earlier contents. */
const losses: Record<string, (file: string, offset: number, before: Buffer) => void> = {
  zeroed: (file, offset) => fillFrom(file, offset),
  'overwritten with garbage': (file, offset) => fillFrom(file, offset, 0xa5),
  truncated: (file, offset) => fs.truncateSync(file, offset + 10),
  'replaced with an older version': (file, _, before) => fs.writeFileSync(file, before),
};

const prepareTailLoss = (directory: string, lose: (typeof losses)[string]) => () => {
  const older = segmentsOf(directory);
  const file = older.at(-1) as string;
  const before = fs.readFileSync(file);
  const offset = 4 * KiB * Math.ceil((before.findLastIndex((byte) => byte !== 0) + 1) / (4 * KiB));
  return () => {
    for (const newer of segmentsOf(directory)) if (!older.includes(newer)) fs.rmSync(newer);
    lose(file, offset, before);
  };
};

describe.each(Object.entries(losses))('a tail that was %s', (_, lose) => {
  for (const { name, run } of lostTailLogCases) {
    test(`fileLog ${name}`, () => {
      const directory = createTempDirectory();
      return run({
        open: () => openFileLog(directory),
        prepareTailLoss: prepareTailLoss(directory, lose),
        mustRepair: true,
      });
    });
    test(`sharedFileLog ${name}`, () => {
      const directory = createTempDirectory();
      const open = () => openGroup(createSharedLog(directory), 'a');
      return run({ open, prepareTailLoss: prepareTailLoss(directory, lose), mustRepair: true });
    });
  }
});

/** Writes 12 votes, which fill several segments. */
async function createClosedLog(truncateBefore = 1): Promise<string> {
  const directory = createTempDirectory();
  const log = await openFileLog(directory);
  for (const slot of range(1, 12)) await append(log, [vote(slot, 3, 10 * KiB)]);
  log.truncate(truncateBefore);
  await append(log, [{ kind: 'lease', leaseMs: 1 }]);
  await log.close();
  return directory;
}

async function infoOf(directory: string) {
  const { log } = await openAndRecover(directory);
  const info = log.info();
  await log.close();
  return info;
}

describe.each<[string, (file: string) => void]>([
  ['deleted', (file) => fs.rmSync(file)],
  ['emptied', (file) => fs.truncateSync(file, 0)],
  ['zeroed', (file) => fillFrom(file, 0)],
])('segments that were %s', (_, destroy) => {
  test.each([1, 2, Infinity])('reports the loss of the last %d', async (count) => {
    const directory = await createClosedLog();
    const { position, store } = await infoOf(directory);
    segmentsOf(directory).slice(-count).forEach(destroy);
    const expected = { position, store, copyStatus: 'original', lostTail: { through: 12, ballot } };
    expect(await infoOf(directory)).toMatchObject(expected);
    expect(await inspectLog(directory)).toMatchObject({
      damage: [],
      stores: [{ position, lostTail: expected.lostTail }],
    });
  });
});

test('restores a lost truncation, after which older segments were deleted', async () => {
  const directory = await createClosedLog(7);
  expect(listDirectory(directory).segments[0]).toBeGreaterThan(1);
  fs.rmSync(segmentsOf(directory).at(-1) as string);
  expect(await infoOf(directory)).toMatchObject({ firstSlot: 7, lostTail: { through: 12 } });
});

test('restores a truncation that was the only thing in the lost tail', async () => {
  const directory = await createClosedLog();
  const loseTail = prepareTailLoss(directory, (file, offset) => fillFrom(file, offset))();
  const log = await openFileLog(directory);
  const { position } = log.info();
  log.truncate(7);
  await log.close();
  expect(listDirectory(directory).segments[0]).toBeGreaterThan(1);
  loseTail();
  expect(await infoOf(directory)).toMatchObject({ firstSlot: 7, lastSlot: 12, position });
  expect((await inspectLog(directory)).damage).toEqual([]);
});

test('repairs a second loss after the first repair made older segments obsolete', async () => {
  const directory = await createClosedLog(13);
  for (const _ of range(1, 2)) {
    fillFrom(segmentsOf(directory).at(-1) as string, 4 * KiB);
    expect(await infoOf(directory)).toMatchObject({ firstSlot: 13, lostTail: { through: 12 } });
  }
});

test('remembers the loss after the segment that recorded it is reclaimed', async () => {
  const directory = await createClosedLog();
  for (const file of segmentsOf(directory)) fs.rmSync(file);
  const log = await openFileLog(directory);
  for (const slot of range(1, 8)) await append(log, [vote(slot, 3, 20 * KiB)]);
  log.truncate(8);
  await log.close();
  expect(listDirectory(directory).segments[0]).toBeGreaterThan(1);
  expect((await infoOf(directory)).lostTail).toEqual({ through: 12, ballot });
});

test('reports the loss after a crash at any step of the repair', async () => {
  const directory = await createClosedLog();
  const { position } = await infoOf(directory);
  fs.truncateSync(segmentsOf(directory).at(-1) as string, 9 * KiB);
  const files = new CrashFileSystem(directory);
  await (await openFileLog(directory, smallOptions, files)).close();
  for (const step of range(0, files.steps.length)) {
    for (const survives of [() => false, () => true, (i: number) => i % 2 === 1]) {
      const image = createTempDirectory();
      files.writeCrashImage(image, step, survives, survives);
      expect(await infoOf(image)).toMatchObject({ position, lostTail: { through: 12, ballot } });
    }
  }
});

test('recognizes a copy that has no segments left', async () => {
  const [original, copy] = [await createClosedLog(), createTempDirectory()];
  for (const name of ['identity', 'end.0', 'end.1'])
    fs.copyFileSync(path.join(original, name), path.join(copy, name));
  expect((await infoOf(copy)).copyStatus).toBe('copied');
  expect((await infoOf(copy)).copyStatus).toBe('copied');
});

test('does not restore the promise of an earlier store ID', async () => {
  const directory = await createClosedLog();
  const markers = endMarkerFiles(directory).map((file) => [file, fs.readFileSync(file)] as const);
  const log = await openFileLog(directory);
  await log.changeStoreId();
  await log.close();
  for (const [file, bytes] of markers) fs.writeFileSync(file, bytes);
  for (const file of segmentsOf(directory)) fs.rmSync(file);
  const reopened = await openAndRecover(directory);
  expect(reopened.records).toEqual([{ kind: 'lease', leaseMs: 1 }]);
  expect(reopened.log.info().lostTail).toBeUndefined();
  await reopened.log.close();
});

test('in a shared log, only the groups that appended to the lost tail report it', async () => {
  const directory = createTempDirectory();
  const appendVote = async (group: string) => {
    const log = await openGroup(createSharedLog(directory), group);
    await append(log, [vote(1, 3)]);
    const { store } = log.info();
    await log.close();
    return store;
  };
  await appendVote('idle');
  const loseTail = prepareTailLoss(directory, (file, offset) => fillFrom(file, offset))();
  const store = await appendVote('created in the tail');
  loseTail();
  const shared = createSharedLog(directory);
  const idle = await openGroup(shared, 'idle');
  const busy = await openGroup(shared, 'created in the tail');
  expect(idle.info().lostTail).toBeUndefined();
  expect(busy.info()).toMatchObject({ store, created: false, lostTail: { through: 1, ballot } });
  await Promise.all([idle.close(), busy.close()]);
});

test('inspection reports a lost tail, and disaster recovery uses the rest of the log', async () => {
  const directory = await createClosedLog();
  fs.rmSync(segmentsOf(directory).at(-1) as string);
  const { damage, stores } = await inspectLog(directory);
  expect(damage).toMatchObject([{ problem: expect.stringContaining('lost its tail') }]);
  expect((await openSurvivorLog(directory)).decidedThrough).toBe(stores[0]?.lastSlot);
});

describe('the end marker', () => {
  test.each(['inline', 'thread'] as const)('catches up when a log is idle (%s)', async (kind) => {
    const directory = createTempDirectory();
    const { context, fireTimers, ticks } = createManualTimers();
    const options = { ...smallOptions, ...writers[kind] };
    const log = await openFileLog(directory, options, undefined, context);
    await append(log, [vote(1, 3)]);
    const positions = () => readEndMarkers(directory).map((marker) => marker?.position);
    expect(positions()).toEqual([0, 0]);
    await eventually(() => {
      fireTimers();
      return ticks.size === 0 && positions().every((position) => position === log.info().position);
    });
    await log.close();
  });

  test.each([0, 1])('reveals a lost tail without copy %d, which it rewrites', async (copy) => {
    const directory = await createClosedLog();
    fs.rmSync(endMarkerFiles(directory)[copy] as string);
    fs.rmSync(segmentsOf(directory).at(-1) as string);
    expect((await infoOf(directory)).lostTail).toEqual({ through: 12, ballot });
    expect(readEndMarkers(directory)).not.toContain(undefined);
  });

  test('prevents the log from opening if both copies are invalid', async () => {
    const directory = await createClosedLog();
    for (const file of endMarkerFiles(directory)) fillFrom(file, 200);
    await expect(openFileLog(directory)).rejects.toThrow('both copies of the end marker');
  });
});
