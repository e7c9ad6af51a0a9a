/** Rejoining and changing a group with the `members` option and `node.members`. */
import { once } from 'node:events';
import type { bank } from '@rsl/fixtures/node/bank.ts';
import { idsOf, patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, test } from 'vitest';
import { connect } from '../../src/index.ts';

const three = [1, 2, 3];
const four = [1, 2, 3, 4];

const isVoting = (group: TestGroup, id: number) => (): boolean =>
  ['follower', 'leader'].includes(group.node(id).status().state);

test('a majority restarts alone', async () => {
  const group = await TestGroup.create();
  await group.startWithAccount(three);
  for (const id of three) await group.balanceOn(id);
  await group.stop(1, 2, 3);
  await group.start(3, three);
  await group.start(2, three);
  expect(await group.node(2).commands.deposit({ id: 'alice', amount: 1n }, patiently)).toBe(6n);
});

test('after a membership change, nodes can restart with the old or new member list', async () => {
  const group = await TestGroup.create();
  await group.startWithAccount(three);
  await group.start(4, four);
  const retired = once(group.node(3), 'retired');
  await group.node(2).members.change({ remove: 3, add: group.members(4) });
  await retired;
  await group.stop(1, 2, 3, 4);
  await group.start(1, three);
  await group.start(2, [2]);
  await group.start(4, [1, 2, 4]);
  for (const id of [1, 2, 4]) {
    expect(await group.balanceOn(id)).toBe(5n);
    expect(idsOf(group.node(id))).toEqual([1, 2, 4]);
  }
});

test.each([
  ['all four', 'before', four],
  ['all four', 'after', four],
  ['the old three', 'before', three],
  ['the old three', 'after', three],
])('a node that lists %s joins if it starts %s the call to add', async (_, when, ids) => {
  const group = await TestGroup.create();
  await group.startWithAccount(three);
  const start = () => group.start(4, ids, { listen: group.address(4) });
  if (when === 'before') await start();
  let onProgress = (): void => {};
  const isWaiting = new Promise<void>((resolve) => {
    onProgress = resolve;
  });
  const added = group.node(3).members.add(group.members(4), { onProgress });
  if (when === 'after') await isWaiting.then(start);
  expect(await added).toEqual({ configuration: 2, waitingFor: [] });
  expect(await group.balanceOn(4)).toBe(5n);
  await expect.poll(isVoting(group, 4)).toBe(true);
});

test('a new node that starts before the group exists does not help to create it', async () => {
  const group = await TestGroup.create();
  await group.start(4, four);
  await group.startWithAccount(three);
  expect(idsOf(group.node(1))).toEqual(three);
  await expect.poll(() => group.warnings.join()).toContain('4: this replica is not a member');
});

test('a new node with the lowest ID joins, and creates no second group', async () => {
  const group = await TestGroup.create();
  await group.startWithAccount([2, 3]);
  const node = await group.start(1, three);
  await group.node(2).members.add(group.members(1));
  expect(await group.balanceOn(1)).toBe(5n);
  expect(idsOf(node)).toEqual(three);
});

test('every node may add the same member, also right after its start', async () => {
  const group = await TestGroup.create();
  await group.startWithAccount(three);
  await group.stop(...three);
  const adds: Promise<unknown>[] = [];
  for (const id of three) adds.push((await group.start(id, three)).members.add(group.members(4)));
  await group.start(4, four);
  for (const result of await Promise.all(adds)) expect(result).toMatchObject({ configuration: 2 });
  const { members } = group.node(4);
  expect(await members.add(group.members(4))).toMatchObject({ configuration: 2 });
  await expect(members.add({ 4: group.address(5) })).rejects.toMatchObject({ rule: 'new-id' });
  await expect(members.promote(5)).rejects.toMatchObject({ rule: 'known-member' });
  await expect(members.remove([0])).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
});

test('an observer changes role and address, and emits no error when it is removed', async () => {
  const group = await TestGroup.create();
  const { members } = await group.startWithAccount([1]);
  await group.start(2, [1, 2]);
  await members.add(group.members(2), { role: 'observer' });
  expect(members.list()[1]).toMatchObject({ id: 2, role: 'observer', address: group.address(2) });
  await members.promote(2);
  expect(members.list()[1]?.role).toBe('voter');
  await group.node(2).members.demote([2]);
  await group.stop(2);
  const moved = await group.start(2, [], { members: { 1: group.address(1), 2: group.address(5) } });
  await expect.poll(() => members.list()[1]?.address).toBe(group.address(5));
  await members.move({ 2: group.address(5) }); // The node has already stored this address.
  expect(members.list()[1]).toMatchObject({ role: 'observer', address: group.address(5) });
  const stopped = once(moved, 'stopped'); // This rejects if `error` is emitted first.
  await members.remove(2);
  expect(await stopped).toMatchObject([{ error: { code: 'RSL_RETIRED' } }]);
});

test.each([1, 3])('node %i gets its state and its vote back after it was wiped', async (id) => {
  const group = await TestGroup.create();
  await group.startWithAccount(three);
  await group.wipe(id);
  await group.start(id, three);
  await expect.poll(isVoting(group, id)).toBe(true);
  await group.stop(2);
  expect(await group.node(id).commands.deposit({ id: 'alice', amount: 1n }, patiently)).toBe(6n);
});

