/** The fast paths for small values must not differ from the general writer and reader. */
import { decode, describeValue, encode } from '@rsl/fixtures/machine/values.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { flatObjectTokens, readFlatObject } from '../../src/values/flat-object.ts';
import { packTokens, tags, unpackTokens } from '../../src/values/tokens.ts';
import { readValue, tokensOf, writeValue } from '../../src/values/value-codec.ts';
import { ValueReader } from '../../src/values/value-reader.ts';

const key = fc.constantFrom('a', 'b', '', '__proto__', 'toString', '\ud800');
const primitive = fc.constantFrom<unknown>(1, -0, NaN, 'a', '\ud800', 2n, true, null);

test('a flat object gets the same tokens as from the general writer', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(key, primitive)), (entries) => {
      const object = Object.fromEntries(entries);
      expect(flatObjectTokens('name', object)).toStrictEqual(writeValue(['name'], object, 'args'));
      expect(describeValue(decode(encode(object)))).toBe(describeValue(object));
    }),
  );
});

test('a primitive survives the fast path and MessagePack', () => {
  fc.assert(
    fc.property(primitive, (value) => {
      const bytes = packTokens(tokensOf(0, value, 'result'));
      expect(readValue(unpackTokens(bytes, 0, bytes.length), 1)).toBe(value);
    }),
  );
});

test.each([
  ['a getter', Object.defineProperty({}, 'a', { get: () => 1, enumerable: true })],
  ['a hidden property', Object.defineProperty({}, 'a', { value: 1 })],
  ['a symbol as a key', { a: 1, [Symbol('s')]: 1 }],
  ['a function', { a: 1, b: () => 1 }],
  ['an integer as a name', { 1: 1 }],
  ['a large bigint', { a: 2n ** 70n }],
  ['a nested object', { a: 1, b: {} }],
  ['no prototype', Object.create(null) as object],
])('an object with %s is left to the general writer', (_, object) => {
  expect(flatObjectTokens('name', object)).toBeUndefined();
});

test('tokens are read as a flat object only if the general reader gives the same object', () => {
  const item = fc.oneof(key, fc.constantFrom<unknown>(0, 1, NaN, null, new Uint8Array(1)));
  let flatCount = 0;
  fc.assert(
    fc.property(fc.array(item, { maxLength: 4 }), fc.constantFrom(0, 0, 1, 2), (items, excess) => {
      const tokens = [null, tags.object, items.length + excess, ...items];
      const flat = readFlatObject(tokens, 0);
      if (flat === undefined) return;
      flatCount += 1;
      const reader = new ValueReader();
      reader.read(tokens, 0);
      expect(describeValue(flat)).toBe(describeValue(reader.end()));
    }),
    { numRuns: 2_000 },
  );
  expect(flatCount).toBeGreaterThan(0);
});

test.each([8, 4_000, 5_000])('a decoded array of %i bytes survives the next decoding', (length) => {
  const first = decode(encode(new Uint8Array(length).fill(1)));
  decode(encode(new Uint8Array(length).fill(2)));
  expect(first).toEqual(new Uint8Array(length).fill(1));
});
