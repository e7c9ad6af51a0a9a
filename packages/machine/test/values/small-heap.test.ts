/** Saving a state when the heap has no room for copies of its objects. */
import { expect, test } from 'vitest';
import { saveState } from '../../src/values/state-codec.ts';
import { classes, save } from './fixture.ts';

test('a save without room for copies gives the same bytes, whatever changes later', () => {
  const state = { items: Array.from({ length: 10_000 }, (_, i) => ({ i, tags: [i] })) };
  const expected = save(state);
  const heap = {
    sizeBytes: 1_000_000,
    measure: () => ({ oldBytes: 900_000, youngBytes: 0 }),
    collectGarbage: async () => {},
  };
  const chunks: Uint8Array[] = [];
  for (const chunk of saveState({ state, version: 1 }, classes, /* stepWeight */ 100, heap)) {
    chunks.push(chunk);
    for (const item of state.items) item.tags[0] = -1;
  }
  expect(chunks.filter(({ length }) => length === 0)).toEqual([]);
  expect(Buffer.concat(chunks).equals(expected)).toBe(true);
});

test('a save keeps pausing while the heap has room, and accounts for its copies', () => {
  const state = { items: Array.from({ length: 10_000 }, (_, i) => ({ i, tags: [i] })) };
  const heap = {
    sizeBytes: 20_000_000,
    saveBytes: 0,
    measure: () => ({ oldBytes: 12_000_000, youngBytes: 0 }),
    collectGarbage: async () => {},
  };
  const chunks = saveState({ state, version: 1 }, classes, /* stepWeight */ 100, heap);
  expect(chunks.next().value).toHaveLength(0);
  expect(heap.saveBytes).toBeGreaterThan(5_000_000);
  chunks.return();
  expect(heap.saveBytes).toBe(0);
});
