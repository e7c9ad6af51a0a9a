import { silentLogger, startReplica } from '@rsl/core';
import { memoryLog, memoryTransport, DigestMachine } from '@rsl/core/testing';
import { afterEach, expect, test } from 'vitest';
import { configChange } from '../src/index.ts';
import { clock, Group, memberAt, until } from './group.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

const areIn = (configuration: number) =>
  until(`configuration ${configuration}`, () =>
    [1, 2, 3].every((id) => group.replica(id).status().configuration === configuration),
  );

/** Its first write takes a while: by then others have said where the group is. */
async function startSlowly(id: number): Promise<void> {
  const disk = group.disks.get(id);
  if (disk === undefined) throw new Error(`${id} has no disk`);
  let isFirst = true;
  const scheduleWrite = (run: () => void): void => {
    clock.schedule(isFirst ? 200 : 0, run);
    isFirst = false;
  };
  const replica = await startReplica({
    group: 'tested',
    self: id,
    stateMachine: new DigestMachine(),
    log: memoryLog({ disk, scheduleWrite }),
    transport: memoryTransport(group.network, `memory:${id}`),
    peers: [1, 2, 3].map(memberAt),
    clock,
    logger: silentLogger,
    layers: [configChange({ lingerMs: 0 })],
  });
  group.replicas.set(id, replica);
}

test('a store that got its vote while it was down has it, however slow its start was', async () => {
  group = await new Group().bootstrap([1, 2, 3]);
  await group.proposeCommands(1, 3);
  await group.start(4, [1, 2, 3]);
  await until('4 follows', () => group.replica(4).status().executedThrough >= 3);
  // It is heard, and hears nothing: so it is made a member, and does not know.
  group.shouldDeliver = (_, to) => to !== 4;
  void group
    .layer(1)
    .change({ add: [memberAt(4)] })
    .catch(() => {});
  await areIn(2);
  expect(group.replica(4).status().configuration).toBe(1);
  await group.stop(4);
  void group
    .layer(1)
    .change({ cookie: 'x' })
    .catch(() => {});
  await areIn(3);
  group.shouldDeliver = () => true;
  await startSlowly(4);
  await until('4 votes', () => group.replica(4).status().state === 'follower');
  // Three of four decide, and it is one of them.
  await group.stop(3);
  await group.proposeCommands(1, 3);
});
