/** Membership changes in a group that has skipped a slot, which is still in its log. */
import { Buffer } from 'node:buffer';
import { Outbound } from '@rsl/core/src/engine/outbound.ts';
import { DigestMachine } from '@rsl/testing';
import { afterEach, expect, test, vi } from 'vitest';
import { Group, memberAt, until } from '../group.ts';

const [oldIds, newIds] = [
  [1, 2, 3],
  [4, 5, 6],
];
const timeoutMs = 10_000;
let group: Group;

afterEach(async () => {
  await group.close();
  vi.restoreAllMocks();
});

async function createGroupWithSkip(): Promise<number> {
  const execute = Reflect.get(DigestMachine.prototype, 'execute');
  vi.spyOn(DigestMachine.prototype, 'execute').mockImplementation(function (
    this: DigestMachine,
    batch,
    results,
  ) {
    if (Buffer.from(batch.bytes).includes('poison')) throw new Error('poison');
    execute.call(this, batch, results);
  });
  group = await new Group().createGroup(oldIds);
  await group.proposeCommands(1, 5);
  group
    .replica(1)
    .propose(Buffer.from('poison'))
    .catch(() => {});
  const reasons = (): string =>
    oldIds.map((id) => group.replica(id).status().reason?.message).join();
  await until('a failure', () => reasons().includes('poison'));
  const slot = Number(/failed at slot (\d+)/.exec(reasons())?.[1]);
  for (const id of oldIds) await group.stop(id);
  for (const id of oldIds) group.overrides.set(id, { skip: [slot] });
  for (const id of oldIds) await group.start(id);
  await group.leader(oldIds);
  await group.proposeCommands(1, 5);
  return slot;
}

test('new members get the last slots from former ones, which they cannot poll', async () => {
  const slot = await createGroupWithSkip();
  for (const id of newIds) await group.start(id);
  // The new members catch up, but then miss the slot that ends the old configuration.
  const lastSlot = group.replica(1).executedThrough;
  const sendPaxosMessage = Reflect.get(Outbound.prototype, 'sendPaxosMessage');
  const send = vi.spyOn(Outbound.prototype, 'sendPaxosMessage');
  send.mockImplementation(function (this: Outbound, to, message) {
    const isLate = message.kind === 'learn-reply' && message.fromSlot > lastSlot;
    if (!isLate || !newIds.includes(to)) sendPaxosMessage.call(this, to, message);
  });
  const change = { remove: oldIds, add: newIds.map(memberAt) };
  group
    .configChangeOf(1)
    .change(change, { timeoutMs })
    .catch(() => {});
  await until('the change', () =>
    newIds.every((id) => group.replica(id).status().configuration === 2),
  );
  for (const id of newIds) await group.stop(id);
  send.mockRestore();
  for (const id of newIds) await group.start(id);
  await group.leader(newIds);
  await group.proposeCommands(4, 2);
  expect(group.replica(4).status().skippedSlots).toEqual([slot]);
});

test('a member that was removed while it was down learns of that', async () => {
  await createGroupWithSkip();
  await group.stop(3);
  await group.start(4);
  await group.configChangeOf(1).change({ remove: [3], add: [memberAt(4)] }, { timeoutMs });
  await group.proposeCommands(1, 3);
  for (const id of [1, 2, 4]) await group.stop(id);
  for (const id of [1, 2, 3, 4]) await group.start(id);
  await until('its removal', () => group.replica(3).status().configuration === 2);
  expect(
    group
      .replica(3)
      .status()
      .members.map(({ id }) => id),
  ).toEqual([1, 2, 4]);
});
