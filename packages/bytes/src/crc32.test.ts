/** Compares the CRC-32 implementation with zlib's. */
import { crc32 as zlibCrc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { crc32 } from './crc32.ts';

test('matches zlib for any length, range and initial value', async () => {
  const bytes = fc.uint8Array({ maxLength: 700, size: 'max' });
  const initial = fc.integer({ min: 0, max: 2 ** 32 - 1 });
  await fc.assert(
    fc.property(bytes, initial, fc.nat(700), fc.nat(150), (data, seed, offset, length) => {
      const start = offset % (data.length + 1);
      const end = Math.min(start + length, data.length);
      // zlib may reset the checksum when given an empty buffer.
      const expected = start === end ? seed : zlibCrc32(data.subarray(start, end), seed);
      expect(crc32(data, seed, start, end)).toBe(expected);
      expect(crc32(data)).toBe(zlibCrc32(data));
    }),
    { numRuns: 1_000 },
  );
});
