/** Tests the encoding and checksums of write groups. */
import type { LogRecord } from '@rsl/core/protocol';
import { vote } from '@rsl/fixtures/log-file/records.ts';
import { expect, test } from 'vitest';
import { byteViewOf } from '@rsl/storage';
import {
  blockBytes,
  decodeRecord,
  forEachRecord,
  encodeWriteGroup,
  buildWriteGroup,
  readWriteGroupHeader,
  sealWriteGroup,
  type WriteGroupHeader,
} from './record.ts';

const seed = 0x1234_5678;
const headerFields = {
  number: 2 ** 40 + 1,
  syncedSegment: 3,
  syncedOffset: 8192,
  firstSlot: 2 ** 33,
  oldestNeededSegment: 2,
  isCarryOver: false,
  offset: 12_288,
};

function encode(records: readonly LogRecord[]) {
  const memory = byteViewOf(new Uint8Array(2 * blockBytes).fill(255));
  const group = buildWriteGroup(records);
  encodeWriteGroup(memory, 64, group, headerFields);
  sealWriteGroup(memory, 64, group.bytes, seed);
  return { memory, group };
}

test('round-trips a write group', () => {
  const { memory, group } = encode([vote(7), { kind: 'decided-through', slot: 6 }]);
  const header = readWriteGroupHeader(memory, 64, headerFields.offset, seed) as WriteGroupHeader;
  expect(header).toMatchObject({ ...headerFields, count: 2, length: group.bytes });
  const decoded: unknown[] = [];
  expect(forEachRecord(memory, 64, header, (r) => decoded.push(decodeRecord(memory, r)) > 0)).toBe(
    true,
  );
  expect(decoded).toEqual(group.records);
});

test('rejects a group in another segment or at another offset', () => {
  // This catches misdirected writes and stale data in a recycled file.
  const { memory } = encode([vote(7)]);
  expect(readWriteGroupHeader(memory, 64, headerFields.offset, seed + 1)).toBeUndefined();
  expect(readWriteGroupHeader(memory, 64, headerFields.offset + blockBytes, seed)).toBeUndefined();
});

test('allows padding a group to a whole block', () => {
  const { memory } = encode([vote(7)]);
  sealWriteGroup(memory, 64, blockBytes, seed);
  expect(readWriteGroupHeader(memory, 64, headerFields.offset, seed)).toMatchObject({
    length: blockBytes,
  });
});

test('detects every single-bit flip in the group and record headers', () => {
  const { memory, group } = encode([vote(7), vote(8)]);
  for (let bit = 0; bit < (64 + 2 * 32) * 8; bit++) {
    const index = 64 + (bit >> 3);
    memory.bytes[index] = (memory.bytes[index] as number) ^ (1 << (bit & 7));
    const header = readWriteGroupHeader(memory, 64, headerFields.offset, seed);
    const isValid = header !== undefined && forEachRecord(memory, 64, header, () => true);
    expect(isValid, `bit ${bit}`).toBe(false);
    memory.bytes[index] = (memory.bytes[index] as number) ^ (1 << (bit & 7));
  }
  expect(group.bytes % 64).toBe(0);
});
