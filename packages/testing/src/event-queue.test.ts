/** Property test of the event queue against a sorted list. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { EventQueue } from './event-queue.ts';

test('pops events in the order of a stable sort by time', async () => {
  const steps = fc.array(fc.option(fc.nat(20), { freq: 4 }), { maxLength: 400, size: 'max' });
  await fc.assert(
    fc.property(steps, (times) => {
      const queue = new EventQueue();
      const list: { atMs: number; run: () => void }[] = [];
      for (const atMs of [...times, ...times.map(() => null)]) {
        if (atMs !== null) {
          const run = (): void => {};
          queue.push(atMs, run);
          list.push({ atMs, run });
        } else if (list.length > 0) {
          const first = list.sort((a, b) => a.atMs - b.atMs).shift();
          expect(queue.firstAtMs).toBe(first?.atMs);
          expect(queue.pop()).toBe(first?.run);
        }
      }
      expect(queue.size).toBe(0);
    }),
    { numRuns: 20 },
  );
});
