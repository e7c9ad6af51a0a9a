/** Tests that an argument beyond a limit is refused, and that ordinary ones are accepted. */
import { errorWith, MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { packTokens, tags } from '../../../src/values/tokens.ts';

const row = z.object(Object.fromEntries('abcdefghij'.split('').map((name) => [name, z.string()])));
const blob = z.object({ data: z.instanceof(Buffer).refine((data) => ArrayBuffer.isView(data)) });
const endless = {
  '~standard': {
    validate(value: unknown) {
      while ((value as unknown[]).length > 1);
      return { value };
    },
  },
};

/** Never ends, because a fast machine can check any finite number of rows within the time limit. */
const rows = z.array(row).refine(
  () => {
    for (;;);
  },
  { when: () => true },
);

const definition = defineMachine({
  state: () => ({ calls: 0 }),
  schemas: { rows, endless, strict: z.strictObject({}), blob },
  roles: { take: 'admin' },
  commands: {
    take: (state, value: unknown) => (state.calls += Number(value !== undefined)),
    rows: (_, { length }) => length,
    endless: () => 0,
    strict: () => 0,
    blob: () => 0,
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

test('a schema is interrupted if it takes too long for a large argument', () => {
  expect(() =>
    validate(encodeCall('endless', [null, tags.array, 2_000, ...times(2_000, Number)])),
  ).toThrow(errorWith('RSL_COMMAND_TOO_LARGE', 'the schema of endless did not finish'));
  const emptyRows = [
    null,
    tags.array,
    20_000,
    ...times(20_000, () => [null, tags.object, 0]).flat(),
  ];
  expect(() => validate(encodeCall('rows', emptyRows))).toThrow(
    errorWith('RSL_COMMAND_TOO_LARGE', 'the schema of rows did not finish'),
  );
});

describe.each<[string, (rows: object[]) => unknown, (row: z.ZodType) => z.ZodType]>([
  ['an array', (rows) => rows, z.array],
  ['a nested set', (rows) => ({ rows: new Set(rows) }), (of) => z.object({ rows: z.set(of) })],
  ['a map', (rows) => new Map(rows.entries()), (of) => z.map(z.number(), of)],
  [
    'a record',
    (rows) => Object.fromEntries(rows.map((item, i) => [`row${i}`, item])),
    (of) => z.record(z.string(), of),
  ],
])('a schema that is slow for %s', (_, collect, collectionOf) => {
  /** Returns the error of a schema that never ends for the whole argument. */
  function errorFor(
    item: z.ZodType,
    createRow: (i: number) => object,
    onRun?: () => void,
  ): unknown {
    let rowCount = 0;
    const counted = z.preprocess((value) => {
      rowCount += 1;
      return value;
    }, item);
    const check = (value: unknown) => {
      onRun?.();
      rowCount = 0;
      const result = collectionOf(counted)['~standard'].validate(value);
      if (rowCount > 100) for (;;);
      return result;
    };
    const { codec } = defineMachine({
      state: () => ({}),
      schemas: { add: { '~standard': { validate: check } } },
      commands: { add: (_state, _rows) => 0 },
    }).create();
    try {
      return codec.encodeCommand({ name: 'add', args: collect(times(1_000, createRow)) });
    } catch (error) {
      return error;
    }
  }

  test('gets little time if most fields are missing', () => {
    const full = Object.fromEntries(Object.keys(row.shape).map((name) => [name, '']));
    expect(errorFor(row, (i) => (i < 50 ? full : {}))).toEqual(
      errorWith('RSL_COMMAND_TOO_LARGE', 'listing its problems within 80 ms'),
    );
  });

  test('gets little time even if a pause uses up the first attempt on the sample', () => {
    const pauseOnce = vi.fn<() => void>().mockImplementationOnce(() => {
      for (;;);
    });
    expect(errorFor(row, () => ({}), pauseOnce)).toEqual(
      errorWith('RSL_COMMAND_TOO_LARGE', 'listing its problems within 80 ms'),
    );
  });

  test('gets the full time if the rows of a sample refer to others', () => {
    const links = z.instanceof(Uint8Array).superRefine((ids, context) => {
      for (const id of ids) context.addIssue(`there is no row ${id}`);
    });
    expect(errorFor(z.object({ links }), () => ({ links: new Uint8Array(8) }))).toEqual(
      errorWith('RSL_COMMAND_TOO_LARGE', 'did not finish within'),
    );
  });
});

test('the problems of rows that a sample lacks do not shorten the time of a schema', () => {
  const keys = times(3_000, (i) => `key${i}`);
  const labels = z.record(z.enum(keys), z.object({})).refine(() => {
    for (;;);
  });
  const { codec } = defineMachine({
    state: () => ({}),
    schemas: { add: labels },
    commands: { add: (_state, _labels) => 0 },
  }).create();
  const args = Object.fromEntries(keys.map((key) => [key, {}]));
  expect(() => codec.encodeCommand({ name: 'add', args })).toThrow('did not finish within');
});

test('what a schema changes in its sample does not reach the argument', () => {
  const doubled = z.instanceof(Float64Array).transform((array) => array.fill(2 * (array[0] ?? 0)));
  const item = z.object({ price: doubled });
  const stock = z.map(doubled, z.number());
  const { codec } = defineMachine({
    state: () => ({}),
    schemas: { add: item.extend({ items: z.array(item), stock }) },
    commands: { add: (_state, _order) => 0 },
  }).create();
  const orderOf = (price: number) => ({
    price: Float64Array.of(price),
    items: times(1_000, () => ({ price: Float64Array.of(price) })),
    stock: new Map([[Float64Array.of(price), 1]]),
  });
  const args = orderOf(1);
  const command = codec.encodeCommand({ name: 'add', args });
  expect(codec.decodeCommand?.(command).args).toEqual(orderOf(2));
  expect(args).toEqual(orderOf(1));
});

test('a schema may take a large buffer, but not list its bytes as properties', () => {
  const data = Buffer.alloc(1_000_000, 1);
  const asObject = encodeCall('strict', [null, tags.binary, 'Buffer', data]);
  expect(() => validate(asObject)).toThrow(errorWith('RSL_COMMAND_TOO_LARGE', 'each byte'));
  const command = Buffer.from(encode({ data }, 'blob'));
  expect(command.equals(validate(command) as Uint8Array)).toBe(true);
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
