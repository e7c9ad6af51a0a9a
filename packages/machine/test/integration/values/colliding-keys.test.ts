/**
 * Tests that keys from JSON stay out of the tables that V8 hashes without a seed. Chosen keys would
 * collide there, and every replica would take quadratic time.
 */
import { expect, test } from 'vitest';
import { defineMachine, testMachine } from '../../../src/index.ts';
import { propertyNameLengthMax } from '../../../src/values/argument-limits.ts';

const series = <K>(keyOf: (i: number) => K, length = 8): K[] =>
  Array.from({ length }, (_, i) => keyOf(i + 100));
const indexes = series((i) => String(i * 65_536));

/** Returns those of `keys` that `run` puts into any native Map or Set. */
async function nativeKeysOf(keys: readonly unknown[], run: () => unknown): Promise<unknown[]> {
  const added: unknown[] = [];
  const restores = (
    [
      [Map.prototype, 'set'],
      [Set.prototype, 'add'],
    ] as const
  ).map(([type, name]) => {
    const original = Reflect.get(type, name) as (...args: unknown[]) => unknown;
    Reflect.set(type, name, function (this: object, ...args: unknown[]) {
      added.push(args[0]);
      return original.apply(this, args);
    });
    return () => Reflect.set(type, name, original);
  });
  try {
    await run();
  } finally {
    for (const restore of restores) restore();
  }
  return keys.filter((key) => added.includes(key));
}

const machine = defineMachine({
  state: () => ({ map: new Map<unknown, number>(), object: {} as Record<string, unknown> }),
  commands: {
    put: ({ map }, keys: readonly unknown[]) => keys.map((key, i) => map.set(key, i).get(key)),
    remove: ({ map }, keys: readonly unknown[]) => keys.filter((key) => map.delete(key)).length,
    assign: ({ object }, name: string) => void (object[name] = 0),
    store: ({ object }, name: string) => void (object['inner'] = { [name]: 0 }),
    keep: ({ object }, value: object) => (object['inner'] = value),
    reorder({ object }, names: readonly string[]) {
      for (const name of names) object[name] = 0;
      for (const name of names) delete object[name];
      for (const name of names) object[name] = 1;
    },
  },
  queries: { keys: ({ map }) => [...map.keys()] },
});

test.each<[string, unknown[]]>([
  ['integers', series((i) => i * 65_536)],
  ['large integers', series((i) => 5 + i * 2 ** 32)],
  ['fractions', series((i) => i + 0.5)],
  ['bigints', series((i) => BigInt(i) << 64n)],
  ['array indexes', indexes],
  ['long strings', series((i) => String(i).padStart(propertyNameLengthMax + 1, 'k'))],
])('a map of the state indexes %s by other keys, and keeps their order', async (_, keys) => {
  expect(await nativeKeysOf(keys, () => new Set(keys))).toEqual(keys);
  const { commands, queries } = await testMachine(machine);
  const change = () => commands.put(keys).then(() => commands.remove(keys.slice(0, 6)));
  expect(await nativeKeysOf(keys, change)).toEqual([]);
  expect(await queries.keys()).toEqual(keys.slice(6));
});

test('a command that reorders property names indexes them by other keys', async () => {
  const { commands } = await testMachine(machine);
  expect(await nativeKeysOf(indexes, () => commands.reorder(indexes))).toEqual([]);
});

test.each(['assign', 'store'] as const)('cannot %s a very long property name', async (name) => {
  const { commands } = await testMachine(machine);
  await commands[name]('k'.repeat(propertyNameLengthMax));
  await expect(commands[name]('k'.repeat(propertyNameLengthMax + 1))).rejects.toThrow('use a Map');
});
