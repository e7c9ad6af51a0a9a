/** Deploys in the simulator: correct ones pass, and a release that cannot take over is found. */
import { ApplicationError } from '@rsl/core';
import { defineMachine, type Machine, machineCodec, type Schema } from '@rsl/machine';
import { type SeededRandom, simulateMachine } from '@rsl/simulator';
import { type InternalSimulationOptions, Simulation } from '@rsl/simulator/internal';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { failureOf } from '../buggy-machines.ts';
import { simulateUntil } from './simulate-until.ts';

interface Counter {
  total: number;
}

const state = (): Counter => ({ total: 0 });
const add = (counter: Counter, amount: number): number => (counter.total += amount);
const first = defineMachine({ state, commands: { add } });
const doubling = defineMachine({ state, commands: { add: (c, n: number) => add(c, 2 * n) } });
const addRandom = (random: SeededRandom) => ({ name: 'add', args: 1 + random.nextInt(9) }) as const;

describe('a correct deploy passes', () => {
  /** Moves the total to another field, changes a handler, and adds a command. */
  const second = defineMachine({
    state: (): { total?: number; sums: { all: number }; note?: string } => ({ sums: { all: 0 } }),
    migrate: {
      2(counter) {
        counter.sums.all = counter.total ?? 0;
        delete counter.total;
      },
    },
    commands: {
      add({ sums }, amount: number) {
        if (amount === 9) throw new ApplicationError('too-much', 'too much');
        return (sums.all += amount);
      },
      annotate: (counter, note: string) => void (counter.note = note),
    },
    queries: { all: ({ sums }) => sums.all },
  });

  test.for([
    ['one member at a time, with a rollback', 1, 3],
    ['one member at a time', 2, 0],
    ['all members at once, with a rollback', 3, 3],
  ] as const)('%s', async ([, seed, rollbacks]) => {
    const report = await simulateMachine(second, {
      previous: { machine: first },
      command(random, { sums, total }) {
        expect([typeof sums.all, total]).toEqual(['number', undefined]);
        return random.chance(30) ? { name: 'annotate', args: 'note' } : addRandom(random);
      },
      query: () => ({ name: 'all' }),
      invariant: ({ total }) => total === undefined,
      faults: { membershipChange: 0, groupGrowth: 0 },
      seed,
    });
    expect(report).toMatchObject({ upgrades: 3, rollbacks });
    const { commands, queries, refused } = report;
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
      command: () => ({ name: 'annotate', args: 'note' }),
      seed: 2,
    });
    expect(Math.min(previousTotal, commands.annotate.succeeded)).toBeGreaterThan(0);
    const _wrong = () =>
      simulateMachine(second, {
        // @ts-expect-error The previous release has no such command.
        previous: { machine: first, command: () => ({ name: 'annotate', args: 'note' }) },
        command: addRandom,
      });
  });

  test('whose handlers get only what their own schema has returned', async () => {
    function release(name: string) {
      const schema: Schema<number, [string, unknown]> = {
        '~standard': { validate: (input) => ({ value: [name, input] }) },
      };
      return defineMachine({
        state: () => ({ names: [name] }),
        schemas: { add: schema },
        commands: {
          add({ names }, args) {
            if (args[0] !== name || typeof args[1] !== 'number') throw new TypeError(args.join());
            if (names.at(-1) !== name) names.push(name);
          },
        },
      });
    }
    let history: string[] = [];
    await simulateMachine(release('new'), {
      previous: { machine: release('old') },
      command: addRandom,
      invariant({ names }) {
        if (names.length > history.length) history = names;
      },
      seed: 1,
    });
    expect(history).toEqual(['old', 'new', 'old', 'new']);
  });
});

describe('a simulation with releases', () => {
  const command = machineCodec().encodeCommand({ name: 'add', args: 1 });
  const options = {
    releases: { previous: first, next: doubling },
    workload: (turn) => turn.proposeMany([command, command]),
    faultPhaseMs: 500,
  } satisfies Partial<InternalSimulationOptions>;

  test('has rollbacks, failing migrations, lost disks and dead members', async () => {
    const steps = [
      'rollbacks',
      'failedSwitches',
      'disksLostInDeploys',
      'switchesWithDeadMembers',
    ] as const;
    await simulateUntil(
      { crash: 1, wipe: 1, replicaLoss: 1 },
      steps.map((step) => (report) => step in report.operator),
      { ...options, stateMachine: (_, deployed) => (deployed as Machine).create() },
    );
  });

  const seedCount = process.env['RSL_LONG'] === '1' ? 3 : 0;
  const longSeeds = Array.from({ length: seedCount }, (_, i) => i + 1);
  test.for(longSeeds)(
    'passes seed %i with membership changes, lost disks and random other faults',
    async (seed) => {
      const { operator } = await new Simulation({
        ...options,
        stateMachine: (_, deployed) => (deployed as Machine).create(),
        seed,
        faults: { crash: 1, wipe: 2, replicaLoss: 1, membershipChange: 3 },
        safetyOnly: false,
        clients: 2,
        spares: 2,
        durationMs: 1,
      }).run();
      expect(operator).toHaveProperty('upgrades');
    },
  );

  test('finds a replica that runs a slot under another release', async () => {
    // Any given replica may get past the switch with a snapshot, so the first to execute it fails.
    // With some seeds both others do, and then nothing differs.
    let faulty: number | undefined;
    const stateMachine = (replica: number, deployed?: Machine) => {
      const instance = (deployed as Machine).create();
      const { releases } = instance;
      const switchTo = releases.switchTo.bind(releases);
      releases.switchTo = (id, slot) =>
        id === 'next' && (faulty ??= replica) === replica ? 'refused' : switchTo(id, slot);
      return instance;
    };
    const run = new Simulation({ ...options, stateMachine, seed: 12, faults: 'none' }).run();
    await expect(run).rejects.toThrow(/executed slot \d+ under release \w+ instead of/);
  });
});

describe.for([
  ['one generator', {}],
  ['a generator for each release', { command: addRandom }],
] as const)('with %s, a deploy fails', ([, previous]) => {
  const failIfUsed = ({ total }: Counter): void => {
    if (total > 0) throw new TypeError('oops');
  };
  const migrating = defineMachine({ state, migrate: { 2() {} }, commands: { add } });

  test.for<[string, typeof first, typeof first, RegExp]>([
    [
      'a migration throws',
      first,
      defineMachine({ state, migrate: { 2: failIfUsed }, commands: { add } }),
      /cannot take over the state in slot \d+: migration 2 failed: .*oops/,
    ],
    [
      'a migration is missing',
      first,
      defineMachine({ state, migrate: { 3() {} }, commands: { add } }),
      /needs migration 2, which this release lacks/,
    ],
    ['the data is newer', migrating, first, /has run migration 2/],
  ])('if %s', async ([, machine, next, pattern]) => {
    const { kind, message, seed } = await failureOf(
      simulateMachine(next, { previous: { machine, ...previous }, command: addRandom, seed: 4 }),
    );
    expect(message).toMatch(pattern);
    expect(message).toContain(`RSL_SEED=${seed}`);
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
