import { expect, test } from 'vitest';
import { together } from './clients.ts';
import { Latencies } from './load/latencies.ts';
import { figuresOf } from './summary.ts';
import { type Seen, shareOf } from './workload.ts';

function seenOf(done: number, tookMs: number, more: Partial<Seen>): Seen {
  const latencies = new Latencies();
  latencies.record(tookMs, done);
  const rest = { ms: 1_000, errors: 0, firstError: undefined, tenths: [], cores: 0.25 };
  return { ...rest, done, latencies: latencies.packed, ...more };
}

test('what several processes have seen is one measurement', () => {
  const all = together([
    seenOf(90, 1, { tenths: [1, 2, 3] }),
    seenOf(10, 2, { tenths: [4, 5], ms: 2_000, errors: 2, firstError: 'late' }),
  ]);
  expect(all).toMatchObject({ errors: 2, firstError: 'late', tenths: [5, 7], cores: 0.5 });
  expect(figuresOf(all)).toMatchObject({ commandsPerSecond: 50, p50Us: 1_000, p99Us: 2_000 });
});

test('shares are whole, and all of it', () => {
  expect([0, 1, 2].map((i) => shareOf(8, i, 3))).toEqual([2, 3, 3]);
});
