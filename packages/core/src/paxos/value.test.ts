/** Tests the kinds and equality of values. */
import { crc32 } from 'node:zlib';
import { expect, test } from 'vitest';
import { valueKindOf, noOp, sameValue } from './value.ts';
import { batch, stop } from '../../test/paxos/fixture.ts';

test('the no-op checksum matches zlib’s CRC-32', () => {
  // The checksum is hard-coded, so a mistake would only surface when a log is read back.
  expect(noOp.checksum).toBe(crc32(noOp.bytes));
});

test('the first byte determines the kind of a value', () => {
  expect([batch('x'), stop, noOp].map(valueKindOf)).toEqual(['batch', 'stop', 'no-op']);
});

test('two values are equal if their lengths and checksums match', () => {
  // The same value copied from two frames is in two different arrays (P3).
  const x = batch('x');
  expect(sameValue(x, x)).toBe(true);
  expect(sameValue(x, batch('x'))).toBe(true);
  expect(sameValue(x, batch('y'))).toBe(false);
  expect(sameValue(x, { ...batch('xx'), checksum: x.checksum })).toBe(false);
});
