/** `simulateMachine` with its default options: correct machines, and bugs that need a restore. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { ApplicationError, type SessionId } from '@rsl/core';
import { defineMachine, onDisk, type Store, timer, type TimerId } from '@rsl/machine';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { simulateMachine } from '@rsl/simulator';
import { bank, bankOptions, failureOf } from '../buggy-machines.ts';

const add = () => ({ name: 'add' }) as const;

/** The methods of an empty store. No command of these tests throws. */
const emptyStore = (): Store => ({
  open: () => ({ slot: 0, version: 1 }),
  begin() {},
  release() {},
  rollBack() {},
  isStoreFault: () => false,
  commit() {},
  work: new Map(),
  save: () => [],
  async load() {},
});

describe('a correct machine passes', () => {
  test('a bank, on many seeds', async () => {
    const seeds = process.env['RSL_LONG'] === '1' ? 6 : 2;
    vi.stubEnv('RSL_SEEDS', String(seeds));
    const report = await simulateMachine(bank, bankOptions);
    expect(report.seeds).toHaveLength(seeds);
    expect(Math.min(report.transfers, report.restores)).toBeGreaterThan(0);
  });

  test('with the same report under fake timers, and beside another simulation', async () => {
    const run = () => simulateMachine(bank, { ...bankOptions, replicas: 5, seeds: 1 });
    const alone = await run();
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const other = simulateMachine(bank, { ...bankOptions, seeds: 1, faults: 'none' });
    expect((await Promise.all([run(), other]))[0]).toEqual(alone);
  });

  test('that prints and reads files, in a process that then ends by itself', () => {
    const program = fileURLToPath(new URL('../printing-program.ts', import.meta.url));
    const output = execFileSync(process.execPath, [...process.execArgv, program]).toString();
    expect(output).toBe('command\nhandler\ninvariant\nrestored: true\n');
  });

  test.each([{}, { wrongClock: 3 }] as const)('timers, with the faults %j', async (faults) => {
    const machine = defineMachine({
      state: () => ({ pending: new Map<number, TimerId>(), fired: 0, isConsistent: true }),
      timers: { fire: timer<number>() },
      commands: {
        start({ pending }, id: number, { random, timers }) {
          timers.cancel(pending.get(id));
          pending.set(id, timers.after(Math.floor(random() * 500)).fire(id));
        },
        fire(state, id: number) {
          state.isConsistent &&= state.pending.delete(id);
          state.fired += 1;
        },
      },
    });
    let fired = 0;
    await simulateMachine(machine, {
      command: (random) => ({ name: 'start', args: random.nextInt(20) }),
      invariant(state) {
        fired = Math.max(fired, state.fired);
        return state.isConsistent;
      },
      faults,
      // If most clocks are ahead when the first command runs, time freezes for that seed.
      seeds: 3,
    });
    expect(fired).toBeGreaterThan(10);
  });

  test('sessions', async () => {
    const machine = defineMachine({
      state: () => ({ owners: new Map<number, SessionId>(), ended: new Set<SessionId>() }),
      commands: {
        lock({ owners }, key: number, { session }) {
          if (session === undefined) throw new ApplicationError('no-session', 'use a session');
          if (!owners.has(key)) owners.set(key, session);
          return owners.get(key) === session;
        },
      },
      sessionEnded({ ended, owners }, session) {
        ended.add(session);
        for (const [key, owner] of owners) if (owner === session) owners.delete(key);
      },
    });
    let endedMax = 0;
    const { commands } = await simulateMachine(machine, {
      command: (random) => ({ name: 'lock', args: random.nextInt(10) }),
      invariant({ ended, owners }) {
        endedMax = Math.max(endedMax, ended.size);
        return [...owners.values()].every((owner) => !ended.has(owner));
      },
    });
    expect(Math.min(endedMax, commands.lock.succeeded, commands.lock.rejected)).toBeGreaterThan(0);
  });

  test('a Map that is saved in several parts while its values change', async () => {
    const machine = defineMachine({
      state() {
        const rows = new Map<number, { hits: number; text: string }>();
        for (let key = 0; key < 100; key += 1) rows.set(key, { hits: 0, text: 'x'.repeat(2_000) });
        return { rows, hits: 0 };
      },
      commands: {
        hit(state, key: number) {
          const row = state.rows.get(key) ?? { hits: 0, text: '' };
          state.rows.set(key, row);
          row.hits += 1;
          state.hits += 1;
        },
      },
    });
    const { transfers } = await simulateMachine(machine, {
      command: (random) => ({ name: 'hit', args: random.nextInt(120) }),
      invariant: ({ hits, rows }) => [...rows].reduce((sum, [, row]) => sum + row.hits, 0) === hits,
      seeds: 1,
    });
    expect(transfers).toBeGreaterThan(0);
  });

  test('whose commands change the state and then reject', async () => {
    const machine = defineMachine({
      state: () => ({ count: 0 }),
      commands: {
        add(state, amount: number) {
          state.count += amount;
          if (amount === 1) throw new ApplicationError('odd', 'an odd amount');
        },
      },
    });
    const { commands } = await simulateMachine(machine, {
      command: (random) => ({ name: 'add', args: random.pick([1, 2]) }),
      invariant: ({ count }) => count % 2 === 0,
      seeds: 1,
    });
    expect(Math.min(commands.add.succeeded, commands.add.rejected)).toBeGreaterThan(0);
  });

  test('whose invariant and generator change their copies of the state', async () => {
    const machine = defineMachine({
      state: () => ({ count: 0 }),
      commands: { add: (state) => (state.count += 2) },
    });
    await simulateMachine(machine, {
      command(_, state) {
        state.count = 1;
        return add();
      },
      invariant: (state) => state.count++ % 2 === 0,
      seeds: 1,
      faults: 'none',
    });
  });
});

