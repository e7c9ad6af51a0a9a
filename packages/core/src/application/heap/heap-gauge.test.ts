/** Tests what a HeapGauge counts as live objects. */
import { expect, test } from 'vitest';
import { systemClock } from '../../system/system-clock.ts';
import { HeapGauge } from './heap-gauge.ts';

const holders = ['clientBytes', 'saveBytes'] as const;

test.each(holders)('does not count %s that are released during a collection', async (key) => {
  const heap = {
    sizeBytes: 1_000,
    [key]: 100,
    measure: () => ({ oldBytes: 490, youngBytes: 0 }),
    collectGarbage: async () => void (heap[key] = 0),
  };
  const gauge = new HeapGauge(heap, systemClock, () => {});
  await gauge.collect();
  expect([gauge.liveBytes, gauge.state === 'full']).toEqual([390, false]);
  await gauge.collect();
  expect([gauge.liveBytes, gauge.state]).toEqual([490, 'full']);
});

test('drops the caches before they can count as live objects', () => {
  const usage = { oldBytes: 400, youngBytes: 0 };
  const heap = {
    sizeBytes: 1_000,
    caches: new Set([{ drop: () => (usage.oldBytes = 300) }]),
    measure: () => usage,
    collectGarbage: async () => {},
  };
  const gauge = new HeapGauge(heap, systemClock, () => {});
  gauge.update(usage);
  expect(usage.oldBytes).toBe(400);
  gauge.update({ oldBytes: 401, youngBytes: 0 });
  expect(usage.oldBytes).toBe(300);
});
