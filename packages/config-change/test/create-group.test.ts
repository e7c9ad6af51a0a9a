/** Tests that calling `createGroup` on a replica that can reach its group changes nothing. */
import { afterEach, expect, test } from 'vitest';
import { Group, memberAt } from './group.ts';

const first = [1, 2, 3];
let group: Group;
afterEach(() => group.close());

async function startAndCreate(id: number, ids = first): Promise<string> {
  return (await group.start(id, [])).createGroup(ids.map(memberAt));
}

async function restart(id: number, disk: 'kept' | 'lost', ids = first): Promise<string> {
  await group.replica(id).close();
  if (disk === 'lost') group.disks.delete(id);
  return startAndCreate(id, ids);
}

test('members, a new replica and a replica without its log all end up in one group', async () => {
  group = new Group();
  const outcomes = await Promise.all([1, 2, 3, 4].map((id) => startAndCreate(id)));
  expect(outcomes).toContain('created');
  expect(outcomes[3]).toBe('already-exists');
  await group.leader(first);
  await group.configChangeOf(1).change({ add: [{ ...memberAt(4), role: 'voter' }] });
  await expect(restart(1, 'kept')).rejects.toMatchObject({ code: 'RSL_GROUP_EXISTS' });
  expect(await restart(3, 'lost')).toBe('already-exists');
  expect(group.replica(3).status().configuration).toBe(2);
});

test('a replica without its log joins a group whose members have not changed', async () => {
  group = await new Group().createGroup(first);
  expect(await restart(3, 'lost')).toBe('already-exists');
  const contradicting = restart(2, 'kept', [1, 2]);
  await expect(contradicting).rejects.toMatchObject({ code: 'RSL_GROUP_EXISTS' });
});
