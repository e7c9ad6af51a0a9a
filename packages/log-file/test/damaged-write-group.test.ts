/** Tests opening a log with an unreadable write group that no snapshot covers. */
import fs from 'node:fs';
import { expect, test } from 'vitest';
import { segmentFile } from '../src/format/directory.ts';
import { endMarkerFiles } from '../src/format/end-marker.ts';
import { blockBytes } from '../src/format/record.ts';
import { openAndRecover, openFileLog } from './fixture.ts';
import { ballot, createSmallLog, metadata, textValue, voteFor } from './small-log.ts';

/** Flips a bit in the header of the write group that holds `text`. Returns the file's contents. */
function corruptHeader(directory: string, text: string): Buffer {
  const file = segmentFile(directory, 1);
  const bytes = fs.readFileSync(file);
  const at = Math.floor(bytes.indexOf(text) / blockBytes) * blockBytes + 8;
  bytes.writeUint8(bytes.readUint8(at) ^ 1, at);
  fs.writeFileSync(file, bytes);
  return bytes;
}

async function expectRefusal(directory: string, contents: Buffer): Promise<void> {
  await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  expect(fs.readFileSync(segmentFile(directory, 1)).equals(contents)).toBe(true);
}

test('reports the slots of a lost write group as damaged until they are repaired', async () => {
  const directory = await createSmallLog();
  corruptHeader(directory, 'chosen');
  await (await openFileLog(directory)).close();
  const { log, records } = await openAndRecover(directory);
  expect(records).toEqual(expect.arrayContaining([...metadata]));
  // Slot 2 has a surviving vote in the highest ballot, but another value was decided.
  expect(log.info().damaged).toEqual(new Map([2, 3].map((slot) => [slot, ballot(2)])));
  await expect(log.read(2, 2, Infinity)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
  const decided = { kind: 'decided', slot: 2, value: textValue('chosen') } as const;
  await new Promise((resolve) => log.append([decided, voteFor(3, 8, 'newer')], resolve));
  await log.close();
  const repaired = await openFileLog(directory);
  expect(repaired.info().damaged.size).toBe(0);
  expect(await repaired.read(1, 4, Infinity)).toHaveLength(4);
  await repaired.close();
});

test('refuses if two write groups are lost', async () => {
  const directory = await createSmallLog();
  corruptHeader(directory, 'older');
  await expectRefusal(directory, corruptHeader(directory, 'chosen'));
});

test('refuses if the lost write group is newer than the end marker', async () => {
  const directory = await createSmallLog();
  const markers = endMarkerFiles(directory).map((file) => [file, fs.readFileSync(file)] as const);
  const log = await openFileLog(directory);
  for (const record of [voteFor(5, 9, 'unmarked'), voteFor(6, 9, 'six')])
    await new Promise((resolve) => log.append([record], resolve));
  await log.close();
  for (const [file, bytes] of markers) fs.writeFileSync(file, bytes);
  await expectRefusal(directory, corruptHeader(directory, 'unmarked'));
});
