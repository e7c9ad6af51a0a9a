import { Database } from '@rsl/fixtures/server/database.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

/** The algorithm of Redis, with a table of lengths. Returns the matching offsets, last first. */
function findPairs(a: string, b: string): number[][] {
  const lengths = new Uint16Array((a.length + 1) * (b.length + 1));
  const indexOf = (i: number, j: number): number => i * (b.length + 1) + j;
  const at = (i: number, j: number): number => lengths[indexOf(i, j)] as number;
  for (let i = 0; i < a.length; i++) {
    for (let j = 0; j < b.length; j++) {
      lengths[indexOf(i + 1, j + 1)] =
        a[i] === b[j] ? at(i, j) + 1 : Math.max(at(i, j + 1), at(i + 1, j));
    }
  }
  const pairs: number[][] = [];
  for (let [i, j] = [a.length, b.length]; i > 0 && j > 0;) {
    if (a[i - 1] === b[j - 1]) pairs.push([--i, --j]);
    else if (at(i - 1, j) > at(i, j - 1)) i--;
    else j--;
  }
  return pairs;
}

type Range = [first: number, last: number];

test('LCS finds the same matches as a table of lengths, also across 32-bit words', async () => {
  const run = fc.tuple(fc.constantFrom('a', 'b', '\0', '\xff'), fc.constantFrom(1, 1, 1, 2, 33));
  const text = fc
    .array(run, { maxLength: 30, size: 'max' })
    .map((runs) => runs.map(([byte, count]) => byte.repeat(count)).join(''));
  const database = new Database();
  const property = fc.property(text, text, (a, b) => {
    database.run('MSET', 'a', a, 'b', b);
    const [, matches] = database.run('LCS', 'a', 'b', 'IDX') as [string, [Range, Range][]];
    const pairs = matches.flatMap(([[firstA, lastA], [, lastB]]) =>
      Array.from({ length: lastA - firstA + 1 }, (_, k) => [lastA - k, lastB - k]),
    );
    expect(pairs).toEqual(findPairs(a, b));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
