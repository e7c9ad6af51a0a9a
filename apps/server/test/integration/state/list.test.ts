/** Checks List and its copies against an array model. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { test } from 'vitest';
import { List } from '../../../src/state/list.ts';

test('behaves like an array, and changing a copy does not affect the original', async () => {
  const step = fc.tuple(
    fc.constantFrom('push', 'unshift', 'pop', 'shift', 'copy'),
    fc.constantFrom(1, 100, 700, 2_000),
  );
  await fc.assert(
    fc.property(fc.array(step, { size: 'max', maxLength: 40 }), (steps) => {
      let list = new List();
      const array: string[] = [];
      const copies: [List, readonly string[]][] = [];
      let next = 0;
      for (const [name, count] of steps) {
        if (name === 'copy') {
          copies.push([list, [...array]]);
          list = list.copy();
          continue;
        }
        for (let i = 0; i < count; i++) {
          if (name === 'push' || name === 'unshift') {
            list[name](String(next));
            array[name](String(next++));
          } else if (array.length > 0) assert.equal(list[name](), array[name]());
        }
        assert.equal(list.length, array.length);
      }
      copies.push([list, array]);
      for (const [copied, expected] of copies) {
        assert.equal([...copied].join(), expected.join());
      }
    }),
    { seed: 5, numRuns: 60 },
  );
});
