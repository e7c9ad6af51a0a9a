/** Flips a bit in each byte of a small NVM log, whose first slots a snapshot covers. */
import fs from 'node:fs';
import type { LogRecord } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { layout } from '../../src/layout.ts';
import { flipBit, MiB, recoverRecords, ringAt, vote } from '../fixture.ts';
import {
  configuration,
  corrupt,
  createLog,
  headerOffset,
  lease,
  open,
  promise,
} from '../small-log.ts';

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
