/** Tests the decoding of tokens, and the estimate of their size, against msgpackr. */
import * as fc from 'fast-check';
import { unpack } from 'msgpackr/unpack';
import { expect, test } from 'vitest';
import { bytesMaxOfToken, endOfScalar, isSingleToken, packTokens, unpackTokens } from './tokens.ts';

test('a token is restored exactly, and takes no more bytes than estimated', async () => {
  const text = fc.oneof(fc.string(), fc.constantFrom('a', 'é', 'a€', '😀', 'a\ufeff'));
  const string = fc.tuple(text, fc.nat(70)).map(([part, count]) => part.repeat(count));
  const numbers = [fc.integer({ min: -300, max: 300 }), fc.integer(), fc.double(), fc.bigInt()];
  const scalar = fc.oneof<fc.Arbitrary<unknown>[]>(string, ...numbers, fc.boolean());
  await fc.assert(
    fc.property(fc.oneof(scalar.filter(isSingleToken), fc.uint8Array()), (token) => {
      const bytes = packTokens([token]);
      expect(unpackTokens(bytes, 0, bytes.length)).toStrictEqual([token]);
      expect(bytes.length - 1).toBeLessThanOrEqual(bytesMaxOfToken(token));
    }),
    { numRuns: 1_000 },
  );
});

test('every type of number is decoded as by msgpackr', async () => {
  const payload = fc.uint8Array({ minLength: 8, maxLength: 8 });
  await fc.assert(
    fc.property(fc.integer({ min: 0xca, max: 0xd3 }), payload, (type, rest) => {
      const bytes = Uint8Array.of(0x91, type, ...rest);
      const end = endOfScalar(bytes, 1);
      expect(unpackTokens(bytes, 0, end)).toStrictEqual(unpack(bytes.slice(0, end)));
    }),
    { numRuns: 500 },
  );
});

test('invalid UTF-8 is decoded to replacement characters', () => {
  const bytes = Uint8Array.of(0x92, 0xa2, 0x61, 0xc3, 0xa3, 0xed, 0xa0, 0x80);
  expect(unpackTokens(bytes, 0, bytes.length)).toEqual(['a\ufffd', '\ufffd'.repeat(3)]);
});

test('a short string is never taken for an earlier one, even if its bytes are not UTF-8', () => {
  const decoder = new TextDecoder();
  const wrong: number[][] = [];
  // Far more strings than are remembered, each of them twice.
  for (let i = 0; i < 2 * 0x8000; i += 1) {
    const text = Uint8Array.of(i >> 8, (i >> 1) & 0x7f, (i >> 1) & 0xc1);
    const [token] = unpackTokens(Uint8Array.of(0x91, 0xa3, ...text), 0, 5);
    if (token !== decoder.decode(text)) wrong.push([...text]);
  }
  expect(wrong).toEqual([]);
});
