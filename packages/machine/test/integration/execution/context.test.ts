/** Tests the context of handlers, timers, and the hooks for sessions and state on disk. */
import { runInThisContext } from 'node:vm';
import type { StoredPosition } from '@rsl/core';
import { clock, until } from '@rsl/fixtures/core/cluster.ts';
import { MachineGroup, Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, type MachineContext, onDisk, timer } from '@rsl/machine';
import { expect, test } from 'vitest';
import { FakeStore } from '../../fake-store.ts';

const dice = defineMachine({
  state: () => ({ rolls: [] as { now: Date; numbers: number[] }[] }),
  commands: {
    roll(state, _, { now, random }) {
      const numbers = [random(), random()];
      state.rolls.push({ now, numbers });
      return numbers;
    },
    describe(_state, _args, context) {
      const { random, requestSnapshot, timers, ...rest } = { ...context };
      return { ...rest, functions: [random, requestSnapshot, timers.after].map((f) => typeof f) };
    },
    spoilNow: (_state, _args, { now }) => now.setTime(0),
  },
});
const roll = { name: 'roll' };

test('now and random are equal on all replicas and in a replay, and vary by command', async () => {
  const group = await new MachineGroup(dice).createGroup();
  const startMs = clock.wallMs();
  const calls = Array.from({ length: 30 }, (_, i) => group.commands(1 + (i % 3)).roll());
  expect(new Set((await Promise.all(calls)).flat()).size).toBe(60);
  const [first] = await group.states();
  expect(Math.abs(Number(first?.rolls[0]?.now) - startMs)).toBeLessThan(1_000);
  await group.restart(2);
  expect(await group.states()).toEqual([first, first, first]);
});

test('a restored replica draws the same numbers as one that was not restored', async () => {
  const live = new Solo(dice.create());
  live.execute(roll, roll);
  const restored = await new Solo(dice.create()).restoreFrom(live);
  expect(restored.execute(roll, roll)).toEqual(live.execute(roll, roll));
});

test('the numbers never change, because replicated states contain them', () => {
  const solo = new Solo(dice.create());
  const early = solo.execute(roll, roll);
  solo.slot = 2 ** 40;
  expect([early, solo.execute(roll)]).toMatchInlineSnapshot(`
    [
      [
        [
          0.7654640408843204,
          0.8793882291494464,
        ],
        [
          0.3710609129680328,
          0.023657666947733635,
        ],
      ],
      [
        [
          0.034195938823696426,
          0.47351100903983323,
        ],
      ],
    ]
  `);
});

test('the first numbers of neighboring commands are spread evenly', () => {
  const solo = new Solo(dice.create());
  const buckets = Array.from({ length: 10 }, () => 0);
  for (let slot = 0; slot < 500; slot += 1) {
    for (const [first = 0] of solo.execute(roll, roll, roll, roll) as number[][])
      (buckets[Math.floor(first * 10)] as number) += 1;
  }
  expect(buckets.filter((count) => count > 150 && count < 250)).toHaveLength(10);
});

test("the context can be spread, and one command cannot change another's time", () => {
  const solo = new Solo(dice.create());
  const [, context] = solo.execute({ name: 'spoilNow' }, { name: 'describe' });
  const now = new Date(solo.timeMs);
  expect(context).toEqual({
    slot: solo.slot,
    timeMs: solo.timeMs,
    now,
    offset: 1,
    effects: {},
    functions: ['function', 'function', 'function'],
  });
});

test("each hook has its own numbers, which do not depend on the release's other hooks", () => {
  const draw = (...hooks: string[]): Record<string, number> => {
    const drawn: Record<string, number> = {};
    const hook =
      (name: string) =>
      (_: object, ...rest: unknown[]) => {
        const session = rest.length > 1 ? String(rest[0]) : '';
        drawn[name + session] = (rest.at(-1) as MachineContext).random();
      };
    const definition = {
      state: () => ({}),
      commands: {},
      ...(hooks.includes('sessionEnded') && { sessionEnded: hook('sessionEnded') }),
      migrate: hooks.includes('migrate') ? { 2: hook('migrate2'), 3: hook('migrate3') } : {},
    };
    const first = defineMachine({ state: () => ({}), commands: {} });
    const solo = new Solo(withReleases(first, defineMachine(definition)).create());
    solo.machine.releases.switchTo('0', solo.context);
    solo.switchTo(1);
    for (const session of ['a', 'b']) solo.machine.sessionEnded?.(session, solo.context);
    return drawn;
  };
  const hooks = ['migrate', 'sessionEnded'];
  const all = draw(...hooks);
  expect(new Set(Object.values(all)).size).toBe(4);
  expect(Object.assign({}, ...hooks.map((hook) => draw(hook)))).toEqual(all);
  expect(all).toMatchInlineSnapshot(`
    {
      "migrate2": 0.186593494526326,
      "migrate3": 0.918276274960773,
      "sessionEndeda": 0.9231234950774074,
      "sessionEndedb": 0.4035739103947329,
    }
  `);
});

