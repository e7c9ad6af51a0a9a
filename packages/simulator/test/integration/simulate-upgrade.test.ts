/** `simulateMachine` with the option `previous`: correct upgrades pass, and careless ones fail. */
import { ApplicationError } from '@rsl/core';
import { defineMachine, type Machine } from '@rsl/machine';
import { type SeededRandom, simulateMachine } from '@rsl/simulator';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { failureOf } from '../buggy-machines.ts';

interface Counter {
  total: number;
}

const state = (): Counter => ({ total: 0 });
const add = (counter: Counter, amount: number): number => (counter.total += amount);
const first = defineMachine({ state, commands: { add } });
const addRandom = (random: SeededRandom) => ({ name: 'add', args: 1 + random.nextInt(9) }) as const;

describe('a correct upgrade passes', () => {
  interface Note {
    readonly text: string;
  }

  /** Moves the total to another field, fixes a handler, and adds a command. */
  const second = defineMachine({
    version: 2,
    state: (): { total?: number; sums?: { all: number }; note?: Note } => ({ total: 0 }),
    migrate: {
      2(counter) {
        counter.sums = { all: counter.total ?? 0 };
        delete counter.total;
      },
    },
    commands: {
      add(counter, amount: number, { version }) {
        if (version < 2) return add(counter as Counter, amount);
        if (amount === 9) throw new ApplicationError('too-much', 'too much');
        return counter.sums && (counter.sums.all += amount);
      },
      annotate: (counter, note: Note) => void (counter.note = note),
    },
    queries: { all: ({ sums }) => sums?.all },
  });

  test.for([
    ['one member at a time, with a rollback', 1, true],
    ['one member at a time', 2, false],
    ['all members at once, with a rollback', 3, true],
  ] as const)('%s', async ([, seed, rollsBack]) => {
    const { commands, queries, refused, rollbacks, upgrades } = await simulateMachine(second, {
      previous: { machine: first },
      command(random, { sums, total }) {
        expect([typeof sums?.all, total]).toEqual(['number', undefined]);
        return random.chance(30) ? { name: 'annotate', args: { text: 'note' } } : addRandom(random);
      },
      query: () => ({ name: 'all' }),
      invariant: ({ sums }) => sums !== undefined,
      faults: { membershipChange: 0, groupGrowth: 0 },
      seed,
    });
    expect({ upgrades, rollbacks }).toEqual({
      upgrades: rollsBack ? 6 : 3,
      rollbacks: rollsBack ? 3 : 0,
    });
    const counts = [commands.annotate.succeeded, commands.add.rejected, queries, refused];
    expect(Math.min(...counts)).toBeGreaterThan(0);
  });

  test('with a generator for each release, whose types are inferred', async () => {
    let previousTotal = 0;
    const { commands } = await simulateMachine(second, {
      previous: {
        machine: first,
        command(random, counter) {
          expectTypeOf(counter).toEqualTypeOf<Counter>();
          expect(Object.keys(counter)).toEqual(['total']);
          previousTotal = counter.total;
          return addRandom(random);
        },
      },
      command: () => ({ name: 'annotate', args: { text: 'note' } }),
      seed: 2,
    });
    expect(Math.min(previousTotal, commands.annotate.succeeded)).toBeGreaterThan(0);
    const _wrong = () =>
      simulateMachine(second, {
        // @ts-expect-error The previous release has no such command.
        previous: { machine: first, command: () => ({ name: 'annotate', args: { text: 'note' } }) },
        command: addRandom,
      });
  });

  test('that adds a hook and a command without a new version', async () => {
    const next = defineMachine({
      state,
      commands: { add, reset: (counter) => void (counter.total = 0) },
      sessionEnded: (counter) => void (counter.total %= 10),
    });
    const { commands, rollbacks } = await simulateMachine(next, {
      previous: { machine: first },
      command: (random) => (random.chance(20) ? { name: 'reset' } : addRandom(random)),
      seed: 1,
    });
    expect(Math.min(commands.reset.succeeded, rollbacks)).toBeGreaterThan(0);
  });
});

describe('a careless upgrade fails', () => {
  const fail = (): never => {
    throw new TypeError('oops');
  };
  const failIfUsed = ({ total }: Counter): void => void (total > 0 && fail());
  const doubled = (counter: Counter, amount: number): number => add(counter, 2 * amount);
  const failureFor = (next: Machine, previous: object) =>
    failureOf(
      simulateMachine(next as typeof first, {
        previous: { machine: first, ...previous },
        command: addRandom,
      }),
    );

  const cases: [string, Machine, RegExp][] = [
    [
      'a handler gives other results',
      defineMachine({ state, commands: { add: doubled } }),
      /changes history: at slot \d+, the result of add\(\d\) is \d+ in the \w+ release, but/,
    ],
    [
      'a handler ignores the new version',
      defineMachine({ version: 2, state, commands: { add: doubled } }),
      /changes history.*the result of add.*\n.*`context\.version`/,
    ],
    [
      'a handler leaves another state',
      defineMachine({
        state,
        commands: {
          add: (counter, amount: number) => add(Object.assign(counter, { used: true }), amount),
        },
      }),
      /changes history.*used: true } in the next release/,
    ],
    [
      'state() has a new field',
      defineMachine({ state: () => ({ total: 0, count: 0 }), commands: { add } }),
      /state\.count is new/,
    ],
    [
      'a migration throws',
      defineMachine({ version: 2, state, migrate: { 2: failIfUsed }, commands: { add } }),
      /migration 2.*oops|oops\n.*migration 2/,
    ],
  ];

  describe.for([
    ['one generator', {}],
    ['a generator for each release', { command: addRandom }],
  ] as const)('with %s', ([, previous]) => {
    test.for(cases)('if %s', async ([, next, pattern]) => {
      const { kind, message, seed } = await failureFor(next, previous);
      expect(message).toMatch(pattern);
      expect(message).toContain(`RSL_SEED=${seed}`);
      expect(kind).toBe('upgrade');
    });
  });

  test('if it removes a command that is in use', async () => {
    const next = defineMachine({ state, commands: { increase: add } });
    const run = simulateMachine(next, {
      previous: { machine: first, command: addRandom },
      command: () => ({ name: 'increase', args: 1 }),
    });
    expect(await failureOf(run)).toMatchObject({
      kind: 'upgrade',
      message: expect.stringContaining('holds the command add, which this code lacks'),
    });
  });

  test.for([{}, { command: addRandom }])('if it lowers the version: %#', async (previous) => {
    const machine = defineMachine({ version: 2, state, commands: { add } });
    const { kind, message } = await failureFor(first, { ...previous, machine });
    expect(message).toMatch(/the group runs (application version )?2/);
    expect(kind).toBe('upgrade');
  });
});

test('fails if the previous release gets no command', async () => {
  const next = defineMachine({ state, commands: { add, reset() {} } });
  const run = simulateMachine(next, {
    previous: { machine: first },
    command: () => ({ name: 'reset' }),
    faults: 'none',
  });
  expect(await failureOf(run)).toMatchObject({
    kind: 'vacuous',
    message: expect.stringContaining('`previous.command`'),
  });
});
