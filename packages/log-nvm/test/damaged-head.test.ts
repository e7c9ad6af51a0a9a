/** Tests opening an NVM log whose corrupt part is covered by a snapshot. */
import fs from 'node:fs';
import { expect, test } from 'vitest';
import { append, createTempFilePath, flipBit, recoverRecords, ringAt, vote } from './fixture.ts';
import {
  configuration,
  corrupt,
  createLog,
  headerOffset,
  lease,
  open,
  promise,
} from './small-log.ts';

test('keeps the repair and the metadata, even if the log was also moved', async () => {
  const file = createTempFilePath();
  fs.copyFileSync(await createLog([configuration, promise(7), vote(1), vote(2)]), file);
  flipBit(file, headerOffset(file, 1));
  await (await open(file, 1, true)).close();
  const log = await open(file, 0);
  expect(await recoverRecords(log)).toEqual([promise(7), configuration, vote(2)]);
  expect(log.info()).toMatchObject({ firstSlot: 2, copyStatus: 'original' });
  await log.close();
});

test('refuses if the damaged record may be the vote in the highest slot', async () => {
  const file = await createLog([configuration, vote(1), vote(2), lease]);
  flipBit(file, headerOffset(file, 2));
  await expect(open(file, 1)).rejects.toMatchObject(corrupt);
});

test('refuses if the damaged record is newer than the end marker', async () => {
  const file = await createLog([configuration, vote(1)]);
  const log = await open(file, 0);
  const { position } = log.info();
  // The copy is made before the idle timer can fire twice, so it has the earlier marker.
  await append(log, [promise(9), vote(2)]);
  const crashed = createTempFilePath();
  fs.copyFileSync(file, crashed);
  await log.close();
  flipBit(crashed, ringAt + position);
  await expect(open(crashed, 1)).rejects.toMatchObject(corrupt);
});
