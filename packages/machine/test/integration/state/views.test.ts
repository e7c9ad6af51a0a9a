/** Tests what a handler can and cannot do with the views of the state. */
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ApplicationError } from '@rsl/core';
import { errorWith, Solo } from '@rsl/fixtures/machine/machines.ts';
import { copyOf, defineMachine } from '@rsl/machine';
import { describe, expect, onTestFinished, test } from 'vitest';

const createState = () => ({
  rows: new Map([['a', { n: 1 }]]),
  list: [{ n: 2 }, { n: 3 }],
  tags: new Set<unknown>(['x']),
  at: new Date(5),
  bytes: Uint8Array.of(1, 2),
  other: {} as Record<string, unknown>,
});
type State = ReturnType<typeof createState>;

/** A machine whose command and query run whatever function the test passes. */
function start() {
  let body: (state: State) => unknown;
  const handlers = { run: (state: State) => body(state) };
  const machine = defineMachine({ state: createState, commands: handlers, queries: handlers });
  const solo = new Solo(machine.create());
  return {
    solo,
    command: (next: typeof body) => ((body = next), solo.commands.run()),
    query: (next: typeof body) => ((body = next), solo.queries.run()),
    checksum: () => solo.machine.releases.slotChecksum,
  };
}

describe.each(['command', 'query'] as const)('in a %s', (kind) => {
  test('a part of the state equals, prints and copies like the real thing', async () => {
    await start()[kind]((state) => {
      const plain = createState();
      assert.deepEqual(state, plain);
      assert.deepEqual(plain, state);
      assert.notDeepEqual(state.rows, new Map([['a', { n: 2 }]]));
      assert.notDeepEqual(state.tags, new Set(['y']));
      assert.deepEqual([[...state.tags], [...state.rows.keys()]], [['x'], ['a']]);
      assert.deepEqual([new Set(state.tags), new Map(state.rows)], [plain.tags, plain.rows]);
      assert.deepEqual([structuredClone(state), copyOf(state)], [plain, plain]);
      assert.equal(JSON.stringify(state), JSON.stringify(plain));
      for (const key of ['rows', 'list', 'tags'] as const) {
        assert.ok(inspect(state[key]).includes(inspect(plain[key])));
        assert.deepEqual(structuredClone(state[key]), plain[key]);
      }
    });
  });

  test('`structuredClone` keeps sharing and cycles, and treats other values as usual', async () => {
    await start()[kind]((state) => {
      const { at, list, rows } = state;
      const value = { list, set: new Set([list[0]]), at, pattern: /a/g, self: {}, rows };
      const copy = structuredClone(Object.assign(value, { self: value }));
      assert.deepEqual(copy, value);
      assert.ok(copy.self === copy && copy.set.has(copy.list[0]));
      copy.at.setTime(9);
      copy.rows.clear();
      copy.list.pop();
      assert.deepEqual(state, createState());
      assert.throws(() => structuredClone({ rows, run() {} }), { name: 'DataCloneError' });
    });
  });

  test('a method that a polyfill adds sees the entries, but cannot change them', async () => {
    const { add, values } = Object.getOwnPropertyDescriptors(Set.prototype);
    const methods = {
      list(this: Set<unknown>) {
        return [...(values.value?.call(this) ?? [])];
      },
      addOne(this: Set<unknown>) {
        return add.value?.call(this, 1);
      },
    };
    const machine = start();
    await machine[kind](({ tags }) => tags.size);
    Object.assign(Set.prototype, methods);
    onTestFinished(() => {
      for (const key of Object.keys(methods)) Reflect.deleteProperty(Set.prototype, key);
    });
    const tagsOf = ({ tags }: State) => tags as typeof tags & typeof methods;
    expect(await machine[kind]((state) => tagsOf(state).list())).toEqual(['x']);
    await expect(machine[kind]((state) => tagsOf(state).addOne())).rejects.toThrow(
      'state.tags cannot be changed with addOne',
    );
  });

  test('an added method may have the name of a method of the other class', async () => {
    function get(this: Set<unknown>, index: number) {
      return [...this][index];
    }
    Reflect.set(Set.prototype, 'get', get);
    onTestFinished(() => void Reflect.deleteProperty(Set.prototype, 'get'));
    const read = ({ tags }: State) => [get.call(tags, 0), Reflect.get(tags, 'get').call(tags, 0)];
    expect(await start()[kind](read)).toEqual(['x', 'x']);
  });

  test('a plain wrapper of a built-in method reads a stored set', async () => {
    const has = Reflect.get(Set.prototype, 'has');
    const bound = Function.prototype.call.bind(has);
    function wrapper(this: unknown, item: unknown) {
      return bound(this, item);
    }
    Reflect.set(Set.prototype, 'has', wrapper);
    onTestFinished(() => void Reflect.set(Set.prototype, 'has', has));
    expect(await start()[kind](({ tags }) => wrapper.call(tags, 'x'))).toBe(true);
  });

  describe("a polyfill's method that gets a stored set as `this` sees the entries", () => {
    // As in core-js, it binds a built-in method while it loads, and poses as one.
    const has = Function.prototype.call.bind(Reflect.get(Set.prototype, 'has'));
    function install(key: string) {
      function value(this: unknown, item: unknown) {
        return has(this, item);
      }
      value.toString = () => `function ${key}() { [native code] }`;
      const original = Object.getOwnPropertyDescriptor(Set.prototype, key);
      Object.defineProperty(Set.prototype, key, { value, configurable: true, writable: true });
      onTestFinished(() => {
        if (original === undefined) Reflect.deleteProperty(Set.prototype, key);
        else Object.defineProperty(Set.prototype, key, original);
      });
      return ({ tags }: State) => [
        value.call(tags, 'x'),
        value.apply(tags, ['x']),
        value.bind(tags)('x'),
        Reflect.apply(value, tags, ['x']),
      ];
    }
    const allTrue = [true, true, true, true];

    test('if it replaces a built-in one between two calls', async () => {
      const machine = start();
      await machine[kind](({ tags }) => tags.size);
      expect(await machine[kind](install('isSupersetOf'))).toEqual(allTrue);
    });

    test('if it is added', async () => {
      const machine = start();
      await machine[kind](({ tags }) => tags.size);
      const read = install('contains');
      // A query knows the methods that were added before the start, or before the last command.
      expect(await (kind === 'query' ? start() : machine)[kind](read)).toEqual(allTrue);
    });

    test('and so does the method that it has replaced', async () => {
      const machine = start();
      const original = Reflect.get(Set.prototype, 'isSupersetOf');
      install('isSupersetOf');
      expect(await machine[kind](({ tags }) => original.call(tags, new Set(['x'])))).toBe(true);
    });
  });

  test.each([false, true])('an object is found among the others (loaded: %s)', async (loads) => {
    const machine = start();
    await machine.command(({ list, tags }) => void tags.add(list[1]));
    if (loads) await machine.solo.restoreFrom(machine.solo);
    const found = await machine[kind](({ list, tags }) => [
      list.indexOf(list[0] as never),
      list.includes({ n: 2 }),
      tags.has(list[1]),
      tags.has(list[0]),
      list.find(({ n }) => n === 3) === list[1],
    ]);
    expect(found).toEqual([0, false, true, false, true]);
  });
});

