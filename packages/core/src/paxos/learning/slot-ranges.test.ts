/** Compares `SlotRanges` with a plain set. */
import { expect, test } from 'vitest';
import { SeededRandom } from '@rsl/testing';
import { SlotRanges } from './slot-ranges.ts';

test('holds the same slots as a set, in as few ranges as possible', () => {
  const random = new SeededRandom(1);
  const ranges = new SlotRanges();
  const all = Array.from({ length: 40 }, (_, i) => i + 1);
  let model: number[] = [];
  for (let i = 0; i < 300; i += 1) {
    const slot = 1 + random.nextInt(36);
    const through = slot - 1 + random.nextInt(5);
    const action = random.nextInt(10);
    if (action < 6) ranges.add(slot, through);
    else if (action < 9) ranges.delete(slot);
    else ranges.deleteThrough(slot);
    const before = new Set(model);
    model = all.filter((s) => {
      if (action < 6) return before.has(s) || (s >= slot && s <= through);
      return before.has(s) && (action < 9 ? s !== slot : s > slot);
    });
    expect(all.filter((s) => ranges.has(s))).toEqual(model);
    const after = new Set(model);
    expect(ranges.ranges.map(({ from }) => from)).toEqual(model.filter((s) => !after.has(s - 1)));
  }
});
