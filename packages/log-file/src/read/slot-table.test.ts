/** Tests SlotTable against a Map. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ValueLocation } from '@rsl/storage';
import { SlotTable } from './slot-table.ts';

const createEntry = (slot: number, round: number | undefined, offset: number): ValueLocation => ({
  slot,
  ballot: round === undefined ? undefined : { configuration: 1, round, proposer: 1 },
  offset,
  length: offset % 1000,
  checksum: slot ^ offset,
});

test("finds a slot's decided value or newest vote, in any insertion order", () => {
  const adds = fc.array(
    fc.record({ slot: fc.integer({ min: 1, max: 300 }), kind: fc.integer({ min: 0, max: 9 }) }),
    { maxLength: 400 },
  );
  fc.assert(
    fc.property(adds, fc.boolean(), (additions, isAscending) => {
      const table = new SlotTable();
      const model = new Map<number, ValueLocation>();
      additions.forEach(({ slot: randomSlot, kind }, i) => {
        const slot = isAscending ? i + 1 : randomSlot;
        const added = createEntry(slot, kind === 0 ? undefined : i, i);
        table.add(added);
        const previous = model.get(slot);
        const isIgnored =
          previous !== undefined && previous.ballot === undefined && added.ballot !== undefined;
        if (!isIgnored) model.set(slot, added);
      });
      for (let slot = 0; slot <= 401; slot++) expect(table.find(slot)).toEqual(model.get(slot));
    }),
    { numRuns: 100 },
  );
});

test('finds widely spaced slots', () => {
  const table = new SlotTable();
  const slots = [1, 2, 5, 1_000_000, 2 ** 40, Number.MAX_SAFE_INTEGER];
  slots.forEach((slot, i) => table.add(createEntry(slot, 1, i)));
  for (const slot of slots) expect(table.find(slot)?.slot).toBe(slot);
  for (const slot of [0, 3, 6, 999_999, 2 ** 40 + 1]) expect(table.find(slot)).toBeUndefined();
});
