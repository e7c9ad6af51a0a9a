/** Tests an NVM log whose newest records are zeroed or overwritten. */
import fs from 'node:fs';
import { lostTailLogCases } from '@rsl/testing';
import { describe, expect, test } from 'vitest';
import { growNvmLog } from '../src/index.ts';
import { layout } from '../src/layout.ts';
import { append, createContext, createTempFilePath, MiB, openLog } from './fixture.ts';
import { inspectLog, recoverRecords, ringAt, testClock, testOptions, vote } from './fixture.ts';

/** A 20-byte vote takes two cache lines: one for its header and one for its value. */
const voteBytes = 2 * layout.lineBytes;
const ballot = { configuration: 1, round: 3, proposer: 2 };

function overwriteFrom(file: string, position: number, byte = 0): void {
  fs.writeFileSync(file, fs.readFileSync(file).fill(byte, ringAt + position));
}

/** The ring must not have wrapped around. */
function tailOf(file: string): number {
  const bytes = fs.readFileSync(file);
  const headers = [layout.header0At, layout.header1At];
  return Math.max(...headers.map((at) => Number(bytes.readBigUInt64LE(at + 16))));
}

describe.each([
  ['zeros on persistent memory', testOptions, 0],
  ['garbage on a disk', { bytes: MiB }, 0xa5],
])('%s', (_, options, byte) => {
  for (const { name, run } of lostTailLogCases) {
    test(name, () => {
      const file = createTempFilePath();
      const prepareTailLoss = () => {
        const tail = tailOf(file);
        return () => overwriteFrom(file, tail, byte);
      };
      return run({ open: () => openLog(file, options), prepareTailLoss, mustRepair: true });
    });
  }
});

test('repairs a lost tail after a crash only if the log had been idle', async () => {
  const file = createTempFilePath();
  const ticks = new Set<() => void>();
  const everyMs = (_: number, tick: () => void) => {
    ticks.add(tick);
    return () => void ticks.delete(tick);
  };
  const log = await openLog(file, testOptions, createContext({ clock: { ...testClock, everyMs } }));
  const crashAndLoseTail = () => {
    const image = createTempFilePath();
    fs.copyFileSync(file, image);
    overwriteFrom(image, voteBytes);
    return openLog(image);
  };
  for (const slot of [1, 2]) await append(log, [vote(slot, 3)]);
  while (ticks.size > 0) for (const tick of ticks) tick();
  await append(log, []);
  const repaired = await crashAndLoseTail();
  expect(repaired.info().lostTail).toEqual({ through: 2, ballot });
  await repaired.close();

  await append(log, [vote(3, 3)]);
  await expect(crashAndLoseTail()).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  await log.close();
});

test('verifies and grows a log with a repaired tail', async () => {
  const file = createTempFilePath();
  const log = await openLog(file);
  for (const slot of [1, 2, 3]) await append(log, [vote(slot, 3)]);
  await log.close();
  overwriteFrom(file, voteBytes);
  expect((await inspectLog(file)).damage).toMatchObject([{ offset: voteBytes, isAtTail: true }]);
  const repaired = await openLog(file);
  await append(repaired, [vote(2, 4)]);
  await repaired.close();
  expect((await inspectLog(file)).damage).toEqual([]);

  await growNvmLog(file, 2 * MiB);
  const grown = await openLog(file);
  expect(await recoverRecords(grown)).toEqual([
    vote(1, 3),
    { kind: 'promise', ballot },
    vote(2, 4),
  ]);
  expect(grown.info()).toMatchObject({ lostTail: { through: 3, ballot }, position: 4 * voteBytes });
  await grown.close();
});
