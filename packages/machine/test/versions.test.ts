/** Tests new commands and migrations during an upgrade. */
import { defineMachine } from '@rsl/machine';
import { expect, test } from 'vitest';
import { until } from '../../core/test/cluster.ts';
import { errorWith, MachineGroup, Solo } from './fixture.ts';

const state = () => ({ events: [] as string[] });
type Events = ReturnType<typeof state>;
const add = ({ events }: Events, text: string): number => events.push(text);

const v1 = defineMachine({ state, commands: { add } });
const v3 = defineMachine({
  version: 3,
  state,
  commands: { add, addNew: add },
  queries: { count: ({ events }) => events.length },
  migrate: {
    2: ({ events }, { slot }) => events.push(`2 in ${slot}`),
    3: ({ events }, { slot }) => events.push(`3 in ${slot}`),
  },
});

const notActive = errorWith('RSL_VERSION_NOT_ACTIVE', 'retry once every voter');

async function startMixedGroup() {
  const group = new MachineGroup(v3);
  group.releases.set(3, v1);
  return group.bootstrap();
}

async function upgrade(group: Awaited<ReturnType<typeof startMixedGroup>>): Promise<void> {
  await group.restart(3, v3);
  await until('version 3', () => group.replica(1).status().settings.applicationVersion === 3);
}

test('new commands and queries are refused until all voters run their version', async () => {
  const group = await startMixedGroup();
  await group.commands().add('old');
  await expect(group.commands().addNew('early')).rejects.toEqual(notActive);
  await expect(group.connect().commands.addNew('early')).rejects.toEqual(notActive);
  await expect(group.queries().count()).rejects.toEqual(notActive);
  for (const { events } of await group.states()) expect(events).toEqual(['old']);

  await upgrade(group);
  expect(await group.commands().addNew('new')).toBe(4);
  expect(await group.queries().count()).toBe(4);
});

test('migrations run once, in order and in one slot, on all replicas and in a replay', async () => {
  const group = await startMixedGroup();
  await group.commands().add('old');
  await upgrade(group);
  await group.commands().addNew('new');
  await group.restart(2);
  const states = await group.states();
  const slot = states[0]?.events[1]?.slice('2 in '.length);
  for (const { events } of states)
    expect(events).toEqual(['old', `2 in ${slot}`, `3 in ${slot}`, 'new']);
});

test('a new group accepts its newest commands at once', async () => {
  const group = new MachineGroup(v3);
  await Promise.all(group.cluster.ids.map((id) => group.cluster.start(id)));
  await group.replica(1).bootstrap(group.cluster.members);
  expect(await Promise.all([group.queries(2).count(), group.commands(2).addNew('a')])).toEqual([
    expect.any(Number),
    3,
  ]);
});

test('old and new code save the same bytes until the version rises', async () => {
  const [older, newer] = [new Solo(v1.create()), new Solo(v3.create())];
  await Promise.all([older.commands.add('a'), newer.commands.add('a')]);
  expect(newer.save()).toEqual(older.save());
});

test.each([1, 2, 3])(
  'a snapshot of version %i gets only the migrations it lacks',
  async (version) => {
    const live = new Solo(v3.create());
    live.version = version;
    live.execute();
    const restored = await new Solo(v3.create()).restoreFrom(live);
    for (const solo of [live, restored]) Object.assign(solo, { version: 3 }).execute();
    expect(restored.machine.state).toEqual(live.machine.state);
    expect(live.machine.state.events).toHaveLength(2);
  },
);

test('if the slot that raises the version is skipped, the next slot migrates', async () => {
  const live = new Solo(v3.create());
  // The group's version has risen in slot 1, for which the machine was not called.
  Object.assign(live, { slot: 1, version: 3 });
  const restored = await new Solo(v3.create()).restoreFrom(live);
  for (const solo of [live, restored]) {
    await solo.commands.addNew('a');
    expect(solo.machine.state.events).toEqual(['2 in 2', '3 in 2', 'a']);
  }
});
