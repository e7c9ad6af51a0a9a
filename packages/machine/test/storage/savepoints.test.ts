/** Tests how the calls of a machine whose state is on disk run in savepoints. */
import { ApplicationError } from '@rsl/core';
import { until } from '@rsl/fixtures/core/cluster.ts';
import { errorWith, MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, effect, type MachineContext, onDisk, timer } from '@rsl/machine';
import { describe, expect, test } from 'vitest';
import { FakeStore } from '../fake-store.ts';

class DiskFullError extends Error {}

/** A fake database with one table. */
class Database extends FakeStore {
  rows: string[] = [];
  committed: string[] = [];
  /** The rows at the start of each open savepoint. */
  readonly savepoints: string[][] = [];
  /** The operation that fails because the disk is full. */
  failing: 'insert' | 'begin' | 'release' | 'rollBack' | undefined;

  check(operation: this['failing']): void {
    if (this.failing === operation) throw new DiskFullError('the disk is full');
  }

  insert(row: string): number {
    this.check('insert');
    return this.rows.push(row);
  }

  override begin(): void {
    this.check('begin');
    this.savepoints.push([...this.rows]);
  }

  override release(): void {
    this.check('release');
    this.savepoints.pop();
  }

  override rollBack(): void {
    this.check('rollBack');
    this.rows = this.savepoints.pop() ?? expect.unreachable();
  }

  override isStoreFault(error: unknown): boolean {
    return error instanceof DiskFullError || (error as Error).cause instanceof DiskFullError;
  }

  override commit(): void {
    this.committed = [...this.rows];
  }
}

const insert = (database: Database, row: string): number => database.insert(row);

function crash(database: Database): never {
  database.insert('crashed');
  throw new TypeError('broken');
}

function refuse(database: Database): never {
  database.insert('refused');
  throw new ApplicationError('refused', 'no');
}

/** Mistakes every failure of the insert for a refusal. */
function insertOrRefuse(database: Database): void {
  try {
    database.insert('row');
  } catch (cause) {
    throw Object.assign(new ApplicationError('duplicate', 'the row exists'), { cause });
  }
}

const define = (overrides: object = {}) =>
  defineMachine({
    state: onDisk<Database>(),
    effects: { send: effect() },
    commands: {
      insert,
      crash,
      refuse,
      insertOrRefuse,
      sendAndCrash: (database, _: undefined, { effects }) => (effects.send(), crash(database)),
    },
    queries: { insert, crash, refuse, rows: ({ rows }) => rows },
    ...overrides,
  });

function start(overrides?: object, methods?: object) {
  const store = () => Object.assign(new Database(), methods);
  const solo = new Solo(define(overrides).create({ store }));
  return Object.assign(solo, { database: solo.machine.state });
}

/** Executes a slot with one command. Returns the results that it pushed, and what it threw. */
function executeOne(solo: ReturnType<typeof start>, name: string) {
  const bytes = solo.machine.codec.encodeCommand({ name, args: 'row' });
  const batch = {
    count: 1,
    bytes,
    start: () => 0,
    end: () => bytes.length,
    session: () => undefined,
  };
  const results: unknown[] = [];
  const record = (result: unknown): void => void results.push(result);
  try {
    const slot = { ...solo.context, slot: solo.slot + 1 };
    solo.machine.execute(
      { ...slot, ...batch },
      { isWanted: () => true, push: record, recordError: record },
    );
    return { results, error: undefined };
  } catch (error) {
    return { results, error };
  }
}

/** The transactions that have no caller. */
const hooks = ['timer', 'sessionEnded', 'migrate'] as const;

async function startWithHook(name: (typeof hooks)[number], hook: (database: Database) => unknown) {
  const schedule = (_: Database, { timers }: MachineContext<unknown, { hook: void }>) =>
    timers.after(0).hook();
  const parts = {
    timer: { timers: { hook: timer() }, commands: { hook }, migrate: { 2: schedule } },
    sessionEnded: { sessionEnded: hook },
    migrate: { migrate: { 2: hook } },
  };
  const solo = start(parts[name]);
  await solo.machine.open?.();
  /** Returns the reason if the migration fails. */
  const runHooks = (): string | undefined => {
    const failure = solo.switchTo(); // The timer runs in the same slot.
    solo.machine.sessionEnded?.('a', solo.context);
    return failure;
  };
  return { database: solo.database, machine: solo.machine, runHooks };
}

const storageFailed = errorWith('RSL_STORAGE_FAILED', 'the disk is full');

