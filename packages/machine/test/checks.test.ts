/** Tests that a handler cannot read a clock or change the state from a query unnoticed. */
import nodeCrypto from 'node:crypto';
import { ApplicationError } from '@rsl/core';
import { defineMachine, testMachine, timer } from '@rsl/machine';
import { describe, expect, test } from 'vitest';
import { errorWith, Solo } from './fixture.ts';

/** Runs a machine whose one command and one query call `current`. */
function start<S>(state: () => S, extra: object = {}, checks = true) {
  let current: (state: S) => unknown = () => {};
  const run = (s: S): unknown => current(s);
  const machine = defineMachine({ state, commands: { run }, queries: { run }, ...extra });
  const solo = new Solo(machine.create({ checks }));
  const command = (f: typeof current) => ((current = f), solo.commands.run());
  const query = (f: typeof current) => ((current = f), solo.queries.run());
  return { command, query, solo };
}

const empty = () => ({});

describe('clocks and random numbers', () => {
  test.each<[string, string, () => unknown]>([
    ['Date.now()', '`now`', () => Date.now()],
    ['new Date()', '`now`', () => new Date()],
    ['Date()', '`now`', () => Date()],
    ['performance.now()', '`now`', () => performance.now()],
    ['process.hrtime.bigint()', '`now`', () => process.hrtime.bigint()],
    ['process.hrtime()', '`now`', () => process.hrtime()],
    ['process.uptime()', '`now`', () => process.uptime()],
    ['Math.random()', '`random()`', () => Math.random()],
    ['crypto.randomUUID()', '`random()`', () => crypto.randomUUID()],
    ['crypto.getRandomValues()', '`random()`', () => crypto.getRandomValues(new Uint8Array(1))],
    ['crypto.randomBytes()', '`random()`', () => nodeCrypto.randomBytes(1)],
  ])('%s throws in a command, and names %s', async (call, replacement, run) => {
    const { command, query } = start(empty);
    const text = `run called ${call}, which differs between replicas; use ${replacement}`;
    await expect(command(run)).rejects.toEqual(errorWith('RSL_COMMAND_EXCEPTION', text));
    expect(await query(run)).toBeDefined();
    expect(await start(empty, {}, false).command(run)).toBeDefined();
  });

  test('the checks are on by default exactly in the development build', async () => {
    const machine = defineMachine({ state: empty, commands: { run: () => Date.now() } });
    const [outcome] = await Promise.allSettled([new Solo(machine.create()).commands.run()]);
    expect(outcome.status).toBe(CONTRACTS ? 'rejected' : 'fulfilled');
  });

  const readClock = () => ({ at: Date.now() });

  test.each<[string, object]>([
    ['state', { state: readClock }],
    ['migrate', { version: 2, migrate: { 2: readClock } }],
    ['sessionEnded', { sessionEnded: readClock }],
    ['the command readClock', {}],
  ])('Date.now() throws in %s', async (name, part) => {
    const run = async (): Promise<void> => {
      const machine = defineMachine({
        state: empty,
        timers: { readClock: timer() },
        commands: { readClock, start: (_, __, { timers }) => timers.after(1).readClock() },
        ...part,
      });
      const tested = await testMachine(machine);
      await (await tested.openSession()).close();
      await tested.commands.start();
      await tested.advanceTime(1);
    };
    await expect(run()).rejects.toThrow(`${name} called Date.now()`);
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
      Date.now();
    });
    await expect(call).rejects.toThrow('Date.now()');
    expect(globals().filter((value, i) => value !== before[i])).toEqual([]);
    expect(kept.map((read) => typeof read())).toEqual(['number', 'number']);
  });

  test('a handler can write to the console', async () => {
    expect(await start(empty).command(() => (console.debug(''), 'written'))).toBe('written');
  });
});

describe.each([true, false])('a query that changes the state (checks: %s)', (checks) => {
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
    const { query, solo } = start(state, {}, checks);
    const text = `cannot change ${path},`;
    await expect(query(change)).rejects.toEqual(errorWith('RSL_QUERY_FAILED', text));
    expect(solo.machine.state).toStrictEqual(state());
  });

  test('fails for a small object without nested objects', async () => {
    const { query, solo } = start(state, {}, checks);
    await expect(query((s) => (s.flat.n = 2))).rejects.toMatchObject({ code: 'RSL_QUERY_FAILED' });
    expect(solo.machine.state).toStrictEqual(state());
  });

  test('changes only its own copy of a date or a binary value', async () => {
    const { command, query, solo } = start(state, {}, checks);
    await query((s) => [s.users.get('alice')?.seen.setTime(1), s.bytes.fill(1)]);
    expect(await command((s) => [s.users.get('alice')?.seen, s.bytes])).toEqual([
      new Date(0),
      new Uint8Array(2),
    ]);
    expect(solo.machine.state).toStrictEqual(state());
  });

  test('is caught in a large map', async () => {
    const { command, query } = start(() => ({ map: new Map<number, { n: number }>() }), {}, checks);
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
