/** Tests opening an NVM log whose corrupt part is covered by a snapshot. */
import fs from 'node:fs';
import { emptyMembership, type LogRecord, type LogStore } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { layout } from '../src/layout.ts';
import { append, createContext, createTempFilePath, flipBit, openLog } from './fixture.ts';
import { findValueOffset, MiB, recoverRecords, ringAt, testOptions, vote } from './fixture.ts';

const member = { id: 1, store: '0000000000000001', role: 'voter', addresses: {} } as const;
const membership = { ...emptyMembership, group: 'ab'.repeat(16), number: 1, members: [member] };
const configuration: LogRecord = { kind: 'configuration', membership };
const lease: LogRecord = { kind: 'lease', leaseMs: 500 };
const promise = (round: number): LogRecord => ({
  kind: 'promise',
  ballot: { configuration: 1, round, proposer: 2 },
});
const corrupt = { code: 'RSL_LOG_CORRUPT' };

const open = (file: string, snapshotSlot: number, moved = false): Promise<LogStore> => {
  const context = createContext({ findSnapshotSlot: async () => snapshotSlot });
  return openLog(file, { ...testOptions, moved }, context);
};

async function createLog(records: readonly LogRecord[]): Promise<string> {
  const file = createTempFilePath();
  const log = await open(file, 0);
  await append(log, records);
  await log.close();
  return file;
}

const headerOffset = (file: string, slot: number): number =>
  findValueOffset(file, slot) - layout.lineBytes;

test('opens safely, or changes nothing, after a bit flip at any position', async () => {
  const metadata = [configuration, promise(7), lease];
  const covered = [vote(1), ...metadata, vote(2), vote(3, 1)];
  const decidedThrough: LogRecord = { kind: 'decided-through', slot: 3 };
  const file = await createLog([...covered, vote(3, 2), decidedThrough, vote(4, 2)]);
  // The newest vote in slot 3 follows the older one, which takes two lines.
  const neededAt = headerOffset(file, 3) + 2 * layout.lineBytes;
  const lastAt = headerOffset(file, 4);
  const image = fs.readFileSync(file).subarray(0, lastAt + 2 * layout.lineBytes);
  const fd = fs.openSync(file, 'r+');
  // The superblocks and headers, the start of each metadata area, and the ring.
  const parts = [
    [0, layout.retainedAt + 4096],
    [layout.retainedAt + MiB, 4096],
    [ringAt, image.length - ringAt],
  ] as const;
  const readParts = (): Buffer[] =>
    parts.map(([at, length]) => {
      const bytes = Buffer.alloc(length);
      fs.readSync(fd, bytes, 0, length, at);
      return bytes;
    });
  for (let offset = ringAt; offset < image.length; offset += 1) {
    for (const [at, length] of parts) fs.writeSync(fd, image, at, length, at);
    flipBit(file, offset);
    const inHeader = (at: number): boolean => offset >= at && offset < at + layout.lineBytes;
    if (inHeader(neededAt) || inHeader(lastAt - layout.lineBytes)) {
      const before = Buffer.concat(readParts());
      await expect(open(file, 2)).rejects.toMatchObject(corrupt);
      expect(Buffer.concat(readParts()).equals(before)).toBe(true);
      continue;
    }
    const log = await open(file, 2);
    const { damaged, lostTail, position } = log.info();
    const records = await recoverRecords(log);
    expect(records).toEqual(expect.arrayContaining(metadata));
    expect(position).toBe(image.length - ringAt);
    expect(lostTail?.through).toBe(inHeader(lastAt) ? 4 : undefined);
    if (!damaged.has(3)) expect(records).toContainEqual(vote(3, 2));
    if (!damaged.has(4) && lostTail === undefined) expect(records).toContainEqual(vote(4, 2));
    await log.close();
  }
  fs.closeSync(fd);
});

test('keeps the repair and the metadata, even if the log was also moved', async () => {
  const file = createTempFilePath();
  fs.copyFileSync(await createLog([configuration, promise(7), vote(1), vote(2)]), file);
  flipBit(file, headerOffset(file, 1));
  await (await open(file, 1, true)).close();
  const log = await open(file, 0);
  expect(await recoverRecords(log)).toEqual([promise(7), configuration, vote(2)]);
  expect(log.info()).toMatchObject({ firstSlot: 2, copyStatus: 'no' });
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
