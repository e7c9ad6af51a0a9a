/** Tests what goes into and comes out of commands: values, errors, promises and validation. */
import { runInNewContext } from 'node:vm';
import { ApplicationError } from '@rsl/core';
import { errorWith, MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, testMachine } from '@rsl/machine';
import * as v from 'valibot';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';

const createAccount = () => ({ balance: 2n ** 80n, tags: new Set(['b', 'a']) });
type Account = ReturnType<typeof createAccount>;

const store = defineMachine({
  state: () => ({ values: new Map<string, unknown>() }),
  commands: {
    put(state, { key, value }: { key: string; value: unknown }) {
      state.values.set(key, value);
      return value;
    },
    keepAndClear(state, bytes: Uint8Array) {
      state.values.set('before', Array.from(bytes));
      state.values.set('kept', bytes);
      new Uint8Array(bytes.buffer).fill(0);
    },
    deposit: (state, key: string) => ((state.values.get(key) as Account).balance += 1n),
    alias: ({ values }, key: string) => void values.set(key, values.get('a')),
    fail(_, data: unknown) {
      throw new ApplicationError('refused', 'not today', data);
    },
    clear: (state) => state.values.clear(),
  },
});

const sample = () => ({
  map: new Map<unknown, unknown>([
    [2, 'two'],
    [{ a: 1 }, undefined],
  ]),
  set: new Set([3, 1, 2]),
  account: createAccount(),
  floats: new Float64Array([1.5, -0, Number.NaN, 1e300]),
  date: new Date(5),
  missing: undefined,
  ['__proto__']: { own: true },
});

test('values survive a command, its result and a snapshot', async () => {
  const live = new Solo(store.create());
  expect(await live.commands.put({ key: 'k', value: sample() })).toStrictEqual(sample());
  const restored = await new Solo(store.create()).restoreFrom(live);
  const value = restored.machine.state.values.get('k') as ReturnType<typeof sample>;
  expect(value).toStrictEqual(sample());
  expect([...value.set]).toEqual([3, 1, 2]);
  expect(Object.hasOwn(value, '__proto__')).toBe(true);
  expect(restored.save()).toEqual(live.save());
});

test('a shared reference stays shared, also after a restore', async () => {
  const live = new Solo(store.create());
  await live.commands.put({ key: 'a', value: createAccount() });
  await live.commands.alias('b');
  const restored = await new Solo(store.create()).restoreFrom(live);
  for (const { commands } of [live, restored]) {
    await commands.deposit('a');
    expect(await commands.deposit('b')).toBe(2n ** 80n + 2n);
  }
});

test('an unsupported argument is refused with its path', async () => {
  const { commands } = new Solo(store.create());
  await expect(commands.put({ key: 'k', value: [() => {}] })).rejects.toEqual(
    errorWith('RSL_UNSUPPORTED_VALUE', 'args.value[0] is a function'),
  );
});

test('an ApplicationError reaches local and remote callers with its data', async () => {
  const group = await new MachineGroup(store).createGroup();
  for (const commands of [group.commands(2), group.connect().commands]) {
    const error: unknown = await commands.fail(new Set([1n])).catch((e: unknown) => e);
    expect(error).toBeInstanceOf(ApplicationError);
    expect(error).toMatchObject({ code: 'refused', message: 'not today', data: new Set([1n]) });
  }
});

describe('arguments', () => {
  test('changing a binary argument affects neither a late follower nor a replay', async () => {
    const group = await new MachineGroup(store).createGroup();
    const leader = (await group.cluster.leader()).id;
    const late = (await group.cluster.follower()).id;
    await group.cluster.stop(late);
    const bytes = Uint8Array.of(1, 2, 3);
    await group.commands(leader).keepAndClear(bytes);
    expect(bytes).toEqual(Uint8Array.of(1, 2, 3));
    await group.cluster.start(late);
    await group.states();
    await group.restart(leader);
    const values = new Map<string, unknown>([
      ['before', [1, 2, 3]],
      ['kept', new Uint8Array(3)],
    ]);
    expect(await group.states()).toEqual([{ values }, { values }, { values }]);
  });

  test("the caller's argument and result are not part of the state", async () => {
    const group = await new MachineGroup(store).createGroup();
    const value = { list: [1], bytes: Buffer.from('a') };
    const call = group.commands().put({ key: 'k', value });
    value.list.push(2);
    value.bytes.fill(0);
    const result = (await call) as typeof value;
    result.list.push(3);
    result.bytes.fill(1);
    for (const { values } of await group.states())
      expect(values.get('k')).toEqual({ list: [1], bytes: Buffer.from('a') });
  });

  test('a result is not affected by a later command of its slot', () => {
    const account = { name: 'put', args: { key: 'a', value: createAccount() } };
    const results = new Solo(store.create()).execute(account, { name: 'deposit', args: 'a' });
    expect(results[0]).toStrictEqual(createAccount());
  });

  test('misspelt and misplaced options are refused before the command is sent', async () => {
    const solo = new Solo(store.create());
    await expect(solo.commands.clear(undefined, { timeout: 5 } as never)).rejects.toEqual(
      errorWith('RSL_INVALID_OPTION', 'did you mean timeoutMs?'),
    );
    await expect(solo.commands.clear({ timeoutMs: 5 } as never)).rejects.toEqual(
      errorWith('RSL_INVALID_OPTION', 'clear(undefined, { timeoutMs })'),
    );
    expect(solo.slot).toBe(0);
  });

  test('an argument that looks like options reaches any handler that can read it', async () => {
    const withDefault = (_: object, args = { timeoutMs: 0 }): number => args.timeoutMs;
    const commands: Record<string, (state: object, args: { timeoutMs: number }) => unknown> = {
      withDefault,
      withRest: (...all) => all[1].timeoutMs,
      withArguments(_state) {
        return arguments[1].timeoutMs;
      },
      bound: withDefault.bind(null),
    };
    const solo = new Solo(defineMachine({ state: () => ({}), commands }).create());
    for (const name in commands) expect(await solo.commands[name]?.({ timeoutMs: 5 })).toBe(5);
  });
});

