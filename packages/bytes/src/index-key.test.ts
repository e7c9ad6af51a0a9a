/** Tests that index keys stay distinct, and that those of integers are scrambled. */
import { expect, test } from 'vitest';
import { indexKeyOf, SeededMap } from './index-key.ts';

const long = 'k'.repeat(16_384);
const integers = [30, 31, 32, 33, 49, 50, 53].flatMap((bits) =>
  [-1, 0, 1].flatMap((offset) => [2 ** bits + offset, offset - 2 ** bits]),
);
const others = ['', '00', '01', '-0', '1.0', '9999999999', -1n, true, null, undefined];
const longKeys = [long, `${long}\ud800`, `${long}\ud801`, 1n << 70_000n];
const primitives = [
  ...[0, 1, -1, 0.5, Number.NaN, Infinity, ...integers].flatMap((n) => [n, String(n)]),
  ...Array.from({ length: 1_000 }, (_, i) => [i * 65_536, String(i * 65_536), BigInt(i)]).flat(),
  ...others,
  ...longKeys,
];
// A client that had guessed an index key could use it as a key.
const keys = [...new Set([...primitives, ...primitives.map((key) => indexKeyOf(key)), {}, {}])];

test('gives different keys different index keys, and 0 and -0 the same', () => {
  expect(new Set(keys.map((key) => indexKeyOf(key))).size).toBe(keys.length);
  expect(indexKeyOf(-0)).toBe(indexKeyOf(0));
});

test('spreads integers whose low bits are equal, as numbers and as strings', () => {
  for (const type of [Number, String]) {
    const lowBitsOf = (i: number) => (indexKeyOf(type(i * 65_536)) as number) & 0xffff;
    const lowBits = new Set(Array.from({ length: 1_000 }, (_, i) => lowBitsOf(i)));
    expect(lowBits.size).toBeGreaterThan(900);
  }
});

test('a SeededMap has the same entries as a Map, in the same order', () => {
  const [seeded, plain] = [new SeededMap<unknown, number>(), new Map<unknown, number>()];
  for (const map of [seeded, plain]) {
    keys.forEach((key, i) => map.set(key, i));
    keys.forEach((key, i) => i % 3 === 0 && map.delete(key));
    keys.forEach((key, i) => i % 2 === 0 && map.set(key, -i));
  }
  expect([...seeded]).toEqual([...plain]);
  expect(keys.map((key) => seeded.get(key))).toEqual(keys.map((key) => plain.get(key)));
});