test('without automatic renewal, a wiped node says what to do, and can do it itself', async () => {
  const group = await TestGroup.create();
  await group.startWithAccount(three, { renewsLostStores: false });
  await group.wipe(3);
  const node = await group.start(3, three, { renewsLostStores: false });
  await expect.poll(() => group.warnings.join()).toMatch(/3: member 3 .* members\.renew/);
  expect(await group.balanceOn(3)).toBe(5n);
  expect(node.status().state).toBe('non-voter');
  await node.members.renew(3);
  await expect.poll(isVoting(group, 3)).toBe(true);
});

test('a wiped majority creates no second group', async () => {
  const group = await TestGroup.create();
  await group.startWithAccount(three);
  await group.balanceOn(3);
  const stores = () =>
    group
      .node(1)
      .members.list()
      .map(({ store }) => store);
  const original = stores();
  // If node 3 took over and still led, it would receive the write, whose outcome would be unknown.
  await group.node(3).replica.setCanLead(false);
  await expect.poll(() => group.node(3).status().leader).toBeOneOf([1, 2]);
  await Promise.all([group.wipe(1), group.wipe(2)]);
  // So it would be if node 3 still named node 2 as the leader, and the write were forwarded there.
  await expect.poll(() => group.node(3).status().leader).toBeUndefined();
  for (const id of [1, 2]) await group.start(id, three);
  await expect.poll(stores).toEqual(original);
  const write = group.node(1).commands.open('bob', { timeoutMs: 200 });
  await expect(write).rejects.toMatchObject({ outcome: 'not-executed' });
});

test('a client that knows one follower finds a leader that was added later', async () => {
  const group = await TestGroup.create();
  const first = await group.startWithAccount([1]);
  await group.start(2, [1, 2]);
  await first.members.change({ add: group.members(2), demote: 1 });
  const client = connect<typeof bank>({ addresses: [group.address(1)] });
  expect(await client.queries.balance('alice', patiently)).toBe(5n);
  await expect.poll(() => client.client.connectedTo).toBe(group.address(2));
  await client.close();
});

test('a second group that is created by mistake raises alarms, and can be undone', async () => {
  const group = await TestGroup.create();
  const first = await group.startWithAccount([1]);
  for (const id of [2, 3]) await group.start(id, three);
  await first.members.add(group.members(2, 3));
  await Promise.all([group.stop(2, 3), group.wipe(1)]);
  await group.startWithAccount([1]);
  for (const id of [2, 3]) await group.start(id, three);
  for (const id of [2, 3])
    await expect.poll(() => group.warnings.join()).toContain(`${id}: two groups have the same`);
  await expect
    .poll(() => group.warnings.join())
    .toMatch(/1: refused replica .: it claims to be in another group/);
  expect(await group.balanceOn(2)).toBe(5n);
  await group.wipe(1);
  await group.start(1, three);
  expect(await group.balanceOn(1)).toBe(5n);
  for (const id of three) await expect.poll(() => group.node(id).status().alarms).toEqual([]);
});

test('no write is lost if every disk is wiped in turn, each after the last renewal', async () => {
  const group = await TestGroup.create();
  await group.startWithAccount(three);
  for (const id of three) {
    await group.wipe(id);
    const node = await group.start(id, three);
    await expect.poll(isVoting(group, id)).toBe(true);
    await node.commands.deposit({ id: 'alice', amount: 1n }, patiently);
    for (const other of three) expect(await group.balanceOn(other)).toBe(5n + BigInt(id));
  }
});

test('a change waits for other changes, including one that has just timed out', async () => {
  const group = await TestGroup.create();
  const { members } = await group.startWithAccount([1, 2]);
  for (const id of [3, 4, 5]) await group.start(id, [1, 2, id]);
  const neverStarted = members.add(group.members(6), { timeoutMs: 1_000 });
  await expect(neverStarted).rejects.toMatchObject({ code: 'RSL_CHANGE_UNFINISHED' });
  await Promise.all([
    members.add(group.members(3)),
    members.add(group.members(4)),
    group.node(2).members.add(group.members(5)),
  ]);
  expect(await group.balanceOn(1)).toBe(5n);
  expect(idsOf(group.node(1))).toEqual([1, 2, 3, 4, 5]);
});

test('a dead member is replaced in two steps, neither of which waits for it', async () => {
  const group = await TestGroup.create();
  const { members } = await group.startWithAccount(three);
  await group.stop(3);
  await group.start(4, four);
  const forADay = { timeoutMs: 86_400_000 };
  expect(await members.add(group.members(4), forADay)).toMatchObject({ waitingFor: [3] });
  expect(await members.remove(3, forADay)).toEqual({ configuration: 3, waitingFor: [] });
});

test('a node that missed two changes finds the group once its list is updated', async () => {
  const group = await TestGroup.create();
  await group.startWithAccount(three);
  await group.balanceOn(3);
  await group.stop(3);
  const added = await group.start(4, four);
  await group.node(2).members.add(group.members(4));
  expect(await added.members.remove(1, { timeoutMs: 5_000 })).toMatchObject({ waitingFor: [3] });
  await added.commands.deposit({ id: 'alice', amount: 1n }, patiently);
  await group.stop(1, 2, 4);
  await group.start(3, three);
  await group.start(4, four);
  await expect.poll(() => group.warnings.join()).toMatch(/3: replica 4 claims .* current members/);
  await group.stop(3);
  await group.start(3, four);
  expect(await group.balanceOn(3)).toBe(6n);
});
