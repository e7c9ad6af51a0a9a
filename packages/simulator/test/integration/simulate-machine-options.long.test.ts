/** `simulateMachine`: its options and messages, and the bugs that show early in a run. */
import { randomUUID } from 'node:crypto';
import { ApplicationError } from '@rsl/core';
import { defineMachine, type Schema, timer } from '@rsl/machine';
import { describe, expect, expectTypeOf, test, vi } from 'vitest';
import { simulateMachine } from '@rsl/simulator';
import { bank, bankOptions, createBank, failureOf } from '../buggy-machines.ts';

interface Counter {
  count: number;
  items: unknown[];
}

/** A machine whose only command counts its calls, and then calls `run`. */
const machineWith = (run: (state: Counter) => {} | void, hooks: { sessionEnded?(): void } = {}) =>
  defineMachine({
    ...hooks,
    state: (): Counter => ({ count: 0, items: [] }),
    commands: {
      add(state, amount: number) {
        state.count += amount;
        return run(state);
      },
    },
  });

const command = () => ({ name: 'add', args: 1 }) as const;
const bugIn = (...parameters: Parameters<typeof machineWith>) =>
  failureOf(simulateMachine(machineWith(...parameters), { command }));
function bugInTimer(expire: () => void, delayMs = () => 10) {
  const machine = defineMachine({
    state: () => ({}),
    timers: { expire: timer<string>() },
    commands: {
      add: (_, _amount: number, { timers }) => timers.after(delayMs()).expire('a'),
      expire,
    },
  });
  return failureOf(simulateMachine(machine, { command }));
}
const fail = (): never => {
  throw new TypeError('oops');
};

test('a correct machine passes, and its replicas restore and exchange snapshots', async () => {
  const report = await simulateMachine(bank, { ...bankOptions, seeds: 1 });
  expect(report).toMatchObject({ seeds: [1] });
  const { succeeded, rejected } = report.commands.transfer;
  const { queries, restores, transfers } = report;
  expect(Math.min(succeeded, rejected, queries, restores, transfers)).toBeGreaterThan(0);
});

