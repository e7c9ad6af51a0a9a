/** Tests the inspection of a damaged log, and `growNvmLog`. */
import fs from 'node:fs';
import { expect, test } from 'vitest';
import { growNvmLog } from '../../src/index.ts';
import { layout } from '../../src/layout.ts';
import {
  append,
  flipBit,
  inspectLog,
  MiB,
  openLog,
  findValueOffset,
  recoverRecords,
  createTempFilePath,
  vote,
} from '../fixture.ts';

async function createClosedLog(slots: number): Promise<string> {
  const file = createTempFilePath();
  const log = await openLog(file);
  for (let slot = 1; slot <= slots; slot += 1) {
    await append(log, [vote(slot, 3, 5_000), { kind: 'decided-through', slot }]);
    log.truncate(slot - 50);
  }
  await log.close();
  return file;
}

async function readableSlots(file: string): Promise<number[]> {
  const slots: number[] = [];
  await inspectLog(file, {
    visit({ records }) {
      for (const { record } of records)
        if (record.kind === 'vote' && record.value !== undefined) slots.push(record.slot);
    },
  });
  return slots;
}

test('an inspection reports damage and visits every readable record', async () => {
  const file = await createClosedLog(9);
  expect((await inspectLog(file)).damage).toEqual([]);
  flipBit(file, findValueOffset(file, 4));
  const ballot = { configuration: 1, round: 3, proposer: 2 };
  expect((await inspectLog(file)).stores).toMatchObject([{ lost: [{ slot: 4, ballot }] }]);
  // Corrupt a vote's header, which also makes the 79 cache lines of its value unreadable.
  flipBit(file, findValueOffset(file, 7) - layout.lineBytes + layout.slotAt);
  await expect(openLog(file)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  const { offset, problem } = (await inspectLog(file)).damage[1] ?? expect.unreachable();
  expect(problem).toBe(`unreadable up to position ${offset + 80 * layout.lineBytes}`);
  expect(await readableSlots(file)).toEqual([1, 2, 3, 5, 6, 8, 9]);
});

test('lockNvmLog and growNvmLog reject a log that is open', async () => {
  const file = createTempFilePath();
  const log = await openLog(file);
  const locked = { code: 'RSL_STORAGE_LOCKED' };
  await expect(inspectLog(file)).rejects.toMatchObject(locked);
  await expect(growNvmLog(file, 2 * MiB)).rejects.toMatchObject(locked);
  await log.close();
});

test("growNvmLog adds space, and preserves the store's identity and records", async () => {
  // Enough votes to wrap around the ring a few times.
  const file = await createClosedLog(700);
  const before = await openLog(file);
  const records = await recoverRecords(before);
  const { store, position, firstSlot, bytesFree } = before.info();
  await before.close();
  await growNvmLog(file, 3 * MiB);

  const log = await openLog(file);
  expect(log.info()).toMatchObject({
    store,
    position,
    firstSlot,
    copyStatus: 'original',
    created: false,
  });
  // Slightly less than 2 MiB, because truncated space is released in chunks.
  expect(log.info().bytesFree).toBeGreaterThan(bytesFree + 1.9 * MiB);
  expect(await recoverRecords(log)).toEqual(records);
  for (let slot = 701; slot <= 1_000; slot += 1) await append(log, [vote(slot, 3, 5_000)]);
  expect(await log.read(firstSlot, 1_000, 8 * MiB)).toHaveLength(1_001 - firstSlot);
  await log.close();
  await expect(growNvmLog(file, MiB)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
});

test('growNvmLog does not hide that a file is a copy (S2a)', async () => {
  const original = await createClosedLog(3);
  const copy = createTempFilePath();
  fs.copyFileSync(original, copy);
  await growNvmLog(copy, 2 * MiB);
  const log = await openLog(copy);
  expect(log.info()).toMatchObject({ copyStatus: 'copied', lastSlot: 3 });
  await log.close();
});
