/** Tests that sharing never changes a value. loaded-size.long.test.ts measures what it saves. */
import { expect, test } from 'vitest';
import { PrimitivePool } from './primitive-pool.ts';

test.each([
  ['the seeded hash', undefined],
  ['a hash under which all values collide', () => -1],
])('returns an equal value with %s', (_, hashOf) => {
  const pool = new PrimitivePool(hashOf);
  const alike = Array.from({ length: 1_500 }, (__, i) => [i, BigInt(i), i.toString(16)]).flat();
  const values = ['', '\ud800', -0, null, ...alike, ...alike];
  expect(values.map((value) => pool.share(value))).toEqual(values);
});
