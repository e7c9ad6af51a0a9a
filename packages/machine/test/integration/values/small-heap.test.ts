/** Saving a state when the heap has no room for copies of the objects that change meanwhile. */
import { runCommand, save, startSave, track } from '@rsl/fixtures/machine/values.ts';
import { expect, test } from 'vitest';

const createState = () => ({
  items: new Map(Array.from({ length: 10_000 }, (_, i) => [i, { i, tags: [i] }])),
});

function changeAll({ items }: ReturnType<typeof createState>): void {
  for (const item of items.values()) item.tags[0] = item.i -= 1;
}

const heapWith = (sizeBytes: number, oldBytes: number) => ({
  sizeBytes,
  saveBytes: 0,
  measure: () => ({ oldBytes, youngBytes: 0 }),
  collectGarbage: async () => {},
});

test('a save without room for copies gives the same bytes, whatever changes later', () => {
  const tracker = track(createState());
  const heap = heapWith(1_000_000, 900_000);
  const parts = startSave(tracker, /* stepWeight */ 100, heap);
  expect(parts.next().value).toHaveLength(0);
  runCommand(tracker, changeAll);
  // The copies have filled the heap, so the save encodes the rest before it yields again.
  const first = parts.next().value as Uint8Array;
  runCommand(tracker, changeAll);
  expect(heap.saveBytes).toBe(0);
  const chunks = [first, ...parts];
  expect(chunks.filter(({ length }) => length === 0)).toEqual([]);
  expect(Buffer.concat(chunks).equals(save(createState()))).toBe(true);
});

test('a save keeps pausing while the heap has room, and accounts for its copies', () => {
  const tracker = track(createState());
  const heap = heapWith(20_000_000, 12_000_000);
  const parts = startSave(tracker, /* stepWeight */ 100, heap);
  expect(parts.next().value).toHaveLength(0);
  expect(heap.saveBytes).toBe(0);
  runCommand(tracker, changeAll);
  expect(parts.next().value).toHaveLength(0);
  expect(heap.saveBytes).toBeGreaterThan(5_000_000);
  parts.return();
  expect(heap.saveBytes).toBe(0);
});

test.each(['has ended', 'is abandoned'])('commands copy nothing for a save that %s', (end) => {
  const tracker = track(createState());
  const heap = heapWith(20_000_000, 0);
  const parts = startSave(tracker, /* stepWeight */ 100, heap);
  parts.next();
  if (end === 'is abandoned') parts.return();
  else Array.from(parts);
  runCommand(tracker, changeAll);
  expect([heap.saveBytes, tracker.saves.sources.size]).toEqual([0, 0]);
});
