import { expect, test } from 'vitest';
import { layout } from '../src/layout.ts';
import {
  append,
  flipBit,
  MiB,
  openLog,
  recoverRecords,
  ringAt,
  createTempFilePath,
  vote,
} from './fixture.ts';

/** A vote of 20 bytes takes two lines: its header and its value. */
const voteBytes = 2 * layout.lineBytes;

async function closedLog(slots: number): Promise<string> {
  const file = createTempFilePath();
  const log = await openLog(file);
  for (let slot = 1; slot <= slots; slot += 1) await append(log, [vote(slot, 3)]);
  await log.close();
  return file;
}

test('a value that is lost is known by slot and ballot, until it is there again (S3)', async () => {
  const file = await closedLog(3);
  flipBit(file, ringAt + voteBytes + layout.lineBytes + 7);
  const log = await openLog(file);
  const ballot = { configuration: 1, round: 3, proposer: 2 };
  expect(log.info().damaged).toEqual(new Map([[2, ballot]]));
  expect(await recoverRecords(log)).toEqual([vote(1, 3), vote(3, 3)]);
  await expect(log.read(1, 3, MiB)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  expect(await log.read(3, 3, MiB)).toHaveLength(1);

  // An older vote does not stand in for it; the same one does.
  await append(log, [vote(2, 2)]);
  expect(log.info().damaged.size).toBe(1);
  await append(log, [vote(2, 3)]);
  expect(log.info().damaged.size).toBe(0);
  expect(await log.read(1, 3, MiB)).toHaveLength(3);
  await log.close();
  const again = await openLog(file);
  expect(again.info().damaged.size).toBe(0);
  await again.close();
});

test('a damaged header of a record: the log is refused, for more may be lost', async () => {
  const file = await closedLog(3);
  flipBit(file, ringAt + voteBytes + layout.slotAt);
  await expect(openLog(file)).rejects.toMatchObject({
    code: 'RSL_LOG_CORRUPT',
    offset: voteBytes,
  });
});

test('one copy of each thing that steers recovery may rot: the next opening mends it', async () => {
  const file = await closedLog(3);
  for (const at of [
    layout.superblockAAt,
    layout.commitWordAAt,
    layout.commitWordBAt,
    layout.superblockBAt,
  ]) {
    flipBit(file, at + 3);
    const log = await openLog(file);
    expect(await recoverRecords(log)).toHaveLength(3);
    await log.close();
  }
});
