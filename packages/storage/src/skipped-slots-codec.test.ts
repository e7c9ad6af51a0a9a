/** Tests the encoding of skipped-slots records. */
import { expect, test } from 'vitest';
import { decodeSkippedSlots, encodeSkippedSlots } from './skipped-slots-codec.ts';

test.each([[[]], [[1, 4_711, Number.MAX_SAFE_INTEGER]]])('round-trips %j', (slots) => {
  expect(decodeSkippedSlots(encodeSkippedSlots(slots))).toEqual(slots);
});

test.each([
  ['a partial slot', new Uint8Array(7).fill(1)],
  ['slot 0', encodeSkippedSlots([0])],
  ['a slot above 2^53', new Uint8Array(8).fill(0xff)],
  ['a repeated slot', encodeSkippedSlots([2, 2])],
  ['slots out of order', encodeSkippedSlots([3, 2])],
])('rejects %s', (_, bytes) => {
  expect(decodeSkippedSlots(bytes)).toBeUndefined();
});
