/** Tests the sliding window that orders, limits and retries chunk requests. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ChunkWindow } from '../../src/protocol/chunk-window.ts';
import { propertyRuns } from './property-runs.ts';

const sizes = { chunkBytes: 100, windowChunks: 4 };
const bytes = (length: number): Uint8Array => new Uint8Array(length);
const offsets = (ranges: readonly { offset: number }[]): number[] =>
  ranges.map(({ offset }) => offset);

test('requests one window of chunks from the resume offset; the last may be shorter', () => {
  const window = new ChunkWindow(750, 30, sizes);
  expect(window.requestNext(0)).toEqual([
    { offset: 30, bytes: 100 },
    { offset: 130, bytes: 100 },
    { offset: 230, bytes: 100 },
    { offset: 330, bytes: 100 },
  ]);
  expect(window.requestNext(0)).toEqual([]);
  for (const offset of [30, 130, 230, 330]) window.accept(offset, bytes(100), 0);
  window.drainInOrder();
  expect(window.requestNext(0)).toEqual([]);
  window.onWritten(430);
  expect(window.requestNext(0)).toEqual([
    { offset: 430, bytes: 100 },
    { offset: 530, bytes: 100 },
    { offset: 630, bytes: 100 },
    { offset: 730, bytes: 20 },
  ]);
});

test('drains chunks in order, regardless of their order of arrival', () => {
  const window = new ChunkWindow(400, 0, sizes);
  window.requestNext(0);
  const parts = [1, 2, 3, 4].map((n) => bytes(100).fill(n));
  expect(window.accept(200, parts[2] as Uint8Array, 0)).toBe(true);
  expect(window.accept(100, parts[1] as Uint8Array, 0)).toBe(true);
  expect(window.drainInOrder()).toEqual([]);
  window.accept(0, parts[0] as Uint8Array, 0);
  expect(window.drainInOrder()).toEqual(parts.slice(0, 3));
});

test('rejects a chunk that is unrequested, too large, empty or a duplicate', () => {
  const window = new ChunkWindow(400, 0, sizes);
  window.requestNext(0);
  expect(window.accept(50, bytes(50), 0)).toBe(false);
  expect(window.accept(0, bytes(101), 0)).toBe(false);
  expect(window.accept(0, bytes(0), 0)).toBe(false);
  expect(window.accept(0, bytes(100), 0)).toBe(true);
  expect(window.accept(0, bytes(100), 0)).toBe(false);
});

test('requests the remainder of a short chunk', () => {
  const window = new ChunkWindow(400, 0, sizes);
  window.requestNext(0);
  window.accept(0, bytes(30), 0);
  expect(window.retryOverdue(1_000, 1)).toEqual([{ offset: 30, bytes: 70 }]);
  window.accept(30, bytes(70), 0);
  expect(window.drainInOrder().map(({ length }) => length)).toEqual([30, 70]);
});

test('retries a request only if it was overtaken and has timed out', () => {
  const window = new ChunkWindow(400, 0, sizes);
  window.requestNext(0);
  expect(window.retryOverdue(1_000, 60_000)).toEqual([]);
  window.accept(200, bytes(100), 0);
  expect(window.retryOverdue(1_000, 999)).toEqual([]);
  expect(offsets(window.retryOverdue(1_000, 1_000))).toEqual([0, 100]);
  expect(window.retryOverdue(1_000, 60_000)).toEqual([]);
});

test('retryAll returns every pending request', () => {
  const window = new ChunkWindow(400, 0, sizes);
  window.requestNext(0);
  window.accept(100, bytes(100), 0);
  expect(offsets(window.retryAll(1))).toEqual([0, 200, 300]);
});

test.runIf(CONTRACTS)('an impossible offset from the store violates a contract', () => {
  const window = new ChunkWindow(400, 0, sizes);
  window.requestNext(0);
  window.accept(0, bytes(100), 0);
  expect(() => window.onWritten(1)).toThrow('fetch-4');
  window.drainInOrder();
  window.onWritten(100);
  expect(() => window.onWritten(99)).toThrow('fetch-4');
  expect(() => new ChunkWindow(10, 11, sizes)).toThrow('fetch-1');
});

test('drains every byte exactly once and stays within the window, for any arrivals', async () => {
  const arrivals = fc.array(fc.tuple(fc.nat(), fc.nat(120), fc.boolean()), { maxLength: 200 });
  const property = fc.property(
    fc.nat(2_000),
    fc.nat(100),
    arrivals,
    (total, resumeOffset, chunks) => {
      const content = Uint8Array.from({ length: total }, (_, i) => i & 255);
      const window = new ChunkWindow(total, Math.min(resumeOffset, total), sizes);
      const drained = [...content.subarray(0, Math.min(resumeOffset, total))];
      const requested: { offset: number; bytes: number }[] = [];
      const receive = (offset: number, length: number): void => {
        window.accept(offset, content.slice(offset, offset + length), 0);
        for (const part of window.drainInOrder()) drained.push(...part);
      };
      for (const [nowMs, [index, length, shouldWrite]] of chunks.entries()) {
        requested.push(...window.requestNext(nowMs), ...window.retryOverdue(5, nowMs));
        const range = requested[index % Math.max(1, requested.length)];
        if (range !== undefined) receive(range.offset, Math.min(length, range.bytes));
        if (shouldWrite) window.onWritten(drained.length);
        expect(window.unwrittenBytes).toBeLessThanOrEqual(400);
      }
      // Deliver the chunks that are still missing.
      for (let turns = 0; !window.isComplete && turns < 50; turns += 1) {
        window.requestNext(turns);
        for (const range of window.retryAll(turns)) receive(range.offset, range.bytes);
        window.onWritten(drained.length);
      }
      expect(window.isComplete).toBe(true);
      expect(drained).toEqual([...content]);
    },
  );
  await fc.assert(property, propertyRuns(20266, 200));
});
