/** Tests the choice of the log truncation point, and the `LogSizeIndex` that it relies on. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  resolveProtocolOptions,
  type SnapshotProtocolOptions,
} from '../../src/protocol/protocol-options.ts';
import { LogSizeIndex } from '../../src/protocol/log-size-index.ts';
import { computeTruncationPoint, type RetentionState } from '../../src/protocol/truncation.ts';
import { propertyRuns } from './property-runs.ts';

const options = (overrides: Partial<SnapshotProtocolOptions> = {}): SnapshotProtocolOptions =>
  resolveProtocolOptions({
    retainSlots: 100,
    spareSnapshots: 0,
    retainSlotsMax: 10_000,
    ...overrides,
  });

const retention = (overrides: Partial<RetentionState> = {}): RetentionState => ({
  snapshots: [5_000],
  pinned: [],
  executedThrough: 6_000,
  logSizes: new LogSizeIndex(),
  ...overrides,
});

test('never truncates the log without a snapshot', () => {
  expect(computeTruncationPoint(retention({ snapshots: [] }), options())).toBe(0);
});

test('retains retainSlots slots below the newest snapshot for lagging followers', () => {
  expect(computeTruncationPoint(retention(), options())).toBe(4_901);
});

test('retains slots for an archiver only while they fit on the disk', () => {
  expect(computeTruncationPoint(retention({ archiveSlot: 7 }), options())).toBe(7);
  const short = retention({ archiveSlot: 7, slotsThatFit: 500 });
  expect(computeTruncationPoint(short, options())).toBe(4_501);
});

test('limits the slots retained for lagging followers to retainBytes', () => {
  const logSizes = new LogSizeIndex(1);
  for (let slot = 4_001; slot <= 6_000; slot += 1) logSizes.add(slot, 10);
  expect(computeTruncationPoint(retention({ logSizes }), options({ retainBytes: 200 }))).toBe(
    4_981,
  );
});

test('retains the log after the spare snapshots, in case the newest is corrupt', () => {
  const snapshots = [5_000, 3_000, 1_000];
  expect(computeTruncationPoint(retention({ snapshots }), options({ spareSnapshots: 1 }))).toBe(
    3_001,
  );
  expect(computeTruncationPoint(retention({ snapshots }), options({ spareSnapshots: 2 }))).toBe(
    1_001,
  );
  expect(computeTruncationPoint(retention({ snapshots }), options({ spareSnapshots: 9 }))).toBe(
    1_001,
  );
});

test('retains the log after a snapshot that a peer is copying', () => {
  expect(computeTruncationPoint(retention({ pinned: [4_000, 2_000] }), options())).toBe(2_001);
});

test('caps all retention at retainSlotsMax and retainBytesMax', () => {
  const state = retention({ snapshots: [50_000, 10], pinned: [5], executedThrough: 50_000 });
  expect(computeTruncationPoint(state, options({ spareSnapshots: 1 }))).toBe(40_001);

  const logSizes = new LogSizeIndex(1);
  for (let slot = 40_001; slot <= 50_000; slot += 1) logSizes.add(slot, 10);
  const smallLimit = options({ spareSnapshots: 1, retainBytesMax: 1_000 });
  expect(computeTruncationPoint({ ...state, logSizes }, smallLimit)).toBe(49_901);
});

test('does not truncate unexecuted slots for a snapshot that was copied but not installed', () => {
  expect(computeTruncationPoint(retention({ executedThrough: 700 }), options())).toBe(701);
});

test('truncates up to the newest snapshot at most, and keeps to retainSlotsMax', async () => {
  const slot = fc.nat(100_000);
  const inputs = fc.record({
    snapshots: fc.uniqueArray(slot, { minLength: 1, maxLength: 5 }),
    pinned: fc.array(slot, { maxLength: 5 }),
    executedThrough: slot,
    retainSlots: slot,
    retainSlotsMax: slot,
    spareSnapshots: fc.nat(5),
  });
  const property = fc.property(inputs, (input) => {
    const { executedThrough, retainSlotsMax, pinned, retainSlots, spareSnapshots } = input;
    const snapshots = input.snapshots.toSorted((a, b) => b - a);
    const newest = snapshots[0] ?? 0;
    const bounds = options({ retainSlotsMax, retainSlots, spareSnapshots });
    const before = computeTruncationPoint(
      retention({ snapshots, pinned, executedThrough }),
      bounds,
    );
    expect(before).toBeLessThanOrEqual(Math.min(newest, executedThrough) + 1);
    if (executedThrough >= newest) {
      expect(newest + 1 - before).toBeLessThanOrEqual(retainSlotsMax);
    }
  });
  await fc.assert(property, propertyRuns(20262, 500));
});

test('the size index is accurate to within a few sampling intervals', () => {
  const index = new LogSizeIndex(100);
  for (let slot = 1; slot <= 1_000; slot += 1) index.add(slot, 7);
  for (const max of [500, 1_000, 3_000]) {
    const first = index.firstSlotWithinBytes(max, 900);
    const bytesBetween = (900 - first + 1) * 7;
    expect(bytesBetween).toBeLessThanOrEqual(max);
    expect(bytesBetween).toBeGreaterThan(max - 3 * 107);
  }
});

test('the size index stays correct after a truncation', () => {
  const index = new LogSizeIndex(1);
  for (let slot = 1; slot <= 1_000; slot += 1) index.add(slot, 10);
  index.truncateBefore(901);
  expect(index.firstSlotWithinBytes(500, 1_000)).toBe(951);
  expect(index.firstSlotWithinBytes(9_999, 1_000)).toBeLessThanOrEqual(901);
});

test('an empty size index imposes no limit', () => {
  expect(new LogSizeIndex().firstSlotWithinBytes(0, 100)).toBe(0);
});

test('the size index stays accurate when it thins out its marks on a long log', () => {
  const index = new LogSizeIndex(1);
  for (let slot = 1; slot <= 50_000; slot += 1) index.add(slot, 10);
  const first = index.firstSlotWithinBytes(10_000, 50_000);
  expect(first).toBeGreaterThanOrEqual(49_001);
  expect(first).toBeLessThan(49_100);
});
