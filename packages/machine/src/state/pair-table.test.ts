/** Compares a `PairTable` with a list of pairs. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PairTable } from './pair-table.ts';

test('has the pairs that were added and not deleted, while it grows and shrinks', async () => {
  // These keys collide, and their searches wrap around the end of the table.
  const keys = [0, 1, 2, -1, -2, 64, 65, 2 ** 31 - 1, -(2 ** 31)];
  const pair = fc.tuple(fc.constantFrom(...keys), fc.integer({ min: 1, max: 12 }));
  const property = fc.property(fc.array(pair, { maxLength: 200, size: 'max' }), (toggled) => {
    const table = new PairTable();
    const model = new Map(keys.map((key) => [key, new Set<number>()]));
    for (const [key, value] of [...toggled, ...toggled]) {
      const values = model.get(key) as Set<number>;
      if (values.delete(value)) table.delete(key, value);
      else expect(table.add(key, value)).toBe(values.add(value).size);
      const contentsOf = (valuesOf: (key: number) => number[]) =>
        keys.map((one) => valuesOf(one).sort((a, b) => a - b)).join(';');
      expect(contentsOf((one) => table.valuesOf(one))).toBe(
        contentsOf((one) => [...(model.get(one) ?? [])]),
      );
      expect(table.has(key)).toBe(values.size > 0);
    }
  });
  await fc.assert(property, { numRuns: 30 });
});
