/** Tests a table against a `Map`, over histories that are long enough for many compactions. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Table } from '../../../src/state/table.ts';

function remove(table: Table, key: unknown): void {
  const position = table.find(key);
  if (position < 0) return;
  table.delete(position);
  table.completeDeletion(key);
}

test('keeps the order of a Map, and frees the space of deleted entries', async () => {
  const run = fc.tuple(fc.constantFrom('set', 'delete', 'shift'), fc.nat(200), fc.nat(60));
  const property = fc.property(fc.array(run, { maxLength: 60, size: 'max' }), (runs) => {
    const [table, map] = [new Table(2), new Map<unknown, number>()];
    for (const [action, first, count] of runs) {
      for (let i = first; i < first + count; i += 1) {
        const key = action === 'shift' ? table.items[table.next(0)] : (i * 7) % 200;
        if (action === 'set') table.set(key, map.set(key, i).get(key));
        else if (map.delete(key)) remove(table, key);
      }
      expect(table.copyItems()).toEqual([...map].flat());
      expect([...map.keys()].map((key) => table.items[table.find(key) + 1])).toEqual([
        ...map.values(),
      ]);
      expect(table.items.length).toBeLessThan(2 * 3 * 200);
    }
  });
  await fc.assert(property);
});

test('finds and deletes keys when its index has several maps', () => {
  const table = new Table(1);
  const count = 2 ** 20 + 100;
  for (let key = 0; key < count; key += 1) table.set(key);
  for (const key of [0, count - 1]) remove(table, key);
  for (const key of [count - 2, count - 1, count - 1]) table.set(key);
  expect([0, 1, count - 2, count - 1].map((key) => table.find(key))).toEqual([
    -1,
    1,
    count - 2,
    count,
  ]);
  expect(table.size).toBe(count - 1);
});