const writes: Record<string, (state: State) => unknown> = {
  property: (state) => (state.other['x'] = 1),
  row: ({ rows }) => ((rows.get('a') as { n: number }).n += 1),
  deletion: (state) => Reflect.deleteProperty(state, 'list'),
  map: ({ rows }) => rows.delete('a'),
  clear: ({ tags }) => tags.clear(),
  sort: ({ list }) => list.sort((a, b) => b.n - a.n),
  length: ({ list }) => (list.length = 0),
  date: ({ at }) => at.setTime(6),
  binary: ({ bytes }) => bytes.fill(0),
  'native method': ({ rows }) => Map.prototype.clear.call(rows),
};

test.each(Object.entries(writes))('a query cannot change the state: %s', async (name, write) => {
  const { query, solo } = start();
  const outcome = await query((state) => void write(state)).catch(({ code }) => code);
  const changesCopy = ['date', 'binary'].includes(name);
  expect(outcome).toBe(changesCopy ? undefined : 'RSL_QUERY_FAILED');
  expect(solo.machine.state).toEqual(createState());
});

test.each(Object.entries(writes))('a kept reference changes nothing: %s', async (_, write) => {
  const { command, solo } = start();
  let kept = createState();
  await command((state) => void (kept = { ...state }));
  try {
    write(kept);
  } catch (error) {
    expect(error).toEqual(errorWith('RSL_INVALID_MACHINE', 'an earlier call has kept'));
  }
  await command(() => {});
  expect(solo.machine.state).toEqual(createState());
});

