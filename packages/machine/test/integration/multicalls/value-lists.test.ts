/** Tests that the compact encoding of a multicall's values neither changes nor drops anything. */
import { describeValue } from '@rsl/fixtures/machine/values.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readValueList, ValueListWriter } from '../../../src/codec/value-lists.ts';
import { packTokens, tags, unpackTokens } from '../../../src/values/tokens.ts';
import { tokensOf } from '../../../src/values/value-codec.ts';

const bytesMax = 1_000_000;
const scalar = fc.oneof(
  { arbitrary: fc.constantFrom<unknown>(0, 1.5, 1n, '', '€'.repeat(40), true), weight: 5 },
  fc.constantFrom<unknown>(-0, NaN, '\ud800', 2n ** 70n, null, undefined, Uint8Array.of(1)),
);
const objectWith = (...keys: string[]) =>
  fc.tuple(...keys.map((key) => fc.tuple(fc.constant(key), scalar))).map(Object.fromEntries);
const shapes: fc.Arbitrary<unknown>[] = [
  scalar,
  objectWith(),
  objectWith('a'),
  objectWith('a', 'b'),
  objectWith('b', 'a'),
  objectWith('toString', '0'),
  objectWith('__proto__'),
  objectWith('\ud800'),
  fc.array(fc.nat(1)),
  fc.record(
    { at: fc.date(), lines: fc.array(objectWith('a'), { maxLength: 2 }) },
    { noNullPrototype: true },
  ),
];
const similarValues = fc
  .constantFrom(...shapes)
  .chain((shape) => fc.array(fc.tuple(fc.constantFrom('x', 'x', 'x', 'y'), shape)));

test('any list of values is restored exactly, and fits the estimated size', async () => {
  let valuesInRuns = 0;
  await fc.assert(
    fc.property(fc.array(similarValues), (groups) => {
      const writer = new ValueListWriter(true, bytesMax);
      for (const [label, value] of groups.flat()) {
        if (writer.tryAddToRun(label, value)) valuesInRuns += 1;
        else writer.add(tokensOf(label, value, 'result'));
      }
      const { freeBytes } = writer;
      const bytes = packTokens(writer.end());
      expect(bytes.length).toBeLessThanOrEqual(bytesMax - freeBytes);
      const restored = readValueList(unpackTokens(bytes, 0, bytes.length)).flatMap(
        ({ label, values }) => values.map((value) => [label, describeValue(value)]),
      );
      expect(restored).toEqual(
        groups.flat().map(([label, value]) => [label, describeValue(value)]),
      );
    }),
    { numRuns: 1_000 },
  );
  expect(valuesInRuns).toBeGreaterThan(1_000);
});

test.each([
  ['a getter', Object.defineProperty({ a: 1 }, 'b', { get: () => 1, enumerable: true })],
  ['a hidden property', Object.defineProperty({ a: 1 }, 'b', { value: 1 })],
  ['an extra hidden property', Object.defineProperty({ a: 1, b: 1 }, 'c', { value: 1 })],
  ['a symbol as a key', { a: 1, b: 1, [Symbol('s')]: 1 }],
  ['a missing key', { a: 1 }],
  ['another key', { a: 1, c: 1 }],
  ['a function', { a: 1, b: () => 1 }],
  ['another prototype', Object.assign(new Map(), { a: 1, b: 1 })],
  ['a Proxy that throws', new Proxy({ a: 1, b: 1 }, { ownKeys: () => expect.unreachable() })],
  ['too many bytes', { a: 1, b: 'x'.repeat(bytesMax) }],
])('a run refuses an object with %s, and stays unchanged', (_, object) => {
  const writer = new ValueListWriter(true, bytesMax);
  writer.add(tokensOf('x', { a: 0, b: 0 }, 'args'));
  for (let runLength = 0; runLength < 2; runLength += 1) {
    const before = [writer.freeBytes, ...writer.tokens];
    expect(writer.tryAddToRun('x', object)).toBe(false);
    expect([writer.freeBytes, ...writer.tokens]).toEqual(before);
    expect(writer.tryAddToRun('x', { a: 2, b: 2 })).toBe(true);
  }
});

test.each([
  ['another count than the header', [2, 'x', 0, true, 0, 2, 1, 0, 0]],
  ['no entry before it', [true, 0, 1, 1, 0]],
  ['too few values', [2, 'x', 0, true, 0, 2, 1, 0]],
  ['a negative count', [2, 'x', 0, true, 0, -2, 1]],
  ['a fractional count', [2, 'x', 0, true, 0, 1.5, 1, 0, 0]],
  ['a view of the input', [2, 'x', 0, true, 0, 1, 1, Uint8Array.of(1)]],
  ['NaN', [6, 'x', null, tags.object, 2, 'a', 0, true, 0, 1, 1, NaN]],
  ['the key __proto__', [6, 'x', null, tags.object, 2, '__proto__', 0, true, 0, 1, 1, 0]],
  ['empty objects', [4, 'x', null, tags.object, 0, true, 0, 2 ** 30, 1]],
  ['an unknown entry', [2, 'x', 0, true, 1, 1, 1, 0]],
  ['another width than its entry', [2, 'x', 0, true, 0, 1, 2, 0]],
  ['a text as a time', [4, 'x', null, tags.date, 0, true, 0, 1, 1, '2020']],
  ['an integer as a name', [6, 'x', null, tags.object, 2, '1023', 0, true, 0, 1, 1, 0]],
  ['many objects for each leaf', [8, ...tokensOf('x', [[0]], 'args'), true, 0, 1, 1, 0]],
])('a run with %s is malformed', (_, tokens) => {
  expect(() => readValueList(['header', 2, ...tokens])).toThrow('malformed');
});

test('names are written once per shape, although labels and shapes alternate', () => {
  const writer = new ValueListWriter(true);
  for (let id = 0; id < 10; id += 1) {
    const lines = Array.from({ length: 1 + (id % 2) }, () => id);
    writer.add(tokensOf('reserve', { id, lines }, 'args'));
    writer.add(tokensOf('ship', id, 'args'));
  }
  const strings = writer.end().filter((token) => typeof token === 'string');
  expect(strings).toEqual(['reserve', 'id', 'lines', 'ship', 'reserve', 'id', 'lines']);
});

test('a Proxy is encoded like its target, so that replicas with equal results agree', () => {
  const encode = (value: object): unknown[] => {
    const writer = new ValueListWriter(0, Infinity);
    writer.add(tokensOf(0, value, 'result'));
    return [writer.tryAddToRun(0, value), ...writer.tokens];
  };
  expect(encode(new Proxy({ a: 1 }, {}))).toEqual(encode({ a: 1 }));
});
