/** Only `createGroup` creates a group. A node without data waits, however long that takes. */
import { idsOf, patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, test } from 'vitest';

const three = [1, 2, 3];

/** Resolves once each node has logged that it still has no group, which takes several seconds. */
async function waitForWarnings(group: TestGroup, ids: readonly number[]): Promise<void> {
  for (const id of ids) {
    const advice = new RegExp(`^${id}: waiting for a group.* node\\.createGroup\\(\\)`, 'm');
    await expect.poll(() => group.warnings.join('\n')).toMatch(advice);
  }
}

test('nodes log what they wait for, and createGroup waits for all of them', async () => {
  const group = await TestGroup.create();
  const opened = (await group.start(3, three)).commands.open('alice', patiently);
  const created = (await group.start(1, three)).createGroup();
  await waitForWarnings(group, [1, 3]);
  expect(group.warnings.join()).toContain(`cannot reach 2 at ${group.address(2)}`);
  expect(idsOf(group.node(1))).toEqual([]);
  await group.start(2, three);
  expect(await created).toBe('created');
  await opened;
  for (const id of three) expect(await group.balanceOn(id)).toBe(0n);
});

test('a call that timed out can be repeated, also on several nodes at once', async () => {
  const group = await TestGroup.create();
  const first = await group.start(1, three);
  await expect(first.createGroup({ timeoutMs: 100 })).rejects.toMatchObject({
    code: 'RSL_CREATION_INCOMPLETE',
    message: expect.stringContaining('cannot reach members 2, 3; start every member'),
  });
  for (const id of [2, 3]) await group.start(id, three);
  const outcomes = await Promise.all(three.map((id) => group.node(id).createGroup()));
  expect(outcomes).toContain('created');
  expect(await first.createGroup()).toBe('already-exists');
});

test('a program that creates the group at every start fails at its first restart', async () => {
  const group = await TestGroup.create();
  await group.startWithAccount([1]);
  await group.stop(1);
  await expect((await group.start(1, [1])).createGroup()).rejects.toMatchObject({
    code: 'RSL_GROUP_EXISTS',
    message: expect.stringContaining('create a group only once'),
  });
  expect(await group.balanceOn(1)).toBe(5n);
});

test('a node that is not listed cannot create the group', async () => {
  const group = await TestGroup.create();
  const node = await group.start(4, three, { listen: group.address(4) });
  await expect(node.createGroup()).rejects.toThrow(/^members: does not list this node \(ID 4\)/);
});

test.each([
  { original: [1], added: [2, 3] },
  { original: [3, 1, 2], added: [4, 5, 6] },
])('nodes $original lose their disks, and wait for the nodes added later', async (ids) => {
  const { added, original } = ids;
  const group = await TestGroup.create();
  const first = await group.startWithAccount(original);
  for (const id of added) await group.start(id, [...original, ...added]);
  await first.members.add(group.members(...added), patiently);
  await first.members.demote(original, patiently);
  await group.stop(...added);
  for (const id of original) await group.wipe(id);
  group.warnings.length = 0;

  for (const id of original) await group.start(id, original);
  await waitForWarnings(group, original);
  for (const id of original) {
    expect(group.node(id).status().configuration).toBe(0);
    await expect(group.node(id).commands.open('bob', { timeoutMs: 100 })).rejects.toMatchObject({
      outcome: 'not-executed',
      message: expect.stringContaining('createGroup()'),
    });
  }

  for (const id of original) await group.stop(id);
  for (const id of [...added, ...original]) await group.start(id, [...original, ...added]);
  for (const id of original) expect(await group.balanceOn(id)).toBe(5n);
});

test('a node without a group does not listen for errors, which would hide a failure', async () => {
  const group = await TestGroup.create();
  const node = await group.start(1, [1, 2, 3]);
  node.removeAllListeners('error');
  expect(node.replica.listenerCount('error')).toBe(0);
});