test('a kept reference leads to nothing that a later command could change', async () => {
  const { command, query, solo } = start();
  let kept = createState();
  await query((state) => void (kept = { ...state }));
  await expect(command(() => ((kept.rows.get('a') as { n: number }).n = 9))).rejects.toThrow(
    'an earlier call has kept',
  );
  expect(solo.machine.state).toEqual(createState());
});

test.each(['returns', 'throws'])('a stored constant outlasts a command that %s', async (ending) => {
  const { command, query } = start();
  const constant = createState();
  const change = (state: State): State => {
    for (const [name, write] of Object.entries(writes)) if (name !== 'deletion') write(state);
    return state;
  };
  const result = await command(({ other }) => {
    other['copy'] = { ...constant };
    const copy = change(other['copy'] as State);
    if (ending === 'throws') throw new Error('broken');
    return copy;
  }).catch(() => undefined);
  expect(constant).toEqual(createState());
  expect(result).toEqual(ending === 'throws' ? undefined : change(createState()));
  expect(await query(({ other }) => other['copy'])).toEqual(result);
});

type Fields = Record<string, unknown>;
const writeDate = (date: object) => (date as Date).setTime(2);

// A client may choose the key, as in `state.list[index] = value`.
test.each<[string, () => object, (stored: Fields) => unknown]>([
  ['an array gets an extra property', () => [1], (stored) => (stored[-1] = 1)],
  ['a map gets an extra property', () => new Map([[1, 2]]), (stored) => (stored['x'] = 1)],
  ['a buffer gets an extra property', () => Buffer.of(1), (stored) => (stored['x'] = 1)],
  ['an object gets a prototype', () => ({}), (stored) => (stored['__proto__'] = { n: 1 })],
  ['an object gets an empty prototype', () => ({}), (stored) => (stored['__proto__'] = {})],
  ['an object loses its prototype', () => ({}), (stored) => (stored['__proto__'] = null)],
  ['a sealed array changes', () => Object.seal([1]), (stored) => (stored[0] = 2)],
  ['a fixed object changes', () => Object.preventExtensions({ n: 1 }), (s) => (s['n'] = 2)],
  ['a date of another realm changes', () => runInNewContext('new Date(1)'), writeDate],
])('a stored constant is put back after %s', async (_, create, write) => {
  const constant = create();
  const [prototype, text] = [Reflect.getPrototypeOf(constant), inspect(constant)];
  await start()
    .command(({ other }) => void write((other['x'] = constant as Fields)))
    .catch((error) => expect(error.code).toBe('RSL_UNSUPPORTED_VALUE'));
  expect(inspect(constant)).toBe(text);
  expect(Reflect.getPrototypeOf(constant)).toBe(prototype);
});

test('a stored constant is put back before the next command of its slot', async () => {
  const { command, solo } = start();
  const constant = { n: 0 };
  await command(({ other }) => ((other['x'] = constant).n += 1));
  expect(solo.execute({ name: 'run' }, { name: 'run' })).toEqual([1, 1]);
});

test('stored constants that share memory are put back', async () => {
  const constant = Uint8Array.of(1, 2);
  await start().command(({ other }) => {
    for (const key of ['a', 'b']) (other[key] = constant.subarray()).fill(key.charCodeAt(0));
  });
  expect(constant).toEqual(Uint8Array.of(1, 2));
});

test.each<[string, (state: State) => unknown]>([
  ...Object.entries(writes),
  ['new entries', ({ rows }) => 'bcdefghijk'.split('').forEach((key) => rows.set(key, { n: 0 }))],
  ['insertion', ({ list }) => list.unshift(undefined as never)],
])('a command that overflows the stack during a write is undone: %s', async (_, write) => {
  const { command, solo } = start();
  // Tries the write with ever more room on the stack, until it succeeds.
  const recurse = (state: State): unknown => {
    try {
      return recurse(state);
    } catch {
      return write(state);
    }
  };
  const before = solo.save();
  // The first round compiles the functions, which takes far more stack than running them.
  for (const run of [write, recurse]) {
    const call = command((state) => (run(state), assert.fail()));
    await expect(call).rejects.toMatchObject({ code: 'RSL_COMMAND_EXCEPTION' });
  }
  expect(solo.save()).toEqual(before);
  expect(await command(({ rows }) => [rows.size, rows.has('a')])).toEqual([1, true]);
});

