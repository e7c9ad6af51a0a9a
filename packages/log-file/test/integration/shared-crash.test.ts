/** Tests the recovery of a shared log from a crash at every step of a fixed workload. */
import fs from 'node:fs';
import type { LogRecord, LogStore } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import { CrashFileSystem, type SurvivalPredicate } from '../crash-file-system.ts';
import {
  append,
  range,
  seededRandom,
  formatRecord,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';
import { recoverGroup, createSharedLog } from '../shared/fixture.ts';

const allLost: SurvivalPredicate = () => false;
const noneLost: SurvivalPredicate = () => true;
const firstLost: SurvivalPredicate = (sector) => sector > 0;
const lastLost: SurvivalPredicate = (sector, sectors) => sector < sectors - 1;

/** `idle` votes only in the first `idleSlots` turns. */
const groups = ['idle', 'slow', 'busy'] as const;
type Group = (typeof groups)[number];
const idleSlots = 3;

const createAppend = (n: number, length: number): LogRecord[] => [
  { kind: 'start', count: n, nonce: n },
  vote(n, 1, length),
];

const newestStart = (records: readonly LogRecord[]): number =>
  Math.max(0, ...records.map((record) => (record.kind === 'start' ? record.count : 0)));

/** Returns the newest vote of each slot, in slot order. */
function votesOf(records: readonly LogRecord[]): LogRecord[] {
  const votes = new Map<number, LogRecord>();
  for (const record of records) if (record.kind === 'vote') votes.set(record.slot, record);
  return [...votes.values()].toSorted((a, b) => slotOf(a) - slotOf(b));
}

const decidedThroughOf = (record: LogRecord): number =>
  record.kind === 'decided-through' ? record.slot : 0;

const slotOf = (record: LogRecord): number => ('slot' in record ? record.slot : 0);

type CountByGroup = Record<Group, number>;

interface Recording {
  readonly directory: string;
  readonly files: CrashFileSystem;
  /** The length of each vote's value, indexed by group and slot. */
  readonly lengths: Record<Group, number[]>;
  /** The number of acknowledged appends per group, indexed by note. */
  readonly notes: readonly CountByGroup[];
}

/** Several groups append in each turn, while truncation and compaction reclaim old segments. */
async function recordWorkload(seed: number, turns: number): Promise<Recording> {
  const random = seededRandom(seed);
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  const shared = createSharedLog(directory, smallOptions, files);
  const logs = new Map<Group, LogStore>();
  for (const group of groups) logs.set(group, (await recoverGroup(shared, group)).log);
  const lengths: Recording['lengths'] = { idle: [0], slow: [0], busy: [0] };
  const durable: CountByGroup = { idle: 0, slow: 0, busy: 0 };
  const notes: CountByGroup[] = [];
  const note = () => files.note(notes.push({ ...durable }) - 1);
  note();
  for (let turn = 0; turn < turns; turn++) {
    const appends: Promise<void>[] = [];
    const appenders: Group[] = ['busy', 'busy'];
    if (random.nextInt(6) === 0) appenders.push('slow');
    if (turn < idleSlots) appenders.push('idle');
    for (const group of appenders) {
      const n = lengths[group].length;
      const length = random.nextInt(2) === 0 ? 9_000 + random.nextInt(9_000) : random.nextInt(900);
      lengths[group].push(length);
      const log = logs.get(group) as LogStore;
      appends.push(
        append(log, createAppend(n, length)).then(() => {
          durable[group] = n;
          note();
        }),
      );
    }
    if (random.nextInt(3) === 0) logs.get('busy')?.truncate(lengths.busy.length - 2);
    await Promise.all(appends);
  }
  for (const log of logs.values()) await log.close();
  return { directory, files, lengths, notes };
}

/** Recovers a crash image, checks and appends to every group, and recovers again. */
async function checkImage(
  recording: Recording,
  crashStep: number,
  sectorSurvives: SurvivalPredicate,
  entrySurvives: SurvivalPredicate,
) {
  const directory = createTempDirectory();
  const lastNote =
    recording.files.writeCrashImage(directory, crashStep, sectorSurvives, entrySurvives) ?? 0;
  const label = `crash at step ${crashStep}`;
  const recovered: Partial<CountByGroup> = {};
  const first = createSharedLog(directory);
  const logs: LogStore[] = [];
  for (const group of groups) {
    const { log, records } = await recoverGroup(first, group);
    logs.push(log);
    const { firstSlot, lastSlot } = log.info();
    recovered[group] = Math.max(newestStart(records), lastSlot);
    const count = (recording.notes[lastNote] as CountByGroup)[group];
    expect(recovered[group], label).toBeGreaterThanOrEqual(count);
    expectCompleteAppends(recording, group, records, recovered[group], firstSlot, label);
    const values = await log.read(firstSlot, lastSlot, 1e9);
    expect(values.map(({ slot }) => slot)).toEqual(votesOf(records).map(slotOf));
  }
  for (const [i, group] of groups.entries()) {
    await append(logs[i] as LogStore, createAppend((recovered[group] as number) + 1, 77));
  }
  for (const log of logs) await log.close();
  const second = createSharedLog(directory);
  for (const group of groups) {
    const { log, records } = await recoverGroup(second, group);
    const last = (recovered[group] as number) + 1;
    expect(formatRecords(votesOf(records).slice(-1)), label).toEqual([
      formatRecord(vote(last, 1, 77)),
    ]);
    expect(votesOf(records), label).toHaveLength(last - log.info().firstSlot + 1);
    await log.close();
  }
  fs.rmSync(directory, { recursive: true });
}

function expectCompleteAppends(
  { lengths }: Recording,
  group: Group,
  records: readonly LogRecord[],
  recovered: number,
  firstSlot: number,
  label: string,
): void {
  const expectedSlots = recovered >= firstSlot ? range(firstSlot, recovered) : [];
  const expected = expectedSlots.map((slot) => formatRecord(vote(slot, 1, lengths[group][slot])));
  expect(formatRecords(votesOf(records)), label).toEqual(expected);
  // Appends are atomic, so the newest start record must match the newest vote.
  expect(newestStart(records), label).toBe(recovered);
}

const listSequences = (directory: string): number[] =>
  fs
    .readdirSync(directory)
    .flatMap((name) => (name.endsWith('.log') ? [Number.parseInt(name)] : []));

describe('a crash at every step of a shared log', () => {
  test("recovers every group's acknowledged appends, including copied ones", async () => {
    const recording = await recordWorkload(3, 70);
    // The idle group's original segments were reclaimed, so its votes were copied forward.
    expect(Math.min(...listSequences(recording.directory))).toBeGreaterThan(3);
    const random = seededRandom(3);
    const randomlyLost: SurvivalPredicate = () => random.nextInt(2) === 0;
    // There are hundreds of steps, so rotate through the patterns instead of trying them all.
    const patterns = [allLost, randomlyLost, firstLost, lastLost];
    for (const [crashStep, step] of recording.files.steps.entries()) {
      if (step.kind === 'note') continue;
      const pattern = patterns[crashStep % patterns.length] as SurvivalPredicate;
      if (step.kind === 'write') await checkImage(recording, crashStep, pattern, randomlyLost);
      else
        await checkImage(recording, crashStep, noneLost, crashStep % 5 === 0 ? noneLost : pattern);
    }
  });

  test('never recovers an append without the truncation that preceded it (P11)', async () => {
    // Otherwise a decided-through record would make stale votes in truncated slots look decided.
    const directory = createTempDirectory();
    const files = new CrashFileSystem(directory);
    const { log } = await recoverGroup(createSharedLog(directory, smallOptions, files), 'one');
    await append(log, [vote(1), vote(2)]);
    // Vary the length, so that some write tears right after the decided-through record.
    for (let round = 1; round <= 20; round += 1) {
      log.truncate(10 * round);
      const decidedThrough: LogRecord = { kind: 'decided-through', slot: 10 * round - 1 };
      await append(log, [decidedThrough, vote(10 * round, 1, 211 * round)]);
    }
    await log.close();
    let imagesWithDecisions = 0;
    for (const [crashStep, step] of files.steps.entries()) {
      if (step.kind !== 'write') continue;
      for (const pattern of [firstLost, lastLost, noneLost]) {
        const image = createTempDirectory();
        files.writeCrashImage(image, crashStep, pattern, noneLost);
        const reopened = await recoverGroup(createSharedLog(image), 'one');
        const through = Math.max(0, ...reopened.records.map(decidedThroughOf));
        expect(reopened.log.info().firstSlot, `step ${crashStep}`).toBeGreaterThan(through);
        imagesWithDecisions += through > 0 ? 1 : 0;
        await reopened.log.close();
      }
    }
    expect(imagesWithDecisions).toBeGreaterThan(0);
  });
});
