/** Tests the queries of a defined machine. */
import { ApplicationError } from '@rsl/core';
import { errorWith, MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { expect, test } from 'vitest';

const list = defineMachine({
  state: () => ({ items: [] as { n: number }[] }),
  commands: { add: (state, n: number, { slot }) => (state.items.push({ n }), slot) },
  queries: {
    count: (state) => state.items.length,
    items: (state) => state.items,
    has: (state, wanted: { n: number }) => state.items.some(({ n }) => n === wanted.n),
    refuse(state) {
      throw new ApplicationError('refused', 'not today', state.items);
    },
    crash() {
      throw Object.create(null);
    },
    unsupported: () => ({ run() {} }),
  },
});

test('each consistency level waits for what it promises on a replica that is cut off', async () => {
  const group = await new MachineGroup(list).createGroup();
  const leader = (await group.cluster.leader()).id;
  const stale = (await group.cluster.follower()).id;
  group.cluster.shouldDeliver = (from, to) => from !== stale && to !== stale;
  const slot = await group.commands(leader).add(1);
  const { count } = group.queries(stale);

  expect(await count(undefined, { consistency: 'local' })).toBe(0);
  await expect(count(undefined, { timeoutMs: 50 })).rejects.toMatchObject({
    outcome: 'not-executed',
  });
  const waiting = [count(), count(undefined, { consistency: { atLeast: slot } })];
  group.cluster.shouldDeliver = () => true;
  expect(await Promise.all(waiting)).toEqual([1, 1]);
});

test('a remote client queries at every consistency level', async () => {
  const { commands, queries } = (await new MachineGroup(list).createGroup()).connect();
  const slot = await commands.add(7);
  for (const consistency of ['linearizable', 'local', { atLeast: slot }] as const)
    expect(await queries.items(undefined, { consistency })).toEqual([{ n: 7 }]);
  await expect(queries.refuse()).rejects.toBeInstanceOf(ApplicationError);
  await expect(queries.count({ consistency: 'local' } as never)).rejects.toThrow(
    'count(undefined, { consistency })',
  );
});

test('arguments, results and the data of errors are copies', async () => {
  const { commands, machine, queries } = new Solo(list.create());
  await commands.add(1);
  const wanted = { n: 1 };
  const has = queries.has(wanted);
  wanted.n = 2;
  expect(await has).toBe(true);

  const items = await queries.items();
  const error = (await queries.refuse().catch((e: unknown) => e)) as ApplicationError;
  await commands.add(2);
  expect([items, error.data]).toEqual([[{ n: 1 }], [{ n: 1 }]]);
  items.length = 0;
  expect(machine.state.items).toHaveLength(2);
});

test('a query that throws, or whose result is unsupported, fails only its caller', async () => {
  const { queries } = new Solo(list.create());
  await expect(queries.crash()).rejects.toEqual(errorWith('RSL_QUERY_FAILED', 'crash threw'));
  await expect(queries.unsupported()).rejects.toEqual(
    errorWith('RSL_UNSUPPORTED_VALUE', 'result.run is a function'),
  );
  expect(await queries.count()).toBe(0);
});

test.each<[string, unknown, unknown]>([
  ['count(undefined, { consistency })', { consistency: 'local' }, undefined],
  ['consistency: unknown level lokal; did you mean local?', undefined, { consistency: 'lokal' }],
  ['did you mean consistency?', undefined, { consistancy: 'local' }],
  ['consistency.atleast: unknown option', undefined, { consistency: { atleast: 1 } }],
  ['options: expected an object, got string', undefined, 'local'],
])('wrong options fail with "%s"', async (text, args, options) => {
  const { queries } = new Solo(list.create());
  await expect(queries.count(args as never, options as never)).rejects.toEqual(
    errorWith('RSL_INVALID_OPTION', text),
  );
});

const breakOff = (state: { n: number }): never => {
  state.n = 1;
  throw new Error('halfway');
};
const halfway = {
  state: () => ({ n: 0 }),
  commands: { breakOff },
  queries: { n: (state: { n: number }) => state.n },
};

test('a query does not see the changes of a command that has thrown', async () => {
  const { commands, queries } = new Solo(defineMachine(halfway).create());
  const read = queries.n();
  await expect(commands.breakOff()).rejects.toThrow('halfway');
  expect(await read).toBe(0);
});

test('a query that tries to change the state does not prevent a restart', async () => {
  const queries = { breakOff };
  const machine = defineMachine({ ...halfway, commands: { add: (s) => (s.n += 1) }, queries });
  const group = await new MachineGroup(machine).createGroup();
  await expect(group.queries(3).breakOff()).rejects.toMatchObject({ code: 'RSL_QUERY_FAILED' });
  await group.commands(3).add();
  await group.restart(3);
  expect(await group.commands(3).add()).toBe(2);
});

test('a query does not see the empty state that a broken-off load leaves', async () => {
  const source = new Solo(list.create());
  await source.machine.editOffline((state) => Object.assign(state, { pad: 'x'.repeat(300_000) }));
  const solo = new Solo(list.create());
  const loading = solo.restoreFrom(
    Object.assign(new Solo(list.create()), { save: () => source.save().subarray(0, -1) }),
  );
  await expect(loading).rejects.toThrow('incomplete');
  await expect(solo.queries.count()).rejects.toEqual(errorWith('RSL_QUERY_FAILED', 'snapshot'));
});
