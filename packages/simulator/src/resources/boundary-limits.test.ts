/** Tests that the simulator's boundary limits are a faithful scale model. */
import { sealValue } from '@rsl/core/src/codec/checksum.ts';
import { expect, test } from 'vitest';
import { highestLimits } from '@rsl/core/internal';
import { SeededRandom } from '@rsl/testing';
import { exceededLogBound } from '../checkers/bounds.ts';
import { scaledLogBounds, randomBoundaryLimits } from './boundary-limits.ts';

const scale = 4_096;
const sizes = { commandBytesMax: highestLimits.commandBytesMax / scale, scale };

test('draws both extremes of the limits', () => {
  const random = new SeededRandom(1);
  const drawn = Array.from({ length: 50 }, () => randomBoundaryLimits(random, sizes));
  const valuesOf = (name: 'batchBytesMax' | 'slotsInFlightMax'): number[] =>
    [...new Set(drawn.map((limits) => limits[name]))].sort((a, b) => a - b);
  expect(valuesOf('slotsInFlightMax')).toEqual([1, 2, 64, 4_096]);
  expect(valuesOf('batchBytesMax')).toEqual([1, 64, 4_095, 4_096]);
});

test('a scaled log takes 8 of the largest commands at once, and 16 in all, like a real one', () => {
  const value = sealValue(new Uint8Array(sizes.commandBytesMax));
  const append = (count: number, waitingCount: number): string | undefined => {
    const records = Array.from(
      { length: count },
      () => ({ kind: 'decided', slot: 1, value }) as const,
    );
    return exceededLogBound(records, waitingCount * sizes.commandBytesMax, scaledLogBounds(scale));
  };
  expect(append(8, 8)).toBeUndefined();
  expect(append(9, 0)).toMatch(/an append of 36864 bytes/);
  expect(append(1, 16)).toMatch(/69632 bytes are not durable/);
});
