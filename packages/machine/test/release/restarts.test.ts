/** Tests restarts that a check of the code must not refuse, and those that it must. */
import { defineMachine, type Machine } from '@rsl/machine';
import { expect, test } from 'vitest';
import { until, wait } from '../../../core/test/cluster.ts';
import { errorWith, MachineGroup } from '../fixture.ts';

const state = () => ({ items: [] as unknown[] });
type Items = ReturnType<typeof state>;
const commands = {
  add: ({ items }: Items, item: number) => items.push(item),
  open: ({ items }: Items) => items.push({ balance: 1 }),
};
const queries = { min: ({ items }: Items) => items.sort((a, b) => Number(a) - Number(b))[0] };
const plain = defineMachine({ state, commands, queries });

/** Long enough for every replica to execute and record the last slot. */
const settle = (): Promise<void> => wait(200);
const start = (machine: Machine = plain) =>
  new MachineGroup(machine as typeof plain, { checks: false }).bootstrap();

test('a query that tries to change the state does not prevent a restart', async () => {
  const group = await start();
  for (const item of [2, 1]) await group.commands().add(item);
  await expect(group.queries(3).min()).rejects.toMatchObject({ code: 'RSL_QUERY_FAILED' });
  await group.commands().add(3);
  await settle();
  await group.restart(3);
  expect(group.machine(3).state.items).toEqual([2, 1, 3]);
});

test('a voter that stops at a command that it lacks does not take it from the group', async () => {
  const group = await start();
  await settle();
  await group.cluster.stop(3);
  await group.commands().add(1);
  group.releases.set(3, defineMachine({ state, commands: { open: commands.open } }));
  await group.cluster.start(3);
  await until('replica 3 to stop', () => group.replica(3).status().state === 'stopped');
  expect(group.replica(3).status().reason).toEqual(errorWith('RSL_INCOMPATIBLE', 'command add'));
  await settle();
  expect(await group.commands().add(2)).toBe(2);
});

test('a query that tries to change the state before an audited call leaves no trace', async () => {
  const group = await start();
  for (const item of [2, 1]) await group.commands().add(item);
  await settle();
  await group.restart(3);
  await settle();
  for (const id of [1, 2, 3])
    await expect(group.queries(id).min()).rejects.toMatchObject({ code: 'RSL_QUERY_FAILED' });
  await group.commands().add(3);
  await settle();
  await group.cluster.stop(3);
  await group.cluster.start(3);
  expect(group.machine(3).state.items).toEqual([2, 1, 3]);
});
