/** Checks the encoding of the records that only a shared log contains. */
import { expect, test } from 'vitest';
import { byteViewOf } from '@rsl/storage';
import {
  encodeWriteGroup,
  writeGroupHeaderBytes,
  buildWriteGroup,
  recordHeaderBytes,
} from '../../src/format/record.ts';
import { decodeOwner, encodeOwner, type OwnerEntry } from '../../src/format/shared-record.ts';
import { vote } from '../fixture.ts';

const entry: OwnerEntry = {
  group: 'wörk',
  replica: 3,
  store: '00112233445566ff',
  firstSlot: 7,
  position: 12,
  copied: true,
};
const ballot = { configuration: 1, round: 5, proposer: 2 };

test('encodes shared-log records as the golden bytes', () => {
  const group = buildWriteGroup(
    [
      vote(4, 3, 2),
      { kind: 'owner', owner: entry },
      { kind: 'first-slot', slot: 2 ** 40 },
      { kind: 'lost-vote', slot: 6, ballot },
      { kind: 'lost-decided', slot: 8 },
    ],
    [1, 2, 3, 0x01020304, 5],
    true,
  );
  const memory = byteViewOf(new Uint8Array(group.bytes));
  const header = {
    number: 1,
    syncedSegment: 1,
    syncedOffset: 0,
    firstSlot: 1,
    oldestNeededSegment: 1,
  };
  encodeWriteGroup(memory, 0, group, { ...header, isCarryOver: false, offset: 0 });
  const headers = Array.from({ length: 5 }, (_, i) => {
    const offset = writeGroupHeaderBytes + i * recordHeaderBytes;
    return Buffer.from(memory.bytes.subarray(offset, offset + recordHeaderBytes)).toString('hex');
  });
  expect(headers).toEqual([
    '02010200010000000300000002000000e547277b010000000400000000000000',
    '0b010000000000000000000062000000c9b2aecb020000000000000000000000',
    '0c01000000000000000000000000000000000000030000000000000000010000',
    '0d01020001000000050000000000000000000000040302010600000000000000',
    '0e01000000000000000000000000000000000000050000000800000000000000',
  ]);
  const value = Buffer.from(encodeOwner(entry)).toString();
  expect(value).toBe(
    '{"group":"wörk","replica":3,"store":"00112233445566ff","firstSlot":7,' +
      '"position":12,"copied":true}',
  );
});

test('round-trips an owner entry and rejects malformed ones', () => {
  expect(decodeOwner(encodeOwner(entry))).toEqual(entry);
  const malformed = [
    { ...entry, group: 1 },
    { ...entry, replica: -1 },
    { ...entry, store: 'x' },
    { ...entry, firstSlot: 0 },
    { ...entry, position: 0.5 },
    { ...entry, copied: 'no' },
    null,
  ];
  for (const candidate of malformed) {
    expect(decodeOwner(Buffer.from(JSON.stringify(candidate)))).toBeUndefined();
  }
  expect(decodeOwner(Buffer.from('{'))).toBeUndefined();
});