describe('promises', () => {
  test.each<[string, () => unknown]>([
    ['a promise', () => Promise.resolve(1)],
    ['a rejected promise', () => Promise.reject(new Error('unhandled'))],
    ['a promise of another realm', () => runInNewContext('Promise.reject(1)')],
    ['a thenable', () => ({ then() {} })],
  ])('a command, query or hook that returns %s fails', async (_, run) => {
    const definition = { state: () => ({}), commands: { run }, queries: { run } };
    const { commands, queries } = new Solo(defineMachine(definition).create());
    const text = 'run returned a promise, but must be synchronous';
    await expect(commands.run()).rejects.toEqual(errorWith('RSL_COMMAND_EXCEPTION', text));
    await expect(queries.run()).rejects.toEqual(errorWith('RSL_QUERY_FAILED', text));
    const withHook = defineMachine({ ...definition, sessionEnded: run as () => void });
    const session = await (await testMachine(withHook)).openSession();
    await expect(session.close()).rejects.toThrow('sessionEnded returned a promise');
  });
});

const schemas = {
  zod: z.object({
    id: z.string().transform((id) => `user:${id}`),
    amounts: z.array(z.number().positive()).default([1]),
  }),
  valibot: v.object({
    id: v.pipe(
      v.string(),
      v.transform((id) => `user:${id}`),
    ),
    amounts: v.optional(v.array(v.pipe(v.number(), v.gtValue(0))), [1]),
  }),
};

describe.each(['zod', 'valibot'] as const)('a schema from %s', (library) => {
  const machine = defineMachine({
    state: () => ({ calls: 0 }),
    schemas: { pay: schemas[library] },
    commands: { pay: (state, args) => ({ ...args, call: (state.calls += 1) }) },
  });

  test('applies transforms and defaults once, for local and remote callers', async () => {
    const group = await new MachineGroup(machine).createGroup();
    const paid = { id: 'user:a', amounts: [1] };
    expect(await group.commands(2).pay({ id: 'a' })).toEqual({ ...paid, call: 1 });
    expect(await group.connect().commands.pay({ id: 'a' })).toEqual({ ...paid, call: 2 });
  });

  test('keeps an invalid command out of the log', async () => {
    const group = await new MachineGroup(machine).createGroup();
    const from = group.replica(1).executedThrough + 1;
    for (const commands of [group.commands(2), group.connect().commands]) {
      await expect(commands.pay({ id: 'a', amounts: [1, -1] })).rejects.toMatchObject({
        code: 'RSL_INVALID_ARGUMENT',
        outcome: 'not-executed',
        message: expect.stringContaining('args.amounts[1]'),
      });
    }
    await group.commands(1).pay({ id: 'valid' });
    for await (const { commands } of group.replica(1).executed({ from })) {
      if (commands.length === 0) continue;
      expect(commands).toEqual([{ name: 'pay', args: { id: 'user:valid', amounts: [1] } }]);
      break;
    }
  });
});

test.each([
  ['zod', z.string().refine(async () => true)],
  ['another realm', { '~standard': { validate: () => runInNewContext('Promise.resolve({})') } }],
])('an asynchronous schema from %s is refused', async (_, schema) => {
  const definition = { state: () => ({}), schemas: { run: schema }, commands: { run() {} } };
  const solo = new Solo(defineMachine(definition).create());
  await expect(solo.commands.run('a' as never)).rejects.toEqual(
    errorWith('RSL_INVALID_ARGUMENT', 'the schema of run is asynchronous'),
  );
});

describe('code that lacks a command', () => {
  const older = defineMachine({ state: () => ({ values: new Map() }), commands: { put() {} } });

  test('refuses it from a client, with a suggestion', async () => {
    const group = await new MachineGroup(older).createGroup();
    const commands = group.connect().commands as unknown as { putt(): Promise<void> };
    await expect(commands.putt()).rejects.toEqual(
      errorWith('RSL_VERSION_NOT_ACTIVE', 'did you mean put?'),
    );
  });

  test('fails it if it is in the log, where only raw bytes can have put it', () => {
    const bytes = store.create().codec.encodeCommand({ name: 'clear' });
    const [result] = new Solo(older.create()).executeBytes([bytes]);
    expect(result?.error).toEqual(errorWith('RSL_VERSION_NOT_ACTIVE', 'no command named clear'));
  });
});
