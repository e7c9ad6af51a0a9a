/** The bytes of a value never change, and malformed bytes can only be rejected. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { decode, encode, load, save, startSave, track } from '@rsl/fixtures/machine/values.ts';
import { expect, test } from 'vitest';
import { packTokens, tags } from '../../src/values/tokens.ts';

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const shared = {};

const golden: [unknown, string][] = [
  [[true, 1, -1, 300, 1.5, 'é'], '99c00b06c301ffcd012ccb3ff8000000000000a2c3a9'],
  [[null, undefined, -0, Number.NaN], '9bc00b04c000c001c002c003'],
  [[1n, -(2n ** 64n)], `97c00b02d30000000000000001c004b22d31${'30'.repeat(16)}`],
  ['\ud800', '93c005c40200d8'],
  [Object.assign([], { length: 1 }), '95c00b01c006'],
  [[shared, shared], '99c00b02c00f00c00701'],
  [[new Date(5), new Date(Number.NaN)], '99c00b02c00905c009c0'],
  [Buffer.from([7]), '94c00aa6427566666572c40107'],
  [new Map([[1, new Set([2])]]), '98c00d0201c00c0102'],
  [new Map([['a', Object.create(null)]]), '97c00d02a161c01000'],
];

test.each(golden)('value %# has the same bytes as in every RSL version', (value, bytes) => {
  expect(hex(encode(value))).toBe(bytes);
});

test('a state has the same bytes as in every RSL version, including its order and parts', () => {
  expect(hex(save({ a: 1 }))).toBe('09000000970101c00f02a16101');
  expect(hex(save([{ a: 1 }, { a: 2 }]))).toBe('110000009f0101c00b02c00f02a16101c00f020002');
  const map = new Map<string | number, unknown>();
  for (let n = 0; n < 5_000; n += 1) map.set(n % 2 === 0 ? n / 4 : `key-${n}`, { n });
  for (const bytes of [save({ map }), Buffer.concat([...startSave(track({ map }))])])
    expect(createHash('sha256').update(bytes).digest('hex')).toBe(
      '8cabafcfc6aa7cdd62b44b94d12c23d64dd4d881f388daeaee20501b9d8fe3b8',
    );
});

test('the bytes depend neither on how V8 stores a value nor on earlier calls', () => {
  const flat = 'é'.repeat(80);
  const twoByteSlice = `€${flat}`.slice(1);
  const dictionary: Record<string, unknown> = { gone: 1, a: twoByteSlice, b: [0.5, 1].slice(1) };
  delete dictionary['gone'];
  const expected = hex(encode({ a: flat, b: [1] }));
  const earlier = packTokens(['earlier']);
  for (const length of [1, 3_000, 70_000, 1_100_000]) {
    encode('x'.repeat(length));
    expect(hex(encode(dictionary))).toBe(expected);
  }
  expect(hex(earlier)).toBe('91a76561726c696572');
});

test('every prefix of a value or a state is rejected', () => {
  const values = golden.map(([value]) => value);
  for (const [bytes, read] of [
    [encode(values), decode],
    [save(values), load],
  ] as const)
    for (let length = 0; length < bytes.length; length += 1)
      assert.throws(() => read(bytes.subarray(0, length)));
});

test.each([
  ['nested arrays', '91'.repeat(100_000), /not allowed/],
  ['an extension', '91d40000', /not allowed/],
  ['a huge token count', 'ddffffffff01', /does not fill/],
  ['a huge string', '91dbffffffff', /does not fill/],
  ['a huge item count', hex(packTokens([null, tags.array, 2 ** 50])), /too few/],
  ['a NaN', '91cb7ff8000000000001', /NaN/],
  ['two values', '920101', /after its end/],
  ['a hole outside an array', '92c006', /hole/],
  ['an unknown tag', '93c00e00', /unknown tag 14/],
  ['a reference to a later object', '93c00700', /unknown object/],
])('%s is rejected', (_, bytes, message) => {
  expect(() => decode(Buffer.from(bytes, 'hex'))).toThrow(message);
});

test('a snapshot that ends between two parts, or has another format, is rejected', () => {
  const bytes = save(['x'.repeat(70_000), 1]);
  expect(() => load(bytes.subarray(0, 4 + bytes.readUInt32LE()))).toThrow(/too few/);
  for (const foreign of [Buffer.from('{"a":1}'), Buffer.from([1, 0, 0, 0, 5])])
    expect(() => load(foreign)).toThrow(/not saved by a machine from defineMachine/);
});
