/** Which members' heaps stop commands. The heaps are simulated. */
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, test } from 'vitest';

const createHeap = () => ({
  sizeBytes: 1e9,
  usedBytes: 0,
  measure() {
    return { oldBytes: this.usedBytes, youngBytes: 0 };
  },
  async collectGarbage() {},
});

test('a full voter stops commands until it is removed, and a full observer does not', async () => {
  const group = await TestGroup.create();
  const [voterHeap, observerHeap] = [createHeap(), createHeap()];
  const ids = [1, 2, 3];
  const node = await group.start(1, ids);
  await group.start(2, ids);
  await group.start(3, ids, { heap: voterHeap });
  await node.createGroup();
  const observer = await group.start(4, [...ids, 4], { heap: observerHeap });
  await node.members.add(group.members(4), { role: 'observer', ...patiently });
  const fullMembersOn = (id: number) => () =>
    group
      .node(id)
      .status()
      .alarms.flatMap(({ kind, member }) => (kind === 'heap-full' ? [member] : []));
  const refusal = { code: 'RSL_HEAP_FULL' };

  observerHeap.usedBytes = 9e8;
  await expect.poll(fullMembersOn(4)).toEqual([4]);
  await expect(observer.commands.open('alice')).rejects.toMatchObject(refusal);
  await node.commands.open('alice', patiently);

  voterHeap.usedBytes = 9e8;
  await expect.poll(fullMembersOn(1)).toEqual([3]);
  await expect(node.commands.open('bob')).rejects.toMatchObject(refusal);
  await node.members.remove(3, patiently);
  await expect.poll(fullMembersOn(1)).toEqual([]);
  await node.commands.open('bob', patiently);
});
