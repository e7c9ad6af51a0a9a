/** Tests that every write enters the statistics of the watch benchmark. */
import { expect, test } from 'vitest';
import { summarizeDeliveries } from './deliveries.ts';

const schedule = { dueMsByCounter: [[10, 20, 30]], measureFromMs: 20 };

test('a skipped value is delivered by the next one, and the warm-up is left out', () => {
  const watch = { counter: 0, values: [0, 1, 3], timesMs: [0, 19, 32] };
  const summary = summarizeDeliveries([watch], schedule, 100);
  expect(summary).toMatchObject({ deliveries: 2, skipped: 1, undelivered: 0, p50Ms: 2, maxMs: 12 });
});

test('a write that is never delivered counts with its age', () => {
  const watch = { counter: 0, values: [0, 2], timesMs: [0, 21] };
  const summary = summarizeDeliveries([watch], schedule, 100);
  expect(summary).toMatchObject({ deliveries: 2, skipped: 0, undelivered: 1, maxMs: 70 });
});
