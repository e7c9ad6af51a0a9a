/** Tests that every kind of call checks its argument alike: the size, and then the schema. */
import { errorWith } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, machineCodec, testMachine } from '@rsl/machine';
import { describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { multicallHeader } from '../../../src/codec/multicall-format.ts';
import { ValueListWriter } from '../../../src/codec/value-lists.ts';
import { packTokens } from '../../../src/values/tokens.ts';

const onCheck = vi.fn((value: unknown) => value);
const letters = z.preprocess(
  (value) => onCheck(value),
  z
    .string()
    .trim()
    .regex(/^(a+)+$/),
);
const definition = defineMachine({
  state: () => ({}),
  schemas: { write: letters, read: letters },
  commands: { write: (_, text) => text },
  queries: { read: (_, text) => text },
});
const machine = definition.create();
const { codec } = machine;
const encode = (name: string, args: unknown) => machineCodec().encodeCommand({ name, args });
const backtracking = (length: number): string => `${'a'.repeat(length)}!`;
const tooSlow = errorWith('RSL_TIME_LIMIT', 'the schema of write ran for more than 1500 ms');

const callers: Record<string, (args: unknown) => Promise<unknown>> = {
  'a local command': async (args) => (await testMachine(definition)).commands.write(args),
  'a local query': async (args) => (await testMachine(definition)).queries.read(args),
  'a remote command': async (args) =>
    codec.decodeCommand?.(codec.validateCommand?.(encode('write', args)) as Uint8Array).args,
  'a remote query': async (args) =>
    codec.decodeQueryResult?.(machine.query?.(encode('read', args)) as Uint8Array),
};

describe.each(Object.entries(callers))('%s', (_, call) => {
  test('passes through its schema', async () => {
    expect(await call(' aa ')).toBe('aa');
    await expect(call(1)).rejects.toEqual(errorWith('RSL_INVALID_ARGUMENT', 'string'));
  });

  test('is refused for its size before its schema runs', async () => {
    onCheck.mockClear();
    await expect(call(new Map([[1, ['a'.repeat(5_000_000)]]]))).rejects.toEqual(
      errorWith('RSL_COMMAND_TOO_LARGE', 'commandBytesMax'),
    );
    await expect(call(Array.from({ length: 70_000 }, () => 0))).rejects.toThrow('items');
    expect(onCheck).not.toHaveBeenCalled();
  });
});

describe('a resent call', () => {
  const gate = () => ({ refusalOf: () => undefined, onRefused: vi.fn() });
  function multicallOf(texts: readonly string[]): Uint8Array {
    const writer = new ValueListWriter(multicallHeader, /* bytesMax */ Infinity);
    for (const text of texts) writer.add(['write', text]);
    return packTokens(writer.end());
  }

  test('is interrupted in a pattern that backtracks', () => {
    const [command, query] = [encode('write', backtracking(60)), encode('read', backtracking(60))];
    expect(() => codec.validateCommand?.(command, undefined, /* isResent */ true)).toThrow(tooSlow);
    expect(machine.runResent((i) => [{ query }][i])[0]).toThrow('the schema of read ran');
  });

  test('has no limit on the encoding of its result, like any other', () => {
    const rows = defineMachine({
      state: () => ({ rows: Array.from({ length: 200_000 }, (_, n) => ({ n })) }),
      commands: {},
      queries: { all: (state) => state.rows },
    }).create({ queryTimeoutMs: 50 });
    const query = rows.codec.encodeQuery?.({ name: 'all' }) as Uint8Array;
    const [outcome] = rows.runResent((i) => [{ query }][i]);
    expect(rows.codec.decodeResult(outcome?.() as Uint8Array)).toHaveLength(200_000);
  });

  test('fails alone, and each schema of its multicall runs once', () => {
    onCheck.mockClear();
    const [texts, calls] = [['a', backtracking(60), ' aa', 'b'], gate()];
    const valid = codec.validateCommand?.(multicallOf(texts), calls, /* isResent */ true);
    const invalid = errorWith('RSL_INVALID_ARGUMENT', 'pattern');
    expect(calls.onRefused.mock.calls).toEqual([
      [1, tooSlow],
      [3, invalid],
    ]);
    expect(codec.decodeCommands?.(valid as Uint8Array).map(({ args }) => args)).toEqual([
      'a',
      'aa',
    ]);
    expect(onCheck.mock.calls.flat()).toEqual(texts);
  });

  test('has the whole limit, however long the calls before it take', () => {
    const texts = Array.from({ length: 20 }, () => 'a');
    for (const _ of texts)
      onCheck.mockImplementationOnce((value) => {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
        return value;
      });
    const calls = gate();
    codec.validateCommand?.(multicallOf(texts), calls, /* isResent */ true);
    expect(calls.onRefused).not.toHaveBeenCalled();
  });
});

test('a schema cannot belong to both a command and a query', () => {
  const handlers = { commands: { both: () => 0 }, queries: { both: () => 0 } };
  expect(() =>
    defineMachine({ state: () => ({}), schemas: { both: letters }, ...handlers }),
  ).toThrow('rename one');
});
