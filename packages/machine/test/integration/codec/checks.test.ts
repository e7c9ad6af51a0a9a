/** Tests that a handler cannot read a real clock, and that a query cannot change the state. */
import assert from 'node:assert';
import nodeCrypto from 'node:crypto';
import { ApplicationError } from '@rsl/core';
import { errorWith, Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, type MachineContext, testMachine, timer } from '@rsl/machine';
import { type CopyGuards, definitionOf, definitionOfCopy, withCopies } from '@rsl/machine/internal';
import { describe, expect, test } from 'vitest';

/** Runs a machine whose one command and one query call `current`. */
function start<S>(state: () => S) {
  let current: (state: S) => unknown = () => {};
  const run = (s: S): unknown => current(s);
  const machine = defineMachine({ state, commands: { run }, queries: { run } });
  const solo = new Solo(machine.create());
  const command = (f: typeof current) => ((current = f), solo.commands.run());
  const query = (f: typeof current) => ((current = f), solo.queries.run());
  return { command, query, solo };
}

const empty = () => ({});
const { publicKey } = nodeCrypto.generateKeyPairSync('x25519');

describe('clocks and random numbers', () => {
  test.each<[string, string, () => unknown]>([
    ['performance.now()', '`now`', () => performance.now()],
    ['process.hrtime.bigint()', '`now`', () => process.hrtime.bigint()],
    ['process.hrtime()', '`now`', () => process.hrtime()],
    ['process.uptime()', '`now`', () => process.uptime()],
    ['Temporal.Now.instant()', '`now`', () => String(Temporal.Now.instant())],
    ['Temporal.Now.plainDateISO()', '`now`', () => String(Temporal.Now.plainDateISO())],
    ['crypto.encapsulate()', '`random()`', () => nodeCrypto.encapsulate(publicKey)],
    ['crypto.randomUUID()', '`random()`', () => crypto.randomUUID()],
    ['crypto.getRandomValues()', '`random()`', () => crypto.getRandomValues(new Uint8Array(1))],
    ['crypto.randomBytes()', '`random()`', () => nodeCrypto.randomBytes(1)],
    ['crypto.pseudoRandomBytes()', '`random()`', () => nodeCrypto.pseudoRandomBytes(1)],
  ])('%s throws in a command, and names %s', async (call, replacement, run) => {
    const { command, query } = start(empty);
    const text = `run called ${call}, which differs between replicas; use ${replacement}`;
    await expect(command(run)).rejects.toEqual(errorWith('RSL_COMMAND_EXCEPTION', text));
    expect(await query(run)).toBeDefined();
  });

  test.each([
    ['ignores it', () => {}],
    ['throws another error', () => assert.fail(new ApplicationError('no', 'no'))],
  ])('a refusal fails a command that catches it and %s', async (_, onCaught) => {
    const { command, solo } = start(() => ({ count: 0 }));
    const call = command((state) => {
      state.count += 1;
      try {
        crypto.randomUUID();
      } catch {
        onCaught();
      }
    });
    await expect(call).rejects.toEqual(errorWith('RSL_COMMAND_EXCEPTION', 'crypto.randomUUID()'));
    expect(solo.machine.state.count).toBe(0);
    expect(await command(() => 'next')).toBe('next');
  });

  const readClock = () => [Date.now(), Number(new Date()), Date.parse(Date())];

  test("Date gives a command its context's time, and a query the real time", async () => {
    const { command, query, solo } = start(empty);
    expect(await command(readClock)).toEqual([solo.timeMs, solo.timeMs, solo.timeMs]);
    const beforeMs = Date.now();
    expect(await query(() => Date.now())).toBeGreaterThanOrEqual(beforeMs);
  });

  test("Math.random() draws from the context's numbers", () => {
    const draw = (run: (context: MachineContext) => number[]) => {
      const machine = defineMachine({ state: empty, commands: { run: (_, __, c) => run(c) } });
      return new Solo(machine.create()).execute({ name: 'run' }, { name: 'run' });
    };
    expect(draw(({ random }) => [Math.random(), random(), Math.random()])).toEqual(
      draw(({ random }) => [random(), random(), random()]),
    );
  });

  test("a timer and sessionEnded get their slot's time", async () => {
    const note = ({ times }: { times: number[] }) => void times.push(Date.now());
    const machine = defineMachine({
      state: () => ({ times: [] as number[] }),
      timers: { note: timer() },
      commands: { note, start: (_, __, { timers }) => timers.after(5).note() },
      sessionEnded: note,
    });
    const tested = await testMachine(machine, { timeMs: 100 });
    await (await tested.openSession()).close();
    await tested.commands.start();
    await tested.advanceTime(10);
    expect(tested.state.times).toEqual([100, 105]);
  });

  test("a migration gets its slot's time, and fails for another clock", () => {
    const state = () => ({ at: 0 });
    const reading = (read: () => number) =>
      defineMachine({ state, commands: {}, migrate: { 2: (s) => (s.at = read()) } });
    const releases = [reading(() => performance.now()), reading(() => Date.now())] as const;
    const first = defineMachine({ state, commands: {} });
    const solo = new Solo(withReleases(first, ...releases).create());
    solo.switchTo(0);
    expect(solo.switchTo(1)).toContain('migration 2 called performance.now()');
    solo.switchTo(2);
    expect(solo.machine.state.at).toBe(solo.timeMs);
  });

  test.each([() => Date.now(), () => Math.random()])('state() cannot call %s', (read) => {
    expect(() => start(() => ({ value: read() }))).toThrow(
      errorWith('RSL_INVALID_MACHINE', 'set that value in a command instead'),
    );
  });

  test("a context's random() throws after its handler has returned", () => {
    let kept = (): number => 0;
    const commands = { keep: (_: object, __: void, c: MachineContext) => void (kept = c.random) };
    new Solo(defineMachine({ state: empty, commands }).create()).execute({ name: 'keep' });
    expect(kept).toThrow(errorWith('RSL_INVALID_MACHINE', 'after its handler had returned'));
  });

  test('dates stay ordinary', async () => {
    const outside = new Date(1);
    const { command, solo } = start(() => ({ dates: [] as Date[] }));
    const facts = await command(({ dates }) => {
      class Deadline extends Date {}
      dates.push(new Date(0), new Date(Date.UTC(2020, 0)), new Date(Date.parse('2021-01-01')));
      const all = [outside, ...dates];
      return [
        all.every((date) => date instanceof Date && date.constructor === Date),
        new Deadline(5) instanceof Deadline,
      ];
    });
    expect(facts).toEqual([true, true]);
    const expected = [0, '2020-01-01', '2021-01-01'].map((value) => new Date(value));
    expect(solo.machine.state.dates).toStrictEqual(expected);
  });

  test('the globals are restored, and a function that a handler has kept works later', async () => {
    const globals = () => [
      Date,
      Date.prototype.constructor,
      Math.random,
      Reflect.get(performance, 'now'),
      nodeCrypto.randomBytes,
      Object.hasOwn(performance, 'now'),
      Object.hasOwn(crypto, 'randomUUID'),
    ];
    const before = globals();
    let kept: (() => number)[] = [];
    const call = start(empty).command(() => {
      kept = [Date.now, Math.random];
      performance.now();
    });
    await expect(call).rejects.toThrow('performance.now()');
    expect(globals().filter((value, i) => value !== before[i])).toEqual([]);
    expect(kept.map((read) => typeof read())).toEqual(['number', 'number']);
  });

  test('a handler can write to the console', async () => {
    expect(await start(empty).command(() => (console.debug(''), 'written'))).toBe('written');
  });
});

