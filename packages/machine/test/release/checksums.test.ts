/** Tests the checksums of results and states. */
import { expect, test } from 'vitest';
import { checksumOf, mixResult } from '../../src/release/checksums.ts';
import { ClassTable } from '../../src/values/class-table.ts';
import { SnapshotMap } from '../../src/values/snapshot-map.ts';
import { saveState, StateLoader } from '../../src/values/state-codec.ts';

class Account {
  balance = 1;
}
const classes = new ClassTable({ Account });
const checksum = (state: unknown, valuesMax = 100_000): number =>
  checksumOf(state, classes, valuesMax).checksum;
const range = (length: number): [number, number][] => Array.from({ length }, (_, i) => [i, i]);

function createState() {
  const shared = { n: 1 };
  return {
    numbers: [1, -0, 0.5, Number.NaN, 2n ** 70n, null, undefined, true],
    sparse: Object.assign([1], { 2: 3 }),
    text: `${'x'.repeat(500)}\ud800`,
    map: new Map<unknown, unknown>([[shared, new Set([shared, 'a'])]]),
    large: new SnapshotMap(range(5_000)),
    binary: [Buffer.from('abc'), new Float64Array([1, 2]).subarray(1), new ArrayBuffer(3)],
    date: new Date(5),
    account: new Account(),
    bare: Object.assign(Object.create(null) as object, { a: 1 }),
  };
}

test.each([10, 2_048, 100_000])('a restored state has the same checksum of %i values', (max) => {
  const state = createState();
  const loader = new StateLoader(classes);
  for (const part of saveState({ state, version: 1 }, classes)) loader.add(part);
  expect(checksum(loader.end().state, max)).toBe(checksum(state, max));
});

test('the checksums never change, because logs hold them', () => {
  expect([checksum(createState()), mixResult(0, createState())]).toMatchInlineSnapshot(`
    [
      1041547793,
      -1600726473,
    ]
  `);
});

test.each<[string, (state: ReturnType<typeof createState>) => unknown]>([
  ['a number', (state) => (state.numbers[2] = 0.25)],
  [
    'the middle of a long string',
    (state) => (state.text = state.text.replace(/(?<=x{250})x/, 'y')),
  ],
  ['an entry of a large map', (state) => state.large.set(4_321, 0)],
  ['a byte', (state) => ((state.binary[0] as Buffer)[1] = 0)],
  ['a date', (state) => state.date.setTime(6)],
  ['a class', (state) => (state.account = { balance: 1 })],
  ['a shared reference', (state) => (state.map = new Map([[{ n: 1 }, new Set([{ n: 1 }, 'a'])]]))],
])('a change to %s changes the checksum', (_, change) => {
  const state = createState();
  change(state);
  expect(checksum(state)).not.toBe(checksum(createState()));
});

test('a large collection neither exceeds the limit nor hides a small one', () => {
  const stateWith = (n: number) => ({ large: new Map(range(100_000)), small: { deep: [n] } });
  expect(checksumOf(stateWith(1), classes, 500).work).toBeLessThan(600);
  expect(checksum(stateWith(1), 500)).not.toBe(checksum(stateWith(2), 500));
});

test('listing the keys of a large object counts as work', () => {
  const { work } = checksumOf(Object.fromEntries(range(10_000)), classes, 100);
  expect(work).toBeGreaterThan(10_000);
});

test('different results have different checksums, and a throwing getter is ignored', () => {
  const results = [0, 1, 0.5, 1n, '', 'a', 'b', true, null, undefined, [], [1], { a: { b: 2 } }];
  expect(new Set(results.map((result) => mixResult(0, result))).size).toBe(results.length);
  const throwing = {
    get a(): never {
      throw new Error('no');
    },
  };
  expect(mixResult(7, throwing)).toBe(7);
});

test('data that is too long to read counts as incomplete, but not as work', () => {
  const buffers = Array.from({ length: 60 }, () => Buffer.alloc(150_000));
  expect(checksumOf(buffers, classes, 2_048)).toMatchObject({ work: 61, isComplete: false });
});

test('a shared frozen constant counts like its copies', () => {
  const [constant, copy] = [Object.freeze(['a']), Object.freeze(['a'])];
  expect(checksum([constant, constant])).toBe(checksum([copy, constant]));
});
