/** Tests that expensive arguments are refused, and that ordinary ones are within the limits. */
import { errorWith, MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { collidingKeys, encodeCall, worstRefused } from '@rsl/fixtures/machine/worst-arguments.ts';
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

describe.each(Object.entries(worstRefused))('%s', (_, [tokens, message]) => {
  test('is refused as a command, as a query and in the log', () => {
    const argument = tokens();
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

const longKey = 'x'.repeat(16_384);

test.each<[string, () => unknown]>([
  ['levels deep', () => chain(300, 1).at(-1)],
  ['or is a cycle', cycle],
  ['args has more than 62500 items', () => chain(60, 2)],
  ['args has more than 62500 items', () => Object.fromEntries(times(10_500, (i) => [`k${i}`, 0]))],
  ['args has more than 62500 items', () => times(8_000, () => Buffer.of())],
  ['args has more than 62500 items', () => times(7_000, () => ({ 2000: 0 }))],
  ['args[1953] is one of too many objects', () => times(2_000, () => ({ 1023: 0 }))],
  ['args has too many keys', () => new Set(times(65, (i) => BigInt(i) << 64n))],
  ['args.a has too many keys', () => ({ a: new Set(collidingKeys(65, 6, (i) => i)) })],
  ['too many keys', () => new Map(collidingKeys(65, 6, (i) => i + 0.5).map((key) => [key, 0]))],
  ['too many keys', () => new Set(times(300, (i) => `${i * 16_384}`))],
  ['args has a key of more than', () => ({ [longKey]: 0 })],
  ['args[0] has a key of more than', () => [new Map([[longKey, 0]])]],
  ['args is a bigint', () => 1n << 70_000n],
  ['args.a is a bigint', () => ({ a: 1n << 70_000n })],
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
  ['consecutive IDs', () => new Set(times(60_000, (i) => i))],
  ['aligned offsets', () => new Set(times(50_000, (i) => i * 2 ** 20))],
  ['timestamps', () => new Map(times(20_000, (i) => [1_700_000_000_000 + 60_000 * i, i]))],
  ['64-bit IDs', () => new Set(times(20_000, (i) => BigInt(i) << 40n))],
  ['an object keyed by IDs', () => Object.fromEntries(times(6_000, (i) => [7 * i, i]))],
  ['counts by status', () => times(3_500, (i) => ({ 200: i, 404: 0, total: i }))],
  ['amounts by year', () => times(4_000, (i) => ({ 2023: i, 2024: 0 }))],
  ['days in seconds, as text', () => new Set(times(4_096, (i) => `${i * 86_400}`))],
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
