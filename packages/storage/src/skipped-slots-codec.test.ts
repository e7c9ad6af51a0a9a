/** Tests the encoding of skipped-slots records. */
import { expect, test } from 'vitest';
import { decodeSkippedSlots, encodeSkippedSlots } from './skipped-slots-codec.ts';

const kind = 'skipped-slots';
const encode = (...slots: number[]): Uint8Array => encodeSkippedSlots({ kind, slots });

test.each([
  { slots: [] },
  { slots: [1, 4_711, Number.MAX_SAFE_INTEGER] },
  { slots: [], pending: [3] },
  { slots: [5], pending: [3, 7] },
])('round-trips %j', (lists) => {
  expect(decodeSkippedSlots(encodeSkippedSlots({ kind, ...lists }))).toEqual({ kind, ...lists });
});

test.each([
  ['a partial slot', new Uint8Array(7).fill(1)],
  ['a separator without pending slots', encode(0)],
  ['two separators', encode(0, 1, 0, 2)],
  ['a slot above 2^53', new Uint8Array(8).fill(0xff)],
  ['a repeated slot', encode(2, 2)],
  ['slots out of order', encode(3, 2)],
])('rejects %s', (_, bytes) => {
  expect(decodeSkippedSlots(bytes)).toBeUndefined();
});