describe('finds a state that does not survive a snapshot', () => {
  type Totals = { count: number; total: number };
  const machine = defineMachine({
    state: onDisk<Store & Totals>(),
    commands: { add: (state) => (state.count += 1) + (state.total += 2) },
  });
  const withStorage = (
    save: (state: Totals) => object,
    load: (state: Totals, saved: never) => void,
  ) => ({
    command: add,
    store: (): Store & Totals => ({
      ...emptyStore(),
      count: 0,
      total: 0,
      save() {
        return [save({ count: this.count, total: this.total })];
      },
      async load(items) {
        for await (const saved of items) load(this, saved);
      },
    }),
  });
  const loadCount = (state: Totals, { count }: Totals): void => void (state.count = count);
  const forgetful = withStorage(({ count }) => ({ count }), loadCount);

  test('because `save` omits a field', async () => {
    const { kind, message, seed } = await failureOf(simulateMachine(machine, forgetful));
    expect(message).toMatch(/does not survive.*the result of add\(\).*restored from a snapshot/);
    expect(kind).toBe('snapshot');
    const replay = await failureOf(simulateMachine(machine, { ...forgetful, seed }));
    expect(replay.message).toBe(message);
  });

  test('by checking the invariant right after a restore', async () => {
    const invariant = ({ count, total }: Totals) => total === 2 * count;
    const { message } = await failureOf(simulateMachine(machine, { ...forgetful, invariant }));
    expect(message).toMatch(/invariant failed on replica \d after it restored a snapshot/);
  });

  test('because `load` omits a field', async () => {
    const options = withStorage((state) => state, loadCount);
    const { message } = await failureOf(simulateMachine(machine, options));
    expect(message).toMatch(/total is \d+ in the snapshot, but \d+ once restored/);
  });

  test('because `load` throws', async () => {
    const options = withStorage(
      (state) => state,
      () => void JSON.parse('{'),
    );
    const { cause, kind } = await failureOf(simulateMachine(machine, options));
    expect(kind).toBe('snapshot');
    expect(cause).toBeInstanceOf(SyntaxError);
  });
});

describe('finds nondeterminism', () => {
  test('that begins late, when replicas have been restored', async () => {
    let calls = 0;
    const machine = defineMachine({
      state: () => ({ count: 0 }),
      commands: { add: (state) => ((state.count += 1) > 140 ? calls++ : 0) },
    });
    const run = simulateMachine(machine, { command: add });
    expect(await failureOf(run)).toMatchObject({ kind: 'nondeterminism' });
  });

  test('in a state that is too large to compare after every slot', async () => {
    let calls = 0;
    const machine = defineMachine({
      state: () => ({ padding: 'x'.repeat(300_000), count: 0, last: 0 }),
      commands: { add: (state) => void (state.last = (state.count += 1) > 30 ? calls++ : 0) },
    });
    const { message } = await failureOf(simulateMachine(machine, { command: add }));
    expect(message).toMatch(/not deterministic.*state\.last is/);
  });
});

test('rejects a machine whose store is not empty', async () => {
  const machine = defineMachine({ state: onDisk(), commands: { add() {} } });
  const store = () => ({ ...emptyStore(), open: () => ({ slot: 7, version: 1 }) });
  expect(await failureOf(simulateMachine(machine, { command: add, store }))).toMatchObject({
    kind: 'test',
    message: expect.stringMatching(/returned slot 7.*creates an empty store/),
  });
});

describe('a machine that streams its state', () => {
  type Rows = Store & { rows: number[] };
  const machine = defineMachine({
    state: onDisk<Rows>(),
    migrate: { 2: ({ rows }) => void rows.push(0) },
    commands: { add: ({ rows }) => rows.push(rows.length) },
  });

  function streaming(save: (rows: readonly number[]) => Iterable<number> | AsyncIterable<number>) {
    const closeCounts: number[] = [];
    function store(): Rows {
      const index = closeCounts.push(0) - 1;
      const rows: number[] = [];
      return {
        ...emptyStore(),
        rows,
        save: () => save(rows),
        async load(items: AsyncIterable<number>) {
          rows.length = 0;
          for await (const row of items) rows.push(row);
        },
        close: () => (closeCounts[index] = (closeCounts[index] ?? 0) + 1),
      };
    }
    return { store, closes: () => new Set(closeCounts) };
  }

  test('passes, and each instance is closed once, even if its replica has crashed', async () => {
    const { closes, store } = streaming((rows) => [...rows].values());
    const { restores } = await simulateMachine(machine, {
      command: add,
      invariant: ({ rows }) => rows.length > 0,
      store,
      seeds: 1,
    });
    expect(restores).toBeGreaterThan(0);
    expect(closes()).toEqual(new Set([1]));
  });

  test('fails if the invariant changes its store', async () => {
    const { store } = streaming((rows) => [...rows].values());
    const run = simulateMachine(machine, {
      command: add,
      invariant: ({ rows }) => rows.push(1),
      store,
    });
    expect(await failureOf(run)).toMatchObject({
      kind: 'test',
      message: expect.stringContaining('The invariant changed the state'),
    });
  });

  test('is refused if it saves asynchronously, and is closed all the same', async () => {
    const { closes, store } = streaming(async function* (rows) {
      yield* rows;
    });
    const run = simulateMachine(machine, { command: add, store, seeds: 1 });
    await expect(run).rejects.toThrow('has a `save` that is asynchronous');
    expect(closes()).toEqual(new Set([1]));
  });
});
