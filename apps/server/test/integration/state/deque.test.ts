/** Checks Deque against an array model. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Deque } from '../../../src/state/deque.ts';

test('behaves like an array under random operations at both ends', async () => {
  const step = fc.constantFrom('push', 'unshift', 'pop', 'shift');
  await fc.assert(
    fc.property(fc.array(step, { size: 'max', maxLength: 300 }), (steps) => {
      const deque = new Deque<string>();
      const array: string[] = [];
      for (const [i, name] of steps.entries()) {
        if (name === 'push' || name === 'unshift') {
          deque[name](String(i));
          array[name](String(i));
        } else if (array.length > 0) expect(deque[name]()).toBe(array[name]());
      }
      expect(Array.from({ length: deque.length }, (_, i) => deque.at(i))).toEqual(array);
    }),
    { seed: 3, numRuns: 300 },
  );
});
