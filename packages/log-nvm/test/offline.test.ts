import fs from 'node:fs';
import type { LogRecord } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { growNvmLog, verifyNvmLog } from '../src/index.ts';
import { layout } from '../src/layout.ts';
import {
  append,
  flipBit,
  MiB,
  openLog,
  findValueOffset,
  recoverRecords,
  createTempFilePath,
  vote,
} from './fixture.ts';

async function closedLog(slots: number): Promise<string> {
  const file = createTempFilePath();
  const log = await openLog(file);
  for (let slot = 1; slot <= slots; slot += 1) {
    await append(log, [vote(slot, 3, 5_000), { kind: 'decided-through', slot }]);
    log.truncate(slot - 50);
  }
  await log.close();
  return file;
}

const slotsIn = (file: string): number[] => {
  const slots: number[] = [];
  const visit = (record: LogRecord) => void (record.kind === 'vote' && slots.push(record.slot));
  verifyNvmLog(file, { visit });
  return slots;
};

test('verify: all of a log that opens, and what can be read of one that does not', async () => {
  const file = await closedLog(9);
  expect(verifyNvmLog(file)).toEqual({ values: [], bytes: 0 });
  flipBit(file, findValueOffset(file, 4));
  const ballot = { configuration: 1, round: 3, proposer: 2 };
  expect(verifyNvmLog(file)).toEqual({ values: [{ slot: 4, ballot }], bytes: 0 });
  // The header of a vote: its value takes 79 lines more.
  flipBit(file, findValueOffset(file, 7) - layout.lineBytes + layout.slotAt);
  await expect(openLog(file)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  expect(verifyNvmLog(file).bytes).toBe(80 * layout.lineBytes);
  expect(slotsIn(file)).toEqual([1, 2, 3, 5, 6, 8, 9]);
});

test('verify and grow: not while a replica has it open', async () => {
  const file = createTempFilePath();
  const log = await openLog(file);
  const locked = { code: 'RSL_STORAGE_LOCKED' };
  expect(() => verifyNvmLog(file)).toThrow(expect.objectContaining(locked));
  await expect(growNvmLog(file, 2 * MiB)).rejects.toMatchObject(locked);
  await log.close();
});

test('grow: the same store, with all that it has, and more room', async () => {
  // The ring has begun anew a few times by then.
  const file = await closedLog(700);
  const before = await openLog(file);
  const records = await recoverRecords(before);
  const { store, position, firstSlot, bytesFree } = before.info();
  await before.close();
  await growNvmLog(file, 3 * MiB);

  const log = await openLog(file);
  expect(log.info()).toMatchObject({ store, position, firstSlot, copied: 'no', created: false });
  // Room is given back in larger parts.
  expect(log.info().bytesFree).toBeGreaterThan(bytesFree + 1.9 * MiB);
  expect(await recoverRecords(log)).toEqual(records);
  for (let slot = 701; slot <= 1_000; slot += 1) await append(log, [vote(slot, 3, 5_000)]);
  expect(await log.read(firstSlot, 1_000, 8 * MiB)).toHaveLength(1_001 - firstSlot);
  await log.close();
  await expect(growNvmLog(file, MiB)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
});

test('grow: a copy is told from the original still (S2a)', async () => {
  const original = await closedLog(3);
  const copy = createTempFilePath();
  fs.copyFileSync(original, copy);
  await growNvmLog(copy, 2 * MiB);
  const log = await openLog(copy);
  expect(log.info()).toMatchObject({ copied: 'files', lastSlot: 3 });
  await log.close();
});
