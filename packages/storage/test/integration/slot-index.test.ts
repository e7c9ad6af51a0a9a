/** Tests SlotIndex against a Map. */
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { type SlotIndexEntry, SlotIndex } from '../../src/slot-index.ts';

const createEntry = (slot: number, round: number, offset: number): SlotIndexEntry => ({
  slot,
  ballot: round === 0 ? undefined : { configuration: 1, round, proposer: 2 },
  segment: 7,
  offset,
  length: offset % 11,
  checksum: offset * 3,
  relocated: offset % 2 === 1,
});

type Step =
  | { readonly kind: 'put'; readonly slot: number; readonly round: number }
  | { readonly kind: 'truncate'; readonly before: number }
  | { readonly kind: 'drop-votes'; readonly through: number };

const slot = fc.oneof(
  { weight: 9, arbitrary: fc.integer({ min: 1, max: 60 }) },
  { weight: 1, arbitrary: fc.integer({ min: 2 ** 40, max: 2 ** 53 - 1 }) },
);
const steps = fc.array(
  fc.oneof(
    {
      weight: 12,
      arbitrary: fc.record({
        kind: fc.constant('put' as const),
        slot,
        round: fc.oneof(fc.constant(0), fc.nat({ max: 40 })),
      }),
    },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('truncate' as const), before: slot }) },
    {
      weight: 1,
      arbitrary: fc.record({ kind: fc.constant('drop-votes' as const), through: slot }),
    },
  ),
  { maxLength: 200, size: 'max' },
);

function checkAgainstModel(operations: readonly Step[]): void {
  const index = new SlotIndex();
  const model = new Map<number, SlotIndexEntry>();
  const removeFromModel = (shouldRemove: (value: SlotIndexEntry) => boolean) => {
    const removed = [...model.values()].filter(shouldRemove);
    for (const value of removed) model.delete(value.slot);
    return removed.toSorted((a, b) => a.slot - b.slot);
  };
  operations.forEach((step, i) => {
    if (step.kind === 'put') {
      const value = createEntry(step.slot, step.round, i + 1);
      const previous = model.get(step.slot);
      const isVoteAfterDecision = previous && !previous.ballot && value.ballot;
      expect(index.put(value)).toEqual(isVoteAfterDecision ? value : previous);
      if (!isVoteAfterDecision) model.set(step.slot, value);
      return;
    }
    const removed: SlotIndexEntry[] = [];
    const isTruncate = step.kind === 'truncate';
    if (isTruncate) index.dropBefore(step.before, (value) => removed.push(value));
    else index.dropVotesAbove(step.through, (value) => removed.push(value));
    expect(removed).toEqual(
      isTruncate
        ? removeFromModel((value) => value.slot < step.before)
        : removeFromModel((value) => value.slot > step.through && value.ballot !== undefined),
    );
  });
  const expected = [...model.values()].toSorted((a, b) => a.slot - b.slot);
  expect([...index.values()]).toEqual(expected);
  expect(index.size).toBe(expected.length);
  for (let n = 0; n <= 61; n++) expect(index.find(n)).toEqual(model.get(n));
}

test('matches a Map after any sequence of puts, truncations and dropped votes', async () => {
  await fc.assert(fc.property(steps, checkAgainstModel), { numRuns: 300 });
});

test('retains only the live entries of a sliding window of slots', () => {
  const index = new SlotIndex();
  for (let n = 1; n <= 100_000; n++) {
    index.put(createEntry(n, (n % 1000) + 1, n));
    if (n > 100) index.dropBefore(n - 100, () => {});
  }
  expect(index.size).toBe(101);
  expect([...index.values()].map((value) => value.slot)[0]).toBe(99_900);
});

test('fills a long gap without moving the later entries for each slot', () => {
  const index = new SlotIndex();
  const count = 2_000;
  for (let n = 1; n <= count; n++) index.put(createEntry(count + n, 1, n));
  const copyWithin = vi.spyOn(Float64Array.prototype, 'copyWithin');
  for (let n = 1; n <= count; n++) {
    index.put(createEntry(n, 0, n));
    index.put(createEntry(2 * count + n, 1, n));
  }
  const moved = copyWithin.mock.calls.reduce((sum, [, from, to = 0]) => sum + to - from, 0);
  copyWithin.mockRestore();
  expect(moved).toBeLessThan(4 * count);
  expect(index.size).toBe(3 * count);
});
