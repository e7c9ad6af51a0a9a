/** Tests snapshots of a machine from `defineMachine` in a group. */
import { defineMachine, type MachineInstance, type State } from '@rsl/machine';
import { afterEach, expect, test } from 'vitest';
import { Group } from './group.ts';

const machine = defineMachine({
  state: () => ({ values: new Map<string, unknown>() }),
  commands: {
    draw: ({ values }, key: string, { now, random }) =>
      values.set(key, [now, Float64Array.of(random())]).size,
    storeFunction: ({ values }) => values.set('bad', { onChange() {} }).size,
  },
});

let group: Group;
afterEach(() => group.close());

const instanceAt = (id: number) => group.machines.get(id) as ReturnType<typeof machine.create>;
const commandsAt = (id: number) => instanceAt(id).commands(group.replica(id) as never);
const create = (): MachineInstance => machine.create();

async function stateAt(id: number): Promise<State<typeof machine>> {
  await group.replica(id).barrier('linearizable');
  return instanceAt(id).state;
}

test('a replica that restarts from a snapshot continues exactly like the others', async () => {
  group = await new Group({ machine: create }).createGroup();
  await commandsAt(2).draw('before');
  await group.snapshotsOf(2).saveNow();
  await commandsAt(2).draw('replayed');
  await group.stop(2);
  await group.start(2);
  await group.leader();
  await commandsAt(2).draw('after');
  expect(await stateAt(2)).toStrictEqual(await stateAt(1));
  expect((await stateAt(2)).values.size).toBe(3);
});

test('an unsupported value fails its command, so that snapshots go on working', async () => {
  group = await new Group({ machine: create }).createGroup();
  await commandsAt(1).draw('kept');
  await expect(commandsAt(1).storeFunction()).rejects.toThrow(
    'state.values.get("bad").onChange is a function',
  );
  await expect(group.snapshotsOf(1).saveNow()).resolves.toHaveProperty('location');
  await group.stop(1);
  await group.start(1);
  await group.leader();
  expect([...(await stateAt(1)).values.keys()]).toEqual(['kept']);
});