test('an object that a comparison duplicates is still one object after a restart', async () => {
  const [first, second] = [start(), start()];
  await first.command(({ list }) => void list.sort(() => (list.unshift({ n: 0 }), 0)));
  await second.solo.restoreFrom(first.solo);
  for (const { command } of [first, second])
    expect(await command(({ list }) => list[1] === list[2])).toBe(true);
});

test('integer keys with gaps take little memory, also after a query and a write', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const usedBytes = () => (collectGarbage(), getHeapStatistics().used_heap_size);
  const { command, query } = start();
  const count = 2_000;
  const createRow = () => ({ n: 0, 1_000: 0, 2_000: 0, 4_000_000_000: 0 });
  const before = usedBytes();
  await command((state) => void (state.list = Array.from({ length: count }, createRow)));
  // V8 would give each row an array of over 12 KB.
  expect((usedBytes() - before) / count).toBeLessThan(2_000);
  await command(({ list }) => list.forEach((row) => Reflect.deleteProperty(row, 4_000_000_000)));
  await query(({ list }) => list.map(({ n }) => n));
  await command(({ list }) => list.forEach((row) => (row.n += 1)));
  expect((usedBytes() - before) / count).toBeLessThan(2_000);
  expect(await query(({ list }) => list[0])).toEqual({ n: 1, 1_000: 0, 2_000: 0 });
});

test('a dictionary without a prototype holds the key __proto__', async () => {
  const { command } = start();
  await command(({ other }) => void (other['words'] = Object.create(null)));
  const entries = await command(({ other }) =>
    Object.entries(Object.assign(other['words'] as object, { ['__proto__']: { n: 1 } })),
  );
  expect(entries).toEqual([['__proto__', { n: 1 }]]);
});

test("an array's iterator goes on after a destructuring", async () => {
  const rest = await start().query(({ list }) => {
    const iterator = list.values();
    const [first] = iterator;
    return [first, ...iterator];
  });
  expect(rest).toEqual(createState().list);
});

test('a key that was deleted before a compaction stays deleted', async () => {
  const { command } = start();
  const numbers = [0, 1, 2, 3, 4, 5, 6, 7];
  await command(({ tags }) => numbers.forEach((n) => tags.add(n)));
  await command(({ tags }) => numbers.forEach((n) => tags.delete(n)));
  await command(({ tags }) => void tags.add(undefined));
  await command(({ tags }) => tags.delete(undefined) && tags.delete('x'));
  expect(await command(({ tags }) => [tags.has(undefined), tags.size])).toEqual([false, 0]);
});

test('a stored constant is copied, with its shared references and cycles', async () => {
  const { command, query } = start();
  const constant: Record<string, unknown> = { n: 1 };
  constant['self'] = constant;
  await command(({ other }) => void Object.assign(other, { a: constant, b: [constant] }));
  constant['n'] = 2;
  const result = await query(({ other: { a, b } }) => {
    const { n, self } = a as typeof constant;
    return [n, self === a, (b as unknown[])[0] === a, a === constant];
  });
  expect(result).toEqual([1, true, true, false]);
});

test.each<[string, (state: State) => unknown]>([
  ['state.other.f is a function', ({ other }) => (other['f'] = () => {})],
  [
    'state.rows.get("a").x[1].y is a symbol',
    ({ rows }) => Object.assign(rows.get('a') ?? {}, { x: [0, { y: Symbol() }] }),
  ],
  ['state.list[2] is an instance of URL', ({ list }) => list.push(new URL('a:b') as never)],
  [
    'state.other.g.x is a getter',
    ({ other }) =>
      (other['g'] = {
        get x() {
          return 1;
        },
      }),
  ],
  ['state.list.x is an extra property', ({ list }) => Object.assign(list, { x: 1 })],
  ['state.at.x is an extra property', ({ at }) => Object.assign(at, { x: 1 })],
  ['state.list would have holes', ({ list }) => (list.length = 2 ** 30)],
  ['state.other cannot get another prototype', ({ other }) => (other['__proto__'] = {})],
  ['state.other is part of the state, which cannot be frozen', ({ other }) => Object.freeze(other)],
])('a command is undone if %s', async (message, write) => {
  const { command, solo } = start();
  const call = command((state) => void (state.tags.add('y'), state.at.setTime(6), write(state)));
  await expect(call).rejects.toThrow(errorWith('RSL_UNSUPPORTED_VALUE', message));
  expect(solo.machine.state).toEqual(createState());
});

