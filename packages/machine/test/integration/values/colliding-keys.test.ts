/** Tests that keys which collide in a plain Map do not collide in the tables behind a state. */
import { collidingKeys } from '@rsl/fixtures/machine/worst-arguments.ts';
import { describe, expect, test } from 'vitest';
import { defineMachine, testMachine } from '../../../src/index.ts';
import { keyLengthMax, v8HashOf } from '../../../src/values/argument-limits.ts';

const [count, bits] = [256, 7];
const series = <K>(keyOf: (i: number) => K): K[] =>
  Array.from({ length: count }, (_, i) => keyOf(i));

const families: Readonly<Record<string, readonly (string | number | bigint)[]>> = {
  integers: collidingKeys(count, bits, (i) => i),
  'large integers': collidingKeys(count, bits, (i) => 5 + i * 2 ** 32),
  fractions: collidingKeys(count, bits, (i) => i + 0.5),
  bigints: series((i) => BigInt(i) << 64n),
  'array indexes': series((i) => String(i * 65_536)),
  'long strings': series((i) => String(i).padStart(keyLengthMax + 1, 'k')),
};

/** Returns the hash that a client can predict for a key of a Map, if there is one. */
function unseededHashOf(key: unknown): number | undefined {
  if (typeof key === 'number' || typeof key === 'bigint') return v8HashOf(key);
  if (typeof key !== 'string') return undefined;
  if (key.length > keyLengthMax) return key.length;
  return /^\d{1,10}$/.test(key) ? Number(key) : undefined;
}

/** Returns the most keys that `run` puts into one bucket of any Map or Set. */
async function fullestBucketOf(run: () => unknown): Promise<number> {
  const added: [table: object, key: unknown][] = [];
  const restores = (
    [
      [Map.prototype, 'set'],
      [Set.prototype, 'add'],
    ] as const
  ).map(([type, name]) => {
    const original = Reflect.get(type, name) as (...args: unknown[]) => unknown;
    Reflect.set(type, name, function (this: object, ...args: unknown[]) {
      added.push([this, args[0]]);
      return original.apply(this, args);
    });
    return () => Reflect.set(type, name, original);
  });
  try {
    await run();
  } finally {
    for (const restore of restores) restore();
  }
  const bucketsByTable = new Map<object, Set<unknown>[]>();
  let fullest = 0;
  for (const [table, key] of added) {
    const hash = unseededHashOf(key);
    if (hash === undefined) continue;
    const buckets = bucketsByTable.get(table) ?? [];
    bucketsByTable.set(table, buckets);
    fullest = Math.max(fullest, (buckets[hash & (2 ** bits - 1)] ??= new Set()).add(key).size);
  }
  return fullest;
}

/** With two keys per bucket on average, a bucket exceeds this less than once in 10^15 runs. */
const bucketKeysMax = 26;

const machine = defineMachine({
  state: () => ({ map: new Map<unknown, number>(), object: {} as Record<string, unknown> }),
  commands: {
    put: ({ map }, keys: readonly unknown[]) => keys.map((key, i) => map.set(key, i).get(key)),
    remove: ({ map }, keys: readonly unknown[]) => keys.filter((key) => map.delete(key)).length,
    assign: ({ object }, name: string) => void (object[name] = 0),
    store: ({ object }, name: string) => void (object['inner'] = { [name]: 0 }),
    reorder({ object }, names: readonly string[]) {
      for (const name of names) object[name] = 0;
      for (const name of names) delete object[name];
      for (const name of names) object[name] = 1;
    },
  },
  queries: { keys: ({ map }) => [...map.keys()] },
});

describe.each(Object.entries(families))('colliding %s', (_, keys) => {
  test('share a bucket in a plain Set', async () => {
    expect(await fullestBucketOf(() => new Set(keys))).toBe(count);
  });

  test('are spread in a map of the state, and keep their order', async () => {
    const { commands, queries } = await testMachine(machine);
    const fullest = await fullestBucketOf(async () => {
      for (let i = 0; i < count; i += 32) await commands.put(keys.slice(i, i + 32));
      for (let i = 0; i < 192; i += 32) await commands.remove(keys.slice(i, i + 32));
    });
    expect(fullest).toBeLessThan(bucketKeysMax);
    expect(await queries.keys()).toEqual(keys.slice(192));
  });
});

test('colliding property names are spread while a command reorders them', async () => {
  const { commands } = await testMachine(machine);
  const names = families['array indexes'] as string[];
  expect(await fullestBucketOf(() => commands.reorder(names))).toBeLessThan(bucketKeysMax);
});

test.each(['assign', 'store'] as const)('cannot %s a very long property name', async (name) => {
  const { commands } = await testMachine(machine);
  await commands[name]('k'.repeat(keyLengthMax));
  await expect(commands[name]('k'.repeat(keyLengthMax + 1))).rejects.toThrow('use a Map');
});