describe('a rollback', () => {
  test.each(['crash', 'refuse'])('undoes the command %s, but not the rest of its slot', (name) => {
    const solo = start();
    const calls = [{ name: 'insert', args: 'a' }, { name }, { name: 'insert', args: 'b' }];
    const { codec } = solo.machine;
    const results = solo.executeBytes(calls.map((call) => codec.encodeCommand(call)));
    const resultAt = (i: number) => codec.decodeResult(results[i]?.bytes as Uint8Array);
    expect([resultAt(0), resultAt(2)]).toEqual([1, 2]);
    const code = name === 'crash' ? 'RSL_COMMAND_EXCEPTION' : 'refused';
    expect(() => resultAt(1)).toThrow(expect.objectContaining({ code }));
    expect(solo.database).toMatchObject({ committed: ['a', 'b'], savepoints: [] });
  });

  test('drops the effects of the command', async () => {
    const { commands, database, machine } = start();
    await expect(commands.sendAndCrash()).rejects.toThrow('broken');
    await commands.insert('a');
    expect(database.work.size).toBe(0);
    expect(machine.backlogs?.().effects).toMatchObject([{ name: 'send', pending: 0 }]);
  });

  test.each(['timer', 'sessionEnded'] as const)('undoes a %s that is set aside', async (name) => {
    const { database, machine, runHooks } = await startWithHook(name, crash);
    runHooks();
    expect(machine.backlogs?.().timers).toMatchObject([{ pending: 0, setAside: 1 }]);
    expect(database).toMatchObject({ rows: [], committed: [], savepoints: [] });
  });

  test('undoes a migration that throws', async () => {
    const { database, runHooks } = await startWithHook('migrate', crash);
    expect(runHooks()).toContain('migration 2 failed: broken');
    expect(database).toMatchObject({ rows: [], committed: [], savepoints: [] });
  });

  test.each(hooks)('does not undo %s if it returns', async (name) => {
    const { database, runHooks } = await startWithHook(name, (state) => state.insert(name));
    runHooks();
    expect(database).toMatchObject({ rows: [name], savepoints: [] });
  });

  test('undoes every query, whether it returns or throws', async () => {
    const { commands, database, queries } = start();
    await commands.insert('a');
    expect(await queries.insert('b')).toBe(2);
    await expect(queries.crash()).rejects.toEqual(errorWith('RSL_QUERY_FAILED', 'broken'));
    await expect(queries.refuse()).rejects.toMatchObject({ code: 'refused' });
    expect(database).toMatchObject({ rows: ['a'], savepoints: [] });
  });
});

describe('a failure of the store', () => {
  test.each([
    ['insert', 'insert'],
    ['insert', 'insertOrRefuse'],
    ['begin', 'insert'],
    ['release', 'insert'],
    ['rollBack', 'crash'],
    ['rollBack', 'refuse'],
  ] as const)('in %s gives the command %s no result', (failing, name) => {
    const solo = start();
    solo.database.failing = failing;
    const { error, results } = executeOne(solo, name);
    expect(error).toMatchObject({ code: 'RSL_STORAGE_FAILED' });
    expect(results).toEqual([]);
  });

  test('in a query fails the query, and then the next slot', async () => {
    const solo = start();
    solo.database.failing = 'insert';
    await expect(solo.queries.insert('a')).rejects.toEqual(storageFailed);
    solo.database.failing = undefined;
    const { error, results } = executeOne(solo, 'insert');
    expect(error).toMatchObject({ code: 'RSL_STORAGE_FAILED' });
    expect(results).toEqual([]);
  });

  test('is assumed if isStoreFault throws', () => {
    const isStoreFault = (): boolean => expect.unreachable();
    const { error, results } = executeOne(start({}, { isStoreFault }), 'crash');
    expect(error).toMatchObject({ code: 'RSL_STORAGE_FAILED' });
    expect(results).toEqual([]);
  });

  test('is assumed if a savepoint function returns a promise', () => {
    const solo = start({}, { release: () => Promise.resolve() });
    expect(executeOne(solo, 'insert')).toEqual({
      error: errorWith('RSL_STORAGE_FAILED', 'store.release returned a promise'),
      results: [],
    });
  });

  describe.each(['insert', 'begin', 'release'] as const)('in %s', (failing) => {
    test.each(hooks)('is not blamed on %s', async (name) => {
      const { database, runHooks } = await startWithHook(name, (state) => state.insert(name));
      database.failing = failing;
      expect(runHooks).toThrow(storageFailed);
    });
  });

  test('in the middle of a slot hides that slot from a query that was waiting', async () => {
    const solo = start();
    const read = solo.queries.rows();
    solo.database.failing = 'release';
    executeOne(solo, 'insert');
    await expect(read).rejects.toEqual(errorWith('RSL_QUERY_FAILED', 'in the middle of a slot'));
  });

  test.each(['begin', 'rollBack'] as const)('in %s gives a query no result', async (failing) => {
    const { database, queries } = start();
    database.failing = failing;
    await expect(queries.rows()).rejects.toEqual(storageFailed);
  });

  test("in a query's rollback keeps its writes from all later calls", async () => {
    const { commands, database, queries } = start();
    database.failing = 'rollBack';
    await expect(queries.insert('from a query')).rejects.toEqual(storageFailed);
    database.failing = undefined;
    await expect(queries.rows()).rejects.toEqual(storageFailed);
    await expect(commands.insert('a')).rejects.toEqual(storageFailed);
    expect(database.committed).toEqual([]);
  });

  test.each(['insert', 'release'] as const)('in %s stops only its own replica', async (failing) => {
    const group = await new MachineGroup(define(), { store: () => new Database() }).createGroup();
    const { id } = await group.cluster.follower();
    const leader = await group.cluster.leader();
    group.machine(id).state.failing = failing;
    await expect(group.commands(id).insert('a')).rejects.toMatchObject({ outcome: 'unknown' });
    await until('the replica to stop', () => group.replica(id).status().state === 'stopped');
    expect(group.replica(id).status().reason).toEqual(storageFailed);
    expect(group.machine(id).state.committed).toEqual([]);
    expect(await group.commands(leader.id).insert('b')).toBe(2);
  });
});
