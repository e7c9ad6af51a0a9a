import { expect, test } from 'vitest';
import { SlotResults } from './slot-results.ts';

const KiB = 1024;
const of = (length: number, fill: number): Uint8Array => new Uint8Array(length).fill(fill);

test('results lie one after the other, whoever gave them writes into his own again', () => {
  const results = new SlotResults();
  results.reset(4);
  const scratch = of(3, 1);
  results.put(0, scratch);
  scratch.fill(2);
  results.put(2, scratch);
  results.put(3, of(10_000, 3));
  expect([0, 2].map((place) => results.copy(place))).toEqual([of(3, 1), of(3, 2)]);
  expect(results.copy(3)).toEqual(of(10_000, 3));
  results.reset(100);
  results.put(99, of(1, 9));
  expect(results.copy(99)).toEqual(of(1, 9));
});

test('small results are kept together, and whoever keeps one keeps little besides', () => {
  // A state machine may give a part of something larger, such as a view of its batch.
  const results = new SlotResults();
  results.reset(3_000);
  for (let place = 0; place < 3_000; place += 1) {
    results.put(place, of(1_024 * KiB, place).subarray(5, 15));
  }
  expect(results.copyPacked(0, 3_000).ends.length).toBe(1_638);
  const { bytes, ends } = results.copyPacked(1_000, 2);
  expect([...ends]).toEqual([10, 20]);
  expect(bytes).toEqual(Uint8Array.from([...of(10, 1_000), ...of(10, 1_001)]));
  expect(bytes.buffer.byteLength).toBe(20);
});

test('a large result is kept by itself, and the next slot does not write into it', () => {
  const results = new SlotResults();
  results.reset(2);
  results.put(0, of(17 * KiB, 1));
  results.put(1, of(1, 2));
  const { bytes, ends } = results.copyPacked(0, 2);
  expect([...ends]).toEqual([17 * KiB]);
  results.reset(1);
  results.put(0, of(1, 3));
  expect(bytes).toEqual(of(17 * KiB, 1));
});

test('memory for large results is given back', () => {
  const results = new SlotResults();
  results.reset(1);
  results.put(0, of(4 * KiB * KiB, 1));
  results.reset(1);
  expect(results.bytes.length).toBeLessThan(8 * KiB);
});
