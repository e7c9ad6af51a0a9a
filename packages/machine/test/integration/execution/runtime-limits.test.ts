/** A limit of the runtime, such as the stack's size, stops a replica and never becomes a result. */
import { constants } from 'node:buffer';
import { runInNewContext } from 'node:vm';
import { deflateSync, inflateSync } from 'node:zlib';
import { ApplicationError } from '@rsl/core';
import { errorWith } from '@rsl/fixtures/machine/machines.ts';
import { copyOf, defineMachine, testMachine, timer } from '@rsl/machine';
import { expect, test } from 'vitest';

type State = { list: unknown[] };
type Body = (state: State) => unknown;

const recurse = (): number => recurse() + 1;
const overflowingProxy = (): object => new Proxy({}, { ownKeys: () => [String(recurse())] });

function errorOf(run: () => unknown): unknown {
  try {
    run();
  } catch (error) {
    return error;
  }
  return expect.fail('expected an exception');
}

/** Runs the steps from the last to the first. */
function disposeOf(...steps: (() => unknown)[]): void {
  const stack = new DisposableStack();
  for (const step of steps) stack.defer(step);
  stack.dispose();
}

/** Runs `use` with ever more room on the stack. Returns what it has thrown on the way. */
function errorsOnFullStack(use: () => unknown): unknown[] {
  const errors: unknown[] = [];
  const descend = (): unknown => {
    try {
      return descend();
    } catch (error) {
      errors[errors.length] = error;
      return use();
    }
  };
  descend();
  return errors;
}

const start = (body: Body) =>
  testMachine(
    defineMachine({
      state: (): State => ({ list: [] }),
      timers: { run: timer() },
      commands: {
        run: (state) => body(state),
        plan: (_state, _args, { timers }) => void timers.after(1).run(),
        add: ({ list }) => list.push(1),
      },
      queries: { run: (state) => body(state) },
      sessionEnded: (state) => void body(state),
    }),
  );

const limits: Record<string, Body> = {
  recursion: recurse,
  'a large spread': () => Math.max(...Array(1e6).fill(0)),
  'recursion in another realm': () => runInNewContext('(function f() { f(); })()'),
  'a deep regular expression': () => RegExp('a?'.repeat(20_000)).test('a'),
  'the cause of an error': () => {
    throw new Error('failed', { cause: new Error('inner', { cause: errorOf(recurse) }) });
  },
  'the cause of an ApplicationError': () => {
    throw Object.assign(new ApplicationError('invalid', 'failed'), { cause: errorOf(recurse) });
  },
  'an error that a disposal has suppressed': () => disposeOf(() => expect.fail(), recurse),
  'a disposal that has suppressed an error': () => disposeOf(recurse, () => expect.fail()),
  'a long hexadecimal text': () => new Uint8Array(constants.MAX_STRING_LENGTH).toHex(),
  'a copy': () => copyOf(overflowingProxy()),
  'a long string': () => 'a'.repeat(2 ** 31),
  'a large bigint': () => 1n << (2n ** 31n),
  'a large ArrayBuffer': () => new ArrayBuffer(2 ** 52),
  'a large typed array': () => new Uint8Array(2 ** 52),
  'a large Buffer': () => Buffer.alloc(Math.min(constants.MAX_LENGTH + 1, 2 ** 52)),
};

const inLibrary: Record<string, Body> = {
  'encoding a result': overflowingProxy,
  'storing a value': ({ list }) => list.push(overflowingProxy()),
  'the commit': ({ list }) => {
    const row = {};
    list.push(row);
    Object.assign(row, { inner: overflowingProxy() });
  },
  'encoding the data of an error': () => {
    throw new ApplicationError('invalid', 'failed', overflowingProxy());
  },
  'recursion after a refusal': () => [errorOf(() => performance.now()), recurse()],
};

const stopped = (text = '') => errorWith('RSL_STATE_MACHINE_FAILED', text);

test.each(Object.entries({ ...limits, ...inLibrary }))('a command stops: %s', async (_, body) => {
  const { commands } = await start(body);
  await expect(commands.run()).rejects.toEqual(stopped());
  await expect(commands.add()).rejects.toEqual(stopped());
  // Other machines of the process are not affected.
  expect(await (await start(body)).commands.add()).toBe(1);
});

test('a command that stops leaves the built-ins of the process as they were', async () => {
  const read = () => [Object.getPrototypeOf, Reflect.get(Function.prototype, 'bind'), 'x' in {}];
  const before = read();
  const { commands } = await start(() => [Reflect.set(Object.prototype, 'x', 1), recurse()]);
  await expect(commands.run()).rejects.toEqual(stopped());
  expect(read()).toEqual(before);
});

test.each(Object.entries({ ...limits, result: overflowingProxy }))(
  'a query only fails: %s',
  async (name, body) => {
    const { commands, queries } = await start(body);
    const code = name.includes('ApplicationError') ? 'invalid' : 'RSL_QUERY_FAILED';
    await expect(queries.run()).rejects.toMatchObject({ code });
    expect(await commands.add()).toBe(1);
  },
);

test.each<[string, Body]>([
  ['an array', () => Array(-1)],
  ['a typed array', () => new Uint8Array(-1)],
  ['a Buffer', () => Buffer.alloc(-1)],
  ['a pattern', () => RegExp(['(', ': Stack overflow'].join(''))],
  ['maxOutputLength', () => inflateSync(deflateSync('a'.repeat(999)), { maxOutputLength: 9 })],
  ["a caller's text", () => expect.fail('Maximum call stack size exceeded')],
])('an error that all replicas get only fails the command: %s', async (_, body) => {
  const { commands } = await start(body);
  await expect(commands.run()).rejects.toMatchObject({ code: 'RSL_COMMAND_EXCEPTION' });
  expect(await commands.add()).toBe(1);
});

test('an overflow in a timer or a hook stops the machine, and sets nothing aside', async () => {
  const first = await start(recurse);
  await first.commands.plan();
  await expect(first.advanceTime(1)).rejects.toEqual(stopped('run reached a limit'));
  await expect(first.commands.add()).rejects.toEqual(stopped());
  const session = await (await start(recurse)).openSession();
  await expect(session.close()).rejects.toEqual(stopped('sessionEnded reached a limit'));
});

test('the library passes on an overflow at any depth of its own code', async () => {
  const { commands } = await start((state) => {
    const use = (): unknown => {
      state.list[0] = { at: new Date(0), bytes: new ArrayBuffer(1), tags: new Set([{}]) };
      return copyOf(state);
    };
    use(); // Compiling a function takes far more stack than running it.
    const others = errorsOnFullStack(use).filter((error) => !(error instanceof RangeError));
    return others.map(String);
  });
  expect(await commands.run()).toEqual([]);
});
