/** Tests the development checks: they find mistakes, and do not affect a correct machine. */
import nodeCrypto from 'node:crypto';
import { ApplicationError } from '@rsl/core';
import { defineMachine, type MachineWarning, SnapshotMap } from '@rsl/machine';
import { describe, expect, test, vi } from 'vitest';
import { until } from '../../core/test/cluster.ts';
import { errorWith, MachineGroup, Solo } from './fixture.ts';

/** Runs a machine whose one command and one query call `current`. */
function start<S>(state: () => S, extra: object = {}, checks = true) {
  const warnings: MachineWarning[] = [];
  let current: (state: S) => unknown = () => {};
  const run = (s: S): unknown => current(s);
  const machine = defineMachine({ state, commands: { run }, queries: { run }, ...extra });
  const solo = new Solo(machine.create({ checks, onWarning: (w) => warnings.push(w) }));
  const command = (f: typeof current) => ((current = f), solo.commands.run());
  const query = (f: typeof current) => ((current = f), solo.queries.run());
  return { command, query, solo, warnings };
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

  test.each(['state', 'beginSlot', 'endSlot', 'migrate', 'sessionEnded', 'timeReset', 'wakeAtMs'])(
    'Date.now() throws in %s',
    (name) => {
      const hook = () => ({ at: Date.now() });
      expect(() => {
        const { solo } = start(empty, {
          version: 2,
          [name]: name === 'migrate' ? { 2: hook } : hook,
        });
        Object.assign(solo, { version: 2 }).execute();
        solo.machine.sessionEnded?.('a', solo.context);
        solo.machine.timeReset?.(0, solo.context);
        solo.machine.wakeAtMs?.();
      }).toThrow(`${name} called Date.now()`);
    },
  );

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

describe('a query that changes the state', () => {
  const state = () => ({
    hits: 0,
    list: [2, 1],
    users: new Map([['alice', { seen: new Date(0), tags: new Set(['a']) }]]),
    large: new SnapshotMap<number, { n: number }>().set(1, { n: 1 }),
    bytes: new Uint8Array(2),
  });
  type State = ReturnType<typeof state>;

  test.each<[string, (state: State) => unknown]>([
    ['state.hits', (s) => (s.hits += 1)],
    ['state.cache', (s) => Object.assign(s, { cache: undefined }).hits],
    ['state.list[0]', (s) => s.list.sort((a, b) => a - b)],
    ['state.list[1]', (s) => s.list.pop()],
    ['state.users.get("alice")', (s) => s.users.clear()],
    ['state.users.get("alice").seen', (s) => s.users.get('alice')?.seen.setTime(1)],
    ['state.users.get("alice").tags.values()[1]', (s) => s.users.get('alice')?.tags.add('b')],
    ['state.large.get(1).n', (s) => Object.assign(s.large.get(1) ?? {}, { n: 2 })],
    ['state.bytes', (s) => s.bytes.fill(1)],
    [
      'state.hits',
      (s) => {
        s.hits = 1;
        throw new ApplicationError('no', 'no');
      },
    ],
  ])('fails with the path %s', async (path, change) => {
    const text = `the query run changed ${path},`;
    await expect(start(state).query(change)).rejects.toEqual(errorWith('RSL_QUERY_FAILED', text));
  });

  test.each<new () => object>([Map, SnapshotMap])(
    'is caught in a map too large to copy (%#)',
    async (Large) => {
      const { query, solo } = start(() => ({ map: new Large() as Map<number, { n: number }> }));
      const get: unknown = Reflect.get(Map.prototype, 'get');
      for (let i = 0; i < 60_000; i += 1) solo.machine.state.map.set(i, { n: i });
      const grouped = await query(({ map }) => {
        const groups = new Map([[0, [] as unknown[]]]);
        groups.get(0)?.push(map.get(5)?.n);
        return groups.get(0);
      });
      expect(grouped).toEqual([5]);
      await expect(query(({ map }) => Object.assign(map.get(7) ?? {}, { n: 0 }))).rejects.toThrow(
        'changed state.map.get(7).n,',
      );
      await expect(query(({ map }) => map.set(8, { n: 8 }).size)).rejects.toThrow(
        'changed state.map.get(8),',
      );
      await expect(query(({ map }) => map.delete(9))).rejects.toThrow('changed state.map,');
      expect(Reflect.get(Map.prototype, 'get')).toBe(get);
    },
  );

  test('costs a bounded amount per query, however large the state is', async () => {
    let reads = 0;
    const { query, solo } = start(() => ({ list: [] as number[] }));
    const list = Array.from({ length: 40_000 }, (_, i) => i);
    solo.machine.state.list = Object.defineProperty(list, 0, { get: () => ((reads += 1), 0) });
    for (let i = 0; i < 1_000; i += 1) await query(() => 0);
    // Each full check reads the list twice.
    expect(reads / 2).toBeGreaterThan(13);
    expect(reads / 2).toBeLessThan(20);
  });

  test('stops the replica if it is wakeAtMs', async () => {
    const machine = defineMachine({
      state: () => ({ due: [] as number[] }),
      commands: { add: ({ due }, _, { timeMs }) => due.push(timeMs + 10) },
      wakeAtMs: ({ due }) => due.pop(),
    });
    const group = await new MachineGroup(machine, { checks: true }).bootstrap();
    const leader = await group.cluster.leader();
    await Promise.allSettled([group.commands(leader.id).add()]);
    await until('the leader to stop', () => leader.status().state === 'stopped');
    expect(leader.status().reason?.message).toContain('wakeAtMs changed state.due[0],');
  });
});

describe('snapshots', () => {
  const secrets = new WeakMap<object, number>();
  class Wallet {
    get balance(): number | undefined {
      return secrets.get(this);
    }
  }

  test('a save fails if a getter reveals data outside the fields', async () => {
    const { command, solo } = start(() => ({ wallets: [new Wallet()] }), { classes: { Wallet } });
    solo.save();
    await command(({ wallets }) => void secrets.set(wallets[0] as Wallet, 5));
    const text = 'state.wallets[0].balance is different after a restore';
    expect(() => solo.save()).toThrow(errorWith('RSL_UNSUPPORTED_VALUE', text));
  });

  test('getters that cache, or that read the clock, are not run on the state or reported', () => {
    class Cached {
      cache: number | undefined = undefined;
      get total(): number {
        return (this.cache ??= 1);
      }
    }
    class Timed {
      get age(): number {
        return performance.now();
      }
    }
    const { solo } = start(() => ({ cached: new Cached() }), { classes: { Cached } });
    solo.save();
    expect(solo.machine.state.cached.cache).toBeUndefined();
    const timed = (checks: boolean) => start(() => [new Timed()], { classes: { Timed } }, checks);
    expect(timed(true).solo.save()).toEqual(timed(false).solo.save());
  });

  test.each([
    ['passes if commands change values in place', false],
    ['fails if a value is changed through a reference outside the state', true],
  ])('a gradual save %s', async (_, isOutside) => {
    const { command, solo } = start(() => ({ map: new SnapshotMap<number, { text: string }>() }));
    await command(({ map }) => {
      for (let i = 0; i < 200; i += 1) map.set(i, { text: 'x'.repeat(1_000) });
    });
    const before = solo.save();
    const outside = [...solo.machine.state.map];
    const parts = solo.machine.save(1) as Generator<Uint8Array>;
    const first = parts.next().value as Uint8Array;
    if (isOutside) for (const [, value] of outside) value.text = 'changed';
    else await command(({ map }) => [...map].forEach(([, value]) => (value.text = 'changed')));
    if (isOutside) expect(() => [...parts]).toThrow('changes that were made after the save began');
    else expect(Buffer.concat([first, ...parts]).equals(before)).toBe(true);
  });
});

describe('warnings', () => {
  test('an unsupported value is reported once, in the slot that stores it', async () => {
    const { command, warnings } = start(() => ({ users: new Map<string, object>() }));
    await command(({ users }) => users.set('alice', { onChange() {} }).size);
    const text = 'state.users.get("alice").onChange is a function';
    expect(warnings).toEqual([errorWith('RSL_UNSUPPORTED_VALUE', text)]);
    await command(() => {});
    expect(warnings).toHaveLength(1);
  });

  test('in a large state, an unsupported value is found over several slots', async () => {
    const { command, solo, warnings } = start(() => ({ list: [] as unknown[] }));
    await command(({ list }) => list.push(...Array.from({ length: 30 }, () => 'x'.repeat(70_000))));
    await command(({ list }) => list.push(Symbol()));
    expect(warnings).toEqual([]);
    while (warnings.length === 0 && solo.slot < 2_000) solo.execute();
    expect(warnings).toEqual([errorWith('RSL_UNSUPPORTED_VALUE', 'state.list[30] is a symbol')]);
  });

  test('a command that changes the state and then throws is reported once', async () => {
    const { command, solo, warnings } = start(() => ({ balance: 0 }));
    const refuse = (): never => {
      throw new ApplicationError('no', 'no');
    };
    await expect(command(refuse)).rejects.toBeInstanceOf(ApplicationError);
    expect(warnings).toEqual([]);
    for (let i = 0; i < 2; i += 1)
      await expect(command((s) => ((s.balance -= 1), refuse()))).rejects.toBeInstanceOf(
        ApplicationError,
      );
    const text = 'the command run changed state.balance and then threw';
    expect(warnings).toEqual([errorWith('RSL_PARTIAL_COMMAND', text)]);
    expect(solo.machine.state.balance).toBe(-2);
  });

  test('by default the process prints each warning once for all replicas', async () => {
    const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    const machine = defineMachine({
      state: () => ({ values: [] as unknown[] }),
      commands: { add: ({ values }) => values.push(new WeakSet()) },
    });
    for (let i = 0; i < 3; i += 1) await new Solo(machine.create({ checks: true })).commands.add();
    expect(emitWarning.mock.calls).toEqual([
      [expect.stringContaining('state.values[0]'), { code: 'RSL_UNSUPPORTED_VALUE' }],
    ]);
  });
});
