/** Tests the corruption and reclamation of `outcomes` records. */
import type { OutcomesRecord } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { growNvmLog, lockNvmLog } from '../src/index.ts';
import { layout } from '../src/layout.ts';
import { append, createTempFilePath, flipBit, MiB, openLog } from './fixture.ts';
import { inspectLog, recoverRecords, ringAt, vote } from './fixture.ts';

const outcomes = (slot: number, length: number): OutcomesRecord => ({
  kind: 'outcomes',
  slot,
  bytes: new Uint8Array(length).fill(length),
});

test('drops only the corrupt record, also after growing the log', async () => {
  const file = createTempFilePath();
  const log = await openLog(file);
  const intact = [vote(1), outcomes(1, 9)];
  await append(log, [outcomes(1, 8), ...intact]);
  flipBit(file, ringAt + layout.lineBytes);
  expect(await recoverRecords(log)).toEqual(intact);
  await log.close();
  expect((await inspectLog(file)).damage).toEqual([]);
  const locked = await lockNvmLog(file);
  expect((await locked.openDecidedLog()).outcomes).toEqual([outcomes(1, 9)]);
  await locked.release();
  await growNvmLog(file, 2 * MiB);
  const reopened = await openLog(file, { assumePmem: true });
  expect(await recoverRecords(reopened)).toEqual(intact);
  expect(reopened.info()).toMatchObject({ damaged: new Map(), lostTail: undefined });
  await reopened.close();
});

test('frees the space of a record only once its slot is truncated', async () => {
  const log = await openLog(createTempFilePath());
  await append(log, [outcomes(5, 4_000)]);
  log.truncate(5);
  expect(log.info().bytesUsed).toBeGreaterThan(4_000);
  log.truncate(6);
  expect(log.info().bytesUsed).toBe(0);
  await log.close();
});
