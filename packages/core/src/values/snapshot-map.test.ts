/** Tests for the frozen views and the deterministic iteration order of `SnapshotMap`. */
import assert from 'node:assert/strict';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type FrozenMap, SnapshotMap } from './snapshot-map.ts';

/** Enough keys for several shards, but few enough that keys are reused. */
const keysMax = 25_000;

type Step =
  | { readonly kind: 'set' | 'delete'; readonly from: number; readonly count: number }
  | { readonly kind: 'clear' | 'freeze' | 'close' }
  | { readonly kind: 'iterate'; readonly count: number };

const keyRange = { from: fc.nat(keysMax), count: fc.integer({ min: 1, max: 6_000 }) };
const anyStep: fc.Arbitrary<Step> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('set' as const), ...keyRange }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('delete' as const), ...keyRange }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('freeze' as const) }) },
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant('iterate' as const), count: fc.nat(12_000) }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constantFrom('clear' as const, 'close' as const) }),
  },
);

interface Iteration {
  readonly view: FrozenMap<string | number, number>;
  readonly entries: Iterator<[string | number, number]>;
  readonly expected: ReadonlyMap<string | number, number>;
  readonly actual: Map<string | number, number>;
}

const keyOf = (n: number): string | number => (n % 3 === 0 ? n : `key-${n}-${'x'.repeat(n % 70)}`);

test('iteration order does not depend on the number of shards', () => {
  const few = new SnapshotMap<number, number>();
  for (let n = 0; n < 40_000; n += 1) few.set(n, n);
  const many = new SnapshotMap<number, number>();
  for (let n = 200_000; n >= 0; n -= 1) many.set(n, n);
  for (let n = 40_000; n <= 200_000; n += 1) many.delete(n);
  const keysOf = (map: Iterable<[number, number]>): string => [...map].join();
  expect(keysOf(many) === keysOf(few)).toBe(true);
  expect(keysOf(many.freeze()) === keysOf(few)).toBe(true);
});

test('keys with equal hashes are iterated in string order', () => {
  // Only the two ends and the length of a long key are hashed.
  const longKey = (n: number): string =>
    'x'.repeat(30) + String(n).padStart(9, '0') + 'x'.repeat(30);
  const keys = Array.from({ length: 3_000 }, (_, n) => longKey((n * 7_919) % 3_000));
  const map = new SnapshotMap<string, number>();
  for (const key of keys) map.set(key, 1);
  expect([...map.freeze()].map(([key]) => key)).toEqual([...keys].sort());
});

test('splitting shards does not affect an open view', () => {
  const map = new SnapshotMap<number, number>();
  for (let n = 0; n < 20_000; n += 1) map.set(n, n);
  const expected = [...map];
  const iteration = map.freeze()[Symbol.iterator]() as IterableIterator<[number, number]>;
  const actual = [iteration.next().value];
  for (let n = 15_000; n < 100_000; n += 1) map.set(n, -n);
  for (let n = 0; n < 1_500; n += 1) map.delete(n);
  actual.push(...iteration);
  expect(actual.join() === expected.join()).toBe(true);
  expect(map.size).toBe(98_500);
  expect([...map.freeze()].length).toBe(98_500);
});

test('a view can be iterated only once', () => {
  const view = new SnapshotMap<string, number>().set('a', 1).freeze();
  expect([...view]).toEqual([['a', 1]]);
  expect(() => [...view]).toThrow('once');
});

test('a view shows the entries at the time of the freeze, however the map changes', () => {
  let completed = 0;
  const property = fc.property(fc.array(anyStep, { maxLength: 24 }), (steps) => {
    const map = new SnapshotMap<string | number, number>();
    const model = new Map<string | number, number>();
    const iterations: Iteration[] = [];
    let value = 0;
    const advance = (iteration: Iteration, count: number): boolean => {
      for (let i = 0; i < count; i += 1) {
        const next = iteration.entries.next();
        if (next.done === true) {
          assert.equal(iteration.actual.size, iteration.expected.size);
          assert.equal(hasSameEntries(iteration.actual, iteration.expected), true);
          completed += 1;
          return true;
        }
        // `expect` is too slow for a million calls.
        assert(!iteration.actual.has(next.value[0]));
        iteration.actual.set(...next.value);
      }
      return false;
    };
    const run = (step: Step): void => {
      if (step.kind === 'set' || step.kind === 'delete') {
        for (let n = step.from; n < step.from + step.count; n += 1) {
          const key = keyOf(n % keysMax);
          value += 1;
          if (step.kind === 'set') {
            map.set(key, value);
            model.set(key, value);
          } else assert.equal(map.delete(key), model.delete(key));
        }
      } else if (step.kind === 'clear') {
        map.clear();
        model.clear();
      } else if (step.kind === 'freeze') {
        const view = map.freeze();
        const entries = view[Symbol.iterator]();
        iterations.push({ view, entries, expected: new Map(model), actual: new Map() });
      } else if (step.kind === 'close') iterations.shift()?.view.close();
      else if (step.kind === 'iterate' && iterations[0] !== undefined) {
        if (advance(iterations[0], step.count)) iterations.shift();
      }
    };
    for (const step of steps) {
      run(step);
      assert.equal(map.size, model.size);
    }
    for (const iteration of iterations) advance(iteration, Infinity);
    assert.equal(hasSameEntries(new Map(map), model), true);
    for (let n = 0; n < keysMax; n += 37) {
      assert.equal(map.get(keyOf(n)), model.get(keyOf(n)));
      assert.equal(map.has(keyOf(n)), model.has(keyOf(n)));
    }
  });
  fc.assert(property, { numRuns: 90 });
  expect(completed).toBeGreaterThan(20);
});

test('equal maps iterate in the same order, regardless of their history', () => {
  const property = fc.property(
    fc.nat(keysMax),
    fc.integer({ min: 1, max: 4_000 }),
    fc.boolean(),
    (from, count, hasOpenView) => {
      const keys = Array.from({ length: count }, (_, i) => keyOf((from + i) % keysMax));
      const plain = new SnapshotMap<string | number, number>();
      for (const key of keys) plain.set(key, 1);
      const churned = new SnapshotMap<string | number, number>();
      const view = hasOpenView ? churned.freeze() : undefined;
      for (let n = 0; n < keysMax / 2; n += 1) churned.set(keyOf(n), 0);
      for (const key of [...keys].reverse()) churned.set(key, 1);
      const midwayView = churned.freeze();
      const entries = [...churned];
      for (const [key, value] of entries) {
        if (value === 0) churned.delete(key);
        else if (hasOpenView) churned.set(key, 2);
      }
      const expected = [...plain].map(([key]) => key);
      assert.deepEqual(
        [...churned].map(([key]) => key),
        expected,
      );
      assert.deepEqual(
        [...plain.freeze()].map(([key]) => key),
        expected,
      );
      const frozen = [...midwayView].filter(([, value]) => value === 1);
      assert.deepEqual(
        frozen.map(([key]) => key),
        expected,
      );
      assert.deepEqual([...(view ?? [])], []);
    },
  );
  fc.assert(property, { numRuns: 15 });
});

const hasSameEntries = <K, V>(a: ReadonlyMap<K, V>, b: ReadonlyMap<K, V>): boolean =>
  a.size === b.size && [...a].every(([key, value]) => b.get(key) === value);
