/** Checks what a comparison with Redis cannot: cursors, randomness and saves of large values. */
import { Database } from '@rsl/fixtures/server/database.ts';
import { expect, test } from 'vitest';

const namesOf = (count: number, prefix = 'm'): string[] =>
  Array.from({ length: count }, (_, i) => `${prefix}${i}`);
const bytesOf = (chunks: Iterable<Uint8Array>): Buffer => Buffer.concat([...chunks]);

const families = [
  { add: 'HSET', remove: 'HDEL', scan: 'HSCAN', random: 'HRANDFIELD' },
  { add: 'SADD', remove: 'SREM', scan: 'SSCAN', random: 'SRANDMEMBER' },
  { add: 'ZADD', remove: 'ZREM', scan: 'ZSCAN', random: 'ZRANDMEMBER' },
];

function fill(database: Database, add: string, names: string[], seed = 1): Database {
  const words = names.flatMap((name, i) => {
    const number = ((i * seed) % 101) / 7;
    return add === 'SADD' ? [name] : add === 'HSET' ? [name, number] : [number, name];
  });
  expect(database.run(add, 'key', ...words)).toBeTypeOf('number');
  return database;
}

test.for(families)(
  '$scan misses nothing across changes and loads',
  async ({ add, remove, scan }) => {
    let names = namesOf(1_200);
    let database = fill(new Database(), add, names);
    const seen = new Set<string>();
    let cursor = '0';
    do {
      const [next, page] = database.run(scan, 'key', cursor, 'COUNT', 150) as [string, string[]];
      expect(page.length).toBeLessThanOrEqual(300);
      for (const text of page) seen.add(text);
      cursor = next;
      database.run(remove, 'key', ...names.filter((_, i) => i % 9 === 0));
      names = names.filter((_, i) => i % 9 !== 0);
      database = await fill(database, add, [...names, ...namesOf(20, cursor)], names.length).copy();
    } while (cursor !== '0');
    expect(names.filter((name) => !seen.has(name))).toEqual([]);
  },
);

test.for(families)('$scan ignores COUNT only for the items that Redis packs', ({ add, scan }) => {
  const cursorFor = (prefix: string): unknown => {
    const database = fill(new Database(), add, namesOf(20, prefix));
    return (database.run(scan, 'key', 0, 'COUNT', 5) as unknown[])[0];
  };
  expect(cursorFor('1')).toBe('0');
  expect(cursorFor('m'.repeat(62))).toBe(scan === 'SSCAN' ? '15' : '0');
  expect(cursorFor('m'.repeat(63))).toBe('15');
});

test.for(families)('$add and $remove do not affect an open save', async ({ add, remove }) => {
  const original = fill(new Database(), add, namesOf(2_100));
  const loaded = await original.copy();
  const [expected, open] = [bytesOf(original.machine.save(1)), original.machine.save(1)];
  for (const database of [original, loaded]) {
    fill(database, add, namesOf(2_200), 5).run(remove, 'key', ...namesOf(1_500));
  }
  expect(bytesOf(open).equals(expected)).toBe(true);
  expect(bytesOf(loaded.machine.save(1)).equals(bytesOf(original.machine.save(1)))).toBe(true);
});

test.for(families)('$random chooses uniformly', ({ add, random }) => {
  const database = fill(new Database(), add, namesOf(5));
  const draws = database.runBundle(...Array<string>(1_000).fill(`${random} key 3`)) as string[][];
  expect(draws.every((names) => new Set(names).size === 3)).toBe(true);
  for (const names of [draws.flat(), database.run(random, 'key', -3_000) as string[]]) {
    const counts = namesOf(5).map((name) => names.filter((other) => other === name).length);
    expect(counts.filter((count) => Math.abs(count - 600) > 100)).toEqual([]);
  }
  expect(JSON.stringify(database.run(random, 'key', -1e15))).toContain('too much work');
});

test('a range of names with unequal scores is the same after a load', async () => {
  const original = fill(fill(new Database(), 'ZADD', namesOf(300)), 'ZADD', namesOf(200), 37);
  const counts = namesOf(300).map((name) => `ZLEXCOUNT key [${name} +`);
  expect((await original.copy()).runBundle(...counts)).toEqual(original.runBundle(...counts));
});

test('a small hash keeps the order of its fields, including very long ones', () => {
  const names = [...namesOf(3, 'x'.repeat(17_000)), 'a'];
  const database = fill(new Database(), 'HSET', names);
  expect(database.run('HDEL', 'key', ...names.slice(0, 1))).toBe(1);
  expect(database.run('HKEYS', 'key')).toEqual(names.slice(1));
  expect(database.run('HMGET', 'key', ...names)).toEqual([
    null,
    ...[1, 2, 3].map((i) => `${i / 7}`),
  ]);
});
