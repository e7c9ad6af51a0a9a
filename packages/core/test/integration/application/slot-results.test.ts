/** Tests the copying, packing and buffer reuse of `SlotResults`. */
import { expect, test } from 'vitest';
import { SlotResults } from '../../../src/application/slot-results.ts';

const KiB = 1024;
const filled = (length: number, fill: number): Uint8Array => new Uint8Array(length).fill(fill);

test('copies results, so the caller can reuse its buffer', () => {
  const results = new SlotResults();
  results.reset(4);
  const scratch = filled(3, 1);
  results.put(0, scratch);
  scratch.fill(2);
  results.put(2, scratch);
  results.put(3, filled(10_000, 3));
  expect([0, 2].map((position) => results.at(position))).toEqual([filled(3, 1), filled(3, 2)]);
  expect(results.at(3)).toEqual(filled(10_000, 3));
  results.reset(100);
  results.put(99, filled(1, 9));
  expect(results.at(99)).toEqual(filled(1, 9));
});

test('packs small results into a copy that holds nothing else', () => {
  // A state machine may return a view of a larger buffer, such as its batch.
  const results = new SlotResults();
  results.reset(3_000);
  for (let position = 0; position < 3_000; position += 1) {
    results.put(position, filled(1_024 * KiB, position).subarray(5, 15));
  }
  expect(results.copyChunk(1, 0, 3_000).ends.length).toBe(1_638);
  const { bytes, ends } = results.copyChunk(1, 1_000, 2);
  expect([...ends]).toEqual([10, 20]);
  expect(bytes).toEqual(Uint8Array.from([...filled(10, 1_000), ...filled(10, 1_001)]));
  expect(bytes.buffer.byteLength).toBe(20);
});

test('copies a large result on its own, and the next slot does not overwrite it', () => {
  const results = new SlotResults();
  results.reset(2);
  results.put(0, filled(17 * KiB, 1));
  results.put(1, filled(1, 2));
  const { bytes, ends } = results.copyChunk(1, 0, 2);
  expect([...ends]).toEqual([17 * KiB]);
  results.reset(1);
  results.put(0, filled(1, 3));
  expect(bytes).toEqual(filled(17 * KiB, 1));
});

test('releases the buffer after a slot with large results', () => {
  const results = new SlotResults();
  results.reset(1);
  results.put(0, filled(4 * KiB * KiB, 1));
  results.reset(1);
  expect(results.bytes.length).toBeLessThan(8 * KiB);
});
