/** Groups whose members come back under new addresses. */
import { createAuthority, issueMemberCertificate } from '@rsl/certificates';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, test } from 'vitest';

const three = [1, 2, 3];

test('all nodes restart with a corrected list, and the group stores the addresses', async () => {
  const [group, authority] = [await TestGroup.create(), await createAuthority()];
  const tlsOf = (id: number) => issueMemberCertificate(authority, { group: 'default', id });
  for (const id of three) await group.start(id, three, { tls: await tlsOf(id) });
  await group.node(1).createGroup();
  await group.node(1).commands.open('alice', patiently);
  await group.node(1).commands.deposit({ id: 'alice', amount: 5n }, patiently);
  for (const id of three) await group.balanceOn(id);
  await group.stop(...three);
  // Nodes 1 and 2 swap their addresses, and node 3 gets a new one.
  const members = { 1: group.address(2), 2: group.address(1), 3: group.address(4) };
  for (const id of three) await group.start(id, three, { members, tls: await tlsOf(id) });
  for (const id of three) expect(await group.balanceOn(id)).toBe(5n);
  const stored = () =>
    group
      .node(1)
      .members.list()
      .map(({ address }) => address);
  await expect.poll(stored, { timeout: 60_000 }).toEqual(Object.values(members));
});

test('an unchanged list does not undo a move, and its ignored parts are logged', async () => {
  const group = await TestGroup.create();
  const node = await group.startWithAccount([1]);
  await node.members.move({ 1: 'proxy.example:7001' });
  await group.stop(1);
  const restarted = await group.start(1, [1, 2]);
  expect(await group.balanceOn(1)).toBe(5n);
  expect(restarted.members.list()).toMatchObject([{ address: 'proxy.example:7001' }]);
  const warnings = expect.poll(() => group.warnings.join(), { timeout: 60_000 });
  await warnings.toContain('the group knows this node as proxy.example:7001');
  await warnings.toContain('has the IDs 1, 2, but the stored members are 1');
});

test('a node without an entry, as after `rsl-server join`, stores a changed `listen`', async () => {
  const group = await TestGroup.create();
  const first = await group.startWithAccount([1]);
  await group.start(2, [1], { listen: group.address(2) });
  await first.members.add(group.members(2), patiently);
  await group.stop(2);
  await group.start(2, [1], { listen: group.address(3) });
  const stored = () => first.members.list().at(-1)?.addresses;
  const expected = { tcp: group.address(3), client: group.address(3) };
  await expect.poll(stored, { timeout: 60_000 }).toEqual(expected);
});
