/** Property tests of how a log handles corruption after random histories. */
import fs from 'node:fs';
import { silentLogger } from '@rsl/core';
import type { LogRecord, LogStore } from '@rsl/core/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { FileLogStore } from '../../../src/file-log-store.ts';
import { CrashFileSystem } from '../../crash-file-system.ts';
import { openFileLog, recoverRecords, formatRecords, createTempDirectory } from '../../fixture.ts';
import { createContext, smallOptions } from '../../fixture.ts';
import { type Action, historyArbitrary, HistoryRunner } from '../../properties/history.ts';
import {
  writeDiffAt,
  type DiskImage,
  readDiskImage,
  crashImageAt,
  writeDiskImage,
} from '../../properties/crash-images.ts';
import { isSlotRecord, LogModel, highestRoundOf, formatValue } from '../../properties/model.ts';
import { propertyTimeoutMs, runParameters } from '../../properties/runs.ts';

const sectorBytes = 512;
const blockBytes = 4_096;

/** Describes one corruption of a file. */
interface Corruption {
  readonly kind: 'bit' | 'bit of a header' | 'zeros' | 'misplaced sector';
  readonly file: number;
  /** A fraction of the file's used bytes, so that it fits any history and can be shrunk. */
  readonly position: number;
  readonly bit: number;
}

const fraction = fc.nat({ max: 9_999 }).map((n) => n / 10_000);
const corruptionArbitrary = fc.record<Corruption>({
  kind: fc.constantFrom('bit', 'bit of a header', 'zeros', 'misplaced sector'),
  file: fc.nat({ max: 3 }),
  position: fraction,
  bit: fc.nat({ max: 7 }),
});

async function recordHistory(actions: readonly Action[]) {
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  const runner = new HistoryRunner(directory, files);
  await runner.open();
  const { store } = runner.log.info();
  for (const action of actions) await runner.run(action);
  await runner.close();
  const contents = readDiskImage(directory);
  fs.rmSync(directory, { recursive: true });
  return { files, model: runner.model, contents, store };
}

function flipBit(bytes: Buffer, offset: number, bit: number): void {
  bytes[offset] = (bytes[offset] ?? 0) ^ (1 << bit);
}

/** Corrupts at most one sector in the used part of one file, and returns a description. */
function corrupt(contents: DiskImage, { kind, file, position, bit }: Corruption): string {
  const names = [...contents.keys()].filter((name) => /\.log$|^identity$/.test(name)).toSorted();
  const name = names[file % names.length] as string;
  const bytes = contents.get(name) as Buffer;
  const usedBytes = bytes.findLastIndex((byte) => byte !== 0) + 1;
  let offset = Math.floor(position * usedBytes);
  if (kind === 'bit') flipBit(bytes, offset, bit);
  if (kind === 'bit of a header') {
    offset = Math.min(offset - (offset % blockBytes) + (offset % 256), usedBytes - 1);
    flipBit(bytes, offset, bit);
  }
  const sector = offset - (offset % sectorBytes);
  if (kind === 'zeros') bytes.fill(0, sector, Math.min(sector + sectorBytes, bytes.length));
  if (kind === 'misplaced sector') {
    const from = (bit * blockBytes) % bytes.length;
    bytes.copy(bytes, sector, from, from + sectorBytes);
  }
  return `${kind} at ${offset} of ${name}, ${usedBytes} bytes`;
}

/** Compares only the segments and the identity, because opening may delete drafts. */
const hasSameData = (current: DiskImage, before: DiskImage): boolean =>
  [...before].every(([name, bytes]) => {
    return !/\.log$|^identity$/.test(name) || current.get(name)?.equals(bytes) === true;
  });

/** The logs in which recovery replaced an unreadable write group with a substitute. */
const logsWithSubstitute = new WeakSet<LogStore>();

/** Opens the image. If it is rejected as corrupt, checks that nothing was modified. */
async function tryOpen(contents: DiskImage): Promise<FileLogStore | undefined> {
  const directory = writeDiskImage(contents);
  try {
    const warnings: unknown[] = [];
    const logger = { ...silentLogger, warn: (...args: unknown[]) => void warnings.push(args[1]) };
    const log = await openFileLog(directory, smallOptions, undefined, createContext({ logger }));
    if (warnings.join().includes('a write in the log is corrupt')) logsWithSubstitute.add(log);
    return log;
  } catch (error) {
    expect((error as { code?: string }).code).toMatch(/^RSL_(LOG_CORRUPT|WRONG_STORE)$/);
    expect(hasSameData(readDiskImage(directory), contents), 'the files are unchanged').toBe(true);
    fs.rmSync(directory, { recursive: true });
    return undefined;
  }
}