describe('an invariant that fails', () => {
  const overdrawnBank = createBank({ allowsOverdraft: true });

  test('is reported with its exception, the last commands and the seed', async () => {
    const { cause, code, kind, message, seed } = await failureOf(
      simulateMachine(overdrawnBank, bankOptions),
    );
    expect({ code, kind, seed }).toEqual({
      code: 'RSL_SIMULATION_FAILED',
      kind: 'invariant',
      seed: 1,
    });
    expect(cause).toMatchObject({ code: 'ERR_ASSERTION' });
    const [, slot] =
      /^The invariant failed on replica \d after slot (\d+): .*overdrawn/.exec(message) ?? [];
    expect(message).toMatch(new RegExp(`slot ${slot}: transfer\\(.*\\) → -\\d+n`));
    expect(message).toContain('pass the option `seed: 1`, or set RSL_SEED=1');
  });

  test('fails identically when the option or the variable replays its seed', async () => {
    const run = (seed: number) =>
      failureOf(simulateMachine(overdrawnBank, { ...bankOptions, seed }));
    const { message } = await run(7);
    expect((await run(7)).message).toBe(message);
    vi.stubEnv('RSL_SEED', '7');
    expect((await run(8)).message).toBe(message);
  });

  test('may return false', async () => {
    const run = simulateMachine(
      machineWith(() => {}),
      { command, invariant: ({ count }) => count < 3 },
    );
    expect((await failureOf(run)).message).toMatch(/it returned false for { count: \d/);
  });
});

test.each([
  ['a command', () => bugIn(({ count }) => count > 5 && fail()), 'The command add(1) threw'],
  ['a hook', () => bugIn(() => {}, { sessionEnded: fail }), 'The hook sessionEnded('],
  ['a timer', () => bugInTimer(fail), "The timer expire('a') threw"],
])('finds an exception in %s', async (_, run, text) => {
  const { cause, kind, message } = await run();
  expect(kind).toBe('exception');
  expect(message).toContain(text);
  expect(cause).toEqual(new TypeError('oops'));
});

test('finds a result that cannot be sent', async () => {
  const { message } = await bugIn(() => ({ undo: () => {} }));
  expect(message).toMatch(/add\(1\) cannot be sent to its caller.*result\.undo is a function/);
});

describe('finds nondeterminism', () => {
  let calls = 0;
  const seen = new Set<number>();
  const reject = (): never => {
    throw new ApplicationError('refused', `call ${calls++}`);
  };
  /** The order of a set that all replicas share and rearrange. */
  const sharedOrder = (): string[] => {
    const [first = 0] = seen.add(0).add(1).add(2).add(3).add(4);
    seen.delete(first);
    return [...seen.add(first)].map((key) => `key${key}`);
  };
  const inSharedOrder = (state: Counter): void => {
    state.items = [new Map(sharedOrder().map((key) => [key, 0]))];
  };

  test.each<[string, (state: Counter) => {} | void, RegExp]>([
    ['a clock', () => performance.now(), /add called performance\.now\(\)/],
    ['an imported random source', (state) => void state.items.push(randomUUID()), /items\[0]|UUID/],
    [
      'a variable',
      (state) => void (state.items[0] = calls++),
      /state\.items\[0] is \d+ on replica/,
    ],
    ['a result', () => calls++, /the result of add\(1\) is \d+ on replica \d, but \d+ on replica/],
    ['an error', reject, /is ApplicationError\('refused', 'call \d+'\) on replica/],
    ['an order from outside the state', inSharedOrder, /entry 0 of state\.items\[0] is/],
  ])('in %s', async (_, run, pattern) => {
    const { kind, message } = await bugIn(run);
    expect(message).toMatch(pattern);
    expect(kind).toBe('nondeterminism');
  });

  test('in a timer', async () => {
    const { message } = await bugInTimer(
      () => {},
      () => 1_000 + calls++,
    );
    expect(message).toMatch(/not deterministic.*pendingWork\[0]\.dueAtMs is/);
  });

  test('in the initial state', async () => {
    const machine = defineMachine({ state: () => ({ at: Date.now() }), commands: { add() {} } });
    const run = simulateMachine(machine, { command: () => ({ name: 'add' }) });
    expect(await failureOf(run)).toMatchObject({ kind: 'nondeterminism' });
  });
});

test('finds an unsupported value in the state, even if the next command removes it', async () => {
  const { kind, message } = await bugIn((state) => {
    state.items = state.count % 2 === 1 ? [() => {}] : [];
  });
  expect(kind).toBe('exception');
  expect(message).toMatch(/^The command add\(1\) .*items\[0] is a function/);
});

test('finds a write through a reference that was kept from an earlier command', async () => {
  let kept: unknown[] | undefined;
  const { kind, message } = await bugIn((state) => {
    kept?.push(1);
    kept ??= state.items;
  });
  expect(kind).toBe('exception');
  expect(message).toMatch(/^The command add\(1\) threw .*kept/);
});

describe('finds a query', () => {
  const bugInQuery = (read: (state: Counter) => {}) => {
    const machine = defineMachine({
      state: (): Counter => ({ count: 0, items: [{ hits: 0 }] }),
      commands: { add: (state, amount: number) => (state.count += amount) },
      queries: { read },
    });
    return failureOf(simulateMachine(machine, { command, query: () => ({ name: 'read' }) }));
  };

  test.each<[string, (state: Counter) => {}]>([
    ['state', (state) => (state.count += 1)],
    ['state.items[0]', ({ items }) => ((items[0] as { hits: number }).hits += 1)],
  ])('that changes %s', async (path, read) => {
    const { kind, message } = await bugInQuery(read);
    expect(kind).toBe('query');
    expect(message).toContain(`The query read() tried to change the state: cannot change ${path}`);
  });

  test('that throws', async () => {
    expect(await bugInQuery(fail)).toMatchObject({ kind: 'exception', cause: { message: 'oops' } });
  });

  test('whose result differs between replicas', async () => {
    let calls = 0;
    expect((await bugInQuery(() => calls++)).message).toMatch(/the result of read\(\) is \d+ on/);
  });
});

test('fails if no command can execute', async () => {
  const nothing: Schema<number, number> = {
    '~standard': { validate: () => ({ issues: [{ message: 'too small' }] }) },
  };
  const machine = defineMachine({
    state: () => ({}),
    schemas: { add: nothing },
    commands: { add() {} },
  });
  const { kind, message } = await failureOf(simulateMachine(machine, { command }));
  expect(kind).toBe('vacuous');
  expect(message).toContain('too small');
});

test.each<[object, string]>([
  [{ command: fail }, 'The command generator threw TypeError: oops'],
  [{ command: () => ({ name: 'ad' }) }, 'did you mean add?'],
  [{ command: () => undefined }, 'must return { name, args }, not undefined'],
  [{ command: () => ({ name: 'add', arg: 1 }) }, 'must return { name, args }'],
  [{ command: () => ({ name: 'add', args: fail }) }, 'args is a function'],
  [{ invariant: async () => fail() }, 'must be synchronous'],
])('reports a mistake in the test itself: %#', async (options, text) => {
  const run = simulateMachine(
    machineWith(() => {}),
    { command, ...options },
  );
  expect(await failureOf(run)).toMatchObject({
    kind: 'test',
    message: expect.stringContaining(text),
  });
});

test.each<[object, RegExp]>([
  [{ invariants: () => {} }, /invariants.*did you mean invariant\?/],
  [{ faults: { crsh: 1 } }, /faults\.crsh.*did you mean crash\?/],
  [{ faults: 'all' }, /faults.*expected 'none' or an object/],
  [{ command: undefined }, /command.*expected a function/],
  [{ previous: bank }, /previous\.machine.*defineMachine/],
  [{ previous: { machine: bank, comand() {} } }, /previous\.comand.*did you mean command\?/],
  [{ store: () => ({}) }, /store.*onDisk/],
  [{ seeds: 0 }, /seeds/],
  [{ seed: 1.5 }, /seed/],
  [{ replicas: 0 }, /replicas/],
])('rejects the options %j', async (options, message) => {
  await expect(simulateMachine(bank, { ...bankOptions, ...options })).rejects.toMatchObject({
    code: 'RSL_INVALID_OPTION',
    message: expect.stringMatching(message),
  });
});

test('rejects a seed in the environment that is not a number', async () => {
  vi.stubEnv('RSL_SEED', 'seven');
  await expect(simulateMachine(bank, bankOptions)).rejects.toThrow(/RSL_SEED.*seven/);
});

test('derives the types of the options and the report from the machine', () => {
  const compiles = async () => {
    const report = await simulateMachine(bank, {
      command: (random) =>
        random.chance(50)
          ? { name: 'forgetPayees' }
          : { name: 'transfer', args: { from: 'a', to: 'b', amount: 1n } },
      invariant: (state) => expectTypeOf(state.accounts.size).toBeNumber(),
    });
    // @ts-expect-error There is no such command.
    await simulateMachine(bank, { command: () => ({ name: 'steal' }) });
    // @ts-expect-error The argument is missing.
    await simulateMachine(bank, { command: () => ({ name: 'transfer' }) });
    // @ts-expect-error The argument must be a string.
    await simulateMachine(bank, { ...bankOptions, query: () => ({ name: 'balance', args: 1 }) });
    return report;
  };
  type Report = Awaited<ReturnType<typeof compiles>>;
  expectTypeOf<keyof Report['commands']>().toEqualTypeOf<'transfer' | 'forgetPayees'>();
});
