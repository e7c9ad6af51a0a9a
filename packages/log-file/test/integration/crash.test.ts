/** Tests recovery from a crash at every step of a fixed workload. */
import fs from 'node:fs';
import path from 'node:path';
import type { LogRecord } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import { CrashFileSystem, type SurvivalPredicate } from '../crash-file-system.ts';
import {
  append,
  createContext,
  KiB,
  openAndRecover,
  openFileLog,
  range,
  recoverRecords,
  seededRandom,
  formatRecord,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';

const allLost: SurvivalPredicate = () => false;
const noneLost: SurvivalPredicate = () => true;
const firstLost: SurvivalPredicate = (sector) => sector > 0;
const lastLost: SurvivalPredicate = (sector, sectors) => sector < sectors - 1;

/** Pairs a start record with a vote, so that a partly stored append is detectable. */
const createGroup = (n: number, length: number): LogRecord[] => [
  { kind: 'start', count: n, nonce: n },
  vote(n, 1, length),
];

const startCountsOf = (records: readonly LogRecord[]): number[] =>
  records.flatMap((record) => (record.kind === 'start' ? [record.count] : []));
const slotsOf = (records: readonly LogRecord[]): number[] =>
  records.flatMap((record) => (record.kind === 'vote' ? [record.slot] : []));

interface Recording {
  readonly directory: string;
  readonly files: CrashFileSystem;
  /** The length of each vote's value, indexed by slot. */
  readonly lengths: readonly number[];
}

/** Appends groups 1 … `count`, several per turn, and notes each number once it is durable. */
async function recordWorkload(
  seed: number,
  count: number,
  truncating: boolean,
): Promise<Recording> {
  const random = seededRandom(seed);
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  const { log } = await openAndRecover(directory, smallOptions, files);
  files.note(0);
  const lengths = [0];
  let n = 0;
  while (n < count) {
    const batchSize = 1 + random.nextInt(4);
    const appends: Promise<void>[] = [];
    for (let i = 0; i < batchSize && n < count; i++) {
      const number = ++n;
      lengths.push(random.nextInt(5) === 0 ? 9_000 + random.nextInt(9_000) : random.nextInt(900));
      appends.push(
        append(log, createGroup(number, lengths[number] as number)).then(() => files.note(number)),
      );
    }
    // Sometimes truncate while appends are in flight, so that their groups do not record it yet.
    const before = Math.max(1, n - batchSize + 1 - random.nextInt(3));
    if (truncating && random.nextInt(3) === 0) log.truncate(before);
    await Promise.all(appends);
  }
  await log.close();
  return { directory, files, lengths };
}

/** Recovers a crash image, checks it, appends another group, and recovers again. */
async function checkImage(
  recording: Recording,
  crashStep: number,
  sectorSurvives: SurvivalPredicate,
  entrySurvives: SurvivalPredicate,
  truncating: boolean,
): Promise<void> {
  const directory = createTempDirectory();
  const durable =
    recording.files.writeCrashImage(directory, crashStep, sectorSurvives, entrySurvives) ?? 0;
  const label = `crash at step ${crashStep}`;

  const first = await openAndRecover(directory);
  const recoveredCount = Math.max(0, ...startCountsOf(first.records), ...slotsOf(first.records));
  expect(recoveredCount, label).toBeGreaterThanOrEqual(durable);
  expectCompleteAppends(
    recording,
    first.records,
    recoveredCount,
    first.log.info().firstSlot,
    truncating,
    label,
  );

  await append(first.log, createGroup(recoveredCount + 1, 77));
  await first.log.close();
  const second = await openAndRecover(directory);
  const earlierSlots = slotsOf(first.records).filter((slot) => slot >= second.log.info().firstSlot);
  expect(slotsOf(second.records), label).toEqual([...earlierSlots, recoveredCount + 1]);
  expect(formatRecords(second.records.slice(-1)), label).toEqual([
    formatRecord(vote(recoveredCount + 1, 1, 77)),
  ]);
  await second.log.close();
  fs.rmSync(directory, { recursive: true });
}

function expectCompleteAppends(
  { lengths }: Recording,
  records: readonly LogRecord[],
  recoveredCount: number,
  firstSlot: number,
  truncating: boolean,
  label: string,
): void {
  const expectedSlots = recoveredCount >= firstSlot ? range(firstSlot, recoveredCount) : [];
  expect(slotsOf(records), label).toEqual(expectedSlots);
  const votes = records.filter((record) => record.kind === 'vote');
  expect(formatRecords(votes), label).toEqual(
    expectedSlots.map((slot) => formatRecord(vote(slot, 1, lengths[slot]))),
  );
  if (truncating) expect(Math.max(0, ...startCountsOf(records)), label).toBe(recoveredCount);
  else expect(startCountsOf(records), label).toEqual(range(1, recoveredCount));
}

async function checkEveryStep(seed: number, count: number, truncating: boolean): Promise<void> {
  const recording = await recordWorkload(seed, count, truncating);
  const random = seededRandom(seed);
  const randomlyLost: SurvivalPredicate = () => random.nextInt(2) === 0;
  for (const [crashStep, step] of recording.files.steps.entries()) {
    if (step.kind === 'note') continue;
    if (step.kind === 'write') {
      const patterns = [allLost, firstLost, lastLost, randomlyLost, randomlyLost];
      for (const sectorSurvives of patterns)
        await checkImage(recording, crashStep, sectorSurvives, randomlyLost, truncating);
    } else {
      const patterns = [allLost, firstLost, lastLost, noneLost];
      for (const entrySurvives of patterns)
        await checkImage(recording, crashStep, noneLost, entrySurvives, truncating);
    }
  }
}

describe('a crash at every step, with any part of the write in flight on disk', () => {
  test('recovers every durable append and nothing that was not appended', async () => {
    await checkEveryStep(1, 20, false);
  });

  test('recovers correctly while segments are deleted and recycled', async () => {
    await checkEveryStep(2, 40, true);
  });
});

test('records discarded after a torn write do not reappear after a second crash', async () => {
  // One write holds two groups; the first is lost and the second is intact. The next append has
  // exactly the size of the lost group, so the stale second group would follow it and look valid.
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  const { log } = await openAndRecover(directory, smallOptions, files);
  await append(log, createGroup(1, 10));
  await Promise.all([append(log, createGroup(2, 4096 - 128)), append(log, createGroup(3, 10))]);
  const crashStep = files.steps.findLastIndex((step) => step.kind === 'write');
  await log.close();

  const image = createTempDirectory();
  files.writeCrashImage(image, crashStep, firstLost, noneLost);
  const imageFiles = new CrashFileSystem(image);
  const first = await openAndRecover(image, smallOptions, imageFiles);
  expect(slotsOf(first.records)).toEqual([1]);
  await append(first.log, createGroup(7, 4096 - 128));
  const secondImage = createTempDirectory();
  // Crash again before anything else is written.
  imageFiles.writeCrashImage(secondImage, imageFiles.steps.length, noneLost, noneLost);
  await first.log.close();
  const second = await openAndRecover(secondImage);
  expect(slotsOf(second.records)).toEqual([1, 7]);
  await second.log.close();
});

test('never mistakes stale data in a recycled segment for new records', async () => {
  const options = { ...smallOptions, segmentBytes: 256 * KiB };
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory, options);
  for (const slot of range(1, 120)) {
    await append(log, [vote(slot, 1, 9_000)]);
    log.truncate(slot);
  }
  await log.close();
  // At most two segments and two spares were created, so the current segment is a recycled one.
  const names = fs.readdirSync(directory).filter((name) => /log$|^spare/.test(name));
  expect(names.length).toBeLessThanOrEqual(4);
  const file = path.join(directory, names.filter((name) => name.endsWith('.log')).at(-1) as string);
  expect(
    fs
      .readFileSync(file)
      .subarray(-8 * KiB)
      .some((byte) => byte !== 0),
  ).toBe(true);

  for (const slot of range(121, 180)) {
    const { log: reopened, records } = await openAndRecover(directory, options);
    expect(slotsOf(records).at(-1)).toBe(slot - 1);
    await append(reopened, [vote(slot, 1, 9_000)]);
    reopened.truncate(slot - 3);
    await reopened.close();
  }
});

test('rewrites the data that is not confirmed as synced before opening', async () => {
  // Unconfirmed data may exist only in the page cache. It must be rewritten, because the next sync
  // marker will claim that it is on disk.
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  const { log } = await openAndRecover(directory, smallOptions, files, createContext());
  await append(log, createGroup(1, 10));
  await append(log, createGroup(2, 5_000));
  const crashStep = files.steps.length;
  await log.close();
  const image = createTempDirectory();
  files.writeCrashImage(image, crashStep, allLost, noneLost);

  const imageFiles = new CrashFileSystem(image);
  const reopened = await openFileLog(image, smallOptions, imageFiles);
  expect(slotsOf(await recoverRecords(reopened))).toEqual([1, 2]);
  const writes = imageFiles.steps.flatMap((step) => (step.kind === 'write' ? [step] : []));
  expect(writes[0]?.position).toBe(2 * 4096);
  expect(writes[0]?.bytes.length).toBe(2 * 4096);
  await reopened.close();
});
