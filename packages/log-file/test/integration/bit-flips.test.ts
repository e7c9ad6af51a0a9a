/** Flips bits throughout a small log. Each time, the log must open safely or not at all. */
import fs from 'node:fs';
import { expect, test } from 'vitest';
import { segmentFile } from '../../src/format/directory.ts';
import { endMarkerFiles } from '../../src/format/end-marker.ts';
import { blockBytes, writeGroupAlignment } from '../../src/format/record.ts';
import { openAndRecover, type RecoveredLog } from '../fixture.ts';
import { createSmallLog, finalValues, metadata } from '../small-log.ts';

/** An odd stride reaches every bit position within a byte. */
const stride = process.env['RSL_LONG'] === '1' ? 1 : 7;

/** The offsets in the write groups, without the zeros that pad each to a whole block. */
function* usedOffsets(segment: Buffer): Generator<number> {
  for (let line = blockBytes; line < segment.length; line += writeGroupAlignment) {
    if (segment.subarray(line, line + writeGroupAlignment).every((byte) => byte === 0)) continue;
    for (let at = line; at < line + writeGroupAlignment; at += stride) yield at;
  }
}

async function expectSafe({ log, records }: RecoveredLog): Promise<void> {
  expect(records).toEqual(expect.arrayContaining([...metadata]));
  const { damaged, lostTail } = log.info();
  expect(lostTail).toBeUndefined();
  for (const [i, text] of finalValues.entries()) {
    const slot = i + 1;
    if (damaged.has(slot)) expect(damaged.get(slot)?.round).toBeGreaterThanOrEqual(i === 0 ? 1 : 2);
    else {
      const [stored] = await log.read(slot, slot, Infinity);
      expect(new TextDecoder().decode(stored?.value.bytes)).toBe(text);
    }
  }
}

test('opens safely, or changes nothing, after a bit flip at any position', async () => {
  const directory = await createSmallLog();
  const file = segmentFile(directory, 1);
  const original = fs.readFileSync(file);
  const markers = endMarkerFiles(directory).map((one) => [one, fs.readFileSync(one)] as const);
  const refusedBlocks = new Set<number>();
  for (const at of usedOffsets(original)) {
    const flipped = Buffer.from(original);
    flipped.writeUint8(flipped.readUint8(at) ^ (1 << (at % 8)), at);
    for (const [one, bytes] of [...markers, [file, flipped] as const]) fs.writeFileSync(one, bytes);
    const opened = await openAndRecover(directory).catch((error: unknown) => {
      expect(error).toMatchObject({ code: 'RSL_LOG_CORRUPT' });
      expect(fs.readFileSync(file).equals(flipped)).toBe(true);
      refusedBlocks.add(Math.floor(at / blockBytes));
    });
    if (opened === undefined) continue;
    await expectSafe(opened);
    await opened.log.close();
  }
  // Only the segment's first write group, the carry-over, has no substitute.
  expect([...refusedBlocks]).toEqual([1]);
});
