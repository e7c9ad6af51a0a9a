/** Tests for the frozen views and the deterministic iteration order of `SnapshotMap`. */
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { hashOf } from './key-order.ts';
import { MapView } from './map-view.ts';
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
  for (let n = 0; n < 10_000; n += 1) few.set(n, n);
  const many = new SnapshotMap<number, number>();
  for (let n = 50_000; n >= 0; n -= 1) many.set(n, n);
  for (let n = 10_000; n <= 50_000; n += 1) many.delete(n);
  const keysOf = (map: Iterable<[number, number]>): string => [...map].join();
  expect(keysOf(many) === keysOf(few)).toBe(true);
  expect(keysOf(many.freeze()) === keysOf(few)).toBe(true);
});

test('keys with equal hashes are iterated in the order of the keys', () => {
  const firstByHash = new Map<number, string>();
  let pair: string[] = [];
  for (let n = 0; pair.length === 0; n += 1) {
    const key = (Math.imul(n, 0x9e3779b1) >>> 0).toString(36);
    const other = firstByHash.get(hashOf(key));
    if (other === undefined) firstByHash.set(hashOf(key), key);
    else pair = [key, other].sort();
  }
  for (const keys of [pair, pair.toReversed()])
    expect([...new SnapshotMap(keys.map((key) => [key, 1])).keys()]).toEqual(pair);
});

/** An open view is given the shard of each key that is set. */
function largestShardOf(map: SnapshotMap<string | number, unknown>): number {
  let largest = 0;
  const preserve = vi.spyOn(MapView.prototype, 'preserve').mockImplementation(({ size }) => {
    largest = Math.max(largest, size);
  });
  const view = map.freeze();
  for (const [key, value] of map) map.set(key, value);
  view.close();
  preserve.mockRestore();
  assert(largest > 0);
  return largest;
}

test.each<[string, (n: number) => string | number]>([
  ['differ only in the middle', (n) => `${'x'.repeat(30)}${1e6 + n}${'x'.repeat(30)}`],
  ['are fractions', (n) => n / 1e6],
  ['are huge', (n) => (n + 1) * 2 ** 80],
])('shards stay small if the keys %s', (_, keyAt) => {
  const map = new SnapshotMap(Array.from({ length: 10_000 }, (__, n) => [keyAt(n), n]));
  expect(largestShardOf(map)).toBeLessThanOrEqual(4_096);
});

test('shards stay small if the keys arrive in hash order, as from a snapshot', () => {
  const map = new SnapshotMap<number, number>();
  for (let n = 0; map.size < 10_000; n += 1) if (hashOf(n) < 2 ** 24) map.set(n, n);
  expect(largestShardOf(map)).toBeLessThanOrEqual(4_096);
});

test('number keys are equal if they are equal in a Map', () => {
  const map = new SnapshotMap(Array.from({ length: 9_000 }, (_, n) => [n + 1, 'other']));
  map.set(-0, 'zero').set(Number.NaN, 'NaN').set(0.5, 'half').set(Infinity, 'infinite');
  const otherNaN = new Float64Array(new BigUint64Array([0xfff8_0000_0000_0001n]).buffer)[0];
  const values = [0, -0, otherNaN as number, 0.5, Infinity].map((key) => map.get(key));
  expect(values).toEqual(['zero', 'zero', 'NaN', 'half', 'infinite']);
  expect([...map.keys()].some((key) => Object.is(key, -0))).toBe(false);
});

test.each([undefined, null, 1n, true, {}])('the key %s is refused, and never found', (value) => {
  const key = value as never;
  for (const length of [1, 5_000]) {
    const map = new SnapshotMap(Array.from({ length }, (_, n) => [n, n]));
    expect(() => map.set(key, 1)).toThrow(/must be a string or a number/);
    expect([map.get(key), map.has(key), map.delete(key)]).toEqual([undefined, false, false]);
  }
});

