/** Tests that an argument beyond a limit is refused, and that ordinary ones are accepted. */
import { errorWith, MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { describe, expect, test, vi } from 'vitest';
import { packTokens, tags } from '../../../src/values/tokens.ts';

const definition = defineMachine({
  state: () => ({ calls: 0 }),
  roles: { take: 'admin' },
  commands: {
    take: (state, value: unknown) => (state.calls += Number(value !== undefined)),
  },
  queries: { echo: (_, value: unknown) => value },
});
const machine = definition.create();
const { codec } = machine;
const query = (bytes: Uint8Array) => machine.query?.(bytes);
const validate = (bytes: Uint8Array) => codec.validateCommand?.(bytes);
const encode = (args: unknown, name = 'take'): Uint8Array => codec.encodeCommand({ name, args });
const roundTrip = (args: unknown): unknown => codec.decodeCommand?.(encode(args)).args;
const times = <T>(length: number, item: (i: number) => T): T[] =>
  Array.from({ length }, (_, i) => item(i));

const encodeCall = (name: string, argument: unknown[]): Uint8Array =>
  new Uint8Array(packTokens([name, ...argument]));
const arrayOf = (length: number): unknown[] => [null, tags.array, length, ...times(length, Number)];
const longKey = 'x'.repeat(16_384);

describe.each<[string, unknown[], string]>([
  ['one item too many', arrayOf(62_497), 'more than 62500 items'],
  ['deep nesting', [...times(257, () => [null, tags.array, 1]).flat(), 0], 'levels deep'],
  ['a long name', [null, tags.object, 2, longKey, 0], 'property name of more than'],
  ['a reference', [null, tags.array, 1, null, tags.reference, 0], 'a reference'],
  ['a missing end', [null, tags.array, 1, null, tags.map], 'incomplete'],
])('an encoded argument with %s', (_, argument, message) => {
  test('is refused as a command, as a query and in the log', () => {
    const command = encodeCall('take', argument);
    expect(() => validate(command)).toThrow(errorWith('RSL_COMMAND_UNREADABLE', message));
    expect(() => query(encodeCall('echo', argument))).toThrow(message);
    const [result] = new Solo(definition.create()).executeBytes([command]);
    expect(result?.error).toEqual(errorWith('RSL_COMMAND_UNREADABLE', message));
  });
});

function chain(length: number, width: number): unknown[] {
  const all: unknown[][] = [[]];
  while (all.length < length) all.push(Array<unknown>(width).fill(all.at(-1)));
  return all;
}

function cycle(): object {
  const object = { children: [] as object[] };
  object.children.push(object, object);
  return object;
}

test.each<[string, () => unknown]>([
  ['levels deep', () => chain(300, 1).at(-1)],
  ['or is a cycle', cycle],
  ['args has more than 62500 items', () => chain(60, 2)],
  ['args has more than 62500 items', () => times(62_497, Number)],
  ['args[0] has a property name of more than', () => [{ [longKey]: 0 }]],
])('%#: the caller is told: %s', async (message, args) => {
  const error = errorWith('RSL_UNSUPPORTED_VALUE', message);
  expect(() => encode(args())).toThrow(error);
  await expect(new Solo(definition.create()).queries.echo(args())).rejects.toEqual(error);
});

test('a large buffer that occurs many times is refused before it has been copied each time', () => {
  expect(() => encode(Array<unknown>(5_000).fill(Buffer.alloc(1_000_000)))).toThrow(
    errorWith('RSL_COMMAND_TOO_LARGE', 'each time that it occurs'),
  );
});

test.each<[string, () => unknown]>([
  ['5,600 records', () => times(5_600, (id) => ({ id, name: `n${id}`, score: id / 3, ok: true }))],
  ['the most items', () => times(62_496, Number)],
  ['a record with many fields', () => Object.fromEntries(times(31_000, (i) => [`k${i}`, i]))],
  ['an object keyed by IDs', () => Object.fromEntries(times(31_000, (i) => [7 * i, i]))],
  ['counts by status', () => times(12_000, (i) => ({ 404: i }))],
  ['small buffers', () => times(15_000, () => Buffer.of(1))],
  ['IPv6 networks', () => new Set(times(1_000, (i) => BigInt(i) << 64n))],
  ['offsets as keys', () => new Map(times(300, (i) => [`${i * 16_384}`, i]))],
  ['the longest property name', () => ({ [longKey.slice(1)]: 0 })],
  ['a long key of a map', () => new Map([[longKey, 0]])],
  ['a long bigint', () => 1n << 70_000n],
  ['a property named __proto__', () => JSON.parse('{"__proto__":{"a":1}}')],
  ['the highest indexes', () => ({ [2 ** 30]: 1, [2 ** 32 - 2]: 2, [2 ** 32]: 3, '1e3': 4 })],
  ['the deepest nesting', () => chain(256, 1).at(-1)],
])('%s can be an argument', (_, create) => {
  const text = (value: unknown): string =>
    JSON.stringify(value, (_key, item: unknown) => {
      if (item instanceof Map || item instanceof Set) return [...item];
      return typeof item === 'bigint' ? `${item}n` : item;
    });
  const args = create();
  expect(text(roundTrip(args)) === text(args)).toBe(true);
});

test('an object that occurs twice in an argument arrives as two copies', () => {
  const [shared, bytes] = [{ a: 1 }, Uint8Array.of(1, 2)];
  const args = [shared, shared, bytes, bytes.subarray(1)];
  const copy = roundTrip(args) as unknown[];
  expect(copy).toEqual(args);
  expect(copy[0]).not.toBe(copy[1]);
});

test('a number in place of a name, which only a snapshot has, is refused', () => {
  const command = encodeCall('take', [null, tags.object, 4, 'a', 0, 0, 0]);
  expect(() => validate(command)).toThrow('a token that should be a name');
});

test('the name and the role of a call are known without decoding its argument', () => {
  const withGarbage = (name: string) => Uint8Array.of(...packTokens([name, 0]).slice(0, -1), 0xc1);
  expect(machine.commandRole?.(withGarbage('take'))).toBe('admin');
  const unknown = errorWith('RSL_VERSION_NOT_ACTIVE', 'named other');
  expect(() => validate(withGarbage('other'))).toThrow(unknown);
  expect(() => query(withGarbage('other'))).toThrow(unknown);
});

test('a refused argument fails only its own call, and stays out of the log', async () => {
  const group = await new MachineGroup(definition).createGroup();
  const execute = vi.spyOn(group.machine(2), 'execute');
  for (const { take } of [group.commands(), group.connect().commands]) {
    // So many calls that some are coalesced.
    const calls = times(40, (i) => take(i % 2 === 0 ? { i } : { [longKey]: i }));
    const outcomes = await Promise.allSettled(calls);
    expect(outcomes.map(({ status }) => status === 'fulfilled')).toEqual(
      times(40, (i) => i % 2 === 0),
    );
  }
  expect(await group.states()).toEqual(times(3, () => ({ calls: 40 })));
  expect(execute.mock.calls.some(([{ bytes }]) => bytes.length > longKey.length)).toBe(false);
});