describe('the guards of a copy', () => {
  let copy: typeof globalThis;
  let copyCrypto: typeof nodeCrypto;

  /** Runs `run` as the command of a copy. */
  function runInCopy(run: () => unknown) {
    const machine = defineMachine({ state: empty, commands: { run } });
    const definition = definitionOfCopy(({ globals, modules, ownProcess }: CopyGuards) => {
      copy = { ...globals, process: ownProcess } as typeof globalThis;
      copyCrypto = modules['crypto'] as typeof nodeCrypto;
      return definitionOf(machine);
    });
    const release = { definition, kind: 'copy' } as const;
    const copies = { own: 'a', ids: ['a'], load: () => release, async store() {} };
    return new Solo(withCopies(machine, copies).create()).commands.run();
  }

  test("give the context's values", async () => {
    const read = (from: typeof globalThis) => [
      from.Date.now(),
      new from.Date(),
      from.Math.max(from.Math.random(), 0),
    ];
    expect(await runInCopy(() => read(copy))).toEqual(
      await start(empty).command(() => read(globalThis)),
    );
  });

  test.each<[string, () => unknown]>([
    ['called performance.now()', () => copy.performance.now()],
    ['called process.hrtime()', () => copy.process.hrtime()],
    ['called process.hrtime.bigint()', () => copy.process.hrtime.bigint()],
    ['called process.uptime()', () => copy.process.uptime()],
    ['read process.env', () => copy.process.env],
    ['called crypto.randomUUID()', () => copy.crypto.randomUUID()],
    ['called crypto.randomInt()', () => copyCrypto.randomInt(2)],
    ['called crypto.getRandomValues()', () => copyCrypto.getRandomValues(new Uint8Array(1))],
    ['called crypto.randomUUID()', () => copyCrypto.webcrypto.randomUUID()],
  ])('throw only in a handler: %s', async (text, run) => {
    await expect(runInCopy(run)).rejects.toEqual(errorWith('RSL_COMMAND_EXCEPTION', text));
    expect(run()).toBeDefined();
  });

  test('leave the deterministic functions usable', async () => {
    const run = () => [
      copyCrypto.createHash('sha256').update('a').digest('hex').slice(0, 4),
      structuredClone(new copy.Date(5)) instanceof copy.Date,
      copy.Date.UTC(1970, 0),
    ];
    expect(await runInCopy(run)).toEqual(['ca97', true, 0]);
  });
});

