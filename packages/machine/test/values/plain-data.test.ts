/** The fast paths for plain data must not differ from the general writer and reader. */
import { decode, describeValue, encode } from '@rsl/fixtures/machine/values.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { notPlain, PlainReader, plainTokensOf } from '../../src/values/plain-data.ts';
import { packTokens, tags, unpackTokens } from '../../src/values/tokens.ts';
import { readValue, tokensOf, writeValue } from '../../src/values/value-codec.ts';
import { ValueReader } from '../../src/values/value-reader.ts';

const key = fc.constantFrom('a', 'b', '', '__proto__', 'toString', '\ud800');
const primitive = fc.constantFrom<unknown>(1, -0, NaN, 'a', '\ud800', 2n, true, null);

const leaf = fc.oneof(primitive, fc.constantFrom(undefined, new Date(5), new Date(NaN), {}));
const { tree } = fc.letrec<{ tree: unknown }>((tie) => ({
  tree: fc.oneof(
    { maxDepth: 3 },
    leaf,
    fc.array(tie('tree'), { maxLength: 3 }),
    fc.array(fc.tuple(key, tie('tree')), { maxLength: 3 }).map(Object.fromEntries),
  ),
}));

test.each(['args', 'result'] as const)('%s gets the tokens of the general writer', async (name) => {
  let plainCount = 0;
  await fc.assert(
    fc.property(tree, (value) => {
      if (plainTokensOf(0, value, name === 'args') !== undefined) plainCount += 1;
      expect(tokensOf(0, value, name)).toStrictEqual(writeValue([0], value, name));
    }),
    { numRuns: 500 },
  );
  expect(plainCount).toBeGreaterThan(100);
});

test('a Proxy may encode another value while it is read', () => {
  const ownKeys = (target: object) => (tokensOf(1, [7, 8], 'args'), Reflect.ownKeys(target));
  const tokens = tokensOf(0, { a: new Proxy({ b: 1 }, { ownKeys }) }, 'args');
  expect(tokens).toEqual(writeValue([0], { a: { b: 1 } }, 'args'));
});

test('a primitive survives the fast path and MessagePack', async () => {
  await fc.assert(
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
  ['a hole', Object.assign([], { length: 1 })],
  ['an extra property of an array', Object.assign([1], { a: 1 })],
  ['an extra property of a date', Object.assign(new Date(0), { a: 1 })],
  ['no prototype', Object.create(null) as object],
])('an object with %s is left to the general writer', (_, object) => {
  expect(plainTokensOf('name', [object], /* isArgument */ true)).toBeUndefined();
});

test('tokens are read as plain data only if the general reader gives the same value', async () => {
  const item = fc.oneof(
    key,
    fc.constantFrom(-1, 1.5, NaN, null, new Uint8Array(1)),
    fc.nat(tags.object),
  );
  let plainCount = 0;
  await fc.assert(
    fc.property(
      tree,
      fc.nat(),
      fc.nat(1),
      fc.array(item, { maxLength: 1 }),
      (value, at, cut, added) => {
        const tokens = writeValue([], value, 'args');
        tokens.splice(at % tokens.length, cut, ...added);
        const plain = new PlainReader(tokens, /* isArgument */ true).read(0);
        if (plain === notPlain) return;
        plainCount += 1;
        const reader = new ValueReader(/* isArgument */ true);
        reader.read(tokens, 0);
        expect(describeValue(plain)).toBe(describeValue(reader.end()));
      },
    ),
    { numRuns: 2_000 },
  );
  expect(plainCount).toBeGreaterThan(100);
});

test.each([8, 4_000, 5_000])('a decoded array of %i bytes survives the next decoding', (length) => {
  const first = decode(encode(new Uint8Array(length).fill(1)));
  decode(encode(new Uint8Array(length).fill(2)));
  expect(first).toEqual(new Uint8Array(length).fill(1));
});

test.each([{ id: 0 }, new Map([[1, NaN]]), { 7: 'a' }])(
  'many rows and then %o are kept',
  (last) => {
    const rows = [...Array.from({ length: 500 }, (_, id) => ({ id, tags: ['a', null] })), last];
    for (const name of ['args', 'result'] as const)
      expect(readValue(tokensOf(0, rows, name), 1, name === 'args')).toStrictEqual(rows);
  },
);

test.each([0, 32, 200])('an extra property of a Buffer of %i bytes is refused', (length) => {
  const encodeWith = (extra: object) => () =>
    tokensOf(0, [Object.assign(Buffer.alloc(length), extra)], 'args');
  expect(encodeWith({})).not.toThrow();
  expect(encodeWith({ a: undefined })).toThrow('args[0].a is an extra property of the Buffer');
  expect(encodeWith({ [Symbol('s')]: 1 })).toThrow('args[0][Symbol(s)] is an extra property');
});

test('plain data is within the limits on arguments, to the last item', () => {
  const numbers = (count: number) => Array<number>(count).fill(1);
  expect(plainTokensOf(0, numbers(62_496), /* isArgument */ true)).toHaveLength(62_500);
  expect(() => tokensOf(0, numbers(62_497), 'args')).toThrow('has more than 62500 items');
  const texts = Array<string>(20_000).fill('x'.repeat(1_900));
  expect(() => tokensOf(0, texts, 'args')).toThrow('takes more than 16 MiB');
});