test('has the iteration methods and the inspect output of a Map', () => {
  const map = new SnapshotMap<string, unknown>([['a', { b: 1 }]]);
  const calls: unknown[] = [];
  map.forEach((...args) => calls.push(args));
  expect(calls).toEqual([[{ b: 1 }, 'a', map]]);
  expect([...map.keys(), ...map.values(), ...map.entries()]).toEqual([
    'a',
    { b: 1 },
    ['a', { b: 1 }],
  ]);
  expect(inspect(map)).toBe("SnapshotMap(1) { 'a' => { b: 1 } }");
  expect(inspect(map.set('a', map), { depth: null })).toBe("SnapshotMap(1) { 'a' => [Circular] }");
  expect(inspect(map.set('b', 1).set('c', 1), { maxArrayLength: 1 })).toMatch(
    /^SnapshotMap\(3\) { '.' => \S+, \.\.\. 2 more items }$/,
  );
});

test('an iterator sees changes as that of a Map does, regardless of the shards', () => {
  const change = fc.tuple(fc.constantFrom('next', 'next', 'set', 'set', 'delete'), fc.nat(12));
  const sharded = new SnapshotMap(Array.from({ length: 9_000 }, (_, n) => [n, 0]));
  const property = fc.property(
    fc.array(change, { size: 'medium' }),
    fc.nat(99),
    (steps, clearAt) => {
      for (const key of sharded.keys()) sharded.delete(key);
      const cleared = new SnapshotMap<number, number>();
      for (const map of [sharded, cleared]) for (let n = 0; n < 8; n += 1) map.set(n, 0);
      const run = (map: SnapshotMap<number, number> | Map<number, number>): unknown[] => {
        const iterator = map.entries();
        const seen: unknown[] = [iterator.next().value];
        for (const [i, [kind, key]] of steps.entries()) {
          if (i === clearAt && map !== sharded) map.clear();
          else if (i === clearAt) for (let n = 0; n <= 12; n += 1) map.delete(n);
          if (kind === 'next') seen.push(iterator.next().value);
          else if (kind === 'set') map.set(key, i);
          else map.delete(key);
        }
        return [...seen, ...iterator];
      };
      const expected = run(new Map(cleared));
      assert.deepEqual([run(cleared), run(sharded)], [expected, expected]);
    },
  );
  fc.assert(property, { numRuns: 300 });
});

test('an iteration visits each key once while shards split', () => {
  const map = new SnapshotMap(Array.from({ length: 6_000 }, (_, n) => [n, n]));
  const original = [...map.keys()];
  const seen: number[] = [];
  for (const key of map.keys()) if (seen.push(key) <= 6_000) map.set(key + 1e6, 0);
  expect(seen.join() === [...original, ...original.map((key) => key + 1e6)].join()).toBe(true);
});

test('shards merge as the map empties, without affecting an iteration or an open view', () => {
  const map = new SnapshotMap(Array.from({ length: 20_000 }, (_, n) => [n, n]));
  const original = [...map.keys()];
  const view = map.freeze();
  const seen: number[] = [];
  for (const key of map.keys()) {
    if (seen.push(key) !== 3_000) continue;
    for (let n = 400; n < 20_000; n += 1) map.delete(n);
    for (let n = 0; n < 400; n += 1) map.set(n, -n);
  }
  expect(seen.join() === original.filter((key, i) => i < 3_000 || key < 400).join()).toBe(true);
  expect([...view].join() === original.map((key) => [key, key]).join()).toBe(true);
  expect(largestShardOf(map)).toBe(400);
  for (let n = 400; n < 20_000; n += 1) map.set(n, n);
  expect([...map.keys()].join() === original.join()).toBe(true);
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

test('a view keeps the first old value, and can be iterated only once', () => {
  const map = new SnapshotMap([['a', 1]]);
  const view = map.freeze();
  map.set('a', 2).set('a', 3);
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
  fc.assert(property, { numRuns: 30 });
  expect(completed).toBeGreaterThan(3);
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
  fc.assert(property, { numRuns: 5 });
});

const hasSameEntries = <K, V>(a: ReadonlyMap<K, V>, b: ReadonlyMap<K, V>): boolean =>
  a.size === b.size && [...a].every(([key, value]) => b.get(key) === value);