test("the aliases among a stored collection's methods are identical", async () => {
  const { command } = start(() => ({ map: new Map(), set: new Set(), list: [] }));
  const aliases = await command((state) =>
    Object.values(state).map((view) =>
      ['keys', 'values', 'entries'].filter(
        (name) => Reflect.get(view, name) === view[Symbol.iterator],
      ),
    ),
  );
  expect(aliases).toEqual([['entries'], ['keys', 'values'], ['values']]);
});

describe('a query that changes the state', () => {
  const state = () => ({
    hits: 0,
    list: [2, 1],
    users: new Map([['alice', { seen: new Date(0), tags: new Set(['a']) }]]),
    bytes: new Uint8Array(2),
    flat: { n: 1 },
  });
  type State = ReturnType<typeof state>;

  test.each<[string, (state: State) => unknown]>([
    ['state', (s) => (s.hits += 1)],
    ['state', (s) => Object.assign(s, { cache: undefined }).hits],
    ['state.list', (s) => s.list.sort((a, b) => a - b)],
    ['state.list', (s) => s.list.pop()],
    ['state.users', (s) => s.users.clear()],
    ['state.users.get("alice").tags', (s) => s.users.get('alice')?.tags.add('b')],
    [
      'state',
      (s) => {
        s.hits = 1;
        throw new ApplicationError('no', 'no');
      },
    ],
  ])('fails with the path %s, and changes nothing (%#)', async (path, change) => {
    const { query, solo } = start(state);
    const text = `cannot change ${path},`;
    await expect(query(change)).rejects.toEqual(errorWith('RSL_QUERY_FAILED', text));
    expect(solo.machine.state).toStrictEqual(state());
  });

  test('fails for a small object without nested objects', async () => {
    const { query, solo } = start(state);
    await expect(query((s) => (s.flat.n = 2))).rejects.toMatchObject({ code: 'RSL_QUERY_FAILED' });
    expect(solo.machine.state).toStrictEqual(state());
  });

  test('changes only its own copy of a date or a binary value', async () => {
    const { command, query, solo } = start(state);
    await query((s) => [s.users.get('alice')?.seen.setTime(1), s.bytes.fill(1)]);
    expect(await command((s) => [s.users.get('alice')?.seen, s.bytes])).toEqual([
      new Date(0),
      new Uint8Array(2),
    ]);
    expect(solo.machine.state).toStrictEqual(state());
  });

  test('is caught in a large map', async () => {
    const { command, query } = start(() => ({ map: new Map<number, { n: number }>() }));
    await command(({ map }) => {
      for (let i = 0; i < 60_000; i += 1) map.set(i, { n: i });
    });
    const grouped = await query(({ map }) => {
      const groups = new Map([[0, [] as unknown[]]]);
      groups.get(0)?.push(map.get(5)?.n);
      return groups.get(0);
    });
    expect(grouped).toEqual([5]);
    const edited = query(({ map }) => Object.assign(map.get(7) ?? {}, { n: 0 }));
    await expect(edited).rejects.toMatchObject({ code: 'RSL_QUERY_FAILED' });
    await expect(query(({ map }) => map.set(8, { n: 0 }).size)).rejects.toThrow(
      'change state.map,',
    );
    await expect(query(({ map }) => map.delete(9))).rejects.toThrow('change state.map,');
    expect(await query(({ map }) => [7, 8, 9].map((key) => map.get(key)?.n))).toEqual([7, 8, 9]);
  });
});
