/** Commands and key patterns that could take much longer than their size suggests. */
import { expect, test } from 'vitest';
import { isFastCommandById } from '../../src/bundle/estimate.ts';
import { NameIndex } from '../../src/state/collections/name-index.ts';
import { ReplicatedRandom } from '../../src/state/random.ts';
import { Database, stateCommandNamed } from '../database.ts';

const namesOf = (count: number): string[] => Array.from({ length: count }, (_, i) => `n${i}`);

/** Returns the keys that `run` passes to a method of any Map. */
function keysPassedTo(method: 'get' | 'delete', run: () => void): unknown[] {
  const original = Reflect.get(Map.prototype, method) as (key: unknown) => unknown;
  const keys: unknown[] = [];
  Reflect.set(Map.prototype, method, function (this: unknown, key: unknown) {
    keys.push(key);
    return original.call(this, key);
  });
  try {
    run();
  } finally {
    Reflect.set(Map.prototype, method, original);
  }
  return keys;
}

test.each([
  ['MSET', 'SET lock 1', 'DEL lock'],
  ['SADD s', 'SADD s lock', 'SREM s lock'],
])('after a large %s, a name that keeps returning is rarely deleted', (fill, add, remove) => {
  const database = new Database();
  database.run(...fill.split(' '), ...namesOf(10_000));
  const deleted = keysPassedTo('delete', () => {
    for (let i = 0; i < 500; i++) database.runBundle(add, remove);
  }).filter((key) => key === 'lock');
  expect(deleted.length).toBeGreaterThan(0);
  expect(deleted.length).toBeLessThan(10);
});

test.each([1_100, 5_000])('an index with tombstones that overflows at %i is exact', (sizeMax) => {
  const [index, model] = [new NameIndex(sizeMax), new Map<string, number>()];
  const random = new ReplicatedRandom();
  for (let i = 0; i < 30_000; i++) {
    const name = `n${random.below(i % 2 === 0 ? 2_000 : 10)}`;
    if (index.get(name) !== model.get(name)) expect.fail(`${name} differs at step ${i}`);
    index[model.has(name) ? 'replace' : 'add'](name, i);
    model.set(name, i);
    if (i % 3 > 0) continue;
    index.delete(name);
    model.delete(name);
  }
  expect([...model.keys()].map((name) => index.get(name))).toEqual([...model.values()]);
});

test('a key that V8 would hash by its length alone is looked up by its digest', () => {
  const [database, key] = [new Database(), 'k'.repeat(16_384)];
  expect(keysPassedTo('get', () => database.run('SET', key, 'abc')).includes(key)).toBe(false);
  expect(database.runBundle(`STRLEN ${key}`, `DEL ${key}`, `EXISTS ${key}`)).toEqual([3, 1, 0]);
});

test.each([
  ['HDEL of a small hash', `HDEL h ${namesOf(128).join(' ')}`],
  ['hexadecimal weights', `ZUNION 100 ${'z '.repeat(100)}WEIGHTS${' 0x1'.repeat(100)}`],
])('the work meter counts %s', (_, line) => {
  const database = new Database();
  database.run('HSET', 'h', ...namesOf(128).flatMap((name) => [name, '']));
  database.runBundle(line);
  expect(database.machine.keyspace.workMeter.steps).toBeGreaterThan(2_000);
});

test('a local ZMSCORE is not exempt from the work limit', () => {
  expect(isFastCommandById[stateCommandNamed('zmscore').id]).toBe(false);
});
