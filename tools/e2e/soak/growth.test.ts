/** Tests the rules of the soak test on synthetic series. */
import { expect, test } from 'vitest';
import { keptRising, measureGrowth } from './growth.ts';

const series = (valueAt: (i: number) => number): number[] =>
  Array.from({ length: 240 }, (_, i) => valueAt(i));
const isGrowing = (valueAt: (i: number) => number): boolean =>
  measureGrowth(series(valueAt), 5).isGrowing;
const sawtooth = (i: number): number => 100 + 4 * (i % 17);

test.each<[string, (i: number) => number]>([
  ['a constant', () => 100],
  ['a sawtooth that is much larger than the tolerance', sawtooth],
  ['a cache that fills in the first quarter', (i) => 10 * Math.min(i, 60)],
  ['rare late spikes', (i) => (i > 180 && i % 15 === 0 ? 1_000 : 100)],
  ['a late burst of work', (i) => (i > 220 ? 150 : 100)],
  ['a cache that is no longer emptied', (i) => (i < 120 && i % 4 === 0 ? 20 : 100)],
  ['a step within the tolerance', (i) => (i < 150 ? 100 : 105)],
  ['a decline', (i) => 1_000 - i],
])('%s has levelled off', (_, valueAt) => expect(isGrowing(valueAt)).toBe(false));

test.each<[string, (i: number) => number]>([
  ['a slow leak', (i) => 100 + i / 20],
  ['a slow leak under a large sawtooth', (i) => sawtooth(i) + i / 10],
  ['a leak that early spikes would hide', (i) => (i % 20 === 0 && i < 120 ? 1_000 : 100 + i / 20)],
  ['a leak that starts late', (i) => 100 + Math.max(0, i - 160)],
  ['an array that doubles its capacity', (i) => 100 + 2 ** Math.ceil(Math.log2(i + 1)) / 16],
  ['a sawtooth with ever larger teeth', (i) => (i % 10) * i * i],
])('%s is growing', (_, valueAt) => expect(isGrowing(valueAt)).toBe(true));

test('a series that is too short gets no verdict', () => {
  expect(() => measureGrowth([1, 2, 3], 5)).toThrow('at least 40 measurements, got 3');
});

test.each<[string, boolean, (i: number) => number]>([
  ['rises steadily', true, (i) => i],
  ['slows down to a third', true, (i) => Math.min(3 * i, 240 + i)],
  ['never rises', false, () => 7],
  ['stops', false, (i) => Math.min(i, 170)],
  ['pauses for one part', false, (i) => Math.min(i, 55) + Math.max(0, i - 125)],
  ['slows down to a trickle', false, (i) => Math.min(100 * i, 12_000 + i)],
])('a counter that %s kept rising: %s', (_, expected, valueAt) => {
  expect(keptRising(series(valueAt), 4)).toBe(expected);
});
