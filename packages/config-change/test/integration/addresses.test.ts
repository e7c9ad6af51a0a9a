/** Members that restart under other addresses than the configuration has. */
import { expect, onTestFinished, test } from 'vitest';
import { Group, memberAt } from '../group.ts';

const ids = [1, 2, 3];

async function createGroup(): Promise<Group> {
  const group = await new Group().createGroup(ids);
  onTestFinished(() => group.close());
  await group.proposeCommands(1, 3);
  return group;
}

async function restartAll(
  group: Group,
  actual: (id: number) => string,
  listed = actual,
): Promise<void> {
  for (const id of ids) await group.stop(id);
  const peers = ids.map((id) => ({ id, addresses: { memory: listed(id) } }));
  for (const id of ids) {
    group.addresses.set(id, actual(id));
    group.overrides.set(id, { peers });
    await group.start(id);
  }
}

test.each([
  ['new', (id: number) => `new:${id}`],
  ['rotated', (id: number) => `memory:${(id % 3) + 1}`],
])('a group restarts under %s addresses that `peers` lists', async (_, addressOf) => {
  const group = await createGroup();
  await restartAll(group, addressOf);
  await group.leader(ids);
  await group.proposeCommands(2, 3);
  await group.waitForConvergence(ids);
  expect(group.replica(1).status()).toMatchObject({ configuration: 1, members: ids.map(memberAt) });
});

test.each<[string, object]>([
  ['a long address', { move: [{ id: 2, addresses: { memory: 'x'.repeat(1_025) } }] }],
  ['a missing address', { move: [{ id: 2, addresses: { memory: 'memory:2', tcp: undefined } }] }],
  ['a numeric transport', { move: [{ id: 2, addresses: { memory: 'memory:2', 1: 'x' } }] }],
  ['an ID out of range', { add: [{ id: 65_536, addresses: { memory: 'memory:4' } }] }],
  ['an unknown role', { add: [{ id: 4, addresses: { memory: 'memory:4' }, role: 'learner' }] }],
])('a change with %s is refused, since no member could decode it', async (_, edit) => {
  const group = await createGroup();
  for (const id of ids) {
    await expect(group.configChangeOf(id).change(edit)).rejects.toMatchObject({
      rule: 'valid-members',
    });
  }
  await group.proposeCommands(1, 3);
  await group.waitForConvergence(ids);
});

test('outdated `peers` do not keep members from their stored addresses', async () => {
  const group = await createGroup();
  const move = ids.map((id) => ({ id, addresses: { memory: `new:${id}` } }));
  await group.configChangeOf(1).change({ move });
  await restartAll(
    group,
    (id) => `new:${id}`,
    (id) => `memory:${id}`,
  );
  await group.leader(ids);
  expect(group.replica(3).status().members).toMatchObject(move);
});