test('a timer fires in one slot on all replicas, without any command', async () => {
  const machine = defineMachine({
    state: () => ({ firedIn: 0, lateMs: -1 }),
    timers: { fire: timer<number>() },
    commands: {
      set: (_, ms: number, { timeMs, timers }) => timers.after(ms).fire(timeMs + ms),
      fire: (state, dueMs, { slot, timeMs }) =>
        void Object.assign(state, { firedIn: slot, lateMs: timeMs - dueMs }),
    },
  });
  const group = await new MachineGroup(machine).createGroup();
  await group.commands().set(500);
  await until('the timer to fire', () => group.machine(1).state.firedIn > 0);
  const [first, ...others] = await group.states();
  expect(others).toEqual([first, first]);
  expect(first?.lateMs).toBeLessThan(100);
});

/** What a replica has on disk: the state as of the last `commit`. */
interface Disk extends StoredPosition {
  readonly events: string[];
}

class EventStore extends FakeStore {
  readonly #disk: { committed: Disk };
  events: string[] = [];

  constructor(disk: { committed: Disk }) {
    super();
    this.#disk = disk;
  }

  override open(): StoredPosition {
    this.events = [...this.#disk.committed.events];
    return this.#disk.committed;
  }

  override commit({ slot, version }: StoredPosition): void {
    this.#disk.committed = { slot, version, events: [...this.events] };
  }

  override save(): string[] {
    return this.events;
  }

  override async load(events: AsyncIterable<string>, { version }: { version: number }) {
    this.events = [`loaded version ${version}`];
    for await (const event of events) this.events.push(event);
  }
}

const storedLog = defineMachine({
  state: onDisk<EventStore>(),
  commands: { log: ({ events }, text: string, { session }) => events.push(`${text} ${session}`) },
  migrate: { 2: ({ events }) => events.push('migrated') },
  sessionEnded: ({ events }, session) => events.push(`ended ${session}`),
});

const newDisk = (): { committed: Disk } => ({ committed: { slot: 0, version: 1, events: [] } });

test('what commit stores includes the ended sessions, and nothing runs twice', async () => {
  const disks = [newDisk(), newDisk(), newDisk()];
  const store = (id: number) => new EventStore(disks[id - 1] ?? expect.unreachable());
  const group = await new MachineGroup(storedLog, { store }).createGroup();
  const session = await group.replica(1).openSession();
  await group.machine(1).commands(session).log('a');
  await session.close();
  await group.states();
  await group.restart(2);
  await group.commands(2).log('b');
  for (const { events } of await group.states())
    expect(events).toEqual(['migrated', `a ${session.id}`, `ended ${session.id}`, 'b undefined']);
});

test('load receives what save returned, and commit its slot and version', async () => {
  const live = new Solo(storedLog.create({ store: () => new EventStore(newDisk()) }));
  await live.machine.open?.();
  live.switchTo();
  await live.commands.log('a');
  const disk = newDisk();
  await new Solo(storedLog.create({ store: () => new EventStore(disk) })).restoreFrom(live);
  const events = ['loaded version 2', 'migrated', 'a undefined'];
  expect(disk.committed).toEqual({ slot: 2, version: 2, events });
});

test.each([
  '(state, args, context) => context.slot',
  '(state, { a, b: c }, { slot }) => slot',
  '(state, args = {}, context) => context.slot',
  '(state, args /* ) */, context) => context.slot',
  '(state, { a = String(1) }, context) => context.slot',
  '(state, { inner: { a } }, context) => context.slot',
  '(...all) => all[2].slot',
  '(state, ...rest) => rest[1].slot',
  'function (state) { return arguments[2].slot; }',
  '((state, args, context) => context.slot).bind(null)',
  'new Proxy((state) => 0, { apply: (_, __, all) => all[2].slot })',
])('the handler %s receives its context', (source) => {
  const slotOf = runInThisContext(`(${source})`) as () => number;
  const machine = defineMachine({ state: () => ({}), commands: { slotOf } });
  const solo = new Solo(machine.create());
  expect(solo.execute({ name: 'slotOf', args: { inner: {} } })).toEqual([1]);
});