test("an error's data shows the state as it was when the command threw", async () => {
  const call = start().command(({ list }) => {
    list.pop();
    throw new ApplicationError('too-short', 'the list is too short', list);
  });
  await expect(call).rejects.toMatchObject({ data: [{ n: 2 }] });
});

test('the checksum tells apart equal writes to objects that have had the same index', async () => {
  const checksums = [0, 1].map(async (which) => {
    const { checksum, command } = start();
    await command(({ list }) => {
      const pair = [list.shift(), list[0]];
      (pair[which] as { n: number }).n = 9;
    });
    return checksum();
  });
  expect(new Set(await Promise.all(checksums)).size).toBe(2);
});

test('the checksum tells apart equal writes to objects that were first in a set', async () => {
  const checksums = [0, 1].map(async (which) => {
    const { checksum, command } = start();
    await command((state) => void (state.tags = new Set([{ n: 0 }, { n: 0 }])));
    await command(({ tags }) => {
      const [first] = tags;
      tags.delete(first);
      ([first, ...tags][which] as { n: number }).n = 9;
    });
    return checksum();
  });
  expect(new Set(await Promise.all(checksums)).size).toBe(2);
});

test('the checksum tells apart equal writes to two dates', async () => {
  const checksums = ['a', 'b'].map(async (key) => {
    const { checksum, command } = start();
    await command((state) => void (state.other = { a: new Date(0), b: new Date(0) }));
    await command(({ other }) => writeDate(other[key] as Date));
    return checksum();
  });
  expect(new Set(await Promise.all(checksums)).size).toBe(2);
});

test('the checksum tells a reordering from a write of the same numbers', async () => {
  const checksums = [(a: number[]) => a.reverse(), (a: number[]) => (a[0] = 5)].map(
    async (write) => {
      const { checksum, command } = start();
      await command(({ other }) => void (other['a'] = [5, 0]));
      await command(({ other }) => void write(other['a'] as number[]));
      return checksum();
    },
  );
  expect(new Set(await Promise.all(checksums)).size).toBe(2);
});

test('the checksum ignores where a command logs a date that it changes', async () => {
  const reads: ((state: State) => unknown)[] = [inspect, JSON.stringify, () => {}];
  const checksums = reads.map(async (read) => {
    const { checksum, command } = start();
    await command((state) => {
      read(state);
      state.list.push({ n: 4 });
      state.bytes.fill(0);
      state.at.setTime(6);
    });
    return checksum();
  });
  expect(new Set(await Promise.all(checksums)).size).toBe(1);
});

test('the checksum ignores reads and logging', async () => {
  const reads: ((state: State) => unknown)[] = [inspect, JSON.stringify, () => {}];
  const checksums = reads.map(async (read) => {
    const { checksum, command } = start();
    await command((state) => {
      read(state);
      state.other['x'] = 1;
      state.list.shift();
      (state.list[0] as { n: number }).n = 9;
    });
    return checksum();
  });
  expect(new Set(await Promise.all(checksums)).size).toBe(1);
});

test('the built-in methods of a collection work on a stored one, and are undone', async () => {
  const { command, solo } = start();
  const { add, has } = Object.getOwnPropertyDescriptors(Set.prototype);
  const addTag = ({ tags }: State) => (add.value?.call(tags, 'y'), has.value?.apply(tags, ['y']));
  await expect(command((state) => (addTag(state), assert.fail()))).rejects.toThrow('Failed');
  expect(solo.machine.state).toEqual(createState());
  expect(await command(addTag)).toBe(true);
  expect(solo.machine.state).toMatchObject({ tags: new Set(['x', 'y']) });
});

test("an application's own method of Map runs on a stored map itself", async () => {
  function update(this: State['rows'], key: string, create: () => { n: number }) {
    this.set(key, create());
  }
  Object.defineProperty(Map.prototype, 'update', { value: update, configurable: true });
  onTestFinished(() => void Reflect.deleteProperty(Map.prototype, 'update'));
  const { command, query } = start();
  await command(({ rows }) => update.call(rows, 'c', () => (rows.set('b', { n: 2 }), { n: 3 })));
  expect(await query(({ rows }) => [...rows.keys()])).toEqual(['a', 'b', 'c']);
});

test('a write through a bound built-in method fails instead of being lost', async () => {
  const add = Function.prototype.call.bind(Reflect.get(Set.prototype, 'add'));
  await expect(start().command(({ tags }) => void add(tags, 'y'))).rejects.toThrow(
    errorWith('RSL_UNSUPPORTED_VALUE', 'state.tags was changed through a bound method'),
  );
});