/**
 * Checks that every slot not reported as damaged matches the model. A record that was superseded by
 * another record of its slot may be missing.
 */
async function expectMatchesModel(
  log: FileLogStore,
  records: readonly LogRecord[],
  model: LogModel,
) {
  const { damaged, firstSlot } = log.info();
  const appended = model.groups.flat();
  if (logsWithSubstitute.has(log)) return expectOnlyDecisionsForgotten(log, records, model);
  const isIntact = (r: LogRecord) => !isSlotRecord(r) || !damaged.has(r.slot);
  const [actual, expected] = [records, appended].map((list) =>
    effectiveRecordsOf(list.filter(isIntact)),
  );
  model.expectRecoveredExceptPromise(actual ?? [], firstSlot, expected ?? []);
  expect(isSubsequence(formatRecords(records.filter(isSlotRecord)), formatRecords(appended))).toBe(
    true,
  );
  expect(highestRoundOf(records), 'the promise').toBe(highestRoundOf(appended));
  // If the closing sync marker is corrupt, firstSlot comes from the group before it.
  model.expectFirstSlot(firstSlot, model.groups.length);
  const values = new LogModel();
  values.copyFrom(model);
  values.firstSlot = firstSlot;
  for (let slot = firstSlot; slot <= firstSlot + 15; slot += 1) {
    await expectValue(log, slot, damaged.has(slot), values);
  }
}

/** A log with a substitute may forget that a slot is decided, but no vote and no other metadata. */
async function expectOnlyDecisionsForgotten(
  log: FileLogStore,
  records: readonly LogRecord[],
  model: LogModel,
) {
  const { damaged, firstSlot } = log.info();
  const appended = model.groups.flat();
  expect(highestRoundOf(records), 'the promise').toBe(highestRoundOf(appended));
  for (const kind of ['start', 'configuration', 'creation'] as const) {
    const newest = (list: readonly LogRecord[]) => list.findLast((r) => r.kind === kind);
    expect(newest(records), `the newest ${kind}`).toEqual(newest(appended));
  }
  model.expectFirstSlot(firstSlot, model.groups.length);
  const [all, votes] = [new LogModel(), new LogModel()];
  all.append(appended);
  votes.append(appended.filter((r) => r.kind === 'vote'));
  for (let slot = firstSlot; slot <= firstSlot + 15; slot += 1) {
    const lastAt = appended.findLastIndex((r) => isSlotRecord(r) && r.slot === slot);
    const marks = (r: LogRecord) => r.kind === 'decided-through' && r.slot >= slot;
    // Unlike a replica, a history can change a slot after marking it as decided.
    if (damaged.has(slot) || appended.slice(0, lastAt + 1).some(marks)) continue;
    const isMarked = records.some(marks);
    // It can also vote in a slot that has a decided value.
    const endsInVote = appended[lastAt]?.kind === 'vote';
    const allowed = [all.value(slot), ...(isMarked && !endsInVote ? [] : [votes.value(slot)])];
    expect(allowed).toContain((await log.read(slot, slot, 1e9)).map(formatValue)[0]);
  }
}

/** Returns the non-slot records, followed by the effective record of each slot in slot order. */
function effectiveRecordsOf(records: readonly LogRecord[]): readonly LogRecord[] {
  const newest = new Map<number, LogRecord>();
  for (const record of records) {
    if (!isSlotRecord(record)) continue;
    const isSuperseded = record.kind === 'vote' && newest.get(record.slot)?.kind === 'decided';
    if (!isSuperseded) newest.set(record.slot, record);
  }
  const slots = [...newest.keys()].toSorted((a, b) => a - b);
  const others = records.filter((r) => !isSlotRecord(r));
  return [...others, ...slots.map((slot) => newest.get(slot) as LogRecord)];
}

function isSubsequence(subsequence: readonly string[], sequence: readonly string[]): boolean {
  let index = -1;
  return subsequence.every((item) => {
    index = sequence.indexOf(item, index + 1);
    return index >= 0;
  });
}

async function expectValue(log: LogStore, slot: number, isDamaged: boolean, model: LogModel) {
  const reading = log.read(slot, slot, 1e9);
  if (isDamaged) {
    await expect(reading).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  } else {
    expect((await reading).map(formatValue)).toEqual(model.values(slot, slot));
  }
}

