/** Common ways to use a state behave alike at every size, and stay within the limit of a call. */
import { errorWith, Solo } from '@rsl/fixtures/machine/machines.ts';
import v8, { deserialize } from 'node:v8';
import { copyOf, defineMachine } from '@rsl/machine';
import { describe, expect, test } from 'vitest';

const createState = (length: number) => ({
  rows: Array.from({ length }, (_, id) => ({ id })),
  amounts: new Map(Array.from({ length }, (_, id) => [id, 1])),
  prices: Object.fromEntries(Array.from({ length }, (_, id) => [`old${id}`, id])) as object,
});
type State = ReturnType<typeof createState>;

const boundKeys = Function.prototype.call.bind(Reflect.get(Map.prototype, 'keys'));

function start(length: number, run: (state: State) => unknown) {
  const state = () => createState(length);
  const solo = new Solo(defineMachine({ state, commands: { run }, queries: { run } }).create());
  solo.switchTo();
  solo.memoryBytesMax = 32 * 1024 * 1024;
  return solo;
}

describe.each([1, 1_000])('with %i entries', (length) => {
  test('no call gets an object that an earlier call has got, even in one slot', async () => {
    const seen = new WeakSet<object>();
    const solo = start(length, (state) => {
      const parts = [state, state.amounts, state.rows, state.rows[0] as object];
      const knownCount = parts.filter((part) => seen.has(part)).length;
      for (const part of parts) seen.add(part);
      return knownCount;
    });
    expect(solo.execute({ name: 'run' }, { name: 'run' })).toEqual([0, 0]);
    expect([await solo.queries.run(), await solo.queries.run()]).toEqual([0, 0]);
  });

  test('a write in a query fails even where a frozen object would ignore it', async () => {
    const { queries } = start(length, ({ rows }) => Reflect.set(rows[0] as object, 'limit', 1));
    await expect(queries.run()).rejects.toThrow(errorWith('RSL_QUERY_FAILED', 'state.rows[0]'));
  });

  test('a map can be copied, but gets no properties and is not cloned as empty', async () => {
    await start(length, ({ amounts }) => {
      const plain = createState(length).amounts;
      expect([copyOf(amounts), new Map(amounts)]).toStrictEqual([plain, plain]);
      expect([amounts instanceof Map, amounts.constructor]).toEqual([true, Map]);
      for (const key of ['x', '0', '__proto__'])
        expect(() => Object.assign(amounts, { [key]: {} })).toThrow(/not extensible|read only/);
      expect(Object.isFrozen(amounts)).toBe(true);
      expect(deserialize(v8.serialize(amounts))).toEqual(plain);
      expect([...Map.prototype.keys.call(amounts)]).toEqual([...plain.keys()]);
      expect(() => [...boundKeys(amounts)].join()).toThrow('without its own methods');
    }).commands.run();
  });
});

test.each([false, true])(
  'a library can remove elements in place (undone: %s)',
  async (isUndone) => {
    // Like lodash, this calls the native method, which moves the elements one by one.
    function removeOdd({ rows }: State): void {
      for (let i = rows.length - 1; i >= 0; i -= 2) Array.prototype.splice.call(rows, i, 1);
    }
    const solo = start(1_200, (state) => {
      removeOdd(state);
      if (isUndone) throw new Error('undone');
    });
    const outcome = await solo.commands.run().catch(({ code }) => code);
    const expected = createState(1_200);
    if (!isUndone) removeOdd(expected);
    expect(outcome).toBe(isUndone ? 'RSL_COMMAND_EXCEPTION' : undefined);
    expect(solo.machine.state).toEqual(expected);
  },
);

test('the commit ignores a replaced new object, unless it has another place', async () => {
  const solo = start(0, (state) => {
    const kept = (state.prices = { id: 1 });
    state.prices = { notStorable: () => {} };
    state.prices = { kept };
  });
  await solo.commands.run();
  expect(solo.machine.state.prices).toEqual({ kept: { id: 1 } });
});

test('spreads of a record count with the memory of their hash tables', async () => {
  const spread = (count: number) =>
    start(2_740, (state) => {
      for (let i = 0; i < count; i += 1) state.prices = { ...state.prices, [`new${i}`]: i };
      return Object.keys(state.prices).length;
    }).commands.run();
  expect(await spread(100)).toBe(2_840);
  await expect(spread(345)).rejects.toThrow(errorWith('RSL_UNSUPPORTED_VALUE', 'memoryBytesMax'));
});

test('a getter of a new object cannot change the state while that object is stored', async () => {
  const solo = start(3, ({ rows }) =>
    rows.push({
      get id() {
        return rows.shift()?.id ?? 0;
      },
    }),
  );
  await expect(solo.commands.run()).rejects.toThrow(errorWith('RSL_UNSUPPORTED_VALUE', 'getter'));
  expect(solo.machine.state).toEqual(createState(3));
});

test.each<[string, (rows: unknown[], shrink: () => number) => unknown]>([
  ['a position', (rows, shrink) => rows.splice({ valueOf: shrink } as never, 0, 'new')],
  ['a stored proxy', (rows, shrink) => rows.push(new Proxy({}, { get: () => void shrink() }))],
])('a command is undone although reading %s has shortened the array', async (_, write) => {
  const solo = start(100, ({ rows }) => {
    write(rows, () => (rows.length === 100 && rows.shift(), 100));
    throw new Error('undo');
  });
  await expect(solo.commands.run()).rejects.toThrow(/undo|getter/);
  expect(solo.machine.state).toEqual(createState(100));
});

test('a getter that runs after its call leaves no view to the next call', () => {
  const machine = defineMachine({
    state: () => ({ at: new Date(0), last: {} }),
    commands: {
      run(state) {
        state.at.setTime(state.at.getTime() + 1);
        state.last = {
          get at() {
            return state.at.getTime();
          },
        };
        state.last = {};
      },
    },
  });
  const solo = new Solo(machine.create());
  solo.execute({ name: 'run' }, { name: 'run' });
  expect(solo.machine.state.at).toEqual(new Date(2));
});
