/** Checks that inspecting a shared log agrees with recovery for each replica group. */
import fs from 'node:fs';
import path from 'node:path';
import { type LogStore, zeroBallot } from '@rsl/core/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { propertyTimeoutMs, runParameters } from '../../properties/runs.ts';
import {
  openGroup,
  type RecoveredGroup,
  recoverGroup,
  createSharedLog,
} from '../../shared/fixture.ts';
import { append, decidedRecord, KiB, range, createTempDirectory, vote } from '../../fixture.ts';
import {
  modifyFile,
  expectReportMatchesLog,
  inspectReadOnly,
  segmentPath,
} from '../../inspect/fixture.ts';

const groups = ['a', 'b', 'c', 'busy'];

interface Step {
  readonly kind: 'vote' | 'decided' | 'through' | 'truncate' | 'renew' | 'fill';
  readonly group: number;
  readonly slot: number;
  readonly length: number;
}

const stepArbitrary = fc.record<Step>({
  kind: fc.constantFrom('vote', 'vote', 'vote', 'decided', 'through', 'truncate', 'renew', 'fill'),
  group: fc.nat({ max: 2 }),
  slot: fc.integer({ min: 1, max: 12 }),
  length: fc.oneof(fc.nat({ max: 300 }), fc.nat({ max: 12_000 })),
});

async function perform(log: LogStore, { kind, slot, length }: Step, round: number): Promise<void> {
  if (kind === 'vote') await append(log, [vote(slot, round, length)]);
  if (kind === 'decided') await append(log, [decidedRecord(slot, length)]);
  if (kind === 'through') await append(log, [{ kind: 'decided-through', slot }]);
  if (kind === 'truncate') log.truncate(log.info().firstSlot + (slot % 3));
  if (kind === 'renew') await log.changeStoreId();
}

/** Appends and truncates, so that segments are reclaimed and live records are copied forward. */
async function fill(busy: LogStore): Promise<void> {
  for (const slot of range(busy.info().lastSlot + 1, busy.info().lastSlot + 20)) {
    await append(busy, [vote(slot, 1, 9 * KiB)]);
    busy.truncate(slot);
  }
}

async function createClosedSharedLog(steps: readonly Step[]): Promise<string> {
  const directory = createTempDirectory();
  const shared = createSharedLog(directory);
  const logs: LogStore[] = [];
  for (const group of groups) logs.push(await openGroup(shared, group));
  for (const [i, step] of steps.entries()) {
    if (step.kind === 'fill') await fill(logs[3] as LogStore);
    else await perform(logs[step.group] as LogStore, step, i + 1);
  }
  for (const log of logs) await log.close();
  return directory;
}

/** Checks that inspection and recovery agree on every group. Returns the number of findings. */
async function expectAgreement(directory: string, incarnation: 'first' | 'later'): Promise<number> {
  const { report } = await inspectReadOnly(directory);
  const structuralDamage = report.damage.filter(
    ({ problem }) => !/^the value of slot \d+ fails/.test(problem),
  );
  const shared = createSharedLog(directory);
  const recovered: RecoveredGroup[] = [];
  try {
    for (const group of groups) recovered.push(await recoverGroup(shared, group));
    for (const [i, { log, records }] of recovered.entries()) {
      expect(log.info().created).toBe(false);
      expectReportMatchesLog(
        report,
        groups[i] as string,
        log,
        records,
        log.info().position,
        incarnation,
      );
    }
    expect(structuralDamage).toEqual([]);
  } catch (error) {
    if ((error as { code?: string }).code !== 'RSL_LOG_CORRUPT') throw error;
    expect(structuralDamage).not.toEqual([]);
  } finally {
    for (const { log } of recovered) await log.close();
  }
  return report.damageCount;
}

test(
  'agrees with recovery for every group, even when values are lost',
  async () => {
    const counts = { intact: 0, damaged: 0 };
    const positionsArbitrary = fc.array(fc.nat({ max: 9_999 }), { maxLength: 3 });
    await fc.assert(
      fc.asyncProperty(
        fc.array(stepArbitrary, { maxLength: 30, size: 'max' }),
        positionsArbitrary,
        async (steps, positions) => {
          const directory = await createClosedSharedLog(steps);
          const isRenewed = steps.some(({ kind }) => kind === 'renew');
          const names = fs.readdirSync(directory).filter((name) => name.endsWith('.log'));
          for (const [i, position] of positions.entries()) {
            const file = path.join(directory, names[i % names.length] as string);
            const bytes = fs.readFileSync(file);
            const usedBytes = bytes.findLastIndex((byte) => byte !== 0) + 1;
            const offset = Math.floor((position / 10_000) * usedBytes);
            bytes[offset] = (bytes[offset] as number) ^ 16;
            fs.writeFileSync(file, bytes);
          }
          const damageCount = await expectAgreement(directory, isRenewed ? 'later' : 'first');
          counts[damageCount === 0 ? 'intact' : 'damaged'] += 1;
          fs.rmSync(directory, { recursive: true });
        },
      ),
      runParameters(703, 60),
    );
    expect(counts.intact).toBeGreaterThan(10);
    expect(counts.damaged).toBeGreaterThan(10);
  },
  propertyTimeoutMs,
);

test('still reports a lost decided value after a renewal', async () => {
  const learned = { group: 1, slot: 1, length: 8 * KiB } as const;
  const directory = await createClosedSharedLog([
    { ...learned, kind: 'decided' },
    { ...learned, kind: 'vote' },
    { ...learned, kind: 'renew' },
  ]);
  const { records } = await inspectReadOnly(directory);
  const offset = records.find(({ record }) => record.kind === 'decided')?.offset ?? 0;
  modifyFile(segmentPath(directory), (bytes) => {
    bytes[offset + 4 * KiB] = (bytes[offset + 4 * KiB] as number) ^ 16;
  });
  // The renewal discarded the vote, so the lost slot has no ballot.
  const { report } = await inspectReadOnly(directory);
  expect(report.stores[1]?.lost).toEqual([{ slot: 1, ballot: zeroBallot }]);
  expect(await expectAgreement(directory, 'later')).toBe(1);
});

test('identifies a shared log and the owner of each record', async () => {
  const directory = createTempDirectory();
  const shared = createSharedLog(directory);
  const a = await openGroup(shared, 'a');
  const b = await openGroup(shared, 'b', { self: 3 });
  await append(a, [vote(1)]);
  await append(b, [decidedRecord(7), { kind: 'decided-through', slot: 7 }]);
  await b.changeStoreId();
  const { store } = b.info();
  for (const log of [a, b]) await log.close();
  const { report, records } = await inspectReadOnly(directory);
  expect(report).toMatchObject({ isShared: true, damage: [], identity: { replica: 0 } });
  expect(records.map(({ group, record }) => `${group} ${record.kind}`)).toEqual([
    'a owner',
    'b owner',
    'a vote',
    'b decided',
    'b decided-through',
    'b owner',
  ]);
  expect(report.stores).toMatchObject([
    { group: 'a', replica: 1, votes: 1, decided: 0, lastSlot: 1 },
    { group: 'b', replica: 3, store, votes: 0, decided: 1, decidedThrough: 7 },
  ]);
});
