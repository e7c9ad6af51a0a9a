/** Tests files whose checksums are valid, but whose fields no log would write. */
import fs from 'node:fs';
import { byteViewOf, unknownFileId } from '@rsl/storage';
import { expect, test } from 'vitest';
import { encodeIdentity, parseIdentity, segmentFile } from '../../src/format/directory.ts';
import { encodeEndMarker, endMarkerFiles, readEndMarkers } from '../../src/format/end-marker.ts';
import { blockBytes, buildWriteGroup, encodeWriteGroup } from '../../src/format/record.ts';
import { sealWriteGroup, writeGroupHeaderBytes } from '../../src/format/record.ts';
import { checksumSeedOf, encodeSegmentHeader } from '../../src/format/segment-header.ts';
import { readSegmentHeader, type SegmentHeader } from '../../src/format/segment-header.ts';
import { inspectLog } from '../../src/inspect/inspect-log.ts';
import { append, createTempDirectory, openFileLog, range, resetEndMarker } from '../fixture.ts';
import { decidedRecord } from '../fixture.ts';

const store = 'ab'.repeat(8);

/** Creates an empty log, and lets `edit` change its only segment. */
async function createLog(edit: (bytes: Buffer, header: SegmentHeader) => void): Promise<string> {
  const directory = createTempDirectory();
  await (await openFileLog(directory)).close();
  resetEndMarker(directory);
  const bytes = fs.readFileSync(segmentFile(directory, 1));
  edit(bytes, readSegmentHeader(bytes) as SegmentHeader);
  fs.writeFileSync(segmentFile(directory, 1), bytes);
  return directory;
}

/** Encodes an empty write group, without its length and checksum. */
function encodeGroup(bytes: Buffer, number: number, offset: number, syncedOffset: number): void {
  const fields = { number, offset, syncedOffset, isCarryOver: offset === blockBytes };
  const constants = { syncedSegment: 1, firstSlot: 1, oldestNeededSegment: 1 };
  encodeWriteGroup(byteViewOf(bytes), offset, buildWriteGroup([]), { ...fields, ...constants });
}

test.each<Partial<SegmentHeader>>([
  { size: 2 ** 60 },
  { firstWriteGroupNumber: 0 },
  { previousEnd: 2 ** 60 },
  { discardedThrough: 2 ** 60 },
])('refuses a segment header with %o', async (fields) => {
  const directory = await createLog((bytes, header) =>
    bytes.set(encodeSegmentHeader({ ...header, ...fields })),
  );
  await expect(openFileLog(directory)).rejects.toThrow('has a field that is out of range');
});

test('refuses a size to which recovery could not extend the segment', async () => {
  await createLog((_, header) => {
    const block = encodeSegmentHeader({ ...header, size: 2 ** 50 });
    expect(readSegmentHeader(block)).toContain('out of range');
  });
});

test('refuses a write group that claims to have been synced before it was written', async () => {
  const directory = await createLog((bytes, header) => {
    encodeGroup(bytes, 1, blockBytes, 8 * blockBytes);
    sealWriteGroup(byteViewOf(bytes), blockBytes, blockBytes, checksumSeedOf(header));
  });
  await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
});

test('inspection skips the headers that lie inside a damaged write group', async () => {
  // Otherwise each of them would make it checksum the rest of the segment again.
  const directory = await createLog((bytes, header) => {
    for (const number of range(1, 100)) {
      const offset = blockBytes + (number - 1) * writeGroupHeaderBytes;
      encodeGroup(bytes, number, offset, header.size);
      bytes.writeUInt32LE(1_000, offset + 32); // The number of records.
      sealWriteGroup(byteViewOf(bytes), offset, header.size - offset, checksumSeedOf(header));
    }
  });
  expect((await inspectLog(directory)).damageCount).toBe(1);
});

test('ignores an end marker whose position is too large to read', () => {
  const directory = createTempDirectory();
  const marker = { store, firstSlot: 1, oldestNeededSegment: 1, records: new Map() };
  for (const [i, file] of endMarkerFiles(directory).entries())
    fs.writeFileSync(file, encodeEndMarker({ ...marker, position: 2 ** (60 * i) }, unknownFileId));
  expect(readEndMarkers(directory).map((stored) => stored?.position)).toEqual([1, undefined]);
});

test('refuses an identity with a malformed successor', () => {
  const identity = { format: 1, group: 'test', replica: 1, store, formerly: [] };
  const bytes = encodeIdentity({ ...identity, successor: { slot: 1 } as never });
  expect(parseIdentity(Buffer.from(bytes).toString())).toBeUndefined();
});

test('reads more adjacent values than a call can take as arguments', async () => {
  const count = 150_000;
  const log = await openFileLog(createTempDirectory());
  const record = decidedRecord(1, /* length */ 1);
  await append(
    log,
    range(1, count).map((slot) => ({ ...record, slot })),
  );
  expect(await log.read(1, count, count)).toHaveLength(count);
  await log.close();
});
