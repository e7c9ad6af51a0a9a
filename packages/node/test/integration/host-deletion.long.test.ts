/** A deleted group stays deleted, and never mixes with a new group of the same name. */
import fs from 'node:fs';
import { join } from 'node:path';
import { type BankNode, patiently } from '@rsl/fixtures/node/test-group.ts';
import { TestHosts } from '@rsl/fixtures/node/test-hosts.ts';
import { expect, onTestFinished, test, vi } from 'vitest';

const eventually = { timeout: patiently.timeoutMs };
const stillHasGroup = 'still has the group of this name that was deleted';

async function expectToStayOut(node: BankNode): Promise<void> {
  const alarm = { kind: 'not-admitted', message: expect.stringContaining(stillHasGroup) };
  await vi.waitFor(() => expect(node.status().alarms).toMatchObject([alarm]), eventually);
  expect(node.status()).toMatchObject({ configuration: 0, executedThrough: 0 });
}

test('a new group does not join the old one on a host that missed the deletion', async () => {
  const hosts = await TestHosts.start(3);
  await hosts.createGroup('bank', 5n);
  expect(await hosts.node(3, 'bank').queries.balance('alice', patiently)).toBe(5n);
  await hosts.host(3).close();
  for (const id of [1, 2]) await hosts.host(id).deleteGroup('bank');
  await hosts.host(1).close();
  for (const id of [1, 3]) await hosts.startHost(id);
  for (const id of hosts.ids) await hosts.startNode(id, 'bank');

  for (const id of [1, 2]) await expectToStayOut(hosts.node(id, 'bank'));
  await expect(hosts.node(1, 'bank').createGroup()).rejects.toMatchObject({
    code: 'RSL_GROUP_EXISTS',
    message: expect.stringContaining(stillHasGroup),
  });

  // Follow the advice of the error.
  await Promise.all(hosts.ids.map((id) => hosts.host(id).deleteGroup('bank')));
  await hosts.createGroup('bank', 7n);
  expect(await hosts.node(3, 'bank').queries.balance('alice', patiently)).toBe(7n);
});

test('a deleted member returns to its group only by being removed and added', async () => {
  const hosts = await TestHosts.start(3);
  const node = await hosts.createGroup('bank', 5n);
  await hosts.host(3).deleteGroup('bank');
  const returning = await hosts.startNode(3, 'bank');
  await expectToStayOut(returning);

  await node.members.remove(3, patiently);
  await node.members.add(hosts.places.members(3), patiently);
  expect(await returning.queries.balance('alice', patiently)).toBe(5n);
});

test('a host that has lost its disk rejoins its groups by itself', async () => {
  const hosts = await TestHosts.start(3);
  await hosts.createGroup('bank', 5n);
  await hosts.host(3).close();
  fs.rmSync(hosts.places.dataDir(3), { recursive: true });
  await hosts.startHost(3);
  const node = await hosts.startNode(3, 'bank');
  expect(await node.queries.balance('alice', patiently)).toBe(5n);
});

test("a deleted group's client sends nothing to the new group, even before it exists", async () => {
  const hosts = await TestHosts.start(1);
  await hosts.createGroup('bank', 5n);
  const client = hosts.connect('bank');
  await client.commands.open('bob', patiently);
  await hosts.host(1).deleteGroup('bank');
  const node = await hosts.startNode(1, 'bank');
  await vi.waitFor(async () => {
    await expect(client.status({ timeoutMs: 100 })).rejects.toThrow('has no group yet');
  }, eventually);

  const opening = client.commands.open('carol', patiently);
  await node.createGroup();
  await expect(opening).rejects.toThrow('the same name and other data');
  for (const id of ['alice', 'bob', 'carol'])
    expect(await node.queries.balance(id, patiently)).toBeUndefined();
});

test('a deletion that ends at any step is undone, or finished by the next start', async () => {
  const hosts = await TestHosts.start(1);
  const groups = join(hosts.places.dataDir(1), 'groups');
  onTestFinished(() => void vi.restoreAllMocks());
  const outcomes = new Set<string>();
  for (let failAt = 1; !outcomes.has('completed'); failAt += 1) {
    if (hosts.host(1).listGroups().length === 0)
      await (await hosts.createGroup('bank', 5n)).snapshots.saveNow();
    await hosts.host(1).listNodes().get('bank')?.close();
    let step = 0;
    for (const name of ['open', 'readdir', 'rename', 'rm'] as const) {
      const original = fs.promises[name] as (...args: unknown[]) => Promise<never>;
      const failOrRun = (...args: unknown[]) =>
        (step += 1) >= failAt ? Promise.reject(new Error('a crash')) : original(...args);
      vi.spyOn(fs.promises, name).mockImplementation(failOrRun);
    }
    const isCompleted = await hosts
      .host(1)
      .deleteGroup('bank')
      .catch(() => false);
    vi.restoreAllMocks();
    const isKept = hosts.host(1).listGroups().includes('bank');
    outcomes.add(isCompleted ? 'completed' : isKept ? 'undone' : 'finished later');

    // Alternate between starting the host again, and starting only the group.
    if (failAt % 2 === 0) {
      await hosts.host(1).close();
      await hosts.startHost(1);
      expect(fs.readdirSync(groups)).toEqual(isKept ? ['bank'] : []);
    }
    const node = await hosts.startNode(1, 'bank');
    expect(fs.readdirSync(groups)).toEqual(['bank']);
    expect(node.status().configuration).toBe(isKept ? 1 : 0);
    expect(node.snapshots.list).toHaveLength(isKept ? 1 : 0);
    if (!isKept) await hosts.host(1).deleteGroup('bank');
  }
  expect([...outcomes]).toEqual(['undone', 'finished later', 'completed']);
});

test('a host that cannot list its groups fails with RSL_STORAGE_UNUSABLE', async () => {
  const hosts = await TestHosts.start(1);
  const { readdirSync } = fs;
  let callsLeft = 0;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(fs, 'readdirSync').mockImplementation(((path: string, options: never) => {
    if (path.endsWith('groups') && callsLeft-- <= 0) throw new Error('EIO');
    return readdirSync(path, options);
  }) as never);
  expect(() => hosts.host(1).listGroups()).toThrow(/cannot use .*groups/);
  await hosts.host(1).close();
  callsLeft = 1; // The search for unfinished restores comes first.
  await expect(hosts.startHost(1)).rejects.toMatchObject({ code: 'RSL_STORAGE_UNUSABLE' });
});
