/** Tests what callers and logs learn when a schema or a handler of a machine fails. */
import { CommandExceptionError, InvalidArgumentError, QueryFailedError } from '@rsl/core';
import { errorWith, MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, machineCodec, type Schema } from '@rsl/machine';
import { expect, test } from 'vitest';
import { z } from 'zod';

const fail = (): never => {
  throw new TypeError('broken');
};
const schemaOf = (validate: () => unknown): Schema =>
  ({ '~standard': { version: 1, vendor: 'test', validate } }) as Schema;
const errorOf = (call: Promise<unknown>): Promise<unknown> => call.catch((error: unknown) => error);
const longIssue = { message: 'm'.repeat(9_999), path: Array(999).fill('k'.repeat(999)) };

const machine = defineMachine({
  state: () => ({}),
  schemas: {
    order: z.object({ items: z.array(z.object({ count: z.number('not a number') })) }),
    transform: z.string().transform(fail),
    refine: z.string().refine(fail),
    throws: schemaOf(fail),
    unprintable: schemaOf(() => {
      throw Object.create(null);
    }),
    malformed: schemaOf(() => ({ issues: [null] })),
    long: schemaOf(() => ({ issues: Array(999).fill(longIssue) })),
    symbol: schemaOf(() => ({ issues: [{ message: 'no', path: [{ key: Symbol('s') }, -0] }] })),
  },
  commands: {
    order() {},
    transform() {},
    refine() {},
    throws() {},
    unprintable() {},
    malformed() {},
    long() {},
    symbol() {},
    crash(_, thrown: unknown) {
      throw thrown === 'error' ? new TypeError('broken') : thrown;
    },
  },
  queries: { peek: fail },
});

type Calls = Record<string, (args?: unknown) => Promise<unknown>>;

/** Returns the errors of a call made alone, in a multicall, in a session, and by a client. */
async function startCallers(): Promise<(name: string, args?: unknown) => Promise<unknown[]>> {
  const group = await new MachineGroup(machine).createGroup();
  const session = group.machine(1).commands(await group.replica(1).openSession());
  const callers = [group.commands(), session, group.connect().commands] as unknown as Calls[];
  return async (name, args) => {
    const call = (commands?: Calls) => errorOf(commands?.[name]?.(args) as Promise<unknown>);
    const burst = Array.from({ length: 20 }, () => call(callers[0]));
    return Promise.all([...burst, ...callers.map(call)]);
  };
}

test("every caller gets the schema's issues", async () => {
  const errorsOf = await startCallers();
  for (const error of await errorsOf('order', { items: [{ count: 1 }, { count: 'x' }] })) {
    expect(error).toBeInstanceOf(InvalidArgumentError);
    expect(error).toMatchObject({
      message: 'invalid argument for order: args.items[1].count: not a number',
      issues: [{ message: 'not a number', path: ['items', 1, 'count'] }],
    });
  }
  for (const error of await errorsOf('symbol'))
    expect(error).toMatchObject({ issues: [{ message: 'no', path: ['Symbol(s)', 0] }] });
  for (const error of await errorsOf('long')) {
    const { issues, message } = error as InvalidArgumentError;
    expect(issues).not.toEqual([]);
    expect(JSON.stringify({ issues, message }).length).toBeLessThan(10_000);
  }
});

test('a schema that throws rejects the argument', async () => {
  const errorsOf = await startCallers();
  for (const name of ['transform', 'refine', 'throws', 'unprintable', 'malformed']) {
    for (const error of await errorsOf(name, 'x')) {
      expect(error).toEqual(errorWith('RSL_INVALID_ARGUMENT', name));
      expect(error).toMatchObject({ issues: [{ message: expect.any(String), path: [] }] });
    }
  }
});

test('every caller learns which command threw', async () => {
  const errorsOf = await startCallers();
  for (const thrown of ['error', 'text', undefined]) {
    for (const error of await errorsOf('crash', thrown)) {
      expect(error).toBeInstanceOf(CommandExceptionError);
      expect(error).toEqual(errorWith('RSL_COMMAND_EXCEPTION', 'the command crash threw'));
      expect(error).toMatchObject({ command: 'crash', slot: expect.any(Number) });
    }
  }
});

test('the result that a session retains names the command, but not the exception', () => {
  const [first, second] = ['one', 'two'].map((args) => {
    const command = machineCodec().encodeCommand({ name: 'crash', args });
    return new Solo(machine.create()).executeBytes([command])[0]?.bytes as Uint8Array;
  });
  expect(first).toEqual(second);
  expect(() => machineCodec().decodeResult(first as Uint8Array)).toThrow(
    expect.objectContaining({ command: 'crash', slot: 1 }),
  );
});

test('local and remote callers learn which query threw', async () => {
  const group = await new MachineGroup(machine).createGroup();
  for (const queries of [group.queries(), group.connect().queries]) {
    const error = await errorOf(queries.peek());
    expect(error).toBeInstanceOf(QueryFailedError);
    expect(error).toMatchObject({ query: 'peek' });
  }
});

test("the errors for a handler's mistakes have a code", async () => {
  const careless = defineMachine({
    state: () => ({ count: 0 }),
    commands: { roll: () => crypto.randomUUID(), wait: () => Promise.resolve() as never },
    queries: { bump: (state) => (state.count += 1) },
  });
  const { commands, queries } = new Solo(careless.create());
  for (const call of [commands.roll, commands.wait, queries.bump])
    expect(await errorOf(call())).toMatchObject({ cause: { code: 'RSL_INVALID_MACHINE' } });
});
