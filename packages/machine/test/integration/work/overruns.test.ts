/** Tests which calls fail without running after one has run out of steps. */
import { MachineGroup, Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, effect, onDisk, testMachine, timer } from '@rsl/machine';
import { beforeEach, expect, test } from 'vitest';
import { refuse } from '../../../src/guards/determinism.ts';
import { GuardError } from '../../../src/guards/guard-error.ts';
import { createDisk, type MailStore, storeOn } from '../../stored-mailer.ts';

let overrunCount = 0;
beforeEach(() => {
  overrunCount = 0;
});

/** Stands in for the budget, which takes seconds to spend. */
function overrun(name: string): never {
  overrunCount += 1;
  return refuse(() => new GuardError('steps', `${name} took too many steps`));
}

const machine = defineMachine({
  state: () => ({}),
  timers: { pack: timer<{ size: number }>() },
  commands: {
    pack(_, parcel: { size: number }) {
      if (parcel.size > 0) return parcel.size;
      parcel.size = 1;
      return overrun('pack');
    },
    plan(_, sizes: number[], { timers }) {
      for (const size of sizes) timers.after(1).pack({ size });
    },
    ship: () => 'shipped',
  },
  sessionEnded: () => overrun('sessionEnded'),
});
const startSolo = () => new Solo(withReleases(machine, machine).create());
const badSizes = Array.from({ length: 1_000 }, (_, i) => -i);

test('a repetition fails without running, also after a restart, for a minute', async () => {
  const first = startSolo();
  await expect(first.commands.pack({ size: 0 })).rejects.toThrow('every loop ends');
  await expect(first.commands.pack({ size: 0 })).rejects.toThrow(
    'pack took too many steps in slot 1, so this call did not run',
  );

  first.timeMs += 600_000; // The stall does not count.
  await first.commands.ship();
  const second = await startSolo().restoreFrom(first);
  second.timeMs += 59_999;
  await expect(second.commands.pack({ size: 0 })).rejects.toThrow('pack ran out of steps');
  expect(await second.commands.pack({ size: 1 })).toBe(1);
  expect(overrunCount).toBe(1);

  second.timeMs += 1;
  await expect(second.commands.pack({ size: 0 })).rejects.toThrow('every loop ends');
  expect(overrunCount).toBe(2);
});

test('ten overruns block all arguments of that command, until a switch', async () => {
  const first = startSolo();
  for (const size of badSizes)
    await expect(first.commands.pack({ size })).rejects.toThrow('every loop ends');
  expect(overrunCount).toBe(10);

  const second = await startSolo().restoreFrom(first);
  await expect(second.commands.pack({ size: 1 })).rejects.toThrow('did not run');
  expect(await second.commands.ship()).toBe('shipped');
  expect(second.machine.alarms).toMatchObject([{ kind: 'calls-blocked' }]);

  await second.commands.plan([1]);
  second.timeMs += 1;
  second.execute();
  expect(second.machine.backlogs?.().timers).toMatchObject([{ pending: 0, setAside: 0 }]);

  second.switchTo(0);
  expect(await second.commands.pack({ size: 1 })).toBe(1);
});

test('timers and ended sessions cause ten overruns at most', async () => {
  const solo = startSolo();
  await solo.commands.plan(badSizes);
  solo.timeMs += 1;
  while (solo.machine.wakeAtMs?.() !== undefined) solo.execute();
  expect(overrunCount).toBe(10);
  for (const size of badSizes) solo.machine.sessionEnded?.(String(size), solo.context);
  expect(overrunCount).toBe(20);
});

test('a timer that an operator retries runs, although its overrun has blocked it', async () => {
  const tested = await testMachine(machine);
  await tested.commands.plan([0]);
  await expect(tested.advanceTime(1)).rejects.toThrow('pack');
  const ids = (await tested.setAside.list()).map(({ id }) => id);
  const retrying = tested.setAside.retry(ids).then(() => tested.advanceTime(0));
  await expect(retrying).rejects.toThrow('pack');
  expect(overrunCount).toBe(2);
});

test('in a multicall, only the call that overran is blocked', async () => {
  const group = await new MachineGroup(machine).createGroup();
  const commands = group.commands((await group.cluster.leader()).id);
  const sizes = Array.from({ length: 300 }, (_, i) => (i + 1) % 50);
  const outcomes = sizes.map((size) =>
    (size === 7 ? commands.ship() : commands.pack({ size })).catch(() => 'failed'),
  );
  expect(await Promise.all(outcomes)).toEqual(
    sizes.map((size) => (size === 7 ? 'shipped' : size || 'failed')),
  );
  await group.states();
  expect(overrunCount).toBe(group.cluster.ids.length);
});

test('a timer that loops because a backlog is full is set aside', async () => {
  const retrying = defineMachine({
    state: () => ({}),
    effects: { send: effect<number>({ backlogMax: 1 }) },
    timers: { flood: timer<number>() },
    commands: {
      plan: (_, n: number, { timers }) => timers.after(0).flood(n),
      flood(_, n: number, { effects }) {
        try {
          effects.send(n);
        } catch {
          overrun('flood');
        }
      },
    },
  });
  const solo = new Solo(retrying.create());
  await solo.commands.plan(1);
  await solo.commands.plan(2);
  solo.execute();
  expect(solo.machine.backlogs?.().timers).toMatchObject([{ pending: 0, setAside: 1 }]);
});

test('a state on disk keeps the blocks', async () => {
  const stored = defineMachine({
    state: onDisk<MailStore>(),
    commands: { pack: () => overrun('pack') },
  });
  const disk = createDisk();
  const first = new Solo(stored.create(storeOn(disk)));
  await expect(first.commands.pack()).rejects.toThrow('every loop ends');
  const second = new Solo(stored.create(storeOn(disk)));
  await second.machine.open?.();
  second.slot = first.slot;
  await expect(second.commands.pack()).rejects.toThrow('did not run');
});

test('a loop that adds work without end fails before it exhausts the heap', () => {
  const first = defineMachine({
    state: () => ({}),
    effects: { send: effect<string>() },
    commands: {
      send(_, count: number, { effects }) {
        for (let i = 0; i < count; i += 1) effects.send('text');
      },
    },
  });
  const second = defineMachine({
    state: () => ({}),
    timers: { wake: timer() },
    commands: { wake() {} },
    migrate: {
      2(_: object, { timers }) {
        for (;;) timers.after(1).wake();
      },
    },
  });
  const solo = new Solo(withReleases(first, second).create());
  solo.memoryBytesMax = 2 ** 26;
  solo.switchTo(0);
  expect(() => solo.execute({ name: 'send', args: Infinity })).toThrow('every loop ends');
  solo.execute({ name: 'send', args: 100_000 });
  expect(solo.switchTo(1)).toContain('migration 2');
  expect(solo.machine.backlogs?.().effects).toMatchObject([{ pending: 100_000 }]);
});
