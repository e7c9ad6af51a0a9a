/** Checks ExpiryHeap against a sorted array. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Entry } from '../../../src/state/entry.ts';
import { ExpiryHeap } from '../../../src/state/expiry-heap.ts';

test('returns the earliest expiry after any inserts, updates and removals', async () => {
  const step = fc.tuple(fc.integer({ min: 0, max: 15 }), fc.integer({ min: 0, max: 9 }));
  await fc.assert(
    fc.property(fc.array(step, { size: 'max', maxLength: 200 }), (steps) => {
      const heap = new ExpiryHeap();
      const entries = Array.from({ length: 16 }, (_, i) => new Entry(`key-${i}`, '', 0));
      for (const [i, timeMs] of steps) {
        heap.setExpiry(entries[i] as Entry, timeMs);
        const expiring = entries.filter(({ expireAtMs }) => expireAtMs > 0);
        const order = (a: Entry, b: Entry): number =>
          a.expireAtMs - b.expireAtMs || (a.key < b.key ? -1 : 1);
        expect(heap.first).toBe(expiring.sort(order)[0]);
        expect(heap.size).toBe(expiring.length);
      }
    }),
    { seed: 4, numRuns: 300 },
  );
});