test(
  'never returns a wrong value after corruption anywhere in a closed log',
  async () => {
    const corruptionsArbitrary = fc.array(corruptionArbitrary, {
      minLength: 1,
      maxLength: 60,
      size: 'max',
    });
    await fc.assert(
      fc.asyncProperty(historyArbitrary(25), corruptionsArbitrary, async (actions, corruptions) => {
        const { contents, model, store } = await recordHistory(actions);
        for (const corruption of corruptions) {
          const corrupted: DiskImage = new Map([...contents].map(([n, b]) => [n, Buffer.from(b)]));
          const label = corrupt(corrupted, corruption);
          const log = await tryOpen(corrupted);
          if (log === undefined) continue;
          try {
            const records = await recoverRecords(log);
            expect(log.info()).toMatchObject({ store, created: false });
            await expectMatchesModel(log, records, model);
          } catch (error) {
            throw new Error(`${label}: ${String(error)}`, { cause: error });
          } finally {
            await log.close();
          }
        }
      }),
      runParameters(501, 10),
    );
  },
  propertyTimeoutMs,
);

const groupMagic = Buffer.from('RSLg');
const startsWithGroup = (bytes: Uint8Array) =>
  groupMagic.equals(bytes.subarray(0, groupMagic.length));

/** Returns the steps before `crashStep` that wrote groups and that a later write confirms. */
function findConfirmedWrites(files: CrashFileSystem, crashStep: number): readonly number[] {
  const writes = [...files.steps.entries()].filter(
    ([i, step]) => i < crashStep && step.kind === 'write' && startsWithGroup(step.bytes),
  );
  return writes.slice(0, -1).map(([i]) => i);
}

test(
  'never mistakes corruption in confirmed data for a torn tail',
  async () => {
    const casesArbitrary = fc.array(fc.tuple(fraction, fraction, fraction, fc.nat({ max: 7 })), {
      minLength: 25,
      maxLength: 25,
    });
    await fc.assert(
      fc.asyncProperty(historyArbitrary(20), casesArbitrary, async (actions, cases) => {
        const { files, model } = await recordHistory(actions);
        for (const [crashFraction, writeFraction, offsetFraction, bit] of cases) {
          const crashStep = Math.floor(crashFraction * files.steps.length);
          const confirmed = findConfirmedWrites(files, crashStep);
          const step = confirmed[Math.floor(writeFraction * confirmed.length)];
          const diff = step === undefined ? undefined : writeDiffAt(files, step);
          if (step === undefined || diff === undefined) continue;
          const offset = diff.offsets[Math.floor(offsetFraction * diff.offsets.length)] ?? 0;
          const { contents, durable } = crashImageAt(
            files,
            crashStep,
            () => false,
            () => true,
          );
          const bytes = contents.get(diff.name);
          // By the time of the crash, the segment may have been deleted or recycled.
          if (bytes === undefined || !isUnchanged(diff, bytes)) continue;
          flipBit(bytes, offset, bit);
          await expectDurableOrRejected(
            contents,
            durable,
            model,
            `crash at step ${crashStep}, write ${step} corrupted at byte ${offset}`,
          );
        }
      }),
      runParameters(502, 15),
    );
  },
  propertyTimeoutMs,
);

const isUnchanged = (
  { after, name, offsets }: NonNullable<ReturnType<typeof writeDiffAt>>,
  current: Buffer,
) => offsets.every((offset) => current[offset] === after.get(name)?.[offset]);

/** Checks that the log either fails to open or has every durable append. */
async function expectDurableOrRejected(
  contents: DiskImage,
  durable: number,
  model: LogModel,
  label: string,
) {
  const log = await tryOpen(contents);
  if (log === undefined) return;
  try {
    const records = await recoverRecords(log);
    const expected = new LogModel();
    expected.copyFrom(model);
    const groups = LogModel.countRecoveredGroups(records);
    expect(groups).toBeGreaterThanOrEqual(durable);
    expected.rollBackTo(groups, log.info().firstSlot);
    await expectMatchesModel(log, records, expected);
  } catch (error) {
    throw new Error(`${label}: ${String(error)}`, { cause: error });
  } finally {
    await log.close();
  }
}

test('rejects a corrupt carry-over group without modifying any file', async () => {
  // The last append fills the first segment, which is then truncated and reclaimed. The next
  // segment's carry-over group holds the only copy of the promise.
  const lengths = [100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100];
  const { contents } = await recordHistory([
    ...lengths.flatMap((length): readonly Action[] => [
      { kind: 'append', records: [{ kind: 'vote', ahead: 0, round: 1, length }] },
      { kind: 'settle' },
    ]),
    { kind: 'truncate', by: 1 },
  ]);
  expect([...contents.keys()]).not.toContain('0000000001.log');
  const bytes = contents.get('0000000002.log') as Buffer;
  flipBit(bytes, blockBytes, 0);
  const directory = writeDiskImage(contents);
  await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  expect(hasSameData(readDiskImage(directory), contents)).toBe(true);
});
