/** Tests that every kind of call checks its argument alike: the size, and then the schema. */
import { errorWith, MachineGroup } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, machineCodec, testMachine } from '@rsl/machine';
import { describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { multicallHeader } from '../../../src/multicalls/multicall-format.ts';
import { ValueListWriter } from '../../../src/multicalls/value-lists.ts';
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
const tooSlow = errorWith('RSL_COMMAND_TOO_LARGE', 'did not finish');

/** Makes the next check use all of its CPU time. A stall of the process costs no other attempt. */
function useUpOneAttempt(): void {
  const cpuUsage = vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 });
  onCheck.mockImplementationOnce(() => {
    cpuUsage.mockReturnValueOnce({ user: 1e9, system: 0 });
    for (;;);
  });
}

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

  test('is interrupted in a pattern that backtracks', async () => {
    await expect(call(backtracking(2_000))).rejects.toEqual(tooSlow);
  });

  test('passes although a garbage collection uses up the first attempt', async () => {
    useUpOneAttempt();
    const text = 'a'.repeat(2_000);
    expect(await call(text)).toBe(text);
  });
});

test('a coalesced call is interrupted too, and fails alone', async () => {
  const group = await new MachineGroup(definition).createGroup();
  const client = group.connect();
  for (const { write } of [group.commands(), client.commands]) {
    await write('a');
    const others = Array.from({ length: 40 }, () => write('a'));
    await expect(write(backtracking(1_100))).rejects.toEqual(tooSlow);
    expect(new Set(await Promise.all(others))).toEqual(new Set(['a']));
  }
});

test('a pause of the process does not count against a schema', () => {
  const cpuUsage = vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 });
  onCheck.mockImplementationOnce(() =>
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0),
  );
  const call = { name: 'write', args: 'a'.repeat(2_000) };
  expect(codec.decodeCommand?.(codec.encodeCommand(call))).toEqual(call);
  expect(cpuUsage).toHaveBeenCalled();
});

test('a second attempt does not add to the bytes that the first has listed', async () => {
  const validate = (value: unknown) => {
    Object.keys((value as { icon: Uint8Array }).icon);
    return { value: onCheck(value) };
  };
  const { commands } = await testMachine(
    defineMachine({
      state: () => ({}),
      schemas: { upload: { '~standard': { validate } } },
      commands: { upload: () => 'stored' },
    }),
  );
  useUpOneAttempt();
  const [icon, image] = [new Uint8Array(5_000), new Uint8Array(50_000)];
  expect(await commands.upload({ icon, image, text: 'a'.repeat(2_000) })).toBe('stored');
});

test('a resent command is interrupted however small it is, and fails alone', () => {
  // After one timeout, the other calls get 10 ms, which a garbage collection could use up. So
  // report CPU time only for the attempts that have reached the slow argument.
  vi.spyOn(process, 'cpuUsage').mockImplementation(() => {
    const isSlow = onCheck.mock.lastCall?.[0] === backtracking(60);
    onCheck.mockClear();
    return { user: isSlow ? 1e9 : 0, system: 0 };
  });
  const command = encode('write', backtracking(60));
  expect(() => codec.validateCommand?.(command, undefined, /* isSuspect */ true)).toThrow(tooSlow);
  const writer = new ValueListWriter(multicallHeader, /* bytesMax */ Infinity);
  for (const text of ['a', backtracking(60), 'aa']) writer.add(['write', text]);
  const gate = { refusalOf: () => undefined, onRefused: vi.fn() };
  codec.validateCommand?.(packTokens(writer.end()), gate, /* isSuspect */ true);
  expect(gate.onRefused.mock.calls).toEqual([[1, tooSlow]]);
});

test('a schema cannot belong to both a command and a query', () => {
  const handlers = { commands: { both: () => 0 }, queries: { both: () => 0 } };
  expect(() =>
    defineMachine({ state: () => ({}), schemas: { both: letters }, ...handlers }),
  ).toThrow('rename one');
});
