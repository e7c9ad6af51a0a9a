/** Tests the deploy of an edit that no replayed slot shows, so that only the quorum can find it. */
import { ApplicationError } from '@rsl/core';
import { defineMachine } from '@rsl/machine';
import { afterEach, describe, expect, test } from 'vitest';
import { clusterMode, until, wait } from '../../../core/test/cluster.ts';
import { errorWith, MachineGroup } from '../fixture.ts';

const releaseWith = (factor: number) =>
  defineMachine({
    state: () => ({ total: 0 }),
    commands: {
      ping: () => 'pong',
      refuse() {
        throw new ApplicationError('refused', 'no');
      },
      add: (state, amount: number) => (state.total += factor * amount),
      addSilently: (state, amount: number) => void (state.total += factor * amount),
    },
    queries: { total: (state) => state.total },
  });
const [original, edited] = [releaseWith(1), releaseWith(2)];

async function startWithEdit(...ids: number[]) {
  const group = await new MachineGroup(original, { checks: false }).bootstrap();
  await group.commands().ping();
  for (const id of ids) await group.restart(id, edited);
  await group.commands().ping();
  return group;
}

const reasonOfStop = async (group: Awaited<ReturnType<typeof startWithEdit>>, id: number) => {
  await until(`replica ${id} to stop`, () => group.replica(id).status().state === 'stopped');
  return group.replica(id).status().reason;
};

describe.each([
  ['inline', false],
  ['with a worker', true],
])('%s', (_, useWorker) => {
  const start = (...ids: number[]) => ((clusterMode.useWorker = useWorker), startWithEdit(...ids));
  afterEach(() => void (clusterMode.useWorker = false));

  test.each(['add', 'addSilently'] as const)(
    'a new minority stops without acknowledging %s, and the old code starts again',
    async (name) => {
      const group = await start(3);
      await expect(group.commands(3)[name](5)).rejects.toMatchObject({ outcome: 'unknown' });
      const named = useWorker ? 'differ' : `the command ${name}`;
      expect(await reasonOfStop(group, 3)).toEqual(errorWith('RSL_DIVERGED', named));
      expect(await group.queries(1).total()).toBe(5);
      await group.restart(3, original);
      await until('the alarm to end', () => group.replica(3).status().alarms.length === 0);
      expect(await group.queries(3).total()).toBe(5);
    },
  );

  test('an old minority stops without acknowledging its result', async () => {
    const group = await start(3, 2);
    await expect(group.commands(1).add(5)).rejects.toMatchObject({ outcome: 'unknown' });
    expect(await reasonOfStop(group, 1)).toMatchObject({ code: 'RSL_DIVERGED' });
    expect(await group.queries(2).total()).toBe(10);
  });

  test("a minority serves no read of the state that another replica's call changed", async () => {
    const group = await start(3);
    await group.queries(3).total();
    expect(await group.commands(1).add(5)).toBe(5);
    await expect(group.queries(3).total()).rejects.toMatchObject({ code: 'RSL_DIVERGED' });
  });

  test("a client gets the quorum's result, whichever replica it uses", async () => {
    const group = await start(3);
    const clients = [group.connect(), group.connect(), group.connect()];
    await group.replica(3).campaign();
    const totals = await Promise.all(clients.map(({ commands }) => commands.add(5)));
    expect(totals.toSorted((a, b) => a - b)).toEqual([5, 10, 15]);
  });

  test('withheld results keep their order and their errors', async () => {
    const group = await start();
    await group.restart(3);
    const commands = group.commands(3);
    const order: unknown[] = [];
    const calls = Array.from({ length: 300 }, (_, i) =>
      (i % 3 === 0 ? commands.refuse() : commands.add(1)).then(
        () => void order.push(i),
        (error: ApplicationError) => void order.push(error.code === 'refused' ? i : error),
      ),
    );
    // Later slots execute while those results are withheld.
    await Promise.all([...calls, group.commands(1).ping(), group.commands(2).ping()]);
    expect(order).toEqual(Array.from({ length: 300 }, (_, i) => i));
  });
});

test('a withheld command is not sent again to a new leader', async () => {
  const group = await startWithEdit();
  await group.restart(3);
  const slot = group.replica(3).executedThrough;
  const added = group.commands(3).add(5);
  await until('the command to execute', () => group.replica(3).executedThrough > slot);
  const next = (await group.cluster.leader()).id === 1 ? 2 : 1;
  await group.replica(next).campaign();
  expect(await added).toBe(5);
  expect(await group.queries(3).total()).toBe(5);
});

test('a graceful close delivers a withheld result', async () => {
  const group = await startWithEdit();
  await group.restart(3);
  await group.queries(3).total();
  const slot = group.replica(3).executedThrough;
  const added = group.commands(3).add(5);
  await until('the command to execute', () => group.replica(3).executedThrough > slot);
  await group.replica(3).close();
  expect(await added).toBe(5);
});

test('the previous code starts after wrong code was closed before any verdict', async () => {
  const group = await startWithEdit(3);
  await group.cluster.stop(2);
  await group.commands(3).ping();
  const added = group.commands(3).add(5);
  const rejection = expect(added).rejects.toMatchObject({ outcome: 'unknown' });
  await wait(300);
  await group.restart(3, original);
  await rejection;
  expect(await group.queries(3).total()).toBe(5);
});

test('a member stops if it executes the calls that it missed differently', async () => {
  const group = await startWithEdit();
  await group.cluster.stop(3);
  await group.commands(1).addSilently(5);
  group.releases.set(3, edited);
  await group.cluster.start(3);
  await expect(group.queries(3).total()).rejects.toThrow('diverged');
  expect(await reasonOfStop(group, 3)).toEqual(errorWith('RSL_DIVERGED', 'addSilently'));
  await group.restart(3, original);
  await until('the alarm to end', () => group.replica(3).status().alarms.length === 0);
  expect(await group.queries(3).total()).toBe(5);
});
